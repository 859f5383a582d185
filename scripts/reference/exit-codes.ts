import {
  type CommandKind,
  exitCodeMeanings,
  exitCodeOf,
  exitCodeOfSignal,
} from '../../src/cli/framework/exit-codes.ts';
import { errorCodes } from '../../src/shared/errors.ts';
import { code, table } from './markdown.ts';

export function exitCodesPage(): string {
  const clientCodes = errorCodes.map((error) => exitCodeOf(error, 'client'));
  const serveOnlyCodes = errorCodes
    .map((error) => exitCodeOf(error, 'daemon'))
    .filter((exit) => !clientCodes.includes(exit));
  const signals = ['SIGHUP', 'SIGINT', 'SIGTERM'].map((signal) => [
    String(exitCodeOfSignal(signal)),
    code(signal),
  ]);
  return `# Exit codes

## Commands

${codeTable('client', [0, ...clientCodes])}

After exit code 6, a write is safe to retry. Only after exit code 7 must you first check whether it was applied.

An empty listing counts as success, as does deleting a key that does not exist. A command that performs several
operations exits with the code of the first failure, and does not roll back earlier operations.

Commands that run a program, such as \`mokv run\` and \`mokv lock\`, return that program's exit code.
\`mokv check --format nagios\` uses the Nagios plugin codes 0 to 3.

## \`mokv serve\`

\`mokv serve\` uses the \`sysexits.h\` codes, which service managers recognize. Errors not listed here use the exit codes
above.

${codeTable('daemon', [0, exitCodeOf('USAGE', 'daemon'), ...serveOnlyCodes])}

## Signals

A command interrupted by a signal exits with 128 plus the signal number.

${table(['Exit code', 'Signal'], signals)}

\`mokv serve\` shuts down gracefully on \`SIGTERM\` and \`SIGINT\`, and exits with 0. On \`SIGHUP\` it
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
