import { createHash } from 'node:crypto';

/** Returns the hex-encoded digest. */
export function sha256Of(content: string | Uint8Array): string {
  return createHash('sha256').update(content).digest('hex');
}
