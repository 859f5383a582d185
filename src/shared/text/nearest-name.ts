import { closest, distance } from 'fastest-levenshtein';

/** Returns the closest name for a "did you mean" hint, or undefined if none is close enough. */
export function nearestName(written: string, names: readonly string[]): string | undefined {
  const nearest = closest(written, names);
  return distance(written, nearest) <= Math.max(2, nearest.length / 3) ? nearest : undefined;
}

/** Unit suffixes that users may write instead of `Ms`. */
const otherUnit = /^(in)?(s|secs?|seconds|ms|millis|milliseconds|mins?|minutes)?$/;

/** Whether `written` differs from `name` only in case, separators or unit, e.g. `ttl_ms` or `ttl` for `ttlMs`. */
export function isOtherSpelling(written: string, name: string): boolean {
  if (!haveSameInitial(written, name)) return false;
  const letters = normalizeName(written);
  // As a special case, treat `lease` as a misspelling of `leaseId`. Don't do this for other ID options, because a
  // property named `client`, `cluster` or `request` is usually not meant as an ID.
  if (letters === normalizeName(name) || (letters === 'lease' && name === 'leaseId')) return true;
  const stem = name.endsWith('Ms') ? normalizeName(name.slice(0, -2)) : undefined;
  return (
    stem !== undefined && letters.startsWith(stem) && otherUnit.test(letters.slice(stem.length))
  );
}

/**
 * Whether `written` is a typo of the option `name`. This is stricter than `nearestName`, because a suspected typo makes
 * the call fail. Distinct words such as `port`/`cert`, `version`/`revision` and `batch`/`match` must not count as
 * typos.
 */
export function isTypo(written: string, name: string): boolean {
  // Never report typos of `note` or `authors`, which are one edit away from common property names such as `node`,
  // `notes` and `author`.
  if (name === 'note' || name === 'authors' || !haveSameInitial(written, name)) return false;
  const [letters, meant] = [normalizeName(written), normalizeName(name)];
  const edits = distance(letters, meant);
  // In a short name, one changed letter is likely a different word, e.g. `env` and `end`.
  if (edits === 1) return meant.length > (letters.length === meant.length ? 3 : 2);
  if (edits !== 2 || Math.abs(letters.length - meant.length) > 1) return false;
  const isSwap = [...letters].sort().join() === [...meant].sort().join();
  return isSwap || meant.length > 8;
}

function haveSameInitial(written: string, name: string): boolean {
  return written[0]?.toLowerCase() === name[0];
}

function normalizeName(name: string): string {
  return name.toLowerCase().replace(/[-_]/g, '');
}
