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
import { EnvReader, isEnvFile } from './env-file.ts';

const limits = { keysMax: 100_000 } as const;

/** What a file says beside its values. */
interface Remarks {
  /** What is not applied. */
  readonly notes: string[];
  /** The folders that are written as lists, without the prefix. */
  readonly lists: string[];
  /** The names from a .env file, which may stand for keys that are spelled otherwise. */
  readonly variables: Set<string>;
}

export interface Desired extends Remarks {
  readonly values: ReadonlyMap<string, Uint8Array>;
  /** The keys with nothing after their `:` or `=`. They count as empty, but must not empty a key. */
  readonly blank: ReadonlySet<string>;
}

/**
 * Reads the keys and values that the cluster should have: the files of a directory by their paths, an export, a .env
 * file, or a YAML or JSON document. The prefix goes before every key.
 */
export async function readDesired(
  context: CommandContext,
  path: string,
  prefix: string,
): Promise<Desired> {
  const values = new Map<string, Uint8Array>();
  const blank = new Set<string>();
  const remarks: Remarks = { notes: [], lists: [], variables: new Set() };
  const { notes } = remarks;
  const repeated = new KeyTally();
  for await (const [name, given] of entriesOf(context, path, remarks)) {
    const key = checkKey(`${prefix}${name}`);
    const value = given ?? Buffer.alloc(0);
    checkValueSize(key, value.length);
    if (given === null) blank.add(key);
    if (values.has(key)) repeated.add(key);
    values.set(key, value);
    if (values.size > limits.keysMax) throw wrong(`more than ${limits.keysMax} keys in ${path}`);
  }
  if (values.size === 0) notes.push(`there is no key in ${path === '-' ? 'stdin' : path}`);
  const again = repeated.note('given again; the last value counts');
  return { ...remarks, values, blank, notes: again === undefined ? notes : [...notes, again] };
}

type Entry = readonly [name: string, value: Uint8Array | null];

/** How an array of keys begins, an answer of etcd, or a key of mokv, Consul or etcd with the fields that it has there. */
const startOfExport =
  /^\s*(\[\s*\{|\{\s*("header":\s*\{\s*"(cluster_id|member_id|revision|raft_term)"|"key":\s*"[^\n]*",\s*("rev":\s*\d+,\s*"create_rev"|"flags":\s*\d+,\s*"value"|"create_revision":\s*\d+,\s*"mod_revision")))/;

async function* entriesOf(
  context: CommandContext,
  path: string,
  remarks: Remarks,
): AsyncGenerator<Entry, void, void> {
  if (path !== '-' && (await isDirectory(path))) return yield* filesOf(context, path);
  if (/\.(ndjson|jsonl)$/i.test(path))
    return yield* exportedIn(readJsonRecords(context, path), remarks.notes);
  const text = await readDocument(context, path);
  // An export of one key is a JSON document, too, and would set the keys `key`, `value` and `rev`.
  if (startOfExport.test(text) || isAnswerOfEtcd(text))
    return yield* exportedIn(jsonRecordsIn(text), remarks.notes);
  yield* isEnvFile(path, text) ? variablesIn(text, remarks) : documentEntries(text, remarks);
}

/** A script may have sorted the fields of the answer, or dropped its header. */
function isAnswerOfEtcd(text: string): boolean {
  return /^\s*\{\s*"(count|header|kvs)"/.test(text) && /"kvs":\s*\[/.test(text);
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

function* variablesIn(text: string, { variables }: Remarks): Generator<Entry, void, void> {
  const all = [...new EnvReader(text).variables()];
  // A line that is appended to an export overrides the earlier one, and so shares its key.
  const keys = new Map(all.flatMap(({ name, key }) => (key === undefined ? [] : [[name, key]])));
  for (const { name, value } of all) {
    if (!keys.has(name)) variables.add(name);
    yield [keys.get(name) ?? name, value === null ? null : Buffer.from(value)];
  }
}

async function* documentEntries(
  text: string,
  { notes, lists }: Remarks,
): AsyncGenerator<Entry, void, void> {
  const { isYamlMap, parseYaml } = await import('../../arguments/parse-yaml.ts');
  const { value: document, notes: ofYaml } = parseYaml(text, 'the document');
  notes.push(...ofYaml);
  if (document === null) return;
  if (!isYamlMap(document)) throw wrong('the document is no map of keys and values');
  const names = new Set<string>();
  const empty = new KeyTally();
  for (const [name, value] of leavesOf(document, '', lists)) {
    if (names.has(name)) throw wrong(`the key ${quoted(name)} is given twice`);
    if (names.add(name).size > limits.keysMax)
      throw wrong(`more than ${limits.keysMax} keys in the document`);
    if (value === undefined) empty.add(name);
    else yield [name, value];
  }
  const note = empty.note('left out, because an empty list or map holds no key');
  if (note !== undefined) notes.push(note);
}

/** The items of a list are named 0, 1, 2 and so on. An empty list or map is a leaf without a value. */
function* leavesOf(
  folder: object,
  path: string,
  lists: string[],
): Generator<Entry | readonly [name: string, value: undefined], void, void> {
  for (const [segment, node] of Object.entries(folder)) {
    const name = `${path}${segment}`;
    if (Array.isArray(node)) lists.push(`${name}/`);
    if (typeof node === 'string') yield [name, Buffer.from(node)];
    else if (node === null || node instanceof Uint8Array) yield [name, node];
    else if (Object.keys(node).length === 0) yield [name, undefined];
    // A list covers the lists inside it.
    else yield* leavesOf(node, `${name}/`, Array.isArray(node) ? [] : lists);
  }
}

function wrong(message: string): MokvError {
  return new MokvError('USAGE', message, { hint: "'mokv apply --help' shows what it takes" });
}
