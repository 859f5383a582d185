/** Returns the longest common prefix, without splitting a character. */
export function commonPrefix([first = '', ...others]: readonly string[]): string {
  let start = '';
  for (const character of first) {
    if (!others.every((other) => other.startsWith(character, start.length))) break;
    start += character;
  }
  return start;
}

/** Returns the length of the common prefix of `a` and `b`. */
export function commonPrefixLength<Item>(a: ArrayLike<Item>, b: ArrayLike<Item>): number {
  let length = 0;
  while (length < a.length && a[length] === b[length]) length += 1;
  return length;
}
