import { createInterface } from 'node:readline';
import {
  type AddressOptions,
  resolveConnection,
} from '../../../client/contexts/resolve-connection.ts';
import { race } from '../../../shared/async/abort.ts';
import { MokvError } from '../../../shared/errors.ts';
import { escapeBytes } from '../../../terminal/escape-control.ts';
import type { CommandContext, LocalRun } from '../command-context.ts';
import { colorLevel, loadChalk } from '../output/color.ts';
import { flag, type OptionsOf } from './flags.ts';

export const confirmFlags = [
  flag('-y, --yes', 'skip the confirmation prompt'),
  flag('--no-input', 'fail instead of prompting'),
];

/** `input` is false with --no-input, which disables prompts. */
export type ConfirmOptions = OptionsOf<typeof confirmFlags>;

/** Throws USAGE if the command needs confirmation but cannot prompt. Call this before doing any work. */
export function requireConfirmable(
  { stdin, options }: LocalRun<ConfirmOptions>,
  what: string,
): void {
  const { yes, input } = options;
  if (yes || (stdin.isTTY && input)) return;
  const why = input ? 'stdin is not a terminal' : '--no-input is set';
  throw new MokvError('USAGE', `${what} requires confirmation, but ${why}`, {
    hint: 'pass -y to confirm, or --dry-run (if supported) to preview the changes',
  });
}

/**
 * Prompts for confirmation on stderr unless `-y` is set. The user must type y or yes or, for a production cluster, the
 * context name. Any other input, or EOF, rejects with DECLINED.
 */
export async function confirm(
  run: LocalRun<Partial<ConfirmOptions> & AddressOptions>,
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
  const paint = await loadChalk(colorLevel(run.options, run.environment, run.stderr));
  return paint.red(`This is a production cluster. Type ${name} to continue: `);
}

/** Prompts the user and returns the trimmed input. */
async function ask(context: CommandContext, prompt: string): Promise<string> {
  if (context.ask !== undefined) return (await context.ask(prompt)).trim();
  const { stdin, stderr, signal } = context;
  const lines = createInterface({ input: stdin, output: stderr, terminal: false });
  try {
    const answered = new Promise<string>((resolve) => {
      lines.once('close', () => resolve(''));
      lines.question(prompt, (line) => {
        resolve(line);
        // Stop at once, or the stream would ask the REPL for another line.
        lines.close();
      });
    });
    const answer = await race(signal, answered);
    if (answer === undefined) throw new MokvError('CANCELLED', 'interrupted');
    return answer.trim();
  } finally {
    lines.close();
  }
}
