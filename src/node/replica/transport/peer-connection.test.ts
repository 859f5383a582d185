import { describe, expect, it } from 'vitest';
import { ReconnectBackoff } from './peer-connection.ts';

/** Returns the backoff after each of `count` consecutive failures. */
function delaysMs(delay: ReconnectBackoff, count: number): number[] {
  let now = 0;
  return Array.from({ length: count }, () => {
    const start = now;
    delay.extend(now);
    while (!delay.isOver(now)) now += 1;
    return now - start;
  });
}

describe('ReconnectBackoff', () => {
  it('doubles from 10 ms to a second', () => {
    const backoff = new ReconnectBackoff(() => 0.999_999);
    expect(delaysMs(backoff, 9)).toEqual([10, 20, 40, 80, 160, 320, 640, 1000, 1000]);
  });

  it('is reduced by at most half through jitter', () => {
    expect(delaysMs(new ReconnectBackoff(() => 0), 3)).toEqual([5, 10, 20]);
  });

  it('resets after a success', () => {
    const backoff = new ReconnectBackoff(() => 0.999_999);
    backoff.extend(0);
    backoff.extend(0);
    backoff.reset();
    expect(backoff.isOver(0)).toBe(true);
    expect(delaysMs(backoff, 2)).toEqual([10, 20]);
  });
});
