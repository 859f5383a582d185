import { createInterface } from 'node:readline';
import type {
  AddressOptions,
  ResolvedConnection,
} from '../../../client/contexts/resolve-connection.ts';
import { race } from '../../../shared/async/abort.ts';
import { MokvError } from '../../../shared/errors.ts';
import { orFailure } from '../../../shared/failures.ts';
import { escapeBytes, escapeLine } from '../../../terminal/escape-control.ts';
import { describeConnection, targetLine } from '../../../terminal/target-line.ts';
import { type CommandContext, type LocalRun, type Run, withOptions } from '../command-context.ts';
import { colorLevel, loadChalk } from '../output/color.ts';
import { connectionInUse, withClient } from './connection-options.ts';
import { flag, type OptionsOf } from './flags.ts';

const limits = {
  /** How long a question waits for the cluster's ID. */
  lookupMs: 2000,
} as const;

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
 * context name. Any other input, or EOF, rejects with DECLINED. The question names its target, which is the selected
 * cluster unless an offline command passes its own `targetLine`.
 */
export async function confirm(
  run: LocalRun<Partial<ConfirmOptions> & AddressOptions>,
  question: string,
  target?: string,
): Promise<void> {
  if (run.options.yes) return;
  const lookup = withOptions(run, { ...run.options, timeout: limits.lookupMs });
  const connection = await connectionInUse(lookup);
  const name = connection.production ? connection.context.value : undefined;
  const line = target ?? (await describeCluster(lookup, connection));
  const shown = (line ? `${escapeLine(line)}\n` : '') + escapeBytes(Buffer.from(question));
  const isYes =
    name === undefined
      ? /^y(es)?$/i.test((await ask(run, `${shown} [y/N] `)) ?? '')
      : name === (await ask(run, `${shown}\n${await productionPrompt(run, name)}`));
  if (!isYes) throw new MokvError('DECLINED', 'nothing was changed');
  // A one-shot command connects anew, and another terminal may have switched the context while the question was open.
  const now = await connectionInUse(lookup);
  if (target === undefined && `${now.endpoints.value}` !== `${connection.endpoints.value}`) {
    const message = `the target changed to ${describeConnection(now)} while the question was open`;
    throw new MokvError('DECLINED', message, {
      hint: 'nothing was changed; run the command again',
    });
  }
}

/** Offers a harmless step, which Enter accepts. EOF declines it. */
export async function offer(context: CommandContext, question: string): Promise<boolean> {
  const answer = await ask(context, `${question} [Y/n] `);
  if (context.signal.aborted) throw new MokvError('CANCELLED', 'interrupted');
  return /^(y(es)?)?$/i.test(answer ?? 'no');
}

/** Returns undefined for a command without a cluster. A failed lookup only leaves out the ID. */
async function describeCluster(
  run: Run,
  connection: ResolvedConnection,
): Promise<string | undefined> {
  if (run.parsed?.declaration?.connection === 'none') return undefined;
  const id = await orFailure(
    withClient(run, async (client, call) => {
      // Any response carries the ID, even a denial.
      await orFailure(client.getServers(call));
      return client.clusterId;
    }),
  );
  if (run.signal.aborted) throw new MokvError('CANCELLED', 'interrupted');
  return targetLine(describeConnection(connection), id instanceof MokvError ? undefined : id);
}

async function productionPrompt(run: LocalRun, name: string): Promise<string> {
  const paint = await loadChalk(colorLevel(run.options, run.environment, run.stderr));
  return paint.red(`This is a production cluster. Type ${name} to continue: `);
}

/** Prompts the user and returns the trimmed input, or undefined at EOF. */
async function ask(context: CommandContext, prompt: string): Promise<string | undefined> {
  const { signal, host } = context;
  if (host.name === 'dashboard') return (await race(signal, host.ask(prompt)))?.trim();
  const { stdin, stderr } = context;
  if (stdin.readableEnded) return undefined;
  const lines = createInterface({ input: stdin, output: stderr, terminal: false });
  try {
    const answered = new Promise<string | null>((resolve) => {
      lines.once('close', () => resolve(null));
      lines.question(prompt, (line) => {
        resolve(line);
        // Stop at once, or the stream would ask the REPL for another line.
        lines.close();
      });
    });
    const answer = await race(signal, answered);
    if (answer === undefined) throw new MokvError('CANCELLED', 'interrupted');
    return answer?.trim();
  } finally {
    lines.close();
  }
}
