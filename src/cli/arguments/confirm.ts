import { createInterface } from 'node:readline';
import {
  type AddressOptions,
  resolveConnection,
} from '../../client/contexts/resolve-connection.ts';
import { MokvError } from '../../shared/errors.ts';
import { escapeBytes } from '../../terminal/escape-control.ts';
import type { CommandContext, LocalRun } from '../command-context.ts';
import { colorLevel, paintFor } from '../output/color.ts';
import { flag, type OptionsOf } from './flags.ts';

export const confirmFlags = [
  flag('-y, --yes', 'do not ask'),
  flag('--no-input', 'fail where a question would be asked'),
];

/** `input` is false under --no-input, which forbids questions. */
export type ConfirmOptions = OptionsOf<typeof confirmFlags>;

/** Throws USAGE if the command would have to ask and nobody could answer. Call it before anything else. */
export function requireAnswer({ stdin, options }: LocalRun<ConfirmOptions>, what: string): void {
  const { yes, input } = options;
  if (yes || (stdin.isTTY && input)) return;
  const why = input ? 'stdin is no terminal' : '--no-input is given';
  throw new MokvError('USAGE', `${what} needs a yes, and ${why}`, {
    hint: 'give -y to answer beforehand; --dry-run, where there is one, shows what would happen',
  });
}

/**
 * Asks on stderr, unless `-y` is given. The answer must be y or yes or, on a production cluster, the name of its
 * context. Rejects with DECLINED after any other answer and at the end of the input.
 */
export async function confirm(
  run: LocalRun<ConfirmOptions & AddressOptions>,
  question: string,
): Promise<void> {
  if (run.options.yes) return;
  const { production, context } = await resolveConnection(run.environment, run.options);
  const name = production ? context.value : undefined;
  const shown = escapeBytes(Buffer.from(question));
  const isYes =
    name === undefined
      ? /^y(es)?$/i.test(await ask(run, `${shown} [y/N] `))
      : name === (await ask(run, `${shown}\n${await productionPrompt(run, name)}`));
  if (!isYes) throw new MokvError('DECLINED', 'nothing was changed');
}

async function productionPrompt(run: LocalRun, name: string): Promise<string> {
  const paint = await paintFor(colorLevel(run.options, run.environment, run.stderr));
  return paint.red(`This is production: type ${name} to go on: `);
}

/** Returns the trimmed answer. */
async function ask(context: CommandContext, prompt: string): Promise<string> {
  if (context.ask !== undefined) return (await context.ask(prompt)).trim();
  const { stdin, stderr, signal } = context;
  const lines = createInterface({ input: stdin, output: stderr, terminal: false });
  try {
    const answer = await new Promise<string>((resolve, reject) => {
      const onAbort = (): void => reject(new MokvError('CANCELLED', 'interrupted'));
      if (signal.aborted) onAbort();
      signal.addEventListener('abort', onAbort, { once: true });
      lines.once('close', () => resolve(''));
      lines.question(prompt, resolve);
    });
    return answer.trim();
  } finally {
    lines.close();
  }
}
