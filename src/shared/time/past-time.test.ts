import * as fc from 'fast-check';
import { afterEach, expect, it, vi } from 'vitest';
import {
  count,
  durationToMs,
  formatAge,
  formatDays,
  formatMicros,
  formatRtt,
  formatShortDuration,
  formatTime,
  formatTtl,
} from '../text/quantity.ts';
import { tryParsePastTime } from './past-time.ts';
import { formatUtcOffset } from './time-zones.ts';

const nowMs = Date.parse('2026-02-01T00:00Z');

afterEach(() => vi.unstubAllEnvs());

it.each([
  ['2026-01-31', '2026-01-30T15:00Z'],
  ['2026-01-31 14:30', '2026-01-31T05:30Z'],
  ['2026-01-31T14:30:05+01:00', '2026-01-31T13:30:05Z'],
  ['2026-01-31 9:05', '2026-01-31T00:05Z'],
  ['2026-01-30 24:00', '2026-01-30T15:00Z'],
  ['2026-01-31 UTC', '2026-01-31T00:00Z'],
  ['2026-01-31T14+01:00', '2026-01-31T13:00Z'],
  ['14:30 UTC', '2026-01-31T14:30Z'],
  ['23:30 -11', '2026-01-31T10:30Z'],
  ['12:30 am', '2026-01-31T15:30Z'],
  ['8:30', '2026-01-31T23:30Z'],
  ['14:30', '2026-01-31T05:30Z'],
])('parses %s in Tokyo as %s, and round-trips the result', (text, utc) => {
  vi.stubEnv('TZ', 'Asia/Tokyo');
  const timeMs = Date.parse(utc);
  expect(tryParsePastTime(text, nowMs)).toEqual({ timeMs });
  expect(tryParsePastTime(formatTime(timeMs), nowMs)).toEqual({ timeMs });
});

it.each([
  '',
  '10',
  '2026-02-30',
  '2026-01-31 25:00',
  '01/02/2026',
  '1969-01-01',
  '2026-13-01',
  '2026-01-31-14:30',
  '13:00 PM',
  '25:00 CST',
  'Fri Jan 5 14:30:05 UTC 2026',
  '1h30',
  '1m1h',
  '1M',
  '1 month',
  'ago',
])('rejects "%s"', (text) => {
  expect(tryParsePastTime(text, nowMs)).toBeUndefined();
});

it.each([
  '2026-01-05 14:30:05 UTC',
  '2026-01-05 15:30:05+01',
  '2026-01-05 15:30:05 +01:00',
  '2026-01-05T20:00:05,000000000+05:30',
  '20260105T143005Z',
  'Mon Jan  5 14:30:05 UTC 2026',
  'Mon Jan  5 11:30:05 -03 2026',
  'Mon Jan  5 09:30:05 AM EST 2026',
  'Mon 05 Jan 2026 03:30:05 PM CET',
  'Mon  5 Jan 14:30:05 GMT 2026',
  'Mon, 05 Jan 2026 15:30:05 +0100',
  '@1767623405',
])('parses %s', (text) => {
  expect(tryParsePastTime(text, nowMs)).toEqual({ timeMs: Date.parse('2026-01-05T14:30:05Z') });
});

it.each([
  ['1w', 604_800_000],
  ['10m ago', 600_000],
  ['2 hours ago', 7_200_000],
  ['1m 5ms', 60_005],
])('parses the duration %s', (text, agoMs) => {
  expect(tryParsePastTime(text, nowMs)).toEqual({ agoMs });
});

it.each([
  ['America/Chicago', '2026-01-05 12:00 CST', '2026-01-05T18:00Z'],
  ['Asia/Taipei', '2026-01-05 12:00 CST', '2026-01-05T04:00Z'],
  ['Asia/Kolkata', '2026-01-05 12:00 IST', '2026-01-05T06:30Z'],
  ['Europe/Berlin', '2025-10-26 02:30 CEST', '2025-10-26T00:30Z'],
  ['America/Santiago', '2025-09-07', '2025-09-07T04:00Z'],
])('in %s, %s is %s', (zone, text, utc) => {
  vi.stubEnv('TZ', zone);
  expect(tryParsePastTime(text, nowMs)).toEqual({ timeMs: Date.parse(utc) });
});

it.each([
  ['2025-10-26 02:30', '2025-10-26T00:30Z', /twice.*02:30:00 .02:00' or '.*02:30:00 .01:00'/],
  ['2:30', '2025-10-26T00:30Z', /occurred twice/],
  ['2025-03-30 02:30', '2025-03-30T00:30Z', /skipped.*'2025-03-30 02:30:00 .01:00'/],
])('reads %s in Berlin as %s or an hour later', (text, utc, report) => {
  vi.stubEnv('TZ', 'Europe/Berlin');
  const time = tryParsePastTime(text, Date.parse('2025-10-26T12:00Z'));
  const timeMs = Date.parse(utc);
  expect(time).toMatchObject({
    timeMs,
    laterMs: timeMs + 3_600_000,
    risk: { check: 'ambiguous-time' },
  });
  expect(JSON.stringify(time)).toMatch(report);
});

it.each([
  ['2025-01-05 12:00 IST', /IST is ambiguous.*05:30'/],
  ['12:00 XYZ', /Unknown time zone XYZ/],
])('rejects %s in Berlin with the fix', (text, problem) => {
  vi.stubEnv('TZ', 'Europe/Berlin');
  expect(tryParsePastTime(text, Date.parse('2025-10-26T12:00Z'))).toEqual({
    problem: expect.stringMatching(problem),
  });
});

it('parses every duration that mokv prints', async () => {
  const formats: ((ms: number) => string)[] = [
    formatAge,
    formatShortDuration,
    formatTtl,
    formatRtt,
    (ms) => formatMicros(ms * 1000),
    (ms) => formatDays(Math.max(ms, 1)),
    (ms) => `${ms / 1000} s`,
    (ms) => count(Math.floor(ms / 86_400_000), 'day'),
  ];
  const durations = fc.oneof(
    fc.nat(59_900),
    fc.integer({ min: 60_000, max: 1e7 }),
    fc.integer({ min: 1e7, max: 1e11 }),
  );
  await fc.assert(
    fc.property(durations, (ms) => {
      for (const format of formats) expect(format(durationToMs(format(ms)))).toBe(format(ms));
    }),
    { numRuns: 300 },
  );
});

it.each(['UTC', 'America/St_Johns', 'Australia/Lord_Howe'])(
  'parses every time that mokv prints in %s',
  async (zone) => {
    vi.stubEnv('TZ', zone);
    await fc.assert(
      fc.property(fc.integer({ min: 1e9, max: nowMs / 1000 }), (seconds) => {
        const [timeMs, date] = [seconds * 1000, new Date(seconds * 1000)];
        const zoned = `${formatTime(timeMs)} ${formatUtcOffset(date.getTimezoneOffset() * -60_000)}`;
        for (const text of [zoned, date.toISOString()])
          expect(tryParsePastTime(text, nowMs)).toEqual({ timeMs });
        expect(tryParsePastTime(formatTime(timeMs), nowMs)).toBeOneOf([
          { timeMs },
          { problem: expect.stringContaining(zoned) },
        ]);
      }),
    );
  },
);
