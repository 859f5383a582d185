import { Command } from 'commander';
import { addConnectionFlags } from './arguments/connection-options.ts';
import { rejectUnknownSubcommand } from './arguments/subcommands.ts';
import {
  type CommandContext,
  type Declaration,
  type GroupDeclaration,
  type OutputOptions,
  withOptions,
} from './command-context.ts';
import { ExpiryWarnings } from './expiry/expiry-warnings.ts';
import { helpFooter, helpLayout } from './help/long-help.ts';
import { shortHelp } from './help/short-help.ts';
import { formatStderrMessage, isJson } from './output/output.ts';
import { addOutputOptions } from './output/output-options.ts';

/** A commander command that keeps its declaration, and prints the short help for `-h`. */
export class DeclaredCommand extends Command {
  readonly declaration: Declaration | GroupDeclaration;

  constructor(name: string, declaration: Declaration | GroupDeclaration) {
    super(name);
    this.declaration = declaration;
  }

  override helpInformation(): string {
    const helper = this.createHelp();
    helper.prepareContext({ helpWidth: this.configureOutput().getOutHelpWidth?.() ?? 80 });
    return this.args.find((word) => word === '-h' || word === '--help') === '-h'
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

/** Registers a declared command, including its help, flags and action, under `parent`. */
export function declare(
  parent: Command,
  name: string,
  declaration: Declaration | GroupDeclaration,
  context: CommandContext,
): void {
  const command = new DeclaredCommand(name, declaration).copyInheritedSettings(parent);
  parent.addCommand(command.configureHelp(helpLayout(command)));
  const { sentence, examples } = declaration;
  command.optionsGroup('Command:').helpCommand(false).summary(sentence);
  command.description(`${sentence}\n\nExamples:\n  ${examples.join('\n  ')}`);
  if ('subcommands' in declaration) {
    for (const [word, subcommand] of Object.entries(declaration.subcommands)) {
      declare(command, word, subcommand, context);
    }
    rejectUnknownSubcommand(command);
    return;
  }
  if (declaration.alias) command.alias(declaration.alias);
  for (const argument of declaration.arguments ?? []) command.addArgument(argument);
  addFlags(command, declaration);
  command.action(() => {
    const timeoutSource = command.getOptionValueSource('timeout');
    const run = withOptions(context, { ...command.opts<OutputOptions>(), timeoutSource });
    const act = (): Promise<void> => declaration.action(run, ...command.processedArgs);
    if (declaration.connection === 'none') return act();
    const expiry = context.clients?.expiry ?? new ExpiryWarnings();
    Object.assign(run, { expiry });
    if (run.options.quiet) return act();
    const warn = (message: string, hint: string): void =>
      void run.stderr.write(formatStderrMessage(message, hint, run.environment.program));
    return expiry.during({ isJson: isJson(run.options.output), warn }, act);
  });
}

/** Adds the declared flags and the shared flags to a command, in the order in which the help lists them. */
function addFlags(command: Command, declaration: Declaration): void {
  const { flags = [], formats = ['plain', 'json', 'ndjson'], connection } = declaration;
  const forOutput = flags.filter((flag) => flag.helpGroupHeading === 'Output:');
  for (const flag of flags) if (!forOutput.includes(flag)) command.addOption(flag);
  if (formats.length > 0) addOutputOptions(command, formats);
  for (const flag of forOutput) command.addOption(flag);
  if (connection !== 'none') addConnectionFlags(command, declaration);
}
