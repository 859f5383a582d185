import { tryParseJson } from '../../shared/formats/json.ts';
import { isMarker, type TypedKey } from '../../shared/keys/value-type.ts';
import { jsonText } from '../../shared/text/quoted.ts';

// YAML and .env can't represent an empty key that only marks a folder. Exports list these keys in leading comments,
// which `apply` reads back and other parsers ignore.

export type Leaf = TypedKey;

/** Whether the key is only a folder marker. Consul stores a folder as an empty key that ends in a slash. */
export function isFolderKey(item: Leaf, prefix: string): boolean {
  const { key, value, valueType } = item;
  if (valueType !== undefined) return isMarker(item);
  return value.length === 0 && (key.endsWith('/') || key === prefix);
}

/** Returns `a/` and `a/b/` for `a/b/c`. */
export function foldersOf(key: string): string[] {
  const folders: string[] = [];
  for (let at = 0; at < key.length; at += 1)
    if (key[at] === '/') folders.push(key.slice(0, at + 1));
  return folders;
}

export function emptyKeyComments(items: readonly Leaf[], prefix: string): string {
  return items.map(({ key }) => `# empty key: ${jsonText(key.slice(prefix.length))}\n`).join('');
}

/**
 * Parses the empty keys listed in an export's leading comments. Stops at the first value, because later lines may be
 * part of a multiline value.
 */
export function* parseEmptyKeys(text: string): Generator<string, void, void> {
  for (const [, json] of text.matchAll(/\s*(?:# empty key: (.*)|#.*|---)/gy)) {
    const name = json === undefined ? undefined : tryParseJson(json);
    if (typeof name === 'string' && name.isWellFormed()) yield name;
  }
}
