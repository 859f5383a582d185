import { localOffsetAt } from './local-offset.ts';

/** Formats an age in its largest units, as in "1m" or "3d4h". */
export function formatAge(ms: number): string {
  const minutes = Math.floor(ms / 60_000);
  if (minutes < 1) return `${Math.floor(ms / 1000)}s`;
  if (minutes < 60) return `${minutes}m`;
  const hours = Math.floor(minutes / 60);
  return hours < 24 ? `${hours}h${minutes % 60}m` : `${Math.floor(hours / 24)}d${hours % 24}h`;
}

/** Formats a short duration precisely, as in "12ms", "9.4s" or "3m". */
export function formatShortDuration(ms: number): string {
  if (ms < 1000) return `${ms}ms`;
  return ms < 60_000 ? `${(ms / 1000).toFixed(1)}s` : formatAge(ms);
}

/** Formats a TTL, keeping the seconds below one hour, as in "9.4s", "1m30s" or "2h0m". */
export function formatTtl(ms: number): string {
  const seconds = Math.floor(ms / 1000) % 60;
  const hasSeconds = ms > 60_000 && ms < 3_600_000 && seconds > 0;
  return `${formatShortDuration(ms)}${hasSeconds ? `${seconds}s` : ''}`;
}

/** Formats a round-trip time, as in "0.4ms" or "87ms". */
export function formatRtt(ms: number): string {
  return ms < 10 ? `${ms.toFixed(1)}ms` : `${Math.round(ms)}ms`;
}

/** Formats the time until a date in whole days, as in "21d" or "ended". */
export function formatDays(ms: number): string {
  return ms <= 0 ? 'ended' : `${Math.floor(ms / 86_400_000)}d`;
}

export function formatBytes(bytes: number): string {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  const power = bytes < 1 ? 0 : Math.min(Math.floor(Math.log2(bytes) / 10), units.length - 1);
  const scaled = bytes / 1024 ** power;
  return `${power === 0 ? scaled : scaled.toFixed(1)} ${units[power]}`;
}

export function count(number: number, noun: string): string {
  return number === 1 ? `1 ${noun}` : `${number} ${noun}s`;
}

/** Lists the first few items, and counts the rest. */
export function listSome(items: readonly string[], max = 5): string {
  const more = items.length > max ? `, and ${items.length - max} more` : '';
  return items.slice(0, max).join(', ') + more;
}

export function entriesText(number: number): string {
  return number === 1 ? '1 entry' : `${number} entries`;
}

/** For example "412", "1.2k", "20k" or "3.4M": at most five characters below 10^15. */
export function formatCount(count: number): string {
  return scaled(count, 1000, ['', 'k', 'M', 'G', 'T']);
}

/** Shows small nonzero rates as "<1" instead of rounding them to 0. */
export function formatRate(perSecond: number): string {
  return perSecond > 0 && perSecond < 1 ? '<1' : formatCount(perSecond);
}

/** Bytes in powers of 1,024, for example "512", "84M" or "1.2G". */
export function formatSize(bytes: number): string {
  return scaled(bytes, 1024, ['', 'K', 'M', 'G', 'T']);
}

/** A latency in microseconds, for example "0.6ms", "41ms" or "1.2s". */
export function formatMicros(us: number): string {
  const ms = us / 1000;
  if (ms < 9.95) return `${ms.toFixed(1)}ms`;
  return ms < 999.5 ? `${Math.round(ms)}ms` : `${(ms / 1000).toFixed(1)}s`;
}

/** Milliseconds as a clock, for example "00:41" or "1:02:03". */
export function formatClock(ms: number): string {
  const seconds = Math.max(Math.floor(ms / 1000), 0);
  const two = (number: number): string => `${number}`.padStart(2, '0');
  const hours = Math.floor(seconds / 3600);
  const rest = `${two(Math.floor(seconds / 60) % 60)}:${two(seconds % 60)}`;
  return hours > 0 ? `${hours}:${rest}` : rest;
}

/** The local time of day, for example "12:03:39". */
export function formatTimeOfDay(unixMs: number): string {
  return formatTime(unixMs).slice(-8);
}

/** Formats a fraction from 0 to 1 as a percentage, for example "0.0 %" or "12 %". */
export function formatShare(share: number): string {
  const percent = share * 100;
  return `${percent < 9.95 ? percent.toFixed(1) : Math.round(percent)} %`;
}

function scaled(number: number, base: number, units: readonly string[]): string {
  let value = number;
  let power = 0;
  while (value >= 999.5 && power < units.length - 1) {
    value /= base;
    power += 1;
  }
  const digits = power > 0 && value < 9.95 ? value.toFixed(1) : `${Math.round(value)}`;
  return `${digits}${units[power]}`;
}

/** Ordered from largest to smallest, as they must appear in a duration. */
const durationUnits = [
  ['w|weeks?', 604_800_000],
  ['d|days?', 86_400_000],
  ['h|hours?', 3_600_000],
  ['m|mins?|minutes?', 60_000],
  ['s|secs?|seconds?', 1000],
  ['ms', 1],
] as const;

let durationPattern: RegExp | undefined;

/** Parses a duration such as "1.5s", "1h30m" or "21 days"; NaN for any other text. */
export function durationToMs(text: string): number {
  durationPattern ??= new RegExp(
    `^(?=\\d)${durationUnits.map(([names]) => `(?: ?(\\d+(?:\\.\\d+)?) ?(?:${names}))?`).join('')}$`,
  );
  const counts = durationPattern.exec(text);
  if (counts === null) return Number.NaN;
  const ms = durationUnits.reduce(
    (sum, [, unitMs], at) => sum + Number(counts[at + 1] ?? 0) * unitMs,
    0,
  );
  // Round away floating-point error: 16.1 * 1000 is not exactly 16100.
  return Number(ms.toFixed(6));
}

/** Parses a size, or returns NaN. A bare `G` is rejected as ambiguous: 10^9 in Kubernetes, 2^30 in systemd. */
export function sizeToBytes(text: string): number {
  if (/^\d+$/.test(text)) return Number(text);
  const [, count, prefix = '', unit] =
    /^(\d+(?:\.\d+)?) ?([kmgt])(b|ib?)$/.exec(text.toLowerCase()) ?? [];
  return Math.floor(Number(count) * (unit === 'b' ? 1000 : 1024) ** ('kmgt'.indexOf(prefix) + 1));
}

/** The day in UTC, for example "2026-01-31". */
export function formatDate(time: number | Date): string {
  return new Date(time).toISOString().slice(0, 10);
}

/** The local day and time, for example "2026-01-31 12:03:39". */
export function formatTime(unixMs: number): string {
  return new Date(unixMs + localOffsetAt(unixMs)).toISOString().slice(0, -5).replace('T', ' ');
}
