import { readFileSync, statSync } from 'node:fs';

const hourMs = 3_600_000;
const dayMs = 24 * hourMs;

const name = '(?:[A-Za-z]{3,}|<[\\w+-]{3,}>)';
const time = String.raw`([+-]?\d+(?::\d+){0,2})`;
const change = String.raw`,(M\d+\.[1-5]\.[0-6]|J?\d+)(?:/${time})?`;
/** A POSIX rule, such as CET-1CEST,M3.5.0,M10.5.0/3. See tzset(3). */
const rulePattern = new RegExp(`^${name}${time}(?:(${name})${time}?(?:${change}${change})?)?`);

let cached: { readonly zone: string; readonly rule: RegExpExecArray | null } | undefined;

/**
 * Returns the local UTC offset in milliseconds, as date(1) would. Node.js understands only zone names in TZ: it takes
 * most POSIX rules for UTC, and ignores daylight saving time if TZ is a path.
 */
export function localOffsetAt(unixMs: number): number {
  // biome-ignore lint/style/noProcessEnv: the time zone belongs to the process, as it does for Date
  const zone = process.env.TZ ?? '';
  if (cached?.zone !== zone) cached = { zone, rule: rulePattern.exec(ruleOf(zone)) };
  if (cached.rule === null) return -new Date(unixMs).getTimezoneOffset() * 60_000;
  // The defaults are the rules of the United States, as in libc.
  const [, standard = '', summerName, summer, ...changes] = cached.rule;
  const [startDay = 'M3.2.0', startTime = '2', endDay = 'M11.1.0', endTime = '2'] = changes;
  // POSIX offsets are positive west of Greenwich.
  const standardMs = -parseClock(standard);
  if (summerName === undefined) return standardMs;
  const summerMs = summer === undefined ? standardMs + hourMs : -parseClock(summer);
  const year = new Date(unixMs + standardMs).getUTCFullYear();
  const startMs = parseDay(startDay, year) + parseClock(startTime) - standardMs;
  const endMs = parseDay(endDay, year) + parseClock(endTime) - summerMs;
  const [hasStarted, hasEnded] = [unixMs >= startMs, unixMs >= endMs];
  const isSummer = startMs < endMs ? hasStarted && !hasEnded : hasStarted || !hasEnded;
  return isSummer ? summerMs : standardMs;
}

/** A zone file ends with its current rule (RFC 8536). The zone's earlier rules are ignored. */
function ruleOf(zone: string): string {
  const text = zone.replace(/^:/, '');
  if (!text.startsWith('/')) return text;
  try {
    if (!statSync(text).isFile()) return 'UTC0';
    return readFileSync(text, 'latin1').split('\n').at(-2) ?? '';
  } catch {
    return 'UTC0';
  }
}

function parseClock(text: string): number {
  const [hours = 0, minutes = 0, seconds = 0] = text
    .split(':')
    .map((part) => Math.abs(Number(part)));
  return (text.startsWith('-') ? -1000 : 1000) * (hours * 3600 + minutes * 60 + seconds);
}

/** Parses Mm.w.d (weekday d of week w, where 5 is the last), Jn (from 1, without February 29) or n (from 0). */
function parseDay(text: string, year: number): number {
  const [first = 0, week = 0, weekday = 0] = text.replace(/^[JM]/, '').split('.').map(Number);
  if (text.startsWith('J'))
    return first < 60 ? Date.UTC(year, 0, first) : Date.UTC(year, 2, first - 59);
  if (!text.startsWith('M')) return Date.UTC(year, 0, first + 1);
  const weekMs = week === 5 ? Date.UTC(year, first, -6) : Date.UTC(year, first - 1, 7 * week - 6);
  return weekMs + ((weekday - new Date(weekMs).getUTCDay() + 7) % 7) * dayMs;
}
