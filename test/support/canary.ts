import { generateKeyPairSync } from 'node:crypto';
import { inspect } from 'node:util';
import { formatAccess } from '../../src/client/contexts/access-file.ts';
import { formatEnvelope } from '../../src/shared/text/envelope.ts';

export const canary = 'Zq8vTr41xKp7Wm3cJh5yBn2L';
export const token = `mokv_0123456789ab_${canary}`;
export const gossipKey = btoa(`${canary}12345678`);
export const pem = `${generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' })}`;
export const pemBody = pem.split('\n')[1] ?? '';
export const access = formatAccess({ user: 'ann', endpoints: ['kv.example.com:8400'], token });
export const invitation = formatEnvelope('mokv-join-', Buffer.from(canary));
export const url = `https://root:${canary}@kv.example.com:8400`;

/** Every 6 characters of the canary, and every 12 of the longer secrets: as is, in hexadecimal and in Base64. */
const pieces = [canary, pemBody, access.slice(14, -10)].flatMap((secret) => {
  const aligned = [0, 1, 2].map((skipped) => btoa(secret.slice(skipped)).slice(0, -4));
  return [secret, ...aligned, Buffer.from(secret).toString('hex')].flatMap((form) => {
    const length = form.length > 40 ? 12 : 6;
    return Array.from({ length: form.length - length + 1 }, (_, at) => form.slice(at, at + length));
  });
});
export const anyPiece = new RegExp(pieces.map((piece) => RegExp.escape(piece)).join('|'));

/** Includes causes and hidden fields. Drops the NUL bytes of UTF-16, which would hide a piece. */
export function show(value: unknown): string {
  const limits = { depth: null, maxStringLength: null, maxArrayLength: null };
  const text = typeof value === 'string' ? value : inspect(value, { showHidden: true, ...limits });
  return text.replace(/\0|\\x00|\\u0000/g, '');
}
/** Arguments and environment variables cannot hold a NUL. */
export function wordOf(input: Buffer): string {
  return `${input}`.replaceAll('\0', '') || '?';
}
