import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import { tryParsePastTime } from '../time/past-time.ts';
import { formatZonedTime } from '../time/time-zones.ts';
import { localOffsetAt } from './local-offset.ts';
import { formatTime } from './quantity.ts';

afterEach(() => void vi.unstubAllEnvs());

/** The changes of the UTC offset in 2027 and in the leap year 2028, to the half hour. */
function changesIn(zone: string): string[] {
  vi.stubEnv('TZ', zone);
  const changes: string[] = [];
  let last: number | undefined;
  for (let ms = Date.UTC(2027, 0); ms < Date.UTC(2029, 0); ms += 1_800_000) {
    const offsetMs = localOffsetAt(ms);
    if (offsetMs !== last) changes.push(`${new Date(ms).toISOString()} ${offsetMs / 3_600_000}`);
    last = offsetMs;
  }
  return changes;
}

it.each([
  ['EST5EDT,M3.2.0,M11.1.0', 'America/New_York'],
  ['AAA5BBB', 'America/New_York'],
  [':CET-1CEST,M3.5.0,M10.5.0/3', 'Europe/Berlin'],
  ['IST-1GMT0,M10.5.0,M3.5.0/1', 'Europe/Dublin'],
  ['<+1030>-10:30<+11>-11,M10.1.0,M4.1.0', 'Australia/Lord_Howe'],
  ['<-02>2<-01>,M3.5.0/-1,M10.5.0/0', 'America/Nuuk'],
  ['IST-2IDT,M3.4.4/26,M10.5.0', 'Asia/Jerusalem'],
  ['<+03>-3', 'Europe/Istanbul'],
  ['IST-5:30', 'Asia/Kolkata'],
  ['Nowhere/City', 'UTC'],
  [':/no/such/file', 'UTC'],
])('TZ=%s is the same as %s', (rule, zone) => {
  expect(changesIn(rule)).toEqual(changesIn(zone));
});

it('counts February 29 only in a day number without J', () => {
  expect(changesIn('AAA0BBB,J60/0,100/1').slice(-2)).toEqual([
    '2028-03-01T00:00:00.000Z 1',
    '2028-04-10T00:00:00.000Z 0',
  ]);
});

it('follows daylight saving time in a zone file', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'mokv-zone-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  const path = join(directory, 'localtime');
  await writeFile(path, 'TZif2\0\n\0\nCET-1CEST,M3.5.0,M10.5.0/3\n');
  expect(changesIn(`:${path}`)).toEqual(changesIn('Europe/Berlin'));
});

it('reads and prints local times under a POSIX rule', () => {
  vi.stubEnv('TZ', 'EST5EDT,M3.2.0,M11.1.0');
  const timeMs = Date.parse('2026-07-01T02:30:05Z');
  expect(tryParsePastTime('2026-06-30 22:30:05', timeMs)).toEqual({ timeMs });
  expect(formatTime(timeMs)).toBe('2026-06-30 22:30:05');
  expect(formatZonedTime(timeMs)).toBe('2026-06-30 22:30:05 -04:00');
  expect(tryParsePastTime('2025-11-02 01:30', timeMs)).toHaveProperty(
    'risk.check',
    'ambiguous-time',
  );
});
