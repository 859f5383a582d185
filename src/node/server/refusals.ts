import { outvotedNode } from '../../shared/cluster/leader-errors.ts';
import { MokvError } from '../../shared/errors.ts';
import { textOf } from '../../shared/keys/byte-string.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { isOneKey, type KeyRange, rangeOfPrefix } from '../kv/key-range.ts';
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
      hint: 'read the current state and resume from its revision; unless the store was restored, another node may still have it',
      metadata: { compacted_revision: String(compactedRevision), revision: String(current) },
    },
  );
}

/** Neither the history nor the kept versions tell what a range had at a moment, which is a revision or a date. */
export function notKept(node: LocalNode, range: KeyRange, moment: string): MokvError {
  const message = `it is not known what ${keysText(range)} had at ${moment}`;
  const { metadata } = compacted(node, 0);
  return new MokvError('COMPACTED', message, { hint: hintOfNotKept(node, range), metadata });
}

function keysText(range: KeyRange): string {
  const name = quoted(textOf(range.start));
  if (isOneKey(range)) return name;
  if (range.end !== rangeOfPrefix(range.start).end) return 'these keys';
  return range.start === '' ? 'the store' : `the keys under ${name}`;
}

function hintOfNotKept({ retention, history }: LocalNode, range: KeyRange): string {
  const since = retention.sinceOf(range);
  const known = "'mokv history' shows what is known";
  if (history.compactedRevision === 0) return known;
  if (since === undefined || isOneKey(range)) {
    return `${known}, and 'mokv retention set PREFIX --versions N' keeps more from now on`;
  }
  return `they are known together from revision ${since.sinceRevision} on; single keys may reach back further`;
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
