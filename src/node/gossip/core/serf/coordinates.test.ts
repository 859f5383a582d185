import { describe, expect, it } from 'vitest';
import { seededRandom } from '../../../../../test/support/seeded-random.ts';
import {
  applyForce,
  CoordinateClient,
  decodeCoordinate,
  distanceBetween,
  encodeCoordinate,
  estimatedRttMs,
  originCoordinate,
} from './coordinates.ts';

const random = seededRandom(1);

function at(x: number, overrides: { height?: number; adjustment?: number } = {}) {
  const vec = [x, ...originCoordinate.vec.slice(1)];
  return { ...originCoordinate, height: 0, vec, ...overrides };
}

describe('coordinates', () => {
  it('combine vector distance, heights and adjustments', () => {
    expect(distanceBetween(at(1), at(4))).toBe(3);
    expect(distanceBetween(at(1, { height: 0.5 }), at(4, { height: 0.25 }))).toBe(3.75);
    expect(distanceBetween(at(1, { adjustment: -1 }), at(4))).toBe(2);
    expect(distanceBetween(at(1, { adjustment: -9 }), at(4))).toBe(3);
    expect(estimatedRttMs(at(0), at(0.1))).toBeCloseTo(100);
  });

  it('move apart and gain height under a force', () => {
    const pushed = applyForce(at(1, { height: 0.5 }), 2, { from: at(0, { height: 0.5 }), random });
    expect(pushed.vec[0]).toBe(3);
    expect(pushed.height).toBe(2.5);
  });

  it('at the same point are pushed apart in a random direction', () => {
    const pushed = applyForce(at(0), 1, { from: at(0), random });
    expect(Math.hypot(...pushed.vec)).toBeCloseTo(1);
  });

  it('settle so that distances estimate the round trips', () => {
    // Two sites, 40 ms apart; 2 ms within each.
    const clients = Array.from(
      { length: 8 },
      (_, index) => new CoordinateClient(seededRandom(index)),
    );
    const rttOf = (a: number, b: number) => (a % 2 === b % 2 ? 2 : 40);
    const choose = seededRandom(99);
    for (let round = 0; round < 4000; round += 1) {
      const a = Math.floor(choose() * 8);
      const b = (a + 1 + Math.floor(choose() * 7)) % 8;
      const other = clients[b]?.own ?? originCoordinate;
      clients[a]?.observe(`n${b}`, other, rttOf(a, b));
    }
    const estimate = (a: number, b: number) =>
      estimatedRttMs(clients[a]?.own ?? originCoordinate, clients[b]?.own ?? originCoordinate);
    expect(estimate(0, 1)).toBeGreaterThan(30);
    expect(estimate(0, 1)).toBeLessThan(50);
    expect(estimate(0, 2)).toBeLessThan(8);
  });

  it('ignore impossible round trips', () => {
    const client = new CoordinateClient(random);
    client.observe('a', at(1), 11_000);
    client.observe('a', at(1), -1);
    expect([client.own, client.of('a')]).toEqual([originCoordinate, undefined]);
  });
});

const fresh = { vec: [0, 0, 0, 0, 0, 0, 0, 0], error: 1.5, adjustment: 0, height: 1e-5 };

describe('decodeCoordinate', () => {
  it('round-trips', () => {
    const moved = { ...fresh, vec: [1, -2, 0.5, 1e-9, 3, 4, 5, 6], adjustment: -0.25 };
    expect(decodeCoordinate(encodeCoordinate(moved))).toEqual(moved);
  });

  it.each([
    ['nothing', Buffer.alloc(0)],
    ['another version', Buffer.from([2, 0x80])],
    ['no vector', Buffer.from([1, 0x80])],
    ['seven dimensions', encodeCoordinate({ ...fresh, vec: fresh.vec.slice(1) })],
    ['nine dimensions', encodeCoordinate({ ...fresh, vec: [...fresh.vec, 0] })],
    ['not a number', encodeCoordinate({ ...fresh, error: Number.NaN })],
    ['infinity', encodeCoordinate({ ...fresh, height: Number.POSITIVE_INFINITY })],
  ])('rejects %s', (_, payload) => {
    expect(() => decodeCoordinate(payload)).toThrow(expect.objectContaining({ code: 'CORRUPT' }));
  });
});
