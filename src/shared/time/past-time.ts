import type { Risk } from '../safety-checks.ts';
import { durationToMs } from '../text/quantity.ts';
import { formatUtcOffset, isLocalOffset, localOffsetsAround, offsetsOfZone } from './time-zones.ts';

/** An absolute time in Unix milliseconds, or a duration before the cluster's current time. */
export type PastTime = { readonly timeMs: number } | { readonly agoMs: number };

/** If daylight saving time repeats or skips a local time, `timeMs` is the earlier reading and `laterMs` the other. */
export type UncertainTime = PastTime & { readonly laterMs?: number; readonly risk?: Risk };

/** A well-formed time whose zone is unknown or ambiguous. */
interface AmbiguousTime {
  /** A sentence with the cause and the fix. */
  readonly problem: string;
}

type Fields = Readonly<Record<string, string | undefined>>;

const dayMs = 86_400_000;
const months = 'JAN FEB MAR APR MAY JUN JUL AUG SEP OCT NOV DEC'.split(' ');
const weekdays = 'SUN MON TUE WED THU FRI SAT'.split(' ');
const forms = buildForms();

/**
 * Parses a duration, a date, or a time of day such as `14:30` (its most recent occurrence). Defaults to the local time
 * zone. Returns undefined for any other text.
 */
export function tryParsePastTime(
  text: string,
  nowMs: number,
): UncertainTime | AmbiguousTime | undefined {
  const words = text.trim().replaceAll(/\s+/g, ' ');
  const agoMs = Math.round(durationToMs(words.replace(/ ago$/, '')));
  if (Number.isSafeInteger(agoMs)) return { agoMs };
  if (/^@\d{1,12}(\.\d+)?$/.test(words))
    return { timeMs: Math.round(Number(words.slice(1)) * 1000) };
  const fields = forms.map((form) => form.exec(words.toUpperCase())?.groups).find(Boolean);
  if (fields === undefined) return undefined;
  const wallClockMs = fields.year
    ? dayOf(fields) + timeOfDayOf(fields)
    : lastOccurrence(fields, nowMs);
  if (Number.isNaN(wallClockMs)) return undefined;
  const time = fields.zone
    ? inZone(fields.zone, wallClockMs)
    : inLocalZone(fields, wallClockMs, nowMs);
  return 'timeMs' in time && time.timeMs < 0 ? undefined : time;
}

function buildForms(): RegExp[] {
  const seconds = String.raw`(?::(?<second>[0-5]\d)(?:[.,](?<fraction>\d+))?)?`;
  const clock = String.raw`(?<hour>\d\d?):(?<minute>[0-5]\d)${seconds}(?: ?(?<half>[AP]M))?`;
  const zone = String.raw`(?: ?(?<zone>[A-Z]{1,5}|(?:UTC|GMT)?[+-][\d:]{1,5}))`;
  const year = String.raw`(?<year>[1-9]\d{3})`;
  const date = String.raw`${year}-(?<month>\d\d)-(?<day>\d\d)`;
  const weekday = `(?:(?<weekday>${weekdays.join('|')}),? )?`;
  const [day, month] = [String.raw`(?<day>\d\d?)`, `(?<month>${months.join('|')})`];
  return [
    `${clock}${zone}?`,
    `${date}(?:(?= )${zone})?`,
    `${date}[T ]${clock}${zone}?`,
    // Output of `date -Ihours`
    String.raw`${date}T(?<hour>\d\d)${zone}`,
    // Timestamps in backup file names
    String.raw`${year}(?<month>\d\d)(?<day>\d\d)T(?<hour>\d\d)(?<minute>[0-5]\d)(?<second>[0-5]\d)${zone}`,
    // Output of `date` in the C and English locales, and of `date -R`
    ...[`${month} ${day}`, `${day} ${month}`].flatMap((named) => [
      `${weekday}${named} ${clock}${zone}? ${year}`,
      `${weekday}${named},? ${year} ${clock}${zone}?`,
    ]),
  ].map((form) => new RegExp(`^${form}$`));
}

/** Returns NaN if the date does not exist or does not match the given weekday. */
function dayOf({ year, month = '', day, weekday }: Fields): number {
  const monthIndex = months.includes(month) ? months.indexOf(month) : Number(month) - 1;
  const date = new Date(Date.UTC(Number(year), monthIndex, Number(day)));
  const isRightWeekday = weekday === undefined || weekday === weekdays[date.getUTCDay()];
  return date.getUTCMonth() === monthIndex && isRightWeekday ? date.getTime() : Number.NaN;
}

/** Returns NaN for an invalid time. With a date, 24:00 means the end of that day, as in ISO 8601. */
function timeOfDayOf({
  year,
  hour = '0',
  minute = '0',
  second = '0',
  fraction = '',
  half,
}: Fields): number {
  if (half && (Number(hour) < 1 || Number(hour) > 12)) return Number.NaN;
  const hours = half ? (Number(hour) % 12) + (half === 'PM' ? 12 : 0) : Number(hour);
  const seconds = hours * 3600 + Number(minute) * 60 + Number(second);
  const ms = seconds * 1000 + Number(fraction.padEnd(3, '0').slice(0, 3));
  return ms < dayMs || (year && ms === dayMs) ? ms : Number.NaN;
}

/**
 * Finds the most recent occurrence of a time of day. Tries each date from tomorrow back to two days ago (in UTC), which
 * covers all time zones.
 */
function lastOccurrence(fields: Fields, nowMs: number): number {
  const todayMs = nowMs - (nowMs % dayMs) + timeOfDayOf(fields);
  const hasPassed = (wallClockMs: number): boolean => {
    const offsets = fields.zone
      ? offsetsOfZone(fields.zone, wallClockMs)
      : localOffsetsOf(wallClockMs);
    return offsets.some((offsetMs) => wallClockMs - offsetMs <= nowMs);
  };
  return [1, 0, -1, -2].map((days) => todayMs + days * dayMs).find(hasPassed) ?? todayMs;
}

function inZone(zone: string, wallClockMs: number): PastTime | AmbiguousTime {
  const offsets = offsetsOfZone(zone, wallClockMs);
  const [offsetMs] = offsets;
  if (offsetMs === undefined) {
    return { problem: `Unknown time zone ${zone}: use UTC or an offset such as +01:00.` };
  }
  if (offsets.length === 1) return { timeMs: wallClockMs - offsetMs };
  return {
    problem: `The time zone ${zone} is ambiguous: use ${formatChoices(wallClockMs, offsets)}.`,
  };
}

function inLocalZone({ hour }: Fields, wallClockMs: number, nowMs: number): UncertainTime {
  const offsets = localOffsetsOf(wallClockMs);
  const [beforeMs = 0, afterMs] = offsets;
  const timeMs = wallClockMs - beforeMs;
  // A day has one beginning, and a second occurrence in the future cannot be meant.
  if (afterMs === undefined || hour === undefined || wallClockMs - afterMs > nowMs)
    return { timeMs };
  const what = afterMs < beforeMs ? 'occurred twice' : 'was skipped';
  const message = `the local time ${what} because of daylight saving time, and its two readings give different results`;
  const hint = `use ${formatChoices(wallClockMs, offsets)}`;
  const risk = { check: 'ambiguous-time', message, hint } as const;
  const otherMs = wallClockMs - afterMs;
  return { timeMs: Math.min(timeMs, otherMs), laterMs: Math.max(timeMs, otherMs), risk };
}

/** Returns the local UTC offset, or both offsets if a DST transition repeats or skips the time. */
function localOffsetsOf(wallClockMs: number): number[] {
  const around = localOffsetsAround(wallClockMs);
  const valid = around.filter((offsetMs) => isLocalOffset(offsetMs, wallClockMs));
  return valid.length > 0 ? valid : around;
}

function formatChoices(wallClockMs: number, offsets: readonly number[]): string {
  const shown = new Date(wallClockMs).toISOString().slice(0, 19).replace('T', ' ');
  return offsets.map((offsetMs) => `'${shown} ${formatUtcOffset(offsetMs)}'`).join(' or ');
}
