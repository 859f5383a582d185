import { Command, type ParseOptionsResult } from 'commander';
import { sharedFlags } from './arguments/command-name.ts';
import { addConnectionFlags } from './arguments/connection-options.ts';
import { repeatable } from './arguments/flags.ts';
import { endOfFlags, splitWords, type Words } from './arguments/split-words.ts';
import { rejectUnknownSubcommand } from './arguments/subcommands.ts';
import type { Declaration, GroupDeclaration } from './command-context.ts';
import { helpFooter, helpLayout } from './help/long-help.ts';
import { shortHelp } from './help/short-help.ts';
import { addOutputOptions, readableFilesFlag, strictFlag } from './output/output-options.ts';

/** A commander command that keeps its declaration, and prints the short help for `-h`. */
export class DeclaredCommand extends Command {
  readonly declaration: Declaration | GroupDeclaration;
  /** Set when parsing reaches this command, even if it then fails. */
  words: Words | undefined;

  constructor(name: string, declaration: Declaration | GroupDeclaration) {
    super(name);
    this.declaration = declaration;
  }

  override parseOptions(args: string[]): ParseOptionsResult {
    this.words = splitWords(this.options, args);
    const { operands, unknown } = super.parseOptions(args);
    const isGroup = this.commands.length > 0;
    const hasSubcommand = isGroup && operands.length > 0;
    // The flags belong to the subcommand, so if that is mistyped or missing, they are not the error.
    const lacksSubcommand = isGroup && splitWords(sharedFlags(), unknown).operands.length === 0;
    this.allowUnknownOption(hasSubcommand || lacksSubcommand);
    if (hasSubcommand) return { operands, unknown };
    // After an unknown flag, commander would look for -h even among the words after `--`.
    return { operands, unknown: unknown.slice(0, endOfFlags(unknown)) };
  }

  override helpInformation(): string {
    const helper = this.createHelp();
    helper.prepareContext({ helpWidth: this.configureOutput().getOutHelpWidth?.() ?? 80 });
    return this.words?.unknown.find((word) => word === '-h' || word === '--help') === '-h'
      ? shortHelp(this, this.declaration, helper)
      : helper.formatHelp(this, helper) + helpFooter(this.declaration, helper);
  }
}

/** Returns the subcommand that runs, and so takes the flags, if the command line names none. */
export function defaultSubcommandOf(command: Command | undefined): Command | undefined {
  if (!(command instanceof DeclaredCommand && 'subcommands' in command.declaration))
    return undefined;
  const { defaultSubcommand } = command.declaration;
  return command.commands.find((one) => one.name() === defaultSubcommand);
}

/** Registers a declared command, including its help and flags, under `parent`. `path` is like "member list". */
export function declare(
  parent: Command,
  path: string,
  declaration: Declaration | GroupDeclaration,
): void {
  const command = new DeclaredCommand(path.replace(/.* /, ''), declaration).copyInheritedSettings(
    parent,
  );
  parent.addCommand(command.configureHelp(helpLayout(command)));
  const { sentence, examples } = declaration;
  command.optionsGroup('Command:').helpCommand(false).summary(sentence);
  command.description(`${sentence}\n\nExamples:\n  ${examples.join('\n  ')}`);
  if ('subcommands' in declaration) {
    for (const [word, subcommand] of Object.entries(declaration.subcommands)) {
      declare(command, `${path} ${word}`, subcommand);
    }
    rejectUnknownSubcommand(command, path);
    return;
  }
  if (declaration.alias) command.alias(declaration.alias);
  for (const argument of declaration.arguments ?? []) command.addArgument(argument);
  addFlags(command, declaration);
  rejectRepeatedFlags(command);
}

/** Adds the declared flags and the shared flags to a command, in the order in which the help lists them. */
function addFlags(command: Command, declaration: Declaration): void {
  const { flags = [], formats = ['plain', 'json', 'ndjson'], connection } = declaration;
  const forOutput = flags.filter((flag) => flag.helpGroupHeading === 'Output:');
  for (const flag of flags) if (!forOutput.includes(flag)) command.addOption(flag);
  if (formats.length > 0) addOutputOptions(command, formats);
  for (const flag of forOutput) command.addOption(flag);
  command.addOption(strictFlag()).addOption(readableFilesFlag());
  if (connection !== 'none') addConnectionFlags(command, declaration);
}

/** Rejects repeated flags. By default, commander silently uses the last value. */
function rejectRepeatedFlags(command: Command): void {
  for (const option of command.options) {
    if (option.parseArg === repeatable) continue;
    let isGiven = false;
    command.on(`option:${option.name()}`, () => {
      if (isGiven) command.error(`error: option '${option.flags}' cannot be repeated`);
      isGiven = true;
    });
  }
}
