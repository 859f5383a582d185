import { MokvError } from '../../shared/errors.ts';
import { outvotedNode } from '../../shared/leader-errors.ts';
import type { LocalNode } from './local-node.ts';

/** @throws UNAVAILABLE if nothing may be answered from the store of this node. */
export function checkContents(node: Pick<LocalNode, 'id' | 'isOutvoted'>): void {
  if (node.isOutvoted) throw outvotedNode(node.id);
}

/** The data of a removed node is out of date. */
export function removedNode(id: string): MokvError {
  return new MokvError('UNAVAILABLE', `${id} was removed from the cluster`, {
    hint: 'ask another server',
  });
}

/** The history of the node does not reach back to this revision. */
export function compacted(node: LocalNode, revision: number): MokvError {
  const { compactedRevision } = node.history;
  const current = node.status().revision;
  return new MokvError(
    'COMPACTED',
    `revision ${revision} is no longer known: this node remembers what came after ${compactedRevision}`,
    {
      hint: 'ask another node, or read the present state and go on from its revision',
      metadata: { compacted_revision: String(compactedRevision), revision: String(current) },
    },
  );
}

/** Why a node that is out of touch ends a watch. Clients of every release try another server after either code. */
export function behindNode({ id, leader }: LocalNode): MokvError {
  const what = leader === undefined ? 'knows no leader' : 'lags behind the leader';
  return new MokvError(
    leader ? 'UNAVAILABLE' : 'NO_LEADER',
    `${id} ${what}, and may lack changes`,
    {
      hint: "ask another server; 'mokv status' shows which are current",
      metadata: { reason: 'behind' },
    },
  );
}

export function invalid(message: string): MokvError {
  return new MokvError('INVALID_ARGUMENT', message);
}
