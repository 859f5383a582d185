import { sha256Of } from '../sha256.ts';

/**
 * Encodes a secret as the single word `PREFIX1.BODY.CHECKSUM`, because CI systems only mask secrets without whitespace.
 * The checksum detects truncation and modification.
 */
export function formatEnvelope(prefix: string, content: Buffer): string {
  const body = content.toString('base64url');
  return `${prefix}1.${body}.${checksumOf(body)}`;
}

export type EnvelopeProblem = 'missing' | 'multiple' | 'newer' | 'corrupt';

/** Extracts the content, tolerating surrounding text and email line wrapping and quoting. */
export function parseEnvelope(prefix: string, text: string): Buffer | EnvelopeProblem {
  const [, first, second] = text.replace(/[\s>\\\u00AD\u200B]/g, '').split(prefix);
  if (first === undefined) return 'missing';
  if (second !== undefined) return 'multiple';
  if (/^[2-9]\./.test(first)) return 'newer';
  const [, body = '', checksum] = /^1\.([\w-]+)\.([0-9a-f]{8})/.exec(first) ?? [];
  return checksum === checksumOf(body) ? Buffer.from(body, 'base64url') : 'corrupt';
}

function checksumOf(body: string): string {
  return sha256Of(body).slice(0, 8);
}
