import { describe, expect, it } from 'vitest';
import { member, node, pool, viewOf } from '../../../test/support/client/example-view.ts';
import { assess } from './assess.ts';

describe('gossip keys', () => {
  const withKeys = (...rings: string[]) =>
    Object.fromEntries(
      rings.map((ring, i) => [
        `n${i + 1}`,
        node(i + 1, { gossipKeys: { fingerprints: [...ring] } }),
      ]),
    );
  const seenBy = (nodeId: string, ...failed: number[]) => ({
    ...pool,
    nodeId,
    members: [1, 2, 3].map((n) => member(n, failed.includes(n) ? { status: 'failed' } : {})),
  });

  it.each([
    ['a missed rotation', withKeys('b', 'b', 'a'), seenBy('n1', 3), ['wrong-gossip-key n3']],
    [
      'a leader that missed a rotation',
      withKeys('a', 'b', 'b'),
      seenBy('n1', 2, 3),
      ['wrong-gossip-key n1'],
    ],
    [
      'an old key that was kept',
      withKeys('ba', 'ba', 'a'),
      seenBy('n1', 3),
      ['wrong-gossip-key n3'],
    ],
    ['no key', withKeys('a', 'a', ''), seenBy('n1', 3), ['wrong-gossip-key n3']],
    [
      'a firewall during a rotation',
      withKeys('ba', 'ba', 'ab'),
      seenBy('n1', 3),
      ['gossip-failed n3'],
    ],
    ['responses from before and after a rotation', withKeys('b', 'b', 'a'), pool, []],
  ])('%s', (_, nodes, pool, expected) => {
    const { problems } = assess(viewOf({ nodes, pool }));
    expect(problems.map(({ code, subjects }) => `${code} ${subjects}`)).toEqual(expected);
  });
});
