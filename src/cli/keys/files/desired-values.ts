import { readdir, realpath, stat } from 'node:fs/promises';
import { join, relative, sep } from 'node:path';
import { MokvError } from '../../../shared/errors.ts';
import { fileErrorOf } from '../../../shared/file-error.ts';
import { quoted } from '../../../shared/quoted.ts';
import { readSmallFile } from '../../../shared/small-file.ts';
import { escapeLine } from '../../../terminal/escape-control.ts';
import { jsonRecordsIn, readJsonRecords } from '../../arguments/json-records.ts';
import { checkKey, checkText, checkValueSize } from '../../arguments/key-argument.ts';
import { type InputLine, readDocument } from '../../arguments/read-input.ts';
import type { CommandContext } from '../../command-context.ts';
import { write } from '../../output/output.ts';
import { KeyTally } from '../key-selection.ts';

const limits = { keysMax: 100_000 } as const;

export interface Desired {
  readonly values: ReadonlyMap<string, Uint8Array>;
  /** The keys with nothing after their colon. They count as empty, but must not empty a key. */
  readonly blank: ReadonlySet<string>;
  /** What the file says that is not applied. */
  readonly notes: readonly string[];
}

/**
 * Reads the keys and values that the cluster should have: the files of a directory by their paths, an export, or a
 * YAML or JSON document of keys and values. The prefix goes before every key.
 */
export async function readDesired(
  context: CommandContext,
  path: string,
  prefix: string,
): Promise<Desired> {
  const values = new Map<string, Uint8Array>();
  const blank = new Set<string>();
  const notes: string[] = [];
  const repeated = new KeyTally();
  for await (const [name, given] of entriesOf(context, path, notes)) {
    const key = checkKey(`${prefix}${name}`);
    const value = given ?? new Uint8Array(0);
    checkValueSize(key, value.length);
    if (given === null) blank.add(key);
    if (values.has(key)) repeated.add(key);
    values.set(key, value);
    if (values.size > limits.keysMax) throw wrong(`more than ${limits.keysMax} keys in ${path}`);
  }
  if (values.size === 0) notes.push(`there is no key in ${path === '-' ? 'stdin' : path}`);
  const again = repeated.note('given again; the last value counts');
  return { values, blank, notes: again === undefined ? notes : [...notes, again] };
}

type Entry = readonly [name: string, value: Uint8Array | null];

/** How an array of keys begins, an answer of etcd, or a key of mokv, Consul or etcd with the fields that it has there. */
const startOfExport =
  /^\s*(\[\s*\{|\{\s*("header":\s*\{|"key":\s*"[^\n]*",\s*("rev":\s*\d+,\s*"create_rev"|"flags":\s*\d+,\s*"value"|"create_revision":\s*\d+,\s*"mod_revision")))/;

async function* entriesOf(
  context: CommandContext,
  path: string,
  notes: string[],
): AsyncGenerator<Entry, void, void> {
  if (path !== '-' && (await isDirectory(path))) return yield* filesOf(context, path);
  if (/\.(ndjson|jsonl)$/i.test(path))
    return yield* exportedIn(readJsonRecords(context, path), notes);
  const text = await readDocument(context, path);
  // An export of one key is a JSON document, too, and would set the keys `key`, `value` and `rev`.
  yield* startOfExport.test(text)
    ? exportedIn(jsonRecordsIn(text), notes)
    : documentEntries(text, notes);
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
        checkValueSize(name, (await stat(path)).size);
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
  records: AsyncIterable<InputLine> | Iterable<InputLine>,
  notes: string[],
): AsyncGenerator<Entry, void, void> {
  const { ExportReader } = await import('./read-export.ts');
  const reader = new ExportReader();
  const expiring = new KeyTally();
  for await (const { key, value, ttlMs } of reader.items(records)) {
    if (ttlMs !== undefined) expiring.add(key);
    yield [key, value];
  }
  reader.refuseBinaryKeys();
  const lasting = expiring.note('without a time to live, which only import sets');
  notes.push(...reader.notes(), ...(lasting === undefined ? [] : [lasting]));
}

async function* documentEntries(text: string, notes: string[]): AsyncGenerator<Entry, void, void> {
  const { parseYaml } = await import('../../arguments/parse-yaml.ts');
  const { value: document, notes: ofYaml } = parseYaml(text, 'the document');
  notes.push(...ofYaml);
  if (document === null) return;
  if (typeof document !== 'object' || Array.isArray(document)) {
    throw wrong('the document is no map of keys and values');
  }
  for (const [name, value] of Object.entries(document)) {
    if (typeof value === 'object' && value !== null) throw nestedValue(name);
    yield [name, value === null ? null : Buffer.from(value)];
  }
}

function nestedValue(name: string): MokvError {
  return new MokvError('USAGE', `the value of ${quoted(name)} is not a string`, {
    hint: 'write nested keys in full, as in db/port: 5432, and put a string that begins with [ or { in quotes',
  });
}

function wrong(message: string): MokvError {
  return new MokvError('USAGE', message, { hint: "'mokv apply --help' shows what it takes" });
}
