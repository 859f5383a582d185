import {
  type CommandKind,
  exitCodeMeanings,
  exitCodeOf,
  exitCodeOfSignal,
} from '../../src/cli/exit-codes.ts';
import { errorCodes } from '../../src/shared/errors.ts';
import { code, table } from './markdown.ts';

export function exitCodesPage(): string {
  const ofCommands = errorCodes.map((error) => exitCodeOf(error, 'client'));
  const onlyOfServe = errorCodes
    .map((error) => exitCodeOf(error, 'daemon'))
    .filter((exit) => !ofCommands.includes(exit));
  const signals = ['SIGHUP', 'SIGINT', 'SIGTERM'].map((signal) => [
    String(exitCodeOfSignal(signal)),
    code(signal),
  ]);
  return `# Exit codes

This page lists the exit codes of \`mokv\`. Each error code links to its cause and its remedy.

## Commands

${codeTable('client', [0, ...ofCommands])}

Only 7 leaves open whether a write happened. After 6, the write did not happen and you can send it again. After 7, find
out first whether it was applied.

A list without results is a success, and so is deleting a key that does not exist. A command that does several things
exits with the code of the first one that failed. What it did before that stays done.

Two commands use other codes. \`mokv lock\` exits with the code of the program that it runs. With \`--format nagios\`,
\`mokv check\` exits with the codes of a Nagios plugin, 0 to 3.

## \`mokv serve\`

A node uses the codes of \`sysexits.h\`, which service managers know. An error that is not listed here has the same exit
code as above.

${codeTable('daemon', [0, exitCodeOf('USAGE', 'daemon'), ...onlyOfServe])}

## Signals

A command that a signal interrupts exits with 128 plus the number of the signal.

${table(['Exit code', 'Signal'], signals)}

\`mokv serve\` shuts down cleanly on \`SIGTERM\` and \`SIGINT\`, and exits with 0. On \`SIGHUP\` it
[reloads its files](configuration.md#changing-a-running-node).
`;
}

function codeTable(kind: CommandKind, exits: readonly number[]): string {
  const rows = Object.entries(exitCodeMeanings)
    .filter(([exit]) => exits.includes(Number(exit)))
    .map(([exit, meaning]) => {
      const errors = errorCodes.filter((error) => exitCodeOf(error, kind) === Number(exit));
      const links = errors.map((error) => `[${code(error)}](errors.md#${error.toLowerCase()})`);
      return [exit, meaning, links.join(', ')];
    });
  return table(['Exit code', 'Meaning', 'Error codes'], rows);
}
