/** Restores a paste's newlines, which terminals send as CR. */
export function pastedText(text: string): string {
  return text.replace(/\r\n?/g, '\n');
}

/** Like `pastedText`, without the final newlines, which would only add empty lines. */
export function pastedLines(text: string): string {
  return pastedText(text).replace(/(?<!\n)\n+$/, '');
}
