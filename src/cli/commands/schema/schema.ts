import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { argument, flag } from '../../framework/arguments/flags.ts';
import {
  type CommandEntry,
  type Declaration,
  defineCommand,
  type GroupDeclaration,
  type LocalRun,
  type OutputSchema,
} from '../../framework/command-context.ts';
import { write } from '../../framework/output/output.ts';
import { schemaParts } from '../../framework/output/schema-parts.ts';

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
  traits: { isPaged: true },
  action: printSchema,
});

async function printSchema(run: LocalRun<typeof flags>, words: string[]): Promise<void> {
  const { stdout, options } = run;
  const schemas = await loadSchemas(run.commands.filter(({ name }) => name === (words[0] ?? name)));
  if (words.length === 0) return write(stdout, schemas.map(({ path }) => `${path}\n`).join(''));
  const found = schemas.find(({ path }) => path === words.join(' '));
  if (found === undefined) throw schemaNotFoundError(schemas, words.join(' '));
  const format = options.lines ? 'ndjson' : 'json';
  // Zod's `io: 'input'` mode generates a schema that allows additional properties, so it stays valid when later mokv
  // versions add output fields.
  const schema = schemaParts.z.toJSONSchema(found.schema[format] ?? found.schema.json, {
    io: 'input',
  });
  const document = { title: `mokv ${found.path} -o ${format}`, ...schema };
  await write(stdout, `${JSON.stringify(document, null, 2)}\n`);
}

function schemaNotFoundError(schemas: readonly NamedSchema[], typed: string): MokvError {
  const below = schemas.map(({ path }) => path).filter((path) => path.startsWith(`${typed} `));
  return new MokvError('NOT_FOUND', `no schema found for ${quoted(typed)}`, {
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

/** Returns the schemas of the commands and their subcommands. */
async function loadSchemas(entries: readonly CommandEntry[]): Promise<NamedSchema[]> {
  const all = entries.map(async ({ name, load }) => collectSchemas(name, (await load()).command));
  return (await Promise.all(all)).flat();
}

function collectSchemas(path: string, command: Declaration | GroupDeclaration): NamedSchema[] {
  if ('subcommands' in command) {
    const subcommands = Object.entries(command.subcommands);
    return subcommands.flatMap(([name, one]) => collectSchemas(`${path} ${name}`, one));
  }
  const schema = command.schema?.(schemaParts);
  return schema ? [{ path, schema: 'json' in schema ? schema : { json: schema } }] : [];
}
