import { describe, expect, it } from 'vitest';
import { healthyNodeFields, healthyPeerFields } from '../../../test/support/raft/leader-status.ts';
import type { Member, MemberStatus } from '../gossip/core/output.ts';
import type { Server } from '../raft/membership/configuration.ts';
import type { PeerStatus, RaftStatus } from '../raft/status.ts';
import { findDeadServer } from './dead-server.ts';

const afterMs = 600_000;

/** Four voters, of which n4 failed long ago. */
const usual = {
  voters: 4,
  dead: ['n4'],
  suffrage: 'voter' as Server['suffrage'],
  member: 'failed' as MemberStatus,
  failedMs: afterMs,
  contactMs: afterMs as number | undefined,
  leadingMs: afterMs,
};

const verdict = {
  id: 'n4',
  reason: 'without n4 3 of 4 voters would be up and caught up; a quorum needs 3; 3 voters remain',
};

describe('dead server removal', () => {
  it.each<[what: string, changes: Partial<typeof usual>, found: typeof verdict | undefined]>([
    [
      'selects a server that has been unreachable over gossip and Raft for long enough',
      {},
      verdict,
    ],
    ['selects a server that never responded to this leader', { contactMs: undefined }, verdict],
    ['skips a server that gossip only just marked as failed', { failedMs: afterMs - 1 }, undefined],
    ['skips a server that still responds to the leader', { contactMs: afterMs - 1 }, undefined],
    [
      'does nothing if the leader was elected too recently',
      { contactMs: undefined, leadingMs: afterMs - 1 },
      undefined,
    ],
    ['skips a server that gossip reports as alive', { member: 'alive' }, undefined],
    ['skips a server that is leaving', { member: 'leaving' }, undefined],
    ['does not remove one of three voters', { voters: 3, dead: ['n3'] }, undefined],
    [
      'does nothing unless the remaining voters form a healthy quorum',
      { voters: 5, dead: ['n3', 'n4', 'n5'] },
      undefined,
    ],
    [
      'removes two dead voters out of five one at a time',
      { voters: 5, dead: ['n4', 'n5'] },
      {
        id: 'n4',
        reason:
          'without n4 3 of 5 voters would be up and caught up; a quorum needs 3; 4 voters remain',
      },
    ],
    [
      'may select a non-voter in a small cluster',
      { suffrage: 'nonvoter' },
      {
        id: 'n4',
        reason:
          'without n4 3 of 3 voters would be up and caught up; a quorum needs 2; 3 voters remain',
      },
    ],
  ])('%s', (_, changes, found) => {
    const situation = { ...usual, ...changes };
    const unchangedMs = () => Math.min(situation.failedMs, situation.leadingMs);
    const view = { ...clusterOf(situation), unchangedMs, removeDeadAfterMs: afterMs };
    expect(findDeadServer(view)).toEqual(found);
  });
});

function clusterOf(situation: typeof usual): {
  readonly members: readonly Member[];
  readonly status: RaftStatus;
} {
  const ids = Array.from({ length: situation.voters }, (_, number) => `n${number + 1}`);
  const isDead = (id: string) => situation.dead.includes(id);
  const servers = ids.map((id): Server => {
    return { id, address: `${id}:8400`, suffrage: isDead(id) ? situation.suffrage : 'voter' };
  });
  const { contactMs } = situation;
  const [leader] = servers;
  const status = {
    role: 'leader' as const,
    leader,
    configurationIndex: 5,
    configuration: { servers },
    isBlank: false,
    isRemoved: false,
    term: 2,
    leaderContactMs: 0,
    commitIndex: 10,
    lastIndex: 10,
    durableIndex: 10,
    snapshotIndex: 0,
    logBytes: 0,
    ...healthyNodeFields,
    peers: ids.slice(1).map((id) => peerOf(id, isDead(id) ? contactMs : 10)),
  };
  const members = ids.map((id) => memberOf(id, isDead(id) ? situation.member : 'alive'));
  return { members, status };
}

function peerOf(id: string, lastContactMs: number | undefined): PeerStatus {
  const place = { state: 'pipeline', matchIndex: 10, nextIndex: 11, inflight: 0 } as const;
  return { id, ...place, ...healthyPeerFields, lastContactMs, acceptsHeartbeats: true };
}

function memberOf(name: string, status: MemberStatus): Member {
  const place = { address: Uint8Array.of(127, 0, 0, 1), port: 8401, tags: new Map() };
  return { name, status, ...place, statusLTime: 1, incarnation: 1, vsn: new Uint8Array(6) };
}
