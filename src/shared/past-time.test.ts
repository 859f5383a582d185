import { afterEach, expect, it, vi } from 'vitest';
import { pastTimeOf } from './past-time.ts';
import { formatTime } from './quantity.ts';

const nowMs = Date.parse('2026-02-01T00:00Z');

afterEach(() => vi.unstubAllEnvs());

it.each([
  ['2026-01-31', '2026-01-30T15:00Z'],
  ['2026-01-31 14:30', '2026-01-31T05:30Z'],
  ['2026-01-31T14:30:05+01:00', '2026-01-31T13:30:05Z'],
  ['8:30', '2026-01-31T23:30Z'],
  ['14:30', '2026-01-31T05:30Z'],
])('reads %s in Tokyo as %s, and what it prints of that', (text, utc) => {
  vi.stubEnv('TZ', 'Asia/Tokyo');
  const timeMs = Date.parse(utc);
  expect(pastTimeOf(text, nowMs)).toEqual({ timeMs });
  expect(pastTimeOf(formatTime(timeMs), nowMs)).toEqual({ timeMs });
});

it.each(['', '10', '2026-02-30', '2026-01-31 25:00', '01/02/2026', '1969-01-01'])(
  'refuses "%s"',
  (text) => {
    expect(pastTimeOf(text, nowMs)).toBeUndefined();
  },
);
