import { localOffsetAt } from '../text/local-offset.ts';
import { formatTime } from '../text/quantity.ts';

// In this file, `wallClockMs` is a local wall-clock reading, encoded in Unix milliseconds as if it were UTC.

const hourMs = 3_600_000;

/** Zone abbreviations printed by date(1), by UTC offset in hours. Some are ambiguous. */
const abbreviations: readonly (readonly [hours: number, names: string])[] = [
  [-11, 'SST'],
  [-10, 'HST'],
  [-9, 'AKST HDT'],
  [-8, 'AKDT PST'],
  [-7, 'MST PDT'],
  [-6, 'CST MDT'],
  [-5, 'CDT CST EST'],
  [-4, 'AST CDT EDT'],
  [-3.5, 'NST'],
  [-3, 'ADT'],
  [-2.5, 'NDT'],
  [0, 'GMT UT UTC WET Z'],
  [1, 'BST CET IST MET WAT WEST'],
  [2, 'CAT CEST EET IST MEST SAST'],
  [3, 'EAT EEST IDT MSK'],
  [5, 'PKT'],
  [5.5, 'IST'],
  [7, 'WIB'],
  [8, 'AWST CST HKT PST WITA'],
  [9, 'JST KST WIT'],
  [9.5, 'ACST'],
  [10, 'AEST CHST'],
  [10.5, 'ACDT'],
  [11, 'AEDT'],
  [12, 'NZST'],
  [13, 'NZDT'],
];

/**
 * Returns the possible UTC offsets, in milliseconds, for a numeric offset or an uppercase time zone abbreviation. If
 * the local time zone uses an ambiguous abbreviation, that abbreviation resolves to the local offset.
 */
export function offsetsOfZone(zone: string, wallClockMs: number): number[] {
  const [, sign, hours, minutes = 0] =
    /^(?:UTC|GMT)?([+-])([01]\d|2[0-3]|\d(?!\d))(?::?([0-5]\d))?$/.exec(zone) ?? [];
  if (sign) return [Number(`${sign}1`) * (Number(hours) * hourMs + Number(minutes) * 60_000)];
  const offsets = abbreviations
    .filter(([, names]) => names.split(' ').includes(zone))
    .map(([offset]) => offset * hourMs);
  if (offsets.length < 2) return offsets;
  const local = offsets.filter(
    (ms) => isLocalOffset(ms, wallClockMs) && localAbbreviation(wallClockMs - ms) === zone,
  );
  return local.length > 0 ? local : offsets;
}

/** Returns the local UTC offset, or both offsets if it changes within a day of the given time. */
export function localOffsetsAround(wallClockMs: number): number[] {
  return [...new Set([-24, 24].map((hours) => localOffsetAt(wallClockMs + hours * hourMs)))];
}

export function isLocalOffset(offsetMs: number, wallClockMs: number): boolean {
  return localOffsetAt(wallClockMs - offsetMs) === offsetMs;
}

/** For example "+01:00". */
export function formatUtcOffset(offsetMs: number): string {
  return `${offsetMs < 0 ? '-' : '+'}${new Date(Math.abs(offsetMs)).toISOString().slice(11, 16)}`;
}

/** Local time with its zone, for example "2026-01-31 14:30:05 +01:00". */
export function formatZonedTime(unixMs: number): string {
  const offsetMs = localOffsetAt(unixMs);
  return `${formatTime(unixMs)} ${offsetMs === 0 ? 'UTC' : formatUtcOffset(offsetMs)}`;
}

/**
 * Derives the local time zone's abbreviation from the initials of its long name, because Intl lacks most abbreviations.
 * The result is used only to resolve abbreviations that several zones share. The initials are correct for all of those
 * zones except Taiwan (CST), which is handled separately.
 */
function localAbbreviation(unixMs: number): string {
  const parts = new Intl.DateTimeFormat('en-US', { timeZoneName: 'long' }).formatToParts(unixMs);
  const name = parts.find(({ type }) => type === 'timeZoneName')?.value ?? '';
  return name.replace(/^Tai/, 'C').replaceAll(/[^A-Z]/g, '');
}
