import { type Command, Help, type HelpConfiguration, type Option } from 'commander';
import type { Declaration, GroupDeclaration } from '../command-context.ts';
import { type ExitCode, exitCodeMeanings } from '../exit-codes.ts';

const limits = { wrapColumns: 20, descriptionColumns: 30 } as const;

/**
 * Connection flags that `--help` describes in full. The rest are only named, and described in `mokv help connection`.
 */
const describedFlags: readonly (string | undefined)[] = ['--context', '--endpoints', '--timeout'];

function isListedByName({ helpGroupHeading, long, hidden }: Option): boolean {
  return helpGroupHeading === 'Connection:' && !hidden && !describedFlags.includes(long);
}

/** Returns commander's help layout configuration for `command`. */
export function helpLayout(command: Command): HelpConfiguration {
  return {
    minWidthToWrap: limits.wrapColumns,
    formatItem,
    visibleOptions: (one) => new Help().visibleOptions(one).filter((flag) => !isListedByName(flag)),
    formatItemList: (heading, items, helper) => {
      const more = heading === 'Connection:' ? [listConnectionFlags(command, helper)] : [];
      return new Help().formatItemList(heading, [...items, ...more], helper);
    },
  };
}

/** Puts the description next to the flag, or below it if the terminal is too narrow. */
function formatItem(term: string, termWidth: number, description: string, helper: Help): string {
  const columns = helper.helpWidth ?? 80;
  const isNarrow = columns - termWidth - 4 < limits.descriptionColumns;
  const indent = isNarrow ? 6 : termWidth + 4;
  const wrapped = helper.boxWrap(description, columns - indent).split('\n');
  const text = wrapped.join(`\n${' '.repeat(indent)}`);
  if (description === '') return `  ${term}`;
  return isNarrow
    ? `  ${term}\n${' '.repeat(indent)}${text}`
    : `  ${term.padEnd(termWidth)}  ${text}`;
}

function listConnectionFlags({ options }: Command, helper: Help): string {
  const names = options.filter(isListedByName).map(({ long }) => long);
  const text = `Also ${names.join(', ')}, and MOKV_* variables: see 'mokv help connection'.`;
  return helper.boxWrap(text, (helper.helpWidth ?? 80) - 2).replace(/^/gm, '  ');
}

/** Renders the end of `--help`: the exit codes with their short names, followed by the notes. */
export function helpFooter(declaration: Declaration | GroupDeclaration, helper: Help): string {
  // Use underscores as non-breaking spaces, so that wrapping keeps each code with its name.
  const codes = exitCodesOf(declaration).map((code) =>
    `${code} ${exitCodeMeanings[code].replace(/:.*/, '')}`.replaceAll(' ', '_'),
  );
  const text = `Exit codes: ${codes.join(', ')}. See_'mokv_help_exit-codes'.`;
  const exitCodes = helper.boxWrap(text, helper.helpWidth ?? 80).replaceAll('_', ' ');
  const notes = 'notes' in declaration ? `\n${declaration.notes}\n` : '';
  return `\n${exitCodes}\n${notes}`;
}

export function exitCodesOf(declaration: Declaration | GroupDeclaration): readonly ExitCode[] {
  if ('exitCodes' in declaration) return declaration.exitCodes;
  const codes = new Set(Object.values(declaration.subcommands).flatMap(exitCodesOf));
  return [...codes].sort((a, b) => a - b);
}
