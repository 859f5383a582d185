import { MokvError } from '../errors.ts';
import { quoted } from '../text/quoted.ts';
import { limits } from './size-limits.ts';

/** Throws USAGE if a server would reject the key. */
export function checkKey(key: string): string {
  const sizeBytes = Buffer.byteLength(key);
  if (sizeBytes === 0) throw new MokvError('USAGE', 'the key is empty', { hint: sizeHint });
  if (sizeBytes > limits.keyBytesMax) {
    throw new MokvError('USAGE', `the key is too long (${sizeBytes} bytes)`, { hint: sizeHint });
  }
  return checkText('the key', key);
}

/**
 * Rejects arguments that contain U+FFFD. Node.js substitutes it for invalid UTF-8 on the command line, so the command
 * would use a different key or value than the user intended.
 */
export function checkText(what: string, text: string): string {
  if (!text.includes('\uFFFD')) return text;
  throw new MokvError('USAGE', `${what} is not valid UTF-8`, {
    hint: 'keys must be UTF-8 text; pass a binary value through stdin (-) or a file (@file)',
  });
}

const sizeHint = `keys must be 1 to ${limits.keyBytesMax} bytes long`;

/** Throws USAGE if a server would reject a value of this size. */
export function checkValueSize(key: string, sizeBytes: number): void {
  if (sizeBytes <= limits.valueBytesMax) return;
  throw new MokvError('USAGE', `the value of ${quoted(key)} is too long (${sizeBytes} bytes)`, {
    hint: `values are limited to ${limits.valueBytesMax} bytes`,
  });
}
