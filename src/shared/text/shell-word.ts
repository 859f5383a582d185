/** Quotes a string for a POSIX shell, if it needs that. */
export function shellWord(text: string): string {
  return /^[\w./:,@-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;
}

/** Whether every shell, and every terminal, takes this text from a cluster as one word and nothing else. */
export function isPlainWord(text: string): boolean {
  return /^(?![-=^%])[^\s\p{Cc}\p{Cf}\ufffd\\'"`$&|;<>()*?[\]{}!#~]+$/u.test(text);
}

/** A name from a cluster for a command in a hint, or the placeholder if no quoting is right in every shell. */
export function wordToPaste(text: string, placeholder: string): string {
  return /^-|[\p{Cc}\p{Cf}\ufffd\\]/u.test(text) ? placeholder : shellWord(text);
}
