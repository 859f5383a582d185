import { compilePattern, literalSuffix } from '../keys/key-pattern.ts';
import { isBuiltIn, isPrefixName, prefixOfGuard } from './guard.ts';

/** How keys are represented, if not as text. */
interface KeyEncoding<Key extends string> {
  encode(text: string): Key;
  decode(key: Key): string;
}

const asText: KeyEncoding<never> = { encode: (text) => text as never, decode: (key) => key };

interface TrieNode<Value> {
  readonly children: Map<number, TrieNode<Value>>;
  value?: Value;
}

interface Entry<Item> {
  readonly item: Item;
  /** Undefined for a prefix, which the trie has already compared. */
  readonly matches: ((key: string) => boolean) | undefined;
}

const none: readonly never[] = [];

/**
 * Finds the guards of a key. They are filed under their literal prefix and then their literal suffix, so that guards for
 * other keys cost almost nothing.
 */
export class GuardIndex<Item extends { readonly name: string }, Key extends string = string> {
  readonly #byPrefix: TrieNode<TrieNode<Entry<Item>[]>> = { children: new Map() };
  readonly #encoding: KeyEncoding<Key>;

  constructor(items: Iterable<Item>, encoding: KeyEncoding<Key> = asText) {
    this.#encoding = encoding;
    const codesOf = (text: string): number[] =>
      encoding
        .encode(text)
        .split('')
        .map((unit) => unit.charCodeAt(0));
    for (const item of items) {
      const { name } = item;
      const options = { ignoreCase: isBuiltIn(name) };
      const matches = isPrefixName(name) ? undefined : compilePattern(name, options);
      const ofPrefix = nodeAt(this.#byPrefix, codesOf(prefixOfGuard(name)));
      ofPrefix.value ??= { children: new Map() };
      const suffix = matches ? literalSuffix(name, options) : '';
      const ofSuffix = nodeAt(ofPrefix.value, codesOf(suffix).reverse());
      ofSuffix.value ??= [];
      ofSuffix.value.push({ item, matches });
    }
  }

  /** Shortest prefix first. */
  find(key: Key): readonly Item[] {
    let found: readonly Item[] = none;
    let node: TrieNode<TrieNode<Entry<Item>[]>> | undefined = this.#byPrefix;
    for (let at = 0; node !== undefined; at += 1) {
      if (node.value !== undefined) found = this.#addBySuffix(found, node.value, key);
      node = node.children.get(key.charCodeAt(at));
    }
    return found;
  }

  #addBySuffix(before: readonly Item[], root: TrieNode<Entry<Item>[]>, key: Key): readonly Item[] {
    let found = before;
    let node: typeof root | undefined = root;
    for (let at = key.length - 1; node !== undefined; at -= 1) {
      for (const { item, matches } of node.value ?? none)
        if (matches === undefined || matches(this.#encoding.decode(key))) found = [...found, item];
      node = node.children.get(key.charCodeAt(at));
    }
    return found;
  }
}

function nodeAt<Value>(root: TrieNode<Value>, codes: readonly number[]): TrieNode<Value> {
  return codes.reduce(
    (node, code) => node.children.getOrInsertComputed(code, () => ({ children: new Map() })),
    root,
  );
}
