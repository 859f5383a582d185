import { millisecondsOf } from './quantity.ts';

/** A time in Unix milliseconds, or so long before the present time of the cluster. */
export type PastTime = { readonly timeMs: number } | { readonly agoMs: number };

/** Reads a duration, the last time that a clock showed `14:30`, or a date. Without a zone it is local time. */
export function pastTimeOf(text: string, nowMs: number): PastTime | undefined {
  const agoMs = millisecondsOf(text);
  if (agoMs > 0) return { agoMs };
  const timeMs = timeOfDayOf(text, nowMs) ?? dateOf(text);
  return timeMs >= 0 ? { timeMs } : undefined;
}

function timeOfDayOf(text: string, nowMs: number): number | undefined {
  const time = /^([01]?\d|2[0-3]):([0-5]\d)(?::([0-5]\d))?$/.exec(text);
  if (time === null) return undefined;
  const then = new Date(nowMs);
  then.setHours(Number(time[1]), Number(time[2]), Number(time[3] ?? 0), 0);
  if (then.getTime() > nowMs) then.setDate(then.getDate() - 1);
  return then.getTime();
}

const datePattern =
  /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:\.\d+)?)?) ?(Z|[+-]\d\d:?\d\d)?)?$/;

/** NaN for any other text. `Date.parse` alone takes February 30, and a day without a time as one in UTC. */
function dateOf(text: string): number {
  const [, day = '', time = '00:00', zone = ''] = datePattern.exec(text) ?? [];
  const exists = new Date(day).getUTCDate() === Number(day.slice(-2));
  return exists ? Date.parse(`${day}T${time}${zone}`) : Number.NaN;
}
