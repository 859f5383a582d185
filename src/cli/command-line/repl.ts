import { flag } from '../arguments/flags.ts';
import { defineCommand, type Run } from '../command-context.ts';
import { ReportedExit } from '../exit-codes.ts';
import { runShell } from '../repl/run-shell.ts';
import { shellEnvironment } from '../repl/shell-environment.ts';

const flags = [
  flag('-c, --commands <text>', 'run these commands, with ; between them, and end'),
  flag('--continue', 'go on after commands that fail; the exit code is still theirs'),
  flag('--join [addr]', "run a temporary non-voter; addr is a member's gossip address"),
];

export const command = defineCommand({
  sentence: 'Run commands in a shell that stays connected: from the keyboard, stdin or -c.',
  examples: [
    'mokv repl',
    "mokv repl -c 'get a; list b/'",
    'mokv repl < commands.txt',
    'mokv repl --continue < commands.txt',
    'mokv repl --join',
  ],
  exitCodes: [0, 2],
  notes: `The exit code is that of the first command that fails; what follows it does not
run, and so each command waits for the one before it. With --continue those of a
script that are about different keys run at the same time, which is many times
quicker. In the shell, help names all that it does.`,
  flags,
  formats: [],
  action: repl,
});

async function repl(run: Run<typeof flags>): Promise<void> {
  const isTimeoutGiven = run.options.timeoutSource === 'cli';
  const environment = {
    ...(await shellEnvironment(run.environment, run.options)),
    ...(isTimeoutGiven ? { timeout: `${run.options.timeout}ms` } : {}),
  };
  const { commands, continue: continues = false, join: address } = run.options;
  const inside = { ...run, environment };
  if (address !== undefined) {
    const { joinCluster } = await import('./join-cluster.ts');
    return joinCluster(inside, address, { commands, continues });
  }
  const exit = await runShell(inside, { commands, continues });
  if (exit !== 0) throw new ReportedExit(exit);
}
