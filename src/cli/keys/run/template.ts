import { isUtf8 } from 'node:buffer';
import { AssignTag, Drop, Liquid, LiquidError } from 'liquidjs';
import { MokvError, messageOf } from '../../../shared/errors.ts';
import { variablesOfChild } from '../../environment.ts';
import { type Entry, refusedKey } from './followed-keys.ts';

/** A key may be the bound of a loop. Signals and the registration wait while a template is filled in. */
const limits = { renderLimit: 5000, memoryLimit: 50_000_000 } as const;

const liquid = new Liquid({
  ...limits,
  strictVariables: true,
  strictFilters: true,
  lenientIf: true,
  ownPropertyOnly: true,
  // `-%}` takes the end of its line, and leaves the indentation of the next.
  greedy: false,
  outputEscape: printed,
});
// `lenientIf` would let `assign` take a missing key for an empty one.
const strict = new Liquid();
liquid.registerTag(
  'assign',
  class extends AssignTag {
    override liquid = strict;
  },
);
// They read other files, whose names could come from keys.
for (const tag of ['include', 'render', 'layout']) delete liquid.tags[tag];
liquid.registerFilter('parse_json', (text: string): unknown => {
  try {
    return JSON.parse(text);
  } catch (cause) {
    // The words of the parser quote the value, which may be a secret.
    throw new Error('a value is not JSON', { cause });
  }
});

/** Escapes nothing. Liquid would print "[object Object]" for a folder, and so for consul-template's {{ key "a" }}. */
function printed(value: unknown): string {
  if (typeof value !== 'object' && value !== undefined) return `${value}`;
  throw new Error('what stands in {{ }} is no text or number');
}

export type Template = (entries: readonly Entry[]) => string;

/** Both parsing and filling in throw CONFIG with the place in the file. */
export function parseTemplate(text: string, path: string): Template {
  const parsed = naming(path, () => liquid.parse(text));
  const env = variablesOfChild({});
  return (entries) =>
    naming(path, () => liquid.renderSync(parsed, Object.assign(folderOf('', entries), { env })));
}

function naming<Result>(path: string, work: () => Result): Result {
  try {
    return work();
  } catch (cause) {
    throw templateError(path, cause);
  }
}

function templateError(path: string, cause: unknown): MokvError {
  const line = cause instanceof LiquidError ? `:${cause.token.getPosition()[0]}` : '';
  const what = messageOf(cause).replace(/, line:\d+, col:\d+$/, '');
  const hint = what.startsWith('undefined variable: key.')
    ? 'set that key, or give a default: {{ key["db/port"] | default: 5432 }}'
    : 'a template is in Liquid, and sees key["NAME"], keys, folder["NAME"], folders and env';
  return new MokvError('CONFIG', `${path}${line}: ${what}`, { hint, cause });
}

/** What a template sees. Values are decoded when they are used, so that a binary one harms only a template that uses it. */
function folderOf(name: string, entries: readonly Entry[]): object {
  // Liquid would answer for a missing key "size" with the number of keys.
  const key = Object.defineProperty({}, 'size', { configurable: true });
  const keys = entries.map((entry) => {
    const value = { enumerable: true, get: () => textOf(entry) };
    Object.defineProperty(key, entry.name, value);
    return Object.defineProperty({ name: entry.name }, 'value', value);
  });
  return {
    name,
    key,
    keys,
    folder: new Subfolders(entries),
    get folders(): object[] {
      const nested = entries.filter((entry) => entry.name.includes('/'));
      const groups = Map.groupBy(nested, (entry) => entry.name.slice(0, entry.name.indexOf('/')));
      return [...groups].map(([first, below]) => subfolder(first, below));
    },
  };
}

function subfolder(name: string, entries: readonly Entry[]): object {
  const below = entries.filter((entry) => entry.name.startsWith(`${name}/`));
  return folderOf(
    name,
    below.map((entry) => ({ ...entry, name: entry.name.slice(name.length + 1) })),
  );
}

/** Has a folder of every name: a service without instances is an empty list. */
class Subfolders extends Drop {
  readonly #entries: readonly Entry[];

  constructor(entries: readonly Entry[]) {
    super();
    this.#entries = entries;
  }

  override liquidMethodMissing(name: string | number): object {
    return subfolder(`${name}`.replace(/\/$/, ''), this.#entries);
  }
}

function textOf({ key, value }: Entry): string {
  if (isUtf8(value)) return value.toString();
  throw refusedKey(key, 'has a value that is not UTF-8');
}
