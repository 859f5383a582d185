import { expect, it } from 'vitest';
import { leaderStatus } from '../../../test/support/raft/leader-status.ts';
import { encodeTags } from '../gossip/core/codec/tags.ts';
import { gossipTags } from '../gossip/tags.ts';
import { OwnTags } from './own-tags.ts';

it("fits a leader's tags in a gossip message, with the longest pod name that the chart advertises", () => {
  const name = 'n'.repeat(40);
  const tags = {
    rpcAddress: '255.255.255.255:8400',
    clientAddress: `${name}-6.${name}-nodes.${'n'.repeat(63)}.svc.cluster.local:8400`,
    joinToken: undefined,
    clusterId: 'c'.repeat(16),
    memory: `12502016000,1098907648,67108864,134217728,0,18975467520,12502016000,18975467520,${(2 ** 46).toString(36)}`,
    backupSettings: 'dekyc',
  };
  const others = [
    [gossipTags.commit, '1af3074'],
    [gossipTags.backup, '1800000000000,1800000000000,0'],
    [gossipTags.contents, '1,9999999999,zzzzz,AAAAAAAA,AAAAAAAA'],
  ] as const;
  let published = '';
  const setTags = (own: ReadonlyMap<string, string>): void => {
    published = encodeTags(new Map([...own, ...others])).toString();
  };
  const own = new OwnTags({ id: 'n1', pool: { members: () => [], setTags }, tags });
  for (const digit of '12345678') own.acknowledge(digit.repeat(12));
  expect(published).toContain('8'.repeat(12));
});

it('advertises a full disk for as long as it lasts', () => {
  const published: (string | undefined)[] = [];
  const setTags = (own: ReadonlyMap<string, string>): void => void published.push(own.get('disk'));
  let isFull = false;
  const tags = { rpcAddress: 'n1:8400', joinToken: undefined, isDiskFull: () => isFull };
  const own = new OwnTags({ id: 'n1', pool: { members: () => [], setTags }, tags });
  for (isFull of [false, true, true, false])
    own.update([], { ...leaderStatus('n1', ['n1']), cluster: undefined });
  expect(published).toEqual(['full', undefined]);
});
