import { rm } from 'node:fs/promises';
import { resolveConnection } from '../../client/contexts/resolve-connection.ts';
import { flag } from '../arguments/flags.ts';
import type { CommandContext, Declaration, Run } from '../command-context.ts';
import { ReportedExit } from '../exit-codes.ts';
import { runShell, type ShellRun } from '../repl/run-shell.ts';
import { environmentFor } from '../repl/shell-environment.ts';

interface ReplOptions {
  readonly commands?: string;
  readonly continue?: boolean;
  readonly join?: string;
}

export const command: Declaration = {
  sentence: 'Run commands in a shell that stays connected: from the keyboard, stdin or -c.',
  examples: [
    'mokv repl',
    "mokv repl -c 'get a; list b/'",
    'mokv repl < commands.txt',
    'mokv repl --continue < commands.txt',
    'mokv repl --join 127.0.0.1:8401',
  ],
  exitCodes: [0, 2],
  notes: `The exit code is that of the first command that fails; what follows it does not
run, and so each command waits for the one before it. With --continue those of a
script that are about different keys run at the same time, which is many times
quicker. In the shell, help names all that it does.`,
  flags: [
    flag('-c, --commands <text>', 'run these commands, with ; between them, and end'),
    flag('--continue', 'go on after commands that fail; the exit code is still theirs'),
    flag(
      '--join <addr>',
      'be a node of the cluster, without a vote, and leave it with the shell; the bind-addr of a member',
    ),
  ],
  formats: [],
  action: repl,
};

async function repl(run: Run<ReplOptions>): Promise<void> {
  // Flags become variables below, so a contradiction between the two must be found first.
  await resolveConnection(run.environment, run.options);
  const isTimeoutGiven = run.options.timeoutSource === 'cli';
  const environment = {
    ...environmentFor(run.environment, run.options),
    ...(isTimeoutGiven ? { timeout: `${run.options.timeout}ms` } : {}),
  };
  const { commands, continue: continues = false, join: address } = run.options;
  const inside = { ...run, environment };
  if (address !== undefined) return joinWithShell(inside, address, { commands, continues });
  const exit = await runShell(inside, { commands, continues });
  if (exit !== 0) throw new ReportedExit(exit);
}

async function joinWithShell(
  context: CommandContext,
  address: string,
  shell: ShellRun,
): Promise<void> {
  const [{ prepareJoiningNode }, { serveWithShell }] = await Promise.all([
    import('./joining-node.ts'),
    import('../nodes/serve.ts'),
  ]);
  const connection = await resolveConnection(context.environment, {});
  const { directory, flags } = await prepareJoiningNode(address, connection);
  try {
    await serveWithShell(context, flags, shell);
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}
