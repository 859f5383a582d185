import { describe, expect, it } from 'vitest';
import { healthyNodeFields, healthyPeerFields } from '../../../test/support/raft/leader-status.ts';
import { okToStop } from '../../shared/cluster/member-state.ts';
import type { PeerStatus, RaftStatus } from './status.ts';
import { voterStates } from './voter-health.ts';

/** Builds the status of leader n1 with these peers as the other voters. */
function statusWith(peers: readonly Partial<PeerStatus>[]): RaftStatus {
  const ids = ['n1', ...peers.map((_, position) => `n${position + 2}`)];
  return {
    role: 'leader',
    term: 2,
    leader: { id: 'n1', address: 'host:1' },
    leaderContactMs: 0,
    ...healthyNodeFields,
    isBlank: false,
    isRemoved: false,
    commitIndex: 5000,
    lastIndex: 5000,
    durableIndex: 5000,
    snapshotIndex: 0,
    logBytes: 0,
    configuration: {
      servers: ids.map((id) => ({ id, address: `${id}:1`, suffrage: 'voter' })),
    },
    configurationIndex: 1,
    peers: peers.map((peer, position) => ({
      id: `n${position + 2}`,
      state: 'pipeline',
      matchIndex: 5000,
      nextIndex: 5001,
      inflight: 0,
      lastContactMs: 10,
      acceptsHeartbeats: true,
      ...healthyPeerFields,
      ...peer,
    })),
  };
}

describe('whether nodes may stop', () => {
  it.each([
    ['one of three healthy voters', [{}, {}], ['n2'], { ok: true, healthy: 2 }],
    ['the leader of three voters', [{}, {}], ['n1'], { ok: true, healthy: 2 }],
    ['two of three voters', [{}, {}], ['n2', 'n3'], { ok: false, healthy: 1 }],
    [
      'one voter while another is unreachable',
      [{}, { lastContactMs: 2001 }],
      ['n2'],
      { ok: false, healthy: 1 },
    ],
    [
      'one voter while another has never responded',
      [{}, { lastContactMs: undefined }],
      ['n2'],
      { ok: false, healthy: 1 },
    ],
    [
      'one voter while another has lost its disk',
      [{}, { acceptsHeartbeats: false }],
      ['n2'],
      { ok: false, healthy: 1 },
    ],
    [
      'one voter while another has just stopped',
      [{}, { state: 'probe' }],
      ['n2'],
      { ok: false, healthy: 1 },
    ],
    [
      'one voter while another is behind',
      [{}, { isCurrent: false }],
      ['n2'],
      { ok: false, healthy: 1 },
    ],
    [
      'one voter while many entries are in flight',
      [{}, { matchIndex: 9 }],
      ['n2'],
      { ok: true, healthy: 2 },
    ],
    [
      'a voter that is already down',
      [{}, { lastContactMs: undefined }],
      ['n3'],
      { ok: true, healthy: 2 },
    ],
    ['the only node', [], ['n1'], { ok: false, healthy: 0 }],
  ] as const)('depends on the remaining voters: %s', (_, peers, stopping, verdict) => {
    const voters = peers.length + 1;
    const quorum = Math.floor(voters / 2) + 1;
    expect(okToStop(voterStates(statusWith(peers)), stopping)).toEqual({
      ...verdict,
      voters,
      quorum,
      reason: `without ${stopping.join(', ')} ${verdict.healthy} of ${voters} voters would be up and caught up; a quorum needs ${quorum}`,
    });
  });
});
