import type { Option } from 'commander';
import { MokvError } from '../../shared/errors.ts';
import { checkKey } from '../../shared/keys/check-key.ts';
import { escapePattern } from '../../shared/keys/key-pattern.ts';
import { jsonText, quoted } from '../../shared/text/quoted.ts';
import { resolvePath, splitPath } from '../../terminal/key-path.ts';
import { treePrefix } from '../../trees/tree-prefix.ts';
import { wantsJson } from '../arguments/argv.ts';
import { placeholderOf } from '../arguments/flags.ts';
import {
  type CommandContext,
  type CommandEntry,
  type Declaration,
  type GroupDeclaration,
  type LocalRun,
  mayMutate,
  withOptions,
} from '../command-context.ts';
import { checkFolderIsKnown, checkPath } from '../keys/check-path.ts';
import { commandAtRoot, type FolderContext } from '../keys/key-to-paste.ts';
import { writeLines } from '../output/output.ts';

type Kind = 'key' | 'prefix' | 'pattern' | 'tree';

/**
 * Maps argument and flag placeholders, such as `<key>`, to the kind of path they accept. Values with any other
 * placeholder are not paths.
 */
const kinds: Readonly<Record<string, Kind>> = {
  key: 'key',
  keys: 'key',
  'new-key': 'key',
  prefix: 'prefix',
  election: 'prefix',
  pattern: 'pattern',
  tree: 'tree',
};

type Options = Record<string, unknown>;

/** Wraps a command so that its keys, prefixes and patterns resolve relative to the current folder. */
export function inFolder(entry: CommandEntry): CommandEntry {
  const load: CommandEntry['load'] = async () => ({
    command: withPaths(entry.name, (await entry.load()).command),
  });
  return { ...entry, load };
}

function withPaths(
  name: string,
  command: Declaration | GroupDeclaration,
): Declaration | GroupDeclaration {
  // The arguments of `gossip keys` are encryption keys, not paths.
  if (name === 'gossip keys') return command;
  if ('subcommands' in command) {
    const subcommands = Object.entries(command.subcommands).map(([word, one]) => [
      word,
      withPaths(`${name} ${word}`, one),
    ]);
    return { ...command, subcommands: Object.fromEntries(subcommands) };
  }
  const action = async (run: LocalRun, ...typed: unknown[]): Promise<void> => {
    const paths = new PathResolver(run);
    const input = { name, values: typed, options: { ...run.options } };
    rejectFullKeyInput(run, input);
    const placeholders = placeholdersOf(command, input.options);
    const { values, options } = resolveInput(paths, placeholders, command.flags ?? [], input);
    if (name === 'delete') rejectRoot(run, input);
    const isShown = !run.options.quiet && !wantsJson(run.argv, run.environment);
    if (isShown && mayMutate(run, run.argv)) await writeLines(run.stderr, paths.summary());
    return command.action(withOptions(run, options), ...values);
  };
  return { ...command, action };
}

/**
 * Rejects commands that read key names from their input, such as `import`, unless the current folder is the root. It
 * would be ambiguous whether those names are relative to the folder.
 */
function rejectFullKeyInput(run: LocalRun, { name, options }: Input): void {
  const isImport = name === 'import' && options.prefix === undefined;
  if (!(isImport || name === 'txn' || name === 'batch')) return;
  checkFolderIsKnown(run);
  const folder = run.folder?.prefix;
  if (!folder) return;
  const message = `keys in the ${name} input are absolute and may be outside the current folder ${quoted(folder)}`;
  throw new MokvError('USAGE', message, {
    hint: isImport
      ? "add '--prefix .' to import the keys into this folder, or '--prefix ~' to keep their names"
      : `run it at the root: ${commandAtRoot(run, `${name} FILE`)}`,
  });
}

/** Rejects a delete whose path resolves to the root. Deleting every key requires --all. */
function rejectRoot(place: FolderContext, { values, options }: Input): void {
  const root = [...values.flat(), options.prefix]
    .filter((path) => typeof path === 'string')
    .find((path) => path !== '' && resolvePath(place.folder?.prefix ?? '', path) === '');
  if (root === undefined) return;
  throw new MokvError('USAGE', `${quoted(root)} is the root; nothing was deleted`, {
    hint: `to delete every key in the cluster: ${commandAtRoot(place, 'delete --all')}`,
  });
}

/** The arguments and flags of one command line. */
interface Input {
  readonly name: string;
  readonly values: readonly unknown[];
  readonly options: Readonly<Options>;
}

/**
 * Returns each argument's placeholder name, such as `key`, which determines how the argument is resolved against the
 * current folder. With --recursive, every argument is a subtree of keys, including the argument of `mokv diff` that is
 * otherwise a file.
 */
function placeholdersOf(command: Declaration, { recursive }: Options): string[] {
  return (command.arguments ?? []).map((one) => (recursive ? 'tree' : one.name()));
}

function resolveInput(
  paths: PathResolver,
  placeholders: readonly string[],
  flags: readonly Option[],
  typed: Input,
): Omit<Input, 'name'> {
  const values = typed.values.map((value, at) => paths.resolve(placeholders[at] ?? '', value));
  const options = { ...typed.options };
  for (const flag of flags) {
    const name = flag.attributeName();
    if (name in options) options[name] = paths.resolve(placeholderOf(flag), options[name]);
  }
  const hasFlag = flags.some(({ long }) => long === '--prefix');
  const at = placeholders.indexOf('prefix');
  if (!(hasFlag || at >= 0) || !targetsAllKeys(placeholders, typed)) return { values, options };
  const prefix = paths.impliedPrefix();
  if (prefix === '') return { values, options };
  return hasFlag
    ? { values, options: { ...options, all: undefined, prefix } }
    : { values: values.with(at, prefix), options };
}

/**
 * Whether the command applies to all keys because it specifies no key or prefix. False if a required key is missing, so
 * that a bare `delete` still fails.
 */
function targetsAllKeys(
  placeholders: readonly string[],
  { name, values, options }: Input,
): boolean {
  const isNamed = placeholders.some(
    (one, at) => kinds[one] !== undefined && [values[at] ?? []].flat().length > 0,
  );
  if (isNamed || options.prefix !== undefined) return false;
  const needsKey =
    name !== 'history' && placeholders.some((one) => kinds[one] === 'key' || one === 'tree');
  return !needsKey || (options.all ?? options.match ?? options.undo) !== undefined;
}

/** Resolves the keys of operations being queued in a transaction. */
export async function resolveKeys<
  Operation extends { readonly type: string; readonly key: string },
>(context: CommandContext, operations: readonly Operation[]): Promise<readonly Operation[]> {
  if (context.folder === undefined) return operations;
  const paths = new PathResolver(context);
  const resolved = operations.map((one) => ({
    ...one,
    key: checkKey(paths.resolveOne('key', one.key)),
  }));
  if (operations.some(({ type }) => type !== 'get'))
    await writeLines(context.stderr, paths.summary());
  return resolved;
}

/** Resolves one command's paths and records the results for display. */
class PathResolver {
  readonly folder: string;
  /** The folder in which --match searches. */
  #patternBase: string | undefined;
  readonly #place: FolderContext;
  readonly #resolved: string[] = [];

  constructor(place: FolderContext) {
    this.folder = place.folder?.prefix ?? '';
    this.#place = place;
  }

  /** Resolves `value` if its placeholder denotes a path. Other values are returned unchanged. */
  resolve(placeholder: string, value: unknown): unknown {
    const kind = kinds[placeholder];
    if (kind === undefined) return value;
    if (Array.isArray(value)) return value.map((one) => this.resolve(placeholder, one));
    return typeof value === 'string' ? this.resolveOne(kind, value) : value;
  }

  resolveOne(kind: Kind, path: string): string {
    const label = kind === 'tree' ? 'prefix' : kind;
    checkPath(this.#place, label, path);
    const { base, rest } = splitPath(this.folder, path);
    if (kind === 'pattern') this.#patternBase = base;
    const full = (kind === 'pattern' ? escapePattern(base) : base) + rest;
    const covered = kind === 'tree' ? treePrefix(full) : full;
    if (full !== path || this.folder !== '') this.#resolved.push(`${label} ${jsonText(covered)}`);
    return full;
  }

  /** Returns the default prefix for a command that does not specify one. */
  impliedPrefix(): string {
    if (this.#patternBase !== undefined) return this.#patternBase;
    checkFolderIsKnown(this.#place);
    if (this.folder !== '') this.#resolved.push(`prefix ${jsonText(this.folder)}`);
    return this.folder;
  }

  /** Describes the resolved paths for display, e.g. `key "config/a"`. Empty if the user typed full keys at the root. */
  summary(): readonly string[] {
    return this.#resolved.length === 0 ? [] : [this.#resolved.join(', ')];
  }
}
