/** Quotes a string for a POSIX shell if necessary. */
export function shellWord(text: string): string {
  return /^[\w./:,@-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;
}

/** Whether untrusted text is safe to use unquoted as a single word in any shell and terminal. */
export function isPlainWord(text: string): boolean {
  return /^(?![-=^%])[^\s\p{Cc}\p{Cf}\ufffd\\'"`$&|;<>()*?[\]{}!#~]+$/u.test(text);
}

/** Quotes an untrusted name for a suggested command, or returns `placeholder` if it cannot be quoted portably. */
export function quoteOrPlaceholder(text: string, placeholder: string): string {
  return /^-|[\p{Cc}\p{Cf}\ufffd\\]/u.test(text) ? placeholder : shellWord(text);
}
