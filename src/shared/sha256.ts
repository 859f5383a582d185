import { hash } from 'node:crypto';

/** Returns the hex-encoded digest. */
export function sha256Of(content: string | Uint8Array): string {
  return hash('sha256', content);
}
