import { advice, type Hint, sh } from '../../../shared/text/hint.ts';
import { shellWord } from '../../../shared/text/shell-word.ts';
import { withConnection } from '../../framework/arguments/connection-options.ts';
import { flag } from '../../framework/arguments/flags.ts';
import type { Words } from '../../framework/arguments/split-words.ts';
import { defineCommand, type Run } from '../../framework/command-context.ts';
import { ReportedExit } from '../../framework/exit-codes.ts';
import { replTraits } from '../../framework/traits.ts';
import { runShell } from '../../repl/run-repl.ts';

const flags = [
  flag('-c, --commands <text>', 'run these semicolon-separated commands and exit'),
  flag('--continue', 'continue after a command fails; the exit code still reports the failure'),
  flag('--join [addr]', "join as a temporary non-voter via a member's gossip address"),
];

export const command = defineCommand({
  sentence: 'Run commands over a persistent connection: interactively, from stdin or -c.',
  examples: [
    'mokv repl',
    "mokv repl -c 'get a; list b/'",
    'mokv repl < commands.txt',
    'mokv repl --continue < commands.txt',
    'mokv repl --join',
  ],
  exitCodes: [0, 2],
  notes: `A script runs its commands in order, stops at the first failure and exits with
that command's code. With --continue, commands on different keys run
concurrently, which is much faster. Type help in the REPL to list its commands.`,
  flags,
  formats: [],
  traits: { ...replTraits, excessHint },
  action: repl,
});

function excessHint({ operands }: Words): Hint {
  const line = operands.map(shellWord).join(' ');
  return operands.length === 1
    ? advice`to run a script: ${sh`mokv repl`} < ${line}`
    : advice`to run a command: ${sh`mokv repl -c=${line}`}`;
}

async function repl(run: Run<typeof flags>): Promise<void> {
  const isTimeoutGiven = run.options.timeoutSource === 'cli';
  const environment = {
    ...withConnection(run.environment, run.options),
    ...(isTimeoutGiven ? { timeout: `${run.options.timeout}ms` } : {}),
  };
  const { commands, continue: continueOnError = false, join: address } = run.options;
  const replRun = { ...run, environment };
  if (address !== undefined) {
    const { joinCluster } = await import('./start-joined-node.ts');
    return joinCluster(replRun, address, { commands, continueOnError });
  }
  const exit = await runShell(replRun, { commands, continueOnError });
  if (exit !== 0) throw new ReportedExit(exit);
}
