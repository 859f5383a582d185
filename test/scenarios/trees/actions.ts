import { isDeepStrictEqual } from 'node:util';
import type { Random } from '../../../src/shared/random.ts';

// Generates random CLI commands and their expected results, independently of the CLI's own planners.

export interface Entry {
  readonly value: string;
  readonly expiry?: 'lease' | 'ttl';
}

export type Keys = Readonly<Record<string, Entry>>;

export interface PastState {
  readonly keys: Keys;
  readonly revision: number;
  /** Real time, unaffected by the test's clock jumps. */
  readonly timeMs: number;
}

export interface Action {
  readonly line: string;
  readonly stdin?: string;
  /** The prefixes and keys that the command is allowed to change. */
  readonly named: readonly string[];
  /** The expected keys after a successful run with full permissions. If undefined, only the plan is checked. */
  readonly expected?: Keys;
  /** Errors that the model allows, other than permission errors. */
  readonly refusals?: RegExp;
  /** Keys that the command may skip, as long as it reports them. */
  readonly mayLeave?: readonly string[];
}

export const trees = ['c/shop/', 'c/shop-eu/', 'c/shopping/', 'app:', 'apple:', 'flag_'];
const names = ['a', 'b', 'db/host', 'db/port'];

export function select(keys: Keys, test: (key: string, entry: Entry) => boolean): Keys {
  return Object.fromEntries(Object.entries(keys).filter(([key, entry]) => test(key, entry)));
}

export class Actions {
  readonly #random: Random;

  constructor(random: Random) {
    this.#random = random;
  }

  chance(probability: number): boolean {
    return this.#random() < probability;
  }

  pick<Item>(items: readonly Item[]): Item {
    return items[Math.floor(this.#random() * items.length)] as Item;
  }

  key(tree = this.pick(trees)): string {
    return tree + this.pick(names);
  }

  value(): string {
    return this.pick([...'uvwxyz']);
  }

  next(keys: Keys, past: readonly PastState[]): Action {
    const tree = this.pick(trees);
    return this.pick([
      () => this.#set(keys),
      () => this.#delete(keys, tree),
      () => this.#apply(keys, tree),
      () => this.#apply(keys, tree),
      () => this.#move(keys, tree, 'copy'),
      () => this.#move(keys, tree, 'rename'),
      () => this.#rewind(keys, tree, past),
      () => this.#rewind(keys, tree, past),
      () => this.#undo(tree),
    ])();
  }

  /** Returns the prefix as a user might type it, sometimes without the trailing separator. */
  #typed(tree: string): string {
    return this.chance(0.3) ? tree.replace(/[/:]$/, '') : tree;
  }

  #set(keys: Keys): Action {
    const [key, value] = [this.key(), this.value()];
    return { line: `set ${key} ${value}`, named: [key], expected: { ...keys, [key]: { value } } };
  }

  #delete(keys: Keys, tree: string): Action {
    const isTree = this.chance(0.3);
    const named = isTree ? [tree] : [this.key(tree), this.key(tree), this.key()];
    const expected = select(keys, (key) => !named.some((name) => key.startsWith(name)));
    return { line: `delete -y ${isTree ? '--prefix ' : ''}${named.join(' ')}`, named, expected };
  }

  #apply(keys: Keys, tree: string): Action {
    const [prefix, prunes] = [this.#typed(tree), this.chance(0.5)];
    const file = [this.key(tree), this.key(tree), this.key(tree)].map(
      (key) => [key, this.value()] as const,
    );
    const expected = { ...(prunes ? withoutTree(keys, tree) : keys) };
    for (const [key, value] of file)
      expected[key] = keys[key]?.value === value ? keys[key] : { value };
    return {
      line: `apply - -y --prefix ${prefix}${prunes ? ' --prune' : ''}`,
      stdin: JSON.stringify(
        Object.fromEntries(file.map(([key, value]) => [key.slice(prefix.length), value])),
      ),
      named: [tree],
      expected,
      ...(prefix !== tree && { refusals: /--include-siblings/ }),
    };
  }

  #move(keys: Keys, from: string, command: 'copy' | 'rename'): Action {
    const to = this.pick(trees.filter((tree) => tree !== from));
    const isCopy = command === 'copy';
    const prunes = isCopy && this.chance(0.5);
    const expected = { ...(isCopy && !prunes ? keys : withoutTree(keys, isCopy ? to : from)) };
    for (const [key, entry] of Object.entries(keys)) {
      if (key.startsWith(from) && entry.expiry !== 'lease')
        expected[to + key.slice(from.length)] = entry;
    }
    const typed = [from, to].map((tree) => (tree.endsWith('/') ? this.#typed(tree) : tree));
    return {
      line: `${command} -r -y --overwrite ${typed.join(' ')}${prunes ? ' --prune' : ''}`,
      named: isCopy ? [to] : [from, to],
      expected,
      refusals: /no (other )?keys found under|is attached to a lease/,
    };
  }

  #rewind(keys: Keys, tree: string, past: readonly PastState[]): Action {
    const then = this.pick(past);
    const isReverted = (key: string) =>
      key.startsWith(tree) && keys[key]?.expiry !== 'lease' && then.keys[key]?.expiry !== 'lease';
    const to = this.chance(0.5) ? then.revision : new Date(then.timeMs).toISOString();
    return {
      line: `revert -y --prefix ${this.#typed(tree)} --to ${to}`,
      named: [tree],
      expected: { ...select(keys, (key) => !isReverted(key)), ...select(then.keys, isReverted) },
      refusals: /--include-siblings|--force|ambiguous|either now or at revision/,
      mayLeave: typeof to === 'string' ? leasedRightAfter(then, past, tree) : [],
    };
  }

  #undo(tree: string): Action {
    const key = this.chance(0.3) ? this.key(tree) : undefined;
    return {
      line: `revert -y ${key ?? `--prefix ${this.#typed(tree)}`}`,
      named: [key ?? tree],
      refusals:
        /--include-siblings|--force|was not reverted|no revertible change|have been compacted|which change to undo|no history for/,
    };
  }
}

/**
 * Returns the keys leased between `then` and the tree's next change. Retained versions have no timestamps for leased
 * keys, so a revert cannot tell whether they already existed at `then`.
 */
function leasedRightAfter(then: PastState, past: readonly PastState[], tree: string): string[] {
  const keysOf = ({ keys }: PastState, isLeased: boolean) =>
    select(keys, (key, { expiry }) => key.startsWith(tree) && (expiry === 'lease') === isLeased);
  const later = past.slice(past.indexOf(then));
  const changed = later.findIndex(
    (one) => !isDeepStrictEqual(keysOf(one, false), keysOf(then, false)),
  );
  return later.slice(0, changed + 1 || undefined).flatMap((one) => Object.keys(keysOf(one, true)));
}

function withoutTree(keys: Keys, tree: string): Keys {
  return select(keys, (key, { expiry }) => !key.startsWith(tree) || expiry === 'lease');
}
