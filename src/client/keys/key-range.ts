import { MokvError } from '../../shared/errors.ts';
import { quoted } from '../../shared/text/quoted.ts';
import type { KeyRange, RestrictionListener } from '../kv-api.ts';

/** The range that contains only this key. */
export function singleKeyRange(key: string): KeyRange {
  return { start: key, end: `${key}\0` };
}

/** The range of all keys with this prefix. */
export function underPrefix(prefix: string): KeyRange {
  return prefix === '' ? {} : { prefix };
}

/** Describes a range, as in `under "cfg/"` or `from "a" before "b"`. */
export function describeKeyRange({ prefix, start, end }: KeyRange): string {
  const parts = [
    ...(prefix === undefined ? [] : [`under ${quoted(prefix)}`]),
    ...(start === undefined ? [] : [`from ${quoted(start)}`]),
    ...(end === undefined ? [] : [`before ${quoted(end)}`]),
  ];
  return parts.length === 0 ? 'in the whole cluster' : parts.join(' ');
}

/** Range reads omit keys that the user has no permission to read. */
export function describeRestriction(range: KeyRange, consequence: string): string {
  return `you have permission to read only some of the keys ${describeKeyRange(range)}, so ${consequence}`;
}

/** Fails the read with PERMISSION_DENIED if it may have omitted keys. */
export function rejectIfRestricted(
  range: KeyRange,
  consequence: string,
  hint: string,
): RestrictionListener {
  return {
    onRestricted: () => {
      throw new MokvError('PERMISSION_DENIED', describeRestriction(range, consequence), { hint });
    },
  };
}
