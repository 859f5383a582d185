import { mkdirSync, writeFileSync } from 'node:fs';
import type { Argument, Command, Option } from 'commander';
import { otherToolsTopic } from '../../src/cli/advice/other-tools/help-topic.ts';
import { commandPaths } from '../../src/cli/framework/commander-tree.ts';
import { DeclaredCommand } from '../../src/cli/framework/declare.ts';
import { exitCodeMeanings } from '../../src/cli/framework/exit-codes.ts';
import { exitCodesOf } from '../../src/cli/framework/help/long-help.ts';
import { topicText } from '../../src/cli/framework/help/topic-text.ts';
import { topicNames } from '../../src/cli/framework/help/topics.ts';
import { loadCommands, shownEntries } from './load-commands.ts';

/** Generates dist/man from the help text: one man page for mokv and one per top-level command. */
export async function writeManPages(): Promise<void> {
  mkdirSync('dist/man', { recursive: true });
  for (const [name, page] of await manPages()) writeFileSync(`dist/man/${name}.1`, page);
}

/** Returns the man pages keyed by name, such as "mokv-get". */
export async function manPages(): Promise<ReadonlyMap<string, string>> {
  const commands = await loadCommands();
  return new Map([
    ['mokv', mainPage()],
    ...commands.map((command) => [`mokv-${command.name()}`, commandPage(command)] as const),
  ]);
}

function mainPage(): string {
  const commands = shownEntries.map(
    ({ name, summary }) => `.TP\n.BR mokv-${escapeTroff(name)} (1)\n${escapeTroff(summary)}\n`,
  );
  const topics = topicNames().map((name) => {
    const [, ...lines] = topicText(name, otherToolsTopic).split('\n');
    return `.SH ${escapeTroff(name.toUpperCase())}\n${block(lines.join('\n').trim())}`;
  });
  return [
    head('mokv', 'a replicated key-value store'),
    '.SH SYNOPSIS\n.B mokv\n.I command\n.RI [ options ]\n',
    `.SH COMMANDS\n${commands.join('')}`,
    ...topics,
  ].join('');
}

function commandPage(command: Command): string {
  const name = `mokv-${command.name()}`;
  const subcommands = commandPaths(command).map(
    ([path, subcommand]) =>
      `.SH ${escapeTroff(`mokv ${command.name()} ${path}`)}\n${escapeTroff(summaryOf(subcommand))}\n` +
      sections(subcommand, `${command.name()} ${path}`, '.SS'),
  );
  return [
    head(name, summaryOf(command).replace(/\.$/, '')),
    sections(command, command.name(), '.SH'),
    ...subcommands,
    '.SH SEE ALSO\n.BR mokv (1)\n',
  ].join('');
}

/** Returns a command's one-sentence description, without the examples that follow it. */
function summaryOf(command: Command): string {
  return command.description().split('\n\n')[0] ?? '';
}

/** Renders the sections after the name and summary. `request` is the heading macro: `.SH`, or `.SS` if nested. */
function sections(command: Command, path: string, request: '.SH' | '.SS'): string {
  const [, examples = ''] = command.description().split('\n\nExamples:\n');
  const parts = [
    ['SYNOPSIS', `.B ${escapeTroff(`mokv ${path} ${command.usage()}`)}\n`],
    ['EXAMPLES', block(examples)],
    ['ARGUMENTS', command.registeredArguments.map(argumentItem).join('')],
    ['SUBCOMMANDS', command.commands.map(subcommandItem).join('')],
    ...optionGroups(command),
    ['NOTES', block(formatNotes(command))],
  ] as const;
  return parts
    .filter(([, content]) => content !== '')
    .map(([heading, content]) => `${request} ${escapeTroff(heading)}\n${content}`)
    .join('');
}

/** Renders the NOTES section, which describes each exit code in full, unlike --help. */
function formatNotes(command: Command): string {
  if (!(command instanceof DeclaredCommand)) return '';
  const { declaration } = command;
  const codes = exitCodesOf(declaration).map((code) => `  ${code}  ${exitCodeMeanings[code]}`);
  const connects = command.options.some((one) => one.helpGroupHeading === 'Connection:');
  return [
    `Exit codes:\n${codes.join('\n')}`,
    ...('notes' in declaration ? [declaration.notes] : []),
    ...(connects ? ['Environment: MOKV_* variables set the connection flags; see mokv(1).'] : []),
  ].join('\n\n');
}

function optionGroups(command: Command): (readonly [heading: string, content: string])[] {
  const shown = command.options.filter(({ hidden }) => !hidden);
  const groups = Map.groupBy(shown, ({ helpGroupHeading }) => helpGroupHeading ?? 'Options:');
  return [...groups].map(([heading, options]) => [
    heading.replace(/:$/, '').toUpperCase(),
    options.map(optionItem).join(''),
  ]);
}

function optionItem({ flags, description, argChoices, defaultValueDescription }: Option): string {
  const notes = [
    ...(argChoices === undefined ? [] : [`one of ${argChoices.join(', ')}`]),
    ...(defaultValueDescription === undefined ? [] : [`default: ${defaultValueDescription}`]),
  ];
  const note = notes.length === 0 ? '' : ` (${notes.join('; ')})`;
  return `.TP\n.B ${escapeTroff(flags)}\n${escapeTroff(description + note)}\n`;
}

function argumentItem(argument: Argument): string {
  return `.TP\n.I ${escapeTroff(argument.name())}\n${escapeTroff(argument.description)}\n`;
}

function subcommandItem(command: Command): string {
  return `.TP\n.B ${escapeTroff(command.name())}\n${escapeTroff(command.summary())}\n`;
}

function head(name: string, sentence: string): string {
  return `.TH ${name.toUpperCase()} 1 "" mokv\n.SH NAME\n${escapeTroff(name)} \\- ${escapeTroff(sentence)}\n`;
}

/** Renders preformatted text, preserving line breaks. */
function block(lines: string): string {
  return `.nf\n${lines.split('\n').map(escapeTroff).join('\n')}\n.fi\n`;
}

/** Escapes troff's special characters. */
function escapeTroff(line: string): string {
  return line.replaceAll('\\', '\\e').replaceAll('-', '\\-').replace(/^[.']/, '\\&$&');
}
