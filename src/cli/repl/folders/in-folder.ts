import type { Option } from 'commander';
import { MokvError } from '../../../shared/errors.ts';
import { escapePattern } from '../../../shared/key-pattern.ts';
import { jsonText, quoted } from '../../../shared/quoted.ts';
import { shellWord } from '../../../shared/shell-word.ts';
import { looksLikeFullKey, pathTo, resolvePath, splitPath } from '../../../terminal/key-path.ts';
import { wantsJson } from '../../arguments/argv.ts';
import { placeholderOf } from '../../arguments/flags.ts';
import { checkKey } from '../../arguments/key-argument.ts';
import {
  type CommandContext,
  type CommandEntry,
  type Declaration,
  type GroupDeclaration,
  type LocalRun,
  mayChange,
  withOptions,
} from '../../command-context.ts';
import { writeLines } from '../../output/output.ts';

/** The placeholder of an argument or a flag, such as `<key>`, decides whether its value is a path. */
const kinds: Readonly<Record<string, 'key' | 'prefix' | 'pattern'>> = {
  key: 'key',
  keys: 'key',
  'new-key': 'key',
  prefix: 'prefix',
  election: 'prefix',
  pattern: 'pattern',
};

type Options = Record<string, unknown>;

/** The same command, with its keys, prefixes and patterns relative to the current folder. */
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
  // These are encryption keys.
  if (name === 'gossip keys') return command;
  if ('subcommands' in command) {
    const subcommands = Object.entries(command.subcommands).map(([word, one]) => [
      word,
      withPaths(`${name} ${word}`, one),
    ]);
    return { ...command, subcommands: Object.fromEntries(subcommands) };
  }
  const action = async (run: LocalRun<Options>, ...typed: unknown[]): Promise<void> => {
    const paths = new Paths(run);
    rejectFullKeyInput(name, paths.folder, run.options);
    const placeholders = placeholdersOf(name, command, run.options);
    const input = { values: typed, options: run.options };
    const { values, options } = resolveInput(paths, placeholders, command.flags ?? [], input);
    const isShown = !run.options.quiet && !wantsJson(run.argv, run.environment);
    if (isShown && mayChange(run, run.argv)) await writeLines(run.stderr, paths.summary());
    return command.action(withOptions(run, options), ...values);
  };
  return { ...command, action };
}

/** These commands read keys from their input. To prefix those would be as surprising as to leave the folder. */
function rejectFullKeyInput(name: string, folder: string, { prefix }: Options): void {
  const isImport = name === 'import' && prefix === undefined;
  if (folder === '' || !(isImport || name === 'txn' || name === 'batch')) return;
  const message = `${name} reads full keys, which may be outside the current folder ${quoted(folder)}`;
  throw new MokvError('USAGE', message, {
    hint: isImport
      ? "add '--prefix .' to put them under this folder, or '--prefix ~' to keep their names"
      : `run it at the root: cd; ${name} FILE; cd -`,
  });
}

/** The arguments and flags of one command line. */
interface Input {
  readonly values: readonly unknown[];
  readonly options: Readonly<Options>;
}

/** The placeholder of each argument. Under -r, the file argument of `diff` is a prefix. */
function placeholdersOf(name: string, command: Declaration, { recursive }: Options): string[] {
  return (command.arguments ?? []).map((one) =>
    name === 'diff' && recursive ? 'prefix' : one.name(),
  );
}

function resolveInput(
  paths: Paths,
  placeholders: readonly string[],
  flags: readonly Option[],
  typed: Input,
): Input {
  const values = typed.values.map((value, at) => paths.resolve(placeholders[at] ?? '', value));
  const options = { ...typed.options };
  for (const flag of flags) {
    const name = flag.attributeName();
    if (name in options) options[name] = paths.resolve(placeholderOf(flag), options[name]);
  }
  const scope = paths.patternBase ?? paths.folder;
  if (scope === '' || !reachesAllKeys(placeholders, typed)) return { values, options };
  if (flags.some(({ long }) => long === '--prefix'))
    return { values, options: { ...options, all: undefined, prefix: paths.imply(scope) } };
  const at = placeholders.indexOf('prefix');
  return { values: at < 0 ? values : values.with(at, paths.imply(scope)), options };
}

/** Whether the line names no key and no prefix. A command that lacks its key, such as a bare `delete`, must still fail. */
function reachesAllKeys(placeholders: readonly string[], { values, options }: Input): boolean {
  const isNamed = placeholders.some(
    (one, at) => kinds[one] !== undefined && [values[at] ?? []].flat().length > 0,
  );
  if (isNamed || options.prefix !== undefined) return false;
  const needsKey = placeholders.some((one) => kinds[one] === 'key');
  return !needsKey || (options.all ?? options.match ?? options.undo) !== undefined;
}

/** Resolves the keys of operations that join a transaction. */
export async function resolveKeys<
  Operation extends { readonly type: string; readonly key: string },
>(context: CommandContext, operations: readonly Operation[]): Promise<readonly Operation[]> {
  if (context.folder === undefined) return operations;
  const paths = new Paths(context);
  const resolved = operations.map((one) => ({
    ...one,
    key: checkKey(paths.resolveOne('key', one.key)),
  }));
  if (operations.some(({ type }) => type !== 'get'))
    await writeLines(context.stderr, paths.summary());
  return resolved;
}

/** Resolves the paths of one command, and remembers the results to show them. */
class Paths {
  readonly folder: string;
  /** The folder in which --match searches. */
  patternBase: string | undefined;
  readonly #isTyped: boolean;
  readonly #resolved: string[] = [];

  constructor({ folder }: CommandContext) {
    this.folder = folder?.prefix ?? '';
    this.#isTyped = folder?.isTyped ?? false;
  }

  /** Returns any other value as it is. */
  resolve(placeholder: string, value: unknown): unknown {
    const kind = kinds[placeholder];
    if (kind === undefined) return value;
    if (Array.isArray(value)) return value.map((one) => this.resolve(placeholder, one));
    return typeof value === 'string' ? this.resolveOne(kind, value) : value;
  }

  resolveOne(kind: 'key' | 'prefix' | 'pattern', path: string): string {
    this.#check(kind, path);
    const { base, rest } = splitPath(this.folder, path);
    if (kind === 'pattern') this.patternBase = base;
    const full = (kind === 'pattern' ? escapePattern(base) : base) + rest;
    if (full !== path || this.folder !== '') this.#resolved.push(`${kind} ${jsonText(full)}`);
    return full;
  }

  /** Notes a prefix that the user did not name. */
  imply(prefix: string): string {
    if (this.patternBase === undefined) this.#resolved.push(`prefix ${jsonText(prefix)}`);
    return prefix;
  }

  /** A line such as `key "config/a"`, unless the user typed full keys at the root. */
  summary(): readonly string[] {
    return this.#resolved.length === 0 ? [] : [this.#resolved.join(', ')];
  }

  #check(kind: string, path: string): void {
    const { folder } = this;
    if (path === '' && folder !== '') {
      throw new MokvError('USAGE', `the ${kind} is empty`, {
        hint: "'.' is the current folder, and '~' is the root",
      });
    }
    // Listings and hints print full keys, and people paste them.
    if (!this.#isTyped || !looksLikeFullKey(folder, path)) return;
    const nested = quoted(resolvePath(folder, path));
    throw new MokvError(
      'USAGE',
      `${quoted(path)} looks like a full key, but keys are relative here`,
      {
        hint: `write ${shellWord(pathTo(folder, path))}, or ${shellWord(`./${path}`)} if you mean ${nested}`,
      },
    );
  }
}
