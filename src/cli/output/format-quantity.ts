/** Formats an age in its largest units, as in "1m" or "3d4h". */
export function formatAge(ms: number): string {
  const minutes = Math.floor(ms / 60_000);
  if (minutes < 1) return `${Math.floor(ms / 1000)}s`;
  if (minutes < 60) return `${minutes}m`;
  const hours = Math.floor(minutes / 60);
  return hours < 24 ? `${hours}h${minutes % 60}m` : `${Math.floor(hours / 24)}d${hours % 24}h`;
}

/** Formats a short duration precisely, as in "12ms", "9.4s" or "3m". */
export function formatContact(ms: number): string {
  if (ms < 1000) return `${ms}ms`;
  return ms < 60_000 ? `${(ms / 1000).toFixed(1)}s` : formatAge(ms);
}

/** Formats a time to live, of which the seconds matter, as in "9.4s", "1m30s" or "2h0m". */
export function formatTtl(ms: number): string {
  const seconds = Math.floor(ms / 1000) % 60;
  const hasSeconds = ms > 60_000 && ms < 3_600_000 && seconds > 0;
  return `${formatContact(ms)}${hasSeconds ? `${seconds}s` : ''}`;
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

export function entriesText(number: number): string {
  return number === 1 ? '1 entry' : `${number} entries`;
}
