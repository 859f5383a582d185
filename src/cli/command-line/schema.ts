import { MokvError } from '../../shared/errors.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { argument, flag } from '../arguments/flags.ts';
import { withDefaultSubcommand } from '../arguments/subcommands.ts';
import {
  type CommandContext,
  type CommandEntry,
  type Declaration,
  defineCommand,
  findCommand,
  type GroupDeclaration,
  type LocalRun,
  type OutputSchema,
} from '../command-context.ts';
import { write } from '../output/output.ts';
import { schemaParts } from '../output/schema-parts.ts';

const flags = [flag('--lines', 'print the schema for one line of -o ndjson output')];

export const command = defineCommand({
  sentence: "Print the JSON Schema for a command's -o json output.",
  examples: [
    'mokv schema                    # list the commands that have a schema',
    'mokv schema get',
    'mokv schema member list --lines',
  ],
  exitCodes: [0, 2, 3],
  arguments: [argument('[command...]', 'command name, including any subcommands')],
  flags,
  formats: [],
  connection: 'none',
  action: printSchema,
});

async function printSchema(run: LocalRun<typeof flags>, words: string[]): Promise<void> {
  const { stdout, options } = run;
  if (words.length === 0) {
    await write(stdout, (await commandsWithSchema(run)).map((path) => `${path}\n`).join(''));
    return;
  }
  const found = await findSchema(run, words);
  if (found === undefined || found.path !== words.join(' '))
    throw await schemaNotFoundError(run, words);
  const format = options.lines ? 'ndjson' : 'json';
  // Zod's `io: 'input'` mode generates a schema that allows additional properties, so it stays valid when later mokv
  // versions add output fields.
  const schema = schemaParts.z.toJSONSchema(found.schema[format] ?? found.schema.json, {
    io: 'input',
  });
  const document = { title: `mokv ${found.path} -o ${format}`, ...schema };
  await write(stdout, `${JSON.stringify(document, null, 2)}\n`);
}

async function commandsWithSchema({ commands }: CommandContext): Promise<string[]> {
  const all = await Promise.all(commands.map(loadSchemas));
  return all.flat().map(({ path }) => path);
}

async function schemaNotFoundError(
  context: CommandContext,
  words: readonly string[],
): Promise<MokvError> {
  const paths = await commandsWithSchema(context);
  const below = paths.filter((path) => path.startsWith(`${words.join(' ')} `));
  return new MokvError('NOT_FOUND', `no schema found for ${quoted(words.join(' '))}`, {
    hint:
      below.length > 0
        ? `available schemas: ${below.join(', ')}`
        : "run 'mokv schema' to list the available schemas",
  });
}

interface NamedSchema {
  /** The path of the command without aliases, such as `member list`. */
  readonly path: string;
  readonly schema: OutputSchema;
}

/** Finds the schema of the command at the beginning of a command line. */
export async function findSchema(
  context: Pick<CommandContext, 'commands'>,
  words: readonly string[],
): Promise<NamedSchema | undefined> {
  const [name = '', ...rest] = words;
  const entry = findCommand(context, name);
  if (entry === undefined) return undefined;
  const { command } = await entry.load();
  const line = [entry.name, ...withDefaultSubcommand(command, rest), ''].join(' ');
  return (await loadSchemas(entry)).find(({ path }) => line.startsWith(`${path} `));
}

/** Returns the schemas of a command and its subcommands. */
async function loadSchemas({ name, load }: CommandEntry): Promise<NamedSchema[]> {
  return collectSchemas(name, (await load()).command);
}

function collectSchemas(path: string, command: Declaration | GroupDeclaration): NamedSchema[] {
  if ('subcommands' in command) {
    const subcommands = Object.entries(command.subcommands);
    return subcommands.flatMap(([name, one]) => collectSchemas(`${path} ${name}`, one));
  }
  const schema = command.schema?.(schemaParts);
  return schema ? [{ path, schema: 'json' in schema ? schema : { json: schema } }] : [];
}
