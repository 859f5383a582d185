import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  type ClusterIdentity,
  decodeClusterIdentity,
  encodeClusterIdentity,
  identityAfter,
  newClusterId,
} from './cluster-identity.ts';

const identity = fc.record({
  id: fc.stringMatching(/^[0-9a-f]{16}$/),
  version: fc.integer({ min: 2, max: 1000 }),
});

describe('a cluster identity', () => {
  it('round-trips through its log encoding', async () => {
    await fc.assert(
      fc.property(identity, (one) => {
        expect(decodeClusterIdentity(encodeClusterIdentity(one))).toEqual(one);
      }),
    );
  });

  it('keeps its first ID, and its version never goes back', async () => {
    await fc.assert(
      fc.property(fc.array(identity, { minLength: 1 }), (proposed) => {
        const [first] = proposed;
        const last = proposed.reduce<ClusterIdentity | undefined>(identityAfter, undefined);
        expect(last).toEqual({
          id: first?.id,
          version: Math.max(...proposed.map(({ version }) => version)),
        });
      }),
    );
  });

  it.each([
    ['an empty ID', { id: '', version: 2 }],
    ['a malformed ID', { id: '../../etc/passwd', version: 2 }],
    ['a version that predates cluster IDs', { id: '0123456789abcdef', version: 1 }],
  ])('is rejected with %s', (_, wrong) => {
    expect(() => decodeClusterIdentity(encodeClusterIdentity(wrong))).toThrow('malformed');
  });

  it('is unique each time', () => {
    const ids = new Set(Array.from({ length: 1000 }, () => newClusterId(Math.random)));
    expect(ids.size).toBe(1000);
  });
});
