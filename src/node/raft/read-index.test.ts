import { describe, expect, it } from 'vitest';
import { bootstrapWrite, RaftDisk } from '../../../test/support/raft/raft-disk.ts';
import { seededRandom } from '../../../test/support/seeded-random.ts';
import { Raft } from './raft.ts';
import { defaultRaftSettings } from './settings.ts';

const servers = ['a', 'b', 'c'].map((id) => ({
  id,
  address: `${id}:1`,
  suffrage: 'voter' as const,
}));

/** Runs three voters until `a` leads and has this commit index, and returns its responses to a request from `b`. */
function responsesTo(request: object, commitIndex = 2) {
  const nodes = new Map(
    servers.map(({ id, address }) => {
      const durable = new RaftDisk();
      durable.apply(bootstrapWrite({ servers }));
      const options = { settings: defaultRaftSettings, random: seededRandom(1), clusterVersion: 1 };
      return [id, new Raft({ id, address, durable, now: 0, ...options })];
    }),
  );
  const leader = nodes.get('a') as Raft;
  let now = 0;
  for (; now < 10_000 && !(leader.isLeader && leader.commitIndex >= commitIndex); now += 20) {
    leader.tick(now);
    for (const node of nodes.values()) {
      for (let write = node.takeWrite(); write; write = node.takeWrite())
        node.written(write.sequence, now);
      for (const message of node.takeOutput().messages) nodes.get(message.to)?.step(message, now);
    }
  }
  expect([leader.isLeader, leader.term]).toEqual([true, 2]);
  const envelope = { rpcId: 1, from: 'b', fromAddress: 'b:1', to: 'a', toAddress: 'a:1', term: 2 };
  leader.step({ ...envelope, type: 'readIndex', mayVote: true, ...request }, now);
  return leader.takeOutput().messages.filter(({ type }) => type === 'readIndexResponse');
}

describe("a follower's read index request", () => {
  it('is answered without a heartbeat if the follower and the leader are a quorum', () => {
    expect(responsesTo({})).toMatchObject([{ index: 2 }]);
  });

  it.each([
    ['is in a newer term', { term: 3 }],
    ['is in an older term', { term: 1 }],
    ['runs an older release', { mayVote: undefined }],
    ["is not at the member's address", { fromAddress: 'copy:1' }],
  ])('does not confirm leadership if the sender %s', (_, request) => {
    expect(responsesTo(request)).toEqual([]);
  });

  it("waits for the first commit of the leader's term", () => {
    expect(responsesTo({}, 0)).toEqual([]);
  });
});
