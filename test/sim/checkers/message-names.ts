import type { RaftMessage } from '../../../src/node/raft/messages.ts';

/** Precomputed trace labels. Building them per message would cost more than the rest of tracing. */
export const arrivals = namesWith('<');
export const departures = namesWith('>');

function namesWith(sign: string): Readonly<Record<RaftMessage['type'], string>> {
  return {
    appendEntries: `${sign} appendEntries`,
    appendEntriesResponse: `${sign} appendEntriesResponse`,
    requestVote: `${sign} requestVote`,
    requestVoteResponse: `${sign} requestVoteResponse`,
    preVote: `${sign} preVote`,
    preVoteResponse: `${sign} preVoteResponse`,
    installSnapshot: `${sign} installSnapshot`,
    installSnapshotResponse: `${sign} installSnapshotResponse`,
    timeoutNow: `${sign} timeoutNow`,
    timeoutNowResponse: `${sign} timeoutNowResponse`,
    readIndex: `${sign} readIndex`,
    readIndexResponse: `${sign} readIndexResponse`,
  };
}

/** Messages that count as leader contact. A leader that steps down measures from the last responses it received. */
export const signsOfLeader: ReadonlySet<RaftMessage['type']> = new Set([
  'appendEntries',
  'installSnapshot',
  'appendEntriesResponse',
  'installSnapshotResponse',
]);

export function numberOf(id: string): number {
  const known = numbers.get(id);
  if (known !== undefined) return known;
  const number = Number(id.slice(1));
  numbers.set(id, number);
  return number;
}

const numbers = new Map<string, number>();
