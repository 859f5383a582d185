import { globSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';

/** The default in vitest.config.ts. */
const pollTimeoutMs = 20_000;
const clock = /\b(?:Date\.now|performance\.now|process\.(?:hrtime|cpuUsage|uptime))\b/;

it('no test sets an upper limit on real time', () => {
  const files = globSync('{src,scripts,test}/**/*.test.ts', {
    exclude: ['test/contract/time-limits.test.ts'],
  });
  const found = files.flatMap((file) =>
    findTimeLimits(readFileSync(file, 'utf8')).map((code) => `${file}: ${code}`),
  );
  expect(files).not.toEqual([]);
  expect(found, 'see "Writing a test" in docs/internals/testing.md').toEqual([]);
});

it.each([
  ['expect(performance.now() - start).toBeLessThan(5000);', 1],
  ['const tookMs = Date.now() - start;\nexpect(tookMs, "why").toBeLessThanOrEqual(limit);', 1],
  ['const { user } = process.cpuUsage(before);\nexpect(user / 1000).toBeLessThan(50);', 1],
  ['await expect.poll(() => read(file), { timeout: 5_000 }).toBe(1);', 1],
  ['await vi.waitFor(check);', 1],
  ['expect(performance.now() - start).toBeGreaterThan(150);', 0],
  ['const start = Date.now();\nexpect(start).toBeLessThanOrEqual(Date.now());', 0],
  ['vi.useFakeTimers();\nexpect(Date.now() - start).toBeLessThan(10);', 0],
  ['await expect.poll(read, { timeout: 30_000 }).toBe(1);\nrun({ timeout: 5 });', 0],
])('the check of %j finds %i', (source, count) => {
  expect(findTimeLimits(source)).toHaveLength(count);
});

function findTimeLimits(source: string): string[] {
  const shortPolls = [...source.matchAll(/\.poll\([^;]*?\btimeout: ([\d_]+)/g)].filter(
    ([, ms = '']) => Number(ms.replaceAll('_', '')) < pollTimeoutMs,
  );
  // These give up after a second by default.
  const shortWaits = source.matchAll(/\bvi\.wait(?:For|Until)\b/g);
  return [...findElapsedLimits(source), ...shortPolls, ...shortWaits].map(([code]) => code);
}

/** Finds comparisons of a measured time with a fixed limit. Two measured times may be compared, to assert an order. */
function findElapsedLimits(source: string): RegExpExecArray[] {
  if (!clock.test(source) || /useFakeTimers|fakeClockForEachTest/.test(source)) return [];
  const measured = [
    ...source.matchAll(/\b(?:const|let) (\w+|\{[^}]*\}) = (?!(?:async )?\(.*\) =>)([^;]*)/g),
  ].flatMap(([, names = '', value = '']) => (clock.test(value) ? (names.match(/\w+/g) ?? []) : []));
  const isMeasured = (code = '') =>
    clock.test(code) || measured.some((name) => new RegExp(`\\b${name}\\b`).test(code));
  return [...source.matchAll(/\bexpect\(([^;]*?)\.toBeLessThan(?:OrEqual)?\(([^;]*)/g)].filter(
    ([, actual, limit]) => isMeasured(actual) && !isMeasured(limit),
  );
}
