import { escapePattern } from '../../../shared/keys/key-pattern.ts';
import { jsonText } from '../../../shared/text/quoted.ts';
import { splitPath } from '../../../terminal/key-path.ts';
import { treePrefix } from '../../../trees/tree-prefix.ts';
import { checkFolderIsKnown, checkPath } from '../../advice/check-path.ts';
import { placeholderOf } from '../../framework/arguments/flags.ts';
import { type LocalRun, type ParsedCommand, withOptions } from '../../framework/command-context.ts';
import type { FolderContext } from '../../framework/output/key-to-paste.ts';
import { writeLines } from '../../framework/output/output.ts';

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
  lock: 'prefix',
  pattern: 'pattern',
  guard: 'pattern',
  tree: 'tree',
};

export function isPathPlaceholder(name: string): boolean {
  return Object.hasOwn(kinds, name);
}

/** Wraps a command so that its keys, prefixes and patterns resolve relative to the current folder. */
export function inFolder(parsed: ParsedCommand): ParsedCommand {
  const { declaration, traits, isJson } = parsed;
  if (declaration === undefined || traits.keyArgument === 'none') return parsed;
  const action = async (run: LocalRun, ...typed: unknown[]): Promise<void> => {
    const paths = new PathResolver(run);
    const { values, options } = resolveInput(paths, parsed, {
      values: typed,
      options: { ...run.options },
    });
    declaration.checkPaths?.(run, ...typed);
    const isShown = traits.changesData && !run.options.quiet && !isJson;
    const resolvedKeys = isShown ? [...paths.summary()] : [];
    // A prefix is shown first, because the command may ask about it or run for long.
    const isInResult = run.stdout.show !== undefined && paths.hasOnlyKeys;
    if (!isInResult) await writeLines(run.stderr, resolvedKeys.splice(0));
    await declaration.action(Object.assign(withOptions(run, options), { resolvedKeys }), ...values);
    await writeLines(run.stderr, resolvedKeys);
  };
  return { ...parsed, declaration: { ...declaration, action } };
}

/** The arguments and flags of one command line. */
interface Input {
  readonly values: readonly unknown[];
  readonly options: Readonly<Record<string, unknown>>;
}

function resolveInput(paths: PathResolver, parsed: ParsedCommand, typed: Input): Input {
  const { arguments: declared = [], flags = [] } = parsed.declaration ?? {};
  // With --recursive, every argument is a subtree of keys, including the argument of `mokv diff` that is otherwise a
  // file.
  const placeholders = declared.map((one) => (typed.options.recursive ? 'tree' : one.name()));
  const values = typed.values.map((value, at) => paths.resolve(placeholders[at] ?? '', value));
  const options = { ...typed.options };
  for (const flag of flags) {
    const name = flag.attributeName();
    if (name in options) options[name] = paths.resolve(placeholderOf(flag), options[name]);
  }
  const hasFlag = flags.some(({ long }) => long === '--prefix');
  const at = placeholders.indexOf('prefix');
  if (!(hasFlag || at >= 0) || !targetsAllKeys(parsed, placeholders, typed))
    return { values, options };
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
  { traits }: ParsedCommand,
  placeholders: readonly string[],
  { values, options }: Input,
): boolean {
  const isNamed = placeholders.some(
    (one, at) => kinds[one] !== undefined && [values[at] ?? []].flat().length > 0,
  );
  if (isNamed || options.prefix !== undefined) return false;
  const needsKey =
    traits.keyArgument !== 'optional' &&
    placeholders.some((one) => kinds[one] === 'key' || one === 'tree');
  return !needsKey || (options.all ?? options.match ?? options.undo) !== undefined;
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
    return typeof value === 'string' ? this.#resolveOne(kind, value) : value;
  }

  #resolveOne(kind: Kind, path: string): string {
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

  get hasOnlyKeys(): boolean {
    return this.#resolved.every((one) => one.startsWith('key '));
  }

  /** Describes the resolved paths for display, e.g. `key "config/a"`. Empty if the user typed full keys at the root. */
  summary(): readonly string[] {
    return this.#resolved.length === 0 ? [] : [this.#resolved.join(', ')];
  }
}
