import { readdir, realpath, stat } from 'node:fs/promises';
import { join, relative, sep } from 'node:path';
import { MokvError } from '../../shared/errors.ts';
import { fileErrorOf } from '../../shared/file-error.ts';
import { quoted } from '../../shared/quoted.ts';
import { limits as sizes } from '../../shared/size-limits.ts';
import { readSmallFile } from '../../shared/small-file.ts';
import { checkKey, checkText } from '../arguments/key-argument.ts';
import { type InputLine, readDocument, readLines } from '../arguments/read-input.ts';
import type { CommandContext } from '../command-context.ts';
import { escapeLine } from '../output/escape-control.ts';
import { write } from '../output/output.ts';

const limits = { keysMax: 100_000 } as const;

/**
 * Reads the keys and values that the cluster should have: the files of a directory by their paths, the lines of an
 * export (.ndjson), or a YAML or JSON document of keys and values. The prefix goes before every key.
 */
export async function readDesired(
  context: CommandContext,
  path: string,
  prefix: string,
): Promise<Map<string, Uint8Array>> {
  const desired = new Map<string, Uint8Array>();
  for await (const [name, value] of entriesOf(context, path)) {
    const key = checkKey(`${prefix}${name}`);
    if (value.length > sizes.valueBytesMax) throw tooLong(key, value.length);
    desired.set(key, value);
    if (desired.size > limits.keysMax) throw wrong(`more than ${limits.keysMax} keys in ${path}`);
  }
  return desired;
}

type Entry = readonly [name: string, value: Uint8Array];

async function* entriesOf(
  context: CommandContext,
  path: string,
): AsyncGenerator<Entry, void, void> {
  if (path !== '-' && (await isDirectory(path))) yield* filesOf(context, path);
  else if (/\.(ndjson|jsonl)$/i.test(path)) yield* exportedIn(readLines(context, path));
  else yield* documentEntries(await readDocument(context, path));
}

async function isDirectory(path: string): Promise<boolean> {
  try {
    return (await stat(path)).isDirectory();
  } catch (error) {
    throw fileErrorOf(error, 'read', path);
  }
}

/** Skips hidden files, which belong to editors and version control. */
async function* filesOf(
  { stderr }: CommandContext,
  directory: string,
): AsyncGenerator<Entry, void, void> {
  let path = directory;
  try {
    for (const file of await readdir(directory, { recursive: true, withFileTypes: true })) {
      path = join(file.parentPath, file.name);
      const name = relative(directory, path).split(sep).join('/');
      if (file.isDirectory() || name.split('/').some((part) => part.startsWith('.'))) continue;
      checkText(`the name of ${quoted(path)}`, name);
      if (file.isFile() || (await leadsToFileIn(directory, path))) {
        const { size } = await stat(path);
        if (size > sizes.valueBytesMax) throw tooLong(name, size);
        yield [name, (await readSmallFile(path)).bytes];
      } else {
        await write(
          stderr,
          `${escapeLine(`${path} is left out: it is no file in ${directory}`)}\n`,
        );
      }
    }
  } catch (error) {
    throw error instanceof MokvError ? error : fileErrorOf(error, 'read', path);
  }
}

/** The files of a mounted ConfigMap are such links. One that leads outside could publish any file of the machine. */
async function leadsToFileIn(directory: string, link: string): Promise<boolean> {
  const target = await realpath(link).catch(() => undefined);
  if (!target?.startsWith(`${await realpath(directory)}${sep}`)) return false;
  return (await stat(target)).isFile();
}

async function* exportedIn(
  lines: AsyncIterable<InputLine> | Iterable<InputLine>,
): AsyncGenerator<Entry, void, void> {
  const { parseExported } = await import('./import.ts');
  for await (const line of lines) {
    const item = parseExported(line);
    if (item !== undefined) yield [item.key, item.value];
  }
}

/** An export of one key is a JSON document, too, and would set the keys `key`, `value` and `rev`. */
const lineOfExport = /^\{"key":".*","rev":\d+,"create_rev":\d+,/;

async function* documentEntries(text: string): AsyncGenerator<Entry, void, void> {
  if (lineOfExport.test(text)) {
    const lines = text.split('\n').map((line, at) => ({ number: at + 1, text: line }));
    return yield* exportedIn(lines.filter((line) => line.text.trim() !== ''));
  }
  const { parseYaml } = await import('../arguments/parse-yaml.ts');
  const document = parseYaml(text, 'the document');
  if (document === null) return;
  if (typeof document !== 'object' || Array.isArray(document)) throw notAMap();
  for (const [name, value] of Object.entries(document)) {
    if (typeof value !== 'string') throw wrong(`the value of ${quoted(name)} is not a text`);
    yield [name, Buffer.from(value)];
  }
}

function tooLong(key: string, sizeBytes: number): MokvError {
  return new MokvError('USAGE', `the value of ${quoted(key)} has ${sizeBytes} bytes`, {
    hint: `a value has at most ${sizes.valueBytesMax} bytes`,
  });
}

function notAMap(): MokvError {
  return wrong('the document is no map of keys and values');
}

function wrong(message: string): MokvError {
  return new MokvError('USAGE', message, { hint: "'mokv apply --help' shows what it takes" });
}
