const limits = { quotedBytesMax: 128 } as const;

/**
 * Quotes untrusted text for a message or log line. Escapes control characters and truncates to 128 bytes, to prevent
 * log injection and flooding.
 */
export function quoted(text: string): string {
  return jsonText(truncate(text));
}

/**
 * Terminal-safe JSON: also escapes the control characters above U+001F and the bidi controls that JSON.stringify keeps.
 */
export function jsonText(value: unknown, indent?: number): string {
  return escapeJson(JSON.stringify(value, undefined, indent));
}

/** Like `jsonText`, for text that is already JSON. */
export function escapeJson(json: string): string {
  return json.replace(
    /[\u007f-\u009f\u200e\u200f\u2028-\u202e\u2066-\u2069]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

function truncate(text: string): string {
  if (text.length * 3 <= limits.quotedBytesMax) return text;
  const bytes = Buffer.from(text.slice(0, limits.quotedBytesMax + 1), 'utf8');
  if (bytes.length <= limits.quotedBytesMax) return text;
  let end = limits.quotedBytesMax;
  while (end > 0 && ((bytes[end] ?? 0) & 0xc0) === 0x80) end -= 1;
  return `${bytes.toString('utf8', 0, end)}…`;
}
