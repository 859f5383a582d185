const limits = { quotedBytesMax: 128 } as const;

/**
 * Quotes text from outside for a message or a log line. Control characters are escaped, and the text is cut off after
 * 128 bytes, so that nobody can forge a line or flood the log.
 */
export function quoted(text: string): string {
  return jsonText(shortened(text));
}

/** JSON that a terminal only shows: JSON.stringify leaves the controls above U+001F, and those that reorder text. */
export function jsonText(value: unknown): string {
  return JSON.stringify(value).replace(
    /[\u007f-\u009f\u200e\u200f\u2028-\u202e\u2066-\u2069]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

function shortened(text: string): string {
  if (text.length * 3 <= limits.quotedBytesMax) return text;
  const bytes = Buffer.from(text.slice(0, limits.quotedBytesMax + 1), 'utf8');
  if (bytes.length <= limits.quotedBytesMax) return text;
  let end = limits.quotedBytesMax;
  while (end > 0 && ((bytes[end] ?? 0) & 0xc0) === 0x80) end -= 1;
  return `${bytes.toString('utf8', 0, end)}…`;
}
