import type { Command, Help, Option } from 'commander';
import type { Declaration, GroupDeclaration } from '../command-context.ts';
import type { Row } from './layout.ts';

const limits = {
  /** A screen of 24 rows, minus one for the prompt. */
  rows: 23,
  examples: 3,
} as const;

/** The output of `-h`: usage, the first examples, and as many flags as fit on one screen. */
export function shortHelp(
  command: Command,
  { sentence, examples }: Declaration | GroupDeclaration,
  helper: Help,
): string {
  const width = helper.helpWidth ?? 80;
  const usage = helper.commandUsage(command);
  const path = usage.replace(/(\|\S+)? [[<].*/, '');
  const operands: Row[] = [
    ...command.registeredArguments.map((one): Row => [one.name(), one.description]),
    ...command.commands.map((one): Row => [one.name(), one.summary()]),
  ];
  const render = (shownExamples: readonly string[], flags: readonly Option[]): string => {
    const rows = flags.map((one): Row => [one.flags, helper.optionDescription(one)]);
    const sections = [
      `Usage: ${usage}\n${helper.boxWrap(sentence, width)}`,
      table(operands, rows, helper),
      shownExamples.length > 0 ? `Examples:\n  ${shownExamples.join('\n  ')}` : '',
      helper.boxWrap(`Run '${path} --help' for all flags, examples and exit codes.`, width),
    ];
    return `${sections.filter((section) => section !== '').join('\n\n')}\n`;
  };
  const fits = (text: string): boolean => text.split('\n').length - 1 <= limits.rows;
  const candidates = examples.filter(({ length }) => length <= 78).slice(0, limits.examples);
  const shownExamples = longestPrefix(candidates, (some) => fits(render(some, [])));
  const inOrder = (some: readonly Option[]): Option[] =>
    command.options.filter((one) => some.includes(one));
  const flags = longestPrefix(rankFlags(command, examples), (some) =>
    fits(render(shownExamples, inOrder(some))),
  );
  return render(shownExamples, inOrder(flags));
}

function longestPrefix<Item>(
  items: readonly Item[],
  accepts: (prefix: readonly Item[]) => boolean,
): readonly Item[] {
  const rejected = items.findIndex((_, index) => !accepts(items.slice(0, index + 1)));
  return rejected < 0 ? items : items.slice(0, rejected);
}

/** Shared flags that `-h` includes. Other shared flags appear only if an example uses them. */
const commonFlags: readonly (string | undefined)[] = ['--json', '--context', '--endpoints'];

/** Ranks flags for `-h`: those used in examples first, then the command's own flags in declaration order. */
function rankFlags({ options }: Command, examples: readonly string[]): Option[] {
  const words = new Set<string | undefined>(examples.join(' ').split(/[ =]/));
  const visible = options.filter(({ hidden }) => !hidden);
  const used = visible.filter(({ short, long }) => words.has(short) || words.has(long));
  const own = visible.filter(
    ({ helpGroupHeading: group }) => group !== 'Output:' && group !== 'Connection:',
  );
  const common = visible.filter(({ long }) => commonFlags.includes(long));
  return [...new Set([...used, ...own, ...common])];
}

/**
 * Formats the argument and flag table. To fit a flag on one line, drops its default, then any text after a semicolon.
 */
function table(operands: readonly Row[], flags: readonly Row[], helper: Help): string {
  const termWidth = Math.max(0, ...[...operands, ...flags].map(([term]) => term.length));
  const format = ([term, text]: Row): string => helper.formatItem(term, termWidth, text, helper);
  const formatFlag = ([term, text]: Row): string => {
    const plain = text.replace(
      / \((default:|defaults to|by default|if omitted,|choices:) .*\)$/,
      '',
    );
    const line = [text, plain].map((one) => format([term, one])).find((one) => !one.includes('\n'));
    return line ?? format([term, plain.replace(/; .*/, '')]);
  };
  return [...operands.map(format), ...flags.map(formatFlag)].join('\n');
}
