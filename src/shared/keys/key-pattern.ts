// Patterns for keys, as in redis: `*` is any text, `?` one character, `[a-c]` one of these and `[^a-c]` any other, and a
// backslash takes the next character as it is. Every string is a pattern: a `[` without its `]` stands for itself.

export interface PatternOptions {
  readonly ignoreCase?: boolean | undefined;
}

/** A set in brackets, or one character with or without a backslash before it. */
const tokens = /\[(?<not>\^?)(?<set>(?:\\.|[^\\\]])*)\]|\\(?<escaped>.)|./gsu;
const membersOfSet = /\\?(.)(?:-\\?(.))?/gsu;

/**
 * Tests whether a whole key matches. What stands between two stars has a fixed length, so its first place in the key is
 * the best one, and no other is tried: the time is linear in the length of the key, however many stars there are.
 */
export function compilePattern(
  pattern: string,
  { ignoreCase }: PatternOptions = {},
): (key: string) => boolean {
  const sources = [''];
  for (const token of pattern.matchAll(tokens)) {
    sources.push(token[0] === '*' ? '' : `${sources.pop()}${sourceOf(token)}`);
  }
  const parts = sources.flatMap((source, at) => {
    if (source === '' && sources.length > 1) return [];
    const end = at === sources.length - 1 ? '$' : '';
    return new RegExp(`${source}${end}`, `${at === 0 ? 'y' : 'g'}su${ignoreCase ? 'i' : ''}`);
  });
  return (key) => {
    let at = 0;
    for (const part of parts) {
      part.lastIndex = at;
      if (!part.test(key)) return false;
      at = part.lastIndex;
    }
    return true;
  };
}

/** Tests whether a value has a string in it. Upper case, unlike lower, does not depend on a letter's place in a word. */
export function compileContains(
  text: string,
  { ignoreCase }: PatternOptions,
): (value: string) => boolean {
  const upper = text.toUpperCase();
  return (value) => (ignoreCase ? value.toUpperCase().includes(upper) : value.includes(text));
}

/** A string with which every matching key begins, byte for byte. */
export function literalPrefix(pattern: string, { ignoreCase }: PatternOptions = {}): string {
  // U+FFFD also stands for the bytes of a key that are not UTF-8.
  const ambiguous = ignoreCase ? /[a-z\P{ASCII}]/iu : /\ufffd/;
  let prefix = '';
  for (const { 0: token, groups } of pattern.matchAll(tokens)) {
    const character = groups?.escaped ?? token;
    if (token === '*' || token === '?' || groups?.set !== undefined) break;
    if (ambiguous.test(character)) break;
    prefix += character;
  }
  return prefix;
}

/** The pattern that matches this text and no other. */
export function escapePattern(text: string): string {
  return text.replace(/[*?[\]\\]/g, '\\$&');
}

/** Whether the text has a `*`, a `?` or a `[`, and so may be meant as a pattern. */
export function hasPatternCharacters(text: string): boolean {
  return /[*?[]/.test(text);
}

/** Whether a set begins with `!`, which a shell reads as `^`, and which is one of its members here. */
export function hasShellNegation(pattern: string): boolean {
  return [...pattern.matchAll(tokens)].some(([token]) => token.startsWith('[!'));
}

/** The regular expression for one character of a key. */
function sourceOf({ 0: token, groups = {} }: RegExpExecArray): string {
  const { not, set, escaped } = groups;
  if (set === undefined) return token === '?' ? '.' : escapeOf(codeOf(escaped ?? token));
  const members = [...set.matchAll(membersOfSet)].map(([, from = '', to]) =>
    [codeOf(from), codeOf(to ?? from)]
      .sort((one, other) => one - other)
      .map(escapeOf)
      .join('-'),
  );
  return `[${not}${members.join('')}]`;
}

function codeOf(character: string): number {
  return character.codePointAt(0) ?? 0;
}

function escapeOf(code: number): string {
  return `\\u{${code.toString(16)}}`;
}
