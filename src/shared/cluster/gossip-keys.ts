import { sha256Of } from '../sha256.ts';

/** Identifies a gossip key without revealing it. */
export function fingerprintOf(key: Uint8Array): string {
  return sha256Of(key).slice(0, 16);
}

/** Identifies a member's keys by their fingerprints. Only the position of the first, the primary key, matters. */
export function keysDigest([primary, ...others]: readonly string[]): string {
  return sha256Of([primary, ...others.toSorted()].join());
}
