import type { mokv } from '../../api/gen/messages.js';
import type { MemberRecord } from '../../client/health/members.ts';
import { formatShare, formatShortDuration, formatSize } from '../../shared/text/quantity.ts';
import { type Column, numberColumn, textColumn } from './table.ts';

/** A follower's replication progress, as reported by the leader. */
export interface PeerRow {
  readonly id: string;
  readonly voter: boolean;
  readonly state: 'probe' | 'pipeline' | 'snapshot' | undefined;
  readonly matchIndex: number | undefined;
  readonly nextIndex: number | undefined;
  readonly inFlight: number | undefined;
  readonly lag: number | undefined;
  readonly contactMs: number | undefined;
  /** The fraction of committed entries replicated to the follower, from 0 to 1. */
  readonly progress: number | undefined;
}

export const peerColumns: readonly Column<PeerRow>[] = [
  textColumn('FOLLOWER', 0, ({ id, voter }) => (voter ? id : `${id} (non-voter)`), {
    sortKey: ({ id }) => id,
  }),
  textColumn('STATE', 0, ({ state }) => state ?? '-', {
    tone: ({ state }) => (state === 'pipeline' ? 'normal' : 'warning'),
  }),
  numberColumn('MATCH', 6, ({ matchIndex }) => matchIndex),
  numberColumn('NEXT', 3, ({ nextIndex }) => nextIndex),
  numberColumn('IN FLIGHT', 2, ({ inFlight }) => inFlight),
  numberColumn('LAG', 7, ({ lag }) => lag),
  numberColumn('CONTACT', 5, ({ contactMs }) => contactMs, formatShortDuration),
  numberColumn('LOG', 4, ({ progress }) => progress, formatShare),
];

export function isPeer({ raft }: MemberRecord): boolean {
  return raft === 'voter' || raft === 'non-voter';
}

export function toPeerRow(
  { id, raft, lag, contact_ms }: MemberRecord,
  leader: mokv.v1.StatusResponse,
): PeerRow {
  const peer = leader.peers.find((one) => one.id === id);
  // Treat 0 as unknown: a new leader's match index is 0 until the follower responds.
  const matchIndex = peer?.matchIndex || undefined;
  return {
    id,
    voter: raft === 'voter',
    state: stateOf(peer?.state),
    matchIndex,
    nextIndex: peer?.nextIndex ?? undefined,
    inFlight: peer?.inFlight ?? undefined,
    lag: matchIndex && (lag ?? undefined),
    contactMs: contact_ms ?? undefined,
    progress:
      matchIndex === undefined
        ? undefined
        : Math.min(matchIndex / Math.max(leader.commitIndex, 1), 1),
  };
}

function stateOf(state: string | null | undefined): PeerRow['state'] {
  return state === 'probe' || state === 'pipeline' || state === 'snapshot' ? state : undefined;
}

export const logColumns: readonly Column<mokv.v1.RaftLogResponse['entries'][number]>[] = [
  numberColumn('INDEX', 0, ({ index }) => index),
  numberColumn('TERM', 3, ({ term }) => term),
  textColumn('TYPE', 0, ({ type }) => type ?? ''),
  numberColumn('COMMANDS', 2, ({ commands }) => commands),
  numberColumn('BYTES', 1, ({ bytes }) => bytes, formatSize),
  textColumn('STATE', 4, ({ committed }) => (committed ? 'committed' : 'uncommitted'), {
    tone: ({ committed }) => (committed ? 'normal' : 'warning'),
  }),
];
