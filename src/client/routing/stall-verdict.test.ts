import { expect, it } from 'vitest';
import { classifyStall, type StallEvidence } from './stall-verdict.ts';

const ledBy = (leader?: string) =>
  ['a:1', 'b:1', 'c:1'].map((address) => ({ address, isLeader: address === leader }));

const [a, b, nobody] = [ledBy('a:1'), ledBy('b:1'), ledBy()];
const megabyte = 1024 * 1024;

it.each<[string, Partial<StallEvidence>, string]>([
  ['a leader that is only slow', { own: a, others: [a, a] }, 'wait'],
  ['a silent leader that the others still follow', { silentMs: 2000, others: [a, nobody] }, 'wait'],
  [
    'a silent leader that the others have dropped',
    { silentMs: 400, others: [nobody] },
    'unresponsive',
  ],
  ['a silent follower', { silentMs: 400, others: [b] }, 'unresponsive'],
  ['a leader whose successor is known', { silentMs: 100, others: [a, b] }, 'deposed'],
  [
    'a leader whose successor is known, during a large request',
    { silentMs: 900, sentBytes: megabyte, others: [b] },
    'deposed',
  ],
  ['a leader that names its successor', { own: b }, 'deposed'],
  ['a leader that is cut off from its peers', { own: nobody, others: [b] }, 'deposed'],
  ['an election in progress', { own: nobody, others: [nobody, a] }, 'wait'],
  ['a follower that forwards', { own: b, forwards: true }, 'wait'],
  ['an unlisted name, which may be the leader', { address: 'lb:1', own: a }, 'wait'],
  ['a cluster in which no node responds', { silentMs: 2400 }, 'wait'],
  ['a broken path to a healthy leader', { silentMs: 2500, others: [a, a] }, 'dead'],
  ['a distant follower', { silentMs: 900, rttMs: 300, forwards: true, others: [b] }, 'wait'],
  [
    'a large request on a slow uplink',
    { silentMs: 9000, sentBytes: megabyte, others: [a] },
    'wait',
  ],
])('classifies %s', (_, evidence, verdict) => {
  const calm = { address: 'a:1', forwards: false, own: undefined, others: [] };
  expect(classifyStall({ ...calm, silentMs: 0, rttMs: 0, sentBytes: 0, ...evidence })).toBe(
    verdict,
  );
});
