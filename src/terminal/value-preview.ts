import { isUtf8 } from 'node:buffer';
import { count } from '../shared/text/quantity.ts';

const limits = { previewCharacters: 256 } as const;

/** Returns a one-line preview of a value. The result is not escaped. */
export function previewText(value: ValuePreview): string {
  const text = decodedText(value);
  if (text === undefined) return `${count(value.sizeBytes, 'byte')} (binary)`;
  return text.slice(0, limits.previewCharacters).replace(/\s*[\n\t]\s*/g, ' ');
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
