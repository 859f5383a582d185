import { describe, expect, it } from 'vitest';
import { type Entry, entryTypes, noBytes } from '../entry.ts';
import type { RaftMessage } from '../messages.ts';
import { Raft } from '../raft.ts';
import { defaultRaftSettings as settings } from '../settings.ts';
import { encodeConfiguration } from './configuration.ts';

const envelope = { rpcId: 7, from: 'b', fromAddress: 'b:1', to: 'a', toAddress: 'a:1', term: 1 };
const position = { type: 'appendEntries', prevLogIndex: 0, prevLogTerm: 0 } as const;
const heartbeat = { ...envelope, ...position, entries: [], leaderCommit: 0, heartbeat: true };

describe('a node with an empty disk', () => {
  it('asks to be recorded only once it is listed and admitted', () => {
    const node = nodeWith([], { conditions: { isAdmitted: false } });
    expect(take(node, heartbeat)).toMatchObject([{ isBlank: true, directoryId: undefined }]);
    take(node, append([configuration(1, 'old')], 1));
    expect(take(node, heartbeat)).toMatchObject([{ directoryId: undefined }]);
    node.setConditions({ isAdmitted: true });
    expect(take(node, heartbeat)).toMatchObject([{ directoryId: 'own', success: false }]);
  });

  it("does not ask from another address than the member's", () => {
    const node = nodeWith([], { address: 'elsewhere:1' });
    take(node, append([configuration(1, 'old')], 1));
    expect(take(node, heartbeat)).toMatchObject([{ directoryId: undefined }]);
  });

  it('counts once its record is committed', () => {
    const node = nodeWith([]);
    const entries = [configuration(1, 'old'), configuration(2, 'own')];
    take(node, append(entries, 1));
    node.tick(1);
    expect(node.takeOutput().events).toEqual([]);
    expect(take(node, heartbeat)).toMatchObject([{ success: false }]);
    take(node, append(entries, 2));
    expect(take(node, heartbeat)).toMatchObject([{ success: true, isBlank: undefined }]);
  });
});

describe('a node that has just caught up', () => {
  it('rejects heartbeats until a crash would not make it blank again', () => {
    const node = nodeWith([]);
    node.step(append([configuration(1, 'own')], 1), 0);
    const write = node.takeWrite();
    node.step(heartbeat, 0);
    expect(node.takeOutput().messages).toMatchObject([{ success: false }]);
    node.written(write?.sequence ?? 0, 0);
    node.takeOutput();
    expect(take(node, heartbeat)).toMatchObject([{ success: true }]);
  });

  it('stays blank until it is admitted, also in a cluster that records no directories', () => {
    const node = nodeWith([], { conditions: { isAdmitted: false } });
    const request = append([configuration(1, undefined), configuration(2, undefined)], 1);
    take(node, request);
    expect(node.status(0).isBlank).toBe(true);
    node.setConditions({ isAdmitted: true });
    take(node, request);
    expect(node.status(0).isBlank).toBe(false);
  });
});

describe('a node with data', () => {
  it('stops once its own log shows a committed replacement, and does not count until then', () => {
    const entries = [configuration(1, 'own'), configuration(2, 'new')];
    const node = nodeWith(entries);
    take(node, append(entries, 1));
    expect(take(node, heartbeat)).toMatchObject([{ success: false }]);
    node.tick(1);
    expect(replacementsOf(node)).toEqual([]);
    take(node, append(entries, 2));
    node.tick(2);
    node.tick(3);
    expect(replacementsOf(node)).toEqual(['new']);
  });

  it.each([
    ['a newer record', { id: 'a', commitIndex: 3 }, ['other']],
    ['an older record', { id: 'a', commitIndex: 1 }, []],
    ['the record of the member that had its address', { id: 'c', commitIndex: 3 }, []],
  ])('judges %s from a peer', (_, record, expected) => {
    const node = nodeWith([configuration(1, 'other'), configuration(2, 'own')]);
    const toDirectory = { ...record, directoryId: 'other', address: 'a:1' };
    node.step({ ...heartbeat, toDirectory }, 0);
    expect(replacementsOf(node)).toEqual(expected);
  });
});

function nodeWith(entries: readonly Entry[], changes = {}): Raft {
  const hardState = { term: Math.min(entries.length, 1), votedFor: '', votedForAddress: '' };
  const durable = { hardState, snapshot: undefined, entries };
  const own = { id: 'a', address: 'a:1', directoryId: 'own', clusterVersion: 13, ...changes };
  return new Raft({ ...own, settings, random: () => 0.5, durable, now: 0 });
}

function replacementsOf(node: Raft): readonly string[] {
  const { events } = node.takeOutput();
  return events.flatMap((event) => (event.type === 'replaced' ? event.by.directoryId : []));
}

/** Finishes all writes and returns the responses. */
function take(node: Raft, message: RaftMessage): readonly RaftMessage[] {
  node.step(message, 0);
  for (let write = node.takeWrite(); write !== undefined; write = node.takeWrite())
    node.written(write.sequence, 0);
  return node.takeOutput().messages;
}

function append(entries: readonly Entry[], leaderCommit: number): RaftMessage {
  return { ...heartbeat, entries, leaderCommit, heartbeat: false };
}

function configuration(index: number, directoryId: string | undefined): Entry {
  const data = encodeConfiguration({
    servers: [
      { id: 'a', address: 'a:1', suffrage: 'nonvoter', ...(directoryId && { directoryId }) },
      { id: 'b', address: 'b:1', suffrage: 'voter' },
    ],
  });
  const type = entryTypes.configuration;
  return { index, term: 1, type, data, extensions: noBytes, appendedAt: noBytes };
}
