import { closest, distance } from 'fastest-levenshtein';

/** The most similar name, which was probably meant; undefined if no name is similar enough. */
export function nearestName(written: string, names: readonly string[]): string | undefined {
  const nearest = closest(written, names);
  return distance(written, nearest) <= Math.max(2, nearest.length / 3) ? nearest : undefined;
}

/** What may follow the name of a time in place of `Ms`. */
const otherUnit = /^(in)?(s|secs?|seconds|ms|millis|milliseconds|mins?|minutes)?$/;

/** Whether it is the name in another case, with separators or with another unit: `ttl_ms` and `ttl` for `ttlMs`. */
export function isOtherSpelling(written: string, name: string): boolean {
  if (!beginAlike(written, name)) return false;
  const letters = lettersOf(written);
  // Of the ids, only that of a lease is short for one: `client`, `cluster` and `request` are other things.
  if (letters === lettersOf(name) || (letters === 'lease' && name === 'leaseId')) return true;
  const stem = name.endsWith('Ms') ? lettersOf(name.slice(0, -2)) : undefined;
  return (
    stem !== undefined && letters.startsWith(stem) && otherUnit.test(letters.slice(stem.length))
  );
}

/**
 * Whether it is the name with a slip of the fingers. This is narrower than `nearestName`, because it decides whether a
 * call is refused: `port` is no slip for `cert`, nor `version` for `revision`, nor `batch` for `match`.
 */
export function isSlip(written: string, name: string): boolean {
  // Too many words are one letter away from these: `node`, `notes`, `author`.
  if (name === 'note' || name === 'authors' || !beginAlike(written, name)) return false;
  const [letters, meant] = [lettersOf(written), lettersOf(name)];
  const edits = distance(letters, meant);
  // One other letter makes another word of a short name: `env` of `end`.
  if (edits === 1) return meant.length > (letters.length === meant.length ? 3 : 2);
  if (edits !== 2 || Math.abs(letters.length - meant.length) > 1) return false;
  const isSwap = [...letters].sort().join() === [...meant].sort().join();
  return isSwap || meant.length > 8;
}

function beginAlike(written: string, name: string): boolean {
  return written[0]?.toLowerCase() === name[0];
}

function lettersOf(name: string): string {
  return name.toLowerCase().replace(/[-_]/g, '');
}
