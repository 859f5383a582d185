import { setTimeout as delay } from 'node:timers/promises';
import type { mokv } from '../../../api/gen/messages.js';
import type { ClusterClient } from '../../../client/administration/cluster-client.ts';
import type { CallLimits } from '../../../client/connection/call-limits.ts';
import { rejectedTlsFiles } from '../../../client/health/active-certificates.ts';
import { formatHostPort } from '../../../shared/net/host-port.ts';
import { callEach, listNodes, type NodeFailure } from '../shared/call-nodes.ts';

const limits = {
  pauseMs: 250,
  /**
   * Don't start another poll with less than this much time left. Its calls could time out, and the errors would replace
   * the previous poll's useful results.
   */
  roundMs: 2000,
} as const;

/** The rotation state that the nodes should reach, read from the CA directory. CAs are identified by fingerprint. */
export type RotationTarget =
  | { readonly step: 'trust' | 'issue'; readonly old: string; readonly new: string }
  | { readonly step: 'none'; readonly trusted: readonly string[] };

export interface NodeProgress {
  readonly id: string;
  /** Why the node has not applied the last step, or null if it has. */
  readonly lacks: string | null;
  /** Users connected to the node with a certificate from the old CA. */
  readonly old_connections: readonly string[];
}

/**
 * Polls all members until they have applied the CA rotation step or the deadline is near. Polling is needed because
 * nodes take a few seconds to reload changed certificate files.
 */
export async function awaitProgress(
  cluster: ClusterClient,
  goal: RotationTarget,
  call: CallLimits,
): Promise<NodeProgress[]> {
  for (;;) {
    const nodes = await pollProgress(cluster, goal, call);
    const isLate = performance.now() + limits.pauseMs + limits.roundMs > call.perfDeadline;
    if (isLate || nodes.every(({ lacks }) => lacks === null)) return nodes;
    await delay(limits.pauseMs);
  }
}

async function pollProgress(
  cluster: ClusterClient,
  goal: RotationTarget,
  call: CallLimits,
): Promise<NodeProgress[]> {
  const outcomes = await callEach(await listNodes(cluster, call), async ({ id, at }) => {
    const status = await cluster.statusAt(formatHostPort(at), call);
    const lacks =
      status.nodeId === id
        ? pendingReason(status, goal)
        : `is not at its address, where ${status.nodeId} answers`;
    if (goal.step !== 'issue') return { lacks, old_connections: [] };
    const { connected } = await cluster.nodeInfo(0, { ...call, at });
    const names = connected.flatMap(({ name, authority }) =>
      authority === goal.old ? [name ?? ''] : [],
    );
    return { lacks, old_connections: [...new Set(names)].sort() };
  });
  return outcomes.map((outcome) =>
    outcome.type === 'answer'
      ? { id: outcome.id, ...outcome.answer }
      : unreachableProgress(outcome),
  );
}

export function unreachableProgress({ id, failure }: NodeFailure): NodeProgress {
  return { id, lacks: `does not answer: ${failure.message}`, old_connections: [] };
}

export function pendingReason(
  status: mokv.v1.IStatusResponse,
  goal: RotationTarget,
): string | null {
  const { tlsFiles, revocations } = status;
  const refusal = rejectedTlsFiles(status)[0]?.reason ?? revocations?.refusal;
  if (refusal) return `refuses its files: ${refusal}`;
  // Check only the TLS files that trust a CA from the certificate directory being rotated. A node may use an unrelated
  // CA for its client or peer connections.
  const own = goal.step === 'none' ? goal.trusted : [goal.old, goal.new];
  const managed = (tlsFiles ?? []).filter(({ authorities }) =>
    authorities?.some((one) => own.includes(one)),
  );
  if (managed.length === 0) return 'trusts no CA of this directory';
  return (
    managed.map((files) => pendingReasonForFiles(files, goal)).find((reason) => reason !== null) ??
    null
  );
}

function pendingReasonForFiles(
  { use, issuer, authorities }: mokv.v1.ITlsFiles,
  goal: RotationTarget,
): string | null {
  if (goal.step === 'none') {
    const isSame = authorities?.every((one) => goal.trusted.includes(one));
    return isSame ? null : 'trusts a CA that is not in ca.pem';
  }
  if (!authorities?.includes(goal.new)) return 'does not trust the new CA yet';
  return goal.step === 'issue' && issuer === goal.old
    ? `still has a ${use} certificate of the old CA`
    : null;
}
