import type { Member } from '../../../src/node/gossip/core/output.ts';
import type { PeerStatus, RaftStatus } from '../../../src/node/raft/status.ts';

export const clusterId = '0123456789abcdef';

/** Status fields for a healthy node that is up to date and has no pending work. */
export const healthyNodeFields = {
  ...{
    lagMs: 0,
    isCurrent: true,
    isStale: false,
    paceMs: 0,
    uncommittedMs: 0,
    isTransferring: false,
    acceptsChange: true,
    unrecorded: [],
    versionHolders: [],
  },
  electionTimeoutMs: 1000,
  disk: { writingMs: 0, lastWriteMs: 1, isSlow: false },
} as const;

/** Status fields for a healthy, up-to-date peer. */
export const healthyPeerFields = {
  lagMs: 10,
  isCurrent: true,
  isResponsive: true,
  isBlank: false,
  isStale: false,
  writingMs: 0,
  unreachedMs: 0,
} as const;

/** Builds a leader's Raft status. All voters are healthy unless overridden in `peers`. */
export function leaderStatus(
  leader: string,
  voters: readonly string[],
  peers: Readonly<Record<string, Partial<PeerStatus>>> = {},
): RaftStatus {
  const indexes = { commitIndex: 9, lastIndex: 9, durableIndex: 9, snapshotIndex: 0 };
  return {
    ...{ role: 'leader', term: 2, leader: { id: leader, address: `${leader}:1` }, ...indexes },
    ...{ leaderContactMs: 0, isBlank: false, isRemoved: false, logBytes: 0, ...healthyNodeFields },
    cluster: { id: clusterId, version: 2 },
    configuration: { servers: voters.map((id) => ({ id, address: `${id}:1`, suffrage: 'voter' })) },
    configurationIndex: 1,
    peers: voters
      .filter((id) => id !== leader)
      .map((id) => ({
        ...{
          id,
          state: 'pipeline',
          matchIndex: 9,
          nextIndex: 10,
          inflight: 0,
          ...healthyPeerFields,
        },
        ...{ lastContactMs: 10, acceptsHeartbeats: true, ...peers[id] },
      })),
  };
}

/** Builds a gossip member with `tags` in addition to `rpc_addr`. */
export function poolMember(
  name: string,
  tags: Readonly<Record<string, string>>,
  status: Member['status'] = 'alive',
): Member {
  return {
    ...{ name, status, address: new Uint8Array(4), port: 1, vsn: new Uint8Array(6) },
    ...{ statusLTime: 0, incarnation: 1 },
    tags: new Map(Object.entries({ rpc_addr: `${name}:1`, ...tags })),
  };
}
