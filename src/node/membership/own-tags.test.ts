import { expect, it } from 'vitest';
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
