import { type Command, InvalidArgumentError, Option } from 'commander';
import type { OutputFormat } from '../command-context.ts';

/** Registers `-o/--output`, `-j`, `-q/--quiet` and `--color`. `formats` lists the formats that the command supports. */
export function addOutputOptions(command: Command, formats: readonly OutputFormat[]): Command {
  const parse = formatParser(formats);
  const writeOut = new Option(
    '-w, --write-out <format>',
    'etcdctl-compatible alias for -o',
  ).argParser(parse);
  return command
    .optionsGroup('Output:')
    .addOption(
      new Option('-o, --output <format>', 'output format').choices(formats).argParser(parse),
    )
    .addOption(new Option('-j, --json', 'print JSON, same as -o json').conflicts('output'))
    .addOption(writeOut.hideHelp().conflicts(['output', 'json']))
    .option('-q, --quiet', 'print only data and errors')
    .addOption(new Option('--color <when>', 'use colors').choices(['auto', 'always', 'never']));
}

/** Every command has it, so that a wrapper script can always pass it. */
export function strictFlag(): Option {
  const description = 'fail instead of warning about a harmless mistake';
  return new Option('--strict', description).helpGroup('Output:');
}

/** Every command has it, and the refusal names it. */
export function readableFilesFlag(): Option {
  return new Option('--allow-readable-files').helpGroup('Output:').hideHelp();
}

/** Creates the parser for `-o`. Accepts etcdctl's `simple` as an alias for `plain`. */
function formatParser(formats: readonly OutputFormat[]): (text: string) => OutputFormat {
  return (text) => {
    const format = formats.find((one) => one === (text === 'simple' ? 'plain' : text));
    if (format !== undefined) return format;
    throw new InvalidArgumentError(`Allowed choices are ${formats.join(', ')}.`);
  };
}
