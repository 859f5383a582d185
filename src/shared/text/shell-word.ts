/** Quotes a string if necessary, for a POSIX shell, the REPL and fish, which has two escapes inside quotes. */
export function shellWord(text: string): string {
  return /^[\w./:,@-]+$/.test(text) ? text : `'${text.replace(/'|\\(?=['\\]|$)/g, "'\\$&'")}'`;
}

/** Whether untrusted text is safe to use unquoted as a single word in any shell and terminal. */
export function isPlainWord(text: string): boolean {
  return /^(?![-=^%])[^\s\p{Cc}\p{Cf}\ufffd\\'"`$&|;<>()*?[\]{}!#~]+$/u.test(text);
}

/** Whether text is unchanged after it has been printed on one line of a terminal and pasted. */
export function isPasteable(text: string): boolean {
  return !/[\p{Cc}\p{Cf}\p{Cs}\ufffd]/u.test(text);
}

/** Quotes an operand that is suggested without its command, or returns `placeholder` if it would not work as one. */
export function quoteOrPlaceholder(text: string, placeholder: string): string {
  return isPasteable(text) && !text.startsWith('-') ? shellWord(text) : placeholder;
}
