import { isUtf8 } from 'node:buffer';
import { commonPrefixLength } from '../shared/text/common-prefix.ts';
import { count, formatBytes } from '../shared/text/quantity.ts';

const limits = {
  previewCharacters: 256,
  /** Unchanged bytes kept before a change, which is enough for most field names. */
  leadBytes: 16,
} as const;

/** Returns a one-line preview of a value. The result is not escaped. */
export function previewText(value: ValuePreview): string {
  const text = decodedText(value);
  if (text === undefined) return `${count(value.sizeBytes, 'byte')} (binary)`;
  return text.slice(0, limits.previewCharacters).replace(/\s*[\n\t]\s*/g, ' ');
}

/** Skips the text that a value shares with another version, so that a one-line preview shows what changed. */
export function changedPart(value: ValuePreview, other: ValuePreview | undefined): ValuePreview {
  const { head, sizeBytes } = value;
  const same = commonPrefixLength(head, other?.head ?? []);
  if (same <= limits.leadBytes || decodedText(value) === undefined) return value;
  if (same === head.length && same === other?.head.length) {
    const text =
      same < Math.max(sizeBytes, other.sizeBytes) ? `first ${formatBytes(same)}` : 'value';
    return { head: Buffer.from(`(${text} unchanged)`), sizeBytes };
  }
  // Start at the field or line that changed, or else at a character boundary.
  const lead = Buffer.from(head.subarray(same - limits.leadBytes, same)).toString('latin1');
  const start = same - lead.replace(/^.*[,{\n](?=.)\s*|^[\x80-\xbf]+/s, '').length;
  return { head: Buffer.concat([Buffer.from('...'), head.subarray(start)]), sizeBytes };
}

/** Decodes a value as UTF-8, or returns undefined if it is invalid. Tolerates a final character split by truncation. */
export function decodedText({ head, sizeBytes }: ValuePreview): string | undefined {
  const cuts = head.length < sizeBytes ? [0, 1, 2, 3] : [0];
  const cut = cuts.find((bytes) => isUtf8(head.subarray(0, head.length - bytes)));
  return cut === undefined ? undefined : Buffer.from(head).toString('utf8', 0, head.length - cut);
}

/**
 * Creates a preview from the start of a value. Copies the bytes, because a subarray would keep the whole received
 * message in memory.
 */
export function createPreview(value: Uint8Array, bytes: number): ValuePreview {
  return { head: Uint8Array.from(value.subarray(0, bytes)), sizeBytes: value.length };
}

export const valueFormats = ['auto', 'text', 'json', 'hex'] as const;

export type ValueFormat = (typeof valueFormats)[number];

/** The first bytes of a value. */
export interface ValuePreview {
  readonly head: Uint8Array;
  readonly sizeBytes: number;
}
