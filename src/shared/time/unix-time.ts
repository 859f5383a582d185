/**
 * The wall clock, for timestamps and for times that other machines or files refer to. It can jump in either direction,
 * so timeouts and intervals use `performance.now()` instead.
 */
export function unixTimeMs(): number {
  // biome-ignore lint/plugin: this is the one place that reads the wall clock.
  return Date.now();
}
