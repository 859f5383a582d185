import { divergedNodeError } from '../../shared/cluster/leader-errors.ts';
import { MokvError } from '../../shared/errors.ts';
import { textOf } from '../../shared/keys/byte-string.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { isOneKey, type KeyRange, rangeOfPrefix } from '../kv/key-range.ts';
import { internal } from './actor.ts';
import type { LocalNode } from './local-node.ts';

/** @throws UNAVAILABLE if this node's data has diverged from the majority. */
export function checkNotDiverged(node: Pick<LocalNode, 'id' | 'isDiverged'>): void {
  if (node.isDiverged) throw divergedNodeError(node.id);
}

/** The error for reads on a removed node, whose data is out of date. */
export function removedNodeError(id: string): MokvError {
  return new MokvError('UNAVAILABLE', `${id} was removed from the cluster`, {
    hint: 'try another server',
  });
}

/** Rewords NO_LEADER for a node that was removed or has never joined, so that it does not suggest a lost quorum. */
export function nonMemberError(
  error: unknown,
  node: Pick<LocalNode, 'id' | 'status'>,
): MokvError | undefined {
  if (!(error instanceof MokvError) || error.code !== 'NO_LEADER') return undefined;
  const reword = (reason: string, hint: string): MokvError =>
    new MokvError(error.code, `${node.id} has no leader because ${reason}`, { hint, cause: error });
  const { configuration, isRemoved } = node.status().raft;
  if (isRemoved) {
    return reword(
      'it was removed from the cluster',
      `use a current member; 'mokv doctor' there shows how to add ${node.id} again`,
    );
  }
  if (configuration.servers.length > 0) return undefined;
  return reword(
    'it has not joined a cluster yet',
    "check the node's log: it is waiting for all founding members, or to be added to a cluster",
  );
}

/** The error for a revision that is older than this node's history. */
export function compactedError(node: LocalNode, revision: number): MokvError {
  const { compactedRevision } = node.summary.history;
  const current = node.status().revision;
  return new MokvError(
    'COMPACTED',
    `revision ${revision} has been compacted: this node's history starts after revision ${compactedRevision}`,
    {
      hint: 'read the current state and resume from its revision; another node may still have the history, unless the store was restored',
      metadata: { compacted_revision: String(compactedRevision), revision: String(current) },
    },
  );
}

/** The error when neither the history nor the retained versions cover a range at `moment` (a revision or date). */
export function notRetainedError(node: LocalNode, range: KeyRange, moment: string): MokvError {
  const message = `no history for ${describeKeys(range)} at ${moment}`;
  const { metadata } = compactedError(node, 0);
  return new MokvError('COMPACTED', message, { hint: notRetainedHint(node, range), metadata });
}

function describeKeys(range: KeyRange): string {
  const name = quoted(textOf(range.start));
  if (isOneKey(range)) return name;
  if (range.end !== rangeOfPrefix(range.start).end) return 'these keys';
  return range.start === '' ? 'the store' : `the keys under ${name}`;
}

function notRetainedHint(node: LocalNode, range: KeyRange): string {
  const { retention, history } = node.read(internal);
  const since = retention.sinceOf(range);
  const known = "'mokv history KEY' shows the available versions";
  if (history.compactedRevision === 0) return known;
  if (since === undefined || isOneKey(range)) {
    return `${known}; to retain more in the future, run 'mokv retention set PREFIX --versions N'`;
  }
  return `complete history for this range starts at revision ${since.sinceRevision}; individual keys may go back further`;
}

/**
 * The error that terminates a watch on a stale node. Clients of every version fail over on both error codes used here.
 */
export function staleNodeError({ id, leader }: LocalNode): MokvError {
  const what = leader === undefined ? 'has no leader' : 'lags behind the leader';
  return new MokvError(
    leader ? 'UNAVAILABLE' : 'NO_LEADER',
    `${id} ${what}; its data may be stale`,
    {
      hint: "try another server; 'mokv status' shows which nodes are up to date",
      metadata: { reason: 'behind' },
    },
  );
}

export function invalid(message: string): MokvError {
  return new MokvError('INVALID_ARGUMENT', message);
}
