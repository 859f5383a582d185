// Redis-style glob patterns: `*` matches any text, `?` one character, `[a-c]` a character class and `[^a-c]` its
// negation. A backslash escapes the next character. Every string is valid: an unclosed `[` is a literal.

export interface PatternOptions {
  readonly ignoreCase?: boolean | undefined;
}

/** Matches a character class or a single, optionally escaped character. */
const tokens = /\[(?<not>\^?)(?<set>(?:\\.|[^\\\]])*)\]|\\(?<escaped>.)|./gsu;
const membersOfSet = /\\?(.)(?:-\\?(.))?/gsu;

/**
 * Compiles a pattern that must match the whole key. Segments between stars have a fixed length, so taking the earliest
 * match needs no backtracking, and matching is linear in the key length.
 */
export function compilePattern(
  pattern: string,
  { ignoreCase }: PatternOptions = {},
): (key: string) => boolean {
  const sources = [''];
  for (const token of pattern.matchAll(tokens)) {
    sources.push(token[0] === '*' ? '' : `${sources.pop()}${toRegExpSource(token)}`);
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

/**
 * Returns a function that tests whether a value contains `text`. With `ignoreCase`, compares in uppercase, because a
 * letter's lowercase form can depend on its position in the word (e.g. Greek sigma).
 */
export function compileContains(
  text: string,
  { ignoreCase }: PatternOptions,
): (value: string) => boolean {
  const upper = text.toUpperCase();
  return (value) => (ignoreCase ? value.toUpperCase().includes(upper) : value.includes(text));
}

/** Returns the literal prefix that every matching key starts with, byte for byte. */
export function literalPrefix(pattern: string, options: PatternOptions = {}): string {
  return leadingLiterals(pattern.matchAll(tokens), options).join('');
}

/** Like `literalPrefix`, for the end of the key. */
export function literalSuffix(pattern: string, options: PatternOptions = {}): string {
  return leadingLiterals([...pattern.matchAll(tokens)].reverse(), options)
    .reverse()
    .join('');
}

function leadingLiterals(all: Iterable<RegExpExecArray>, { ignoreCase }: PatternOptions): string[] {
  // The literal text ends at the first character that can match different byte sequences. This includes U+FFFD, which
  // also matches invalid UTF-8 in a key.
  const ambiguous = ignoreCase ? /[a-z\P{ASCII}]/iu : /\ufffd/;
  const literals: string[] = [];
  for (const { 0: token, groups } of all) {
    const character = groups?.escaped ?? token;
    if (token === '*' || token === '?' || groups?.set !== undefined) break;
    if (ambiguous.test(character)) break;
    literals.push(character);
  }
  return literals;
}

/** Escapes glob characters so that the pattern matches `text` literally. */
export function escapePattern(text: string): string {
  return text.replace(/[*?[\]\\]/g, '\\$&');
}

/** Whether the text contains `*`, `?` or `[` and so may be intended as a pattern. */
export function hasPatternCharacters(text: string): boolean {
  return /[*?[]/.test(text);
}

/** Whether a character class starts with `!`, which negates it in a shell but is a literal here. */
export function hasShellNegation(pattern: string): boolean {
  return [...pattern.matchAll(tokens)].some(([token]) => token.startsWith('[!'));
}

/** Translates a single-character token to regular expression source. */
function toRegExpSource({ 0: token, groups = {} }: RegExpExecArray): string {
  const { not, set, escaped } = groups;
  if (set === undefined) return token === '?' ? '.' : escapeCodePoint(codeOf(escaped ?? token));
  const members = [...set.matchAll(membersOfSet)].map(([, from = '', to]) =>
    [codeOf(from), codeOf(to ?? from)]
      .sort((one, other) => one - other)
      .map(escapeCodePoint)
      .join('-'),
  );
  return `[${not}${members.join('')}]`;
}

function codeOf(character: string): number {
  return character.codePointAt(0) ?? 0;
}

function escapeCodePoint(code: number): string {
  return `\\u{${code.toString(16)}}`;
}
