import type { Command } from 'commander';
import { addConnectionFlags } from './arguments/connection-options.ts';
import { refuseUnknownSubcommand } from './arguments/subcommands.ts';
import {
  type CommandContext,
  type Declaration,
  type GroupDeclaration,
  type OutputOptions,
  withOptions,
} from './command-context.ts';
import { type ExitCode, exitCodeMeanings } from './exit-codes.ts';
import { addOutputOptions } from './output/output-options.ts';

/** Gives a command of commander the help, the flags and the action that its declaration names. */
export function declare(
  command: Command,
  declaration: Declaration | GroupDeclaration,
  context: CommandContext,
): void {
  const { sentence, examples } = declaration;
  command.optionsGroup('Command:').helpCommand(false).summary(sentence);
  command.description(`${sentence}\n\nExamples:\n  ${examples.join('\n  ')}`);
  command.addHelpText('after', () => exitCodesHelp(exitCodesOf(declaration)));
  if ('subcommands' in declaration) {
    for (const [name, subcommand] of Object.entries(declaration.subcommands)) {
      declare(command.command(name), subcommand, context);
    }
    refuseUnknownSubcommand(command);
    return;
  }
  if (declaration.alias) command.alias(declaration.alias);
  if (declaration.notes) command.addHelpText('after', `\n${declaration.notes}`);
  for (const argument of declaration.arguments ?? []) command.addArgument(argument);
  addFlags(command, declaration);
  command.action(() => {
    const timeoutSource = command.getOptionValueSource('timeout');
    const run = withOptions(context, { ...command.opts<OutputOptions>(), timeoutSource });
    return declaration.action(run, ...command.processedArgs);
  });
}

/** The help shows the flags in the order in which they are added. */
function addFlags(command: Command, declaration: Declaration): void {
  const { flags = [], formats = ['plain', 'json', 'ndjson'], connection } = declaration;
  const forOutput = flags.filter((flag) => flag.helpGroupHeading === 'Output:');
  for (const flag of flags) if (!forOutput.includes(flag)) command.addOption(flag);
  if (formats.length > 0) addOutputOptions(command, formats);
  for (const flag of forOutput) command.addOption(flag);
  if (connection !== 'none') addConnectionFlags(command, declaration);
}

function exitCodesOf(declaration: Declaration | GroupDeclaration): readonly ExitCode[] {
  if ('exitCodes' in declaration) return declaration.exitCodes;
  const codes = new Set(Object.values(declaration.subcommands).flatMap(exitCodesOf));
  return [...codes].sort((a, b) => a - b);
}

function exitCodesHelp(codes: readonly ExitCode[]): string {
  const width = `${Math.max(...codes)}`.length;
  const lines = codes.map((code) => `  ${`${code}`.padStart(width)}  ${exitCodeMeanings[code]}`);
  return `\nExit codes:\n${lines.join('\n')}`;
}
