import { describe, expect, it } from 'vitest';
import { parseDuration, parseTtl } from './flags.ts';

describe('a duration', () => {
  it.each([
    ['1ms', 1],
    ['5s', 5000],
    ['1.5m', 90_000],
    ['1h30m', 5_400_000],
    ['1d', 86_400_000],
    ['24h', 86_400_000],
  ])('reads %s', (text, durationMs) => {
    expect(parseDuration(text)).toBe(durationMs);
  });

  it.each(['', '5', '0s', '-1s', '25h', '1d1s', '1s1m', '1e3s', 's', '5S'])(
    'refuses "%s"',
    (text) => {
      expect(() => parseDuration(text)).toThrowError('Expected a duration such as 500ms, 5s or 1m');
    },
  );
});

describe('key TTL', () => {
  it.each([
    ['1ms', 1],
    ['1.4ms', 1],
    ['30d', 30 * 86_400_000],
    ['3650d', 3650 * 86_400_000],
  ])('reads %s', (text, ttlMs) => {
    expect(parseTtl(text)).toBe(ttlMs);
  });

  it.each(['', '30', '0s', '0.1ms', '3651d', '1y'])('rejects "%s"', (text) => {
    expect(() => parseTtl(text)).toThrowError('Expected a duration such as 30s, 10m, 1h or 30d');
  });
});
