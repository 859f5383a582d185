import { setTimeout as delay } from 'node:timers/promises';
import type { mokv } from '../../../api/gen/messages.js';
import { keysService } from '../../../api/services.ts';
import { type ByteString, byteStringOfText, textOf } from '../../../shared/byte-string.ts';
import { clusterVersions } from '../../../shared/cluster-identity.ts';
import { MokvError } from '../../../shared/errors.ts';
import type { Lease } from '../../kv/leases.ts';
import { byteOrder } from '../../kv/ordered-map.ts';
import type { AuditRule } from '../grpc/call-audit.ts';
import { type Rpc, type ServedCall, unary } from '../grpc/rpc.ts';
import { type KeyAct, type KeyAuditor, keyAuditor, outcomeOf } from '../store/key-audit.ts';
import type { KeyContext } from '../store/store-service.ts';
import { commandFor } from './command-of-request.ts';
import { expectOutcome, leaseNotFound } from './response-of-outcome.ts';

const limits = {
  ttlMsMin: 1000,
  /** A year of 365 days. */
  ttlMsMax: 365 * 24 * 3600 * 1000,
  /** Leases, or keys of a lease, in one answer. */
  listMax: 10_000,
  /** How many keys of a lease are recorded at once, and the pause before the next ones. */
  auditedKeysMax: 5000,
  auditPauseMs: 100,
} as const;

/** The RPCs of mokv.v1.KV for leases. Only users who may `admin` the cluster see the leases of others. */
export function leaseRpcs(context: KeyContext): Rpc[] {
  const { writes } = context;
  return [
    unary({
      method: keysService.grantLease,
      onLeader: true,
      requires: { type: 'someKey', actions: ['produce'] },
      handle: async ({ ttlMs, requestId }, user) => {
        checkTtl(ttlMs);
        const grant = { type: 'grantLease', ttlMs, owner: byteStringOfText(user) } as const;
        const outcome = await writes.propose(user, commandFor(user, requestId, grant));
        const lease = expectOutcome(outcome, 'lease');
        return { leaseId: lease.leaseId, ttlMs: lease.ttlMs, revision: lease.revision };
      },
    }),
    unary({
      method: keysService.keepLease,
      onLeader: true,
      requires: { type: 'anyGrant' },
      handle: async ({ leaseId }, user) => {
        const lease = await ownLease(context, user, leaseId);
        if (lease === undefined) throw leaseNotFound();
        const outcome = await writes.propose(user, { type: 'keepLease', leaseId });
        return { ttlMs: expectOutcome(outcome, 'lease').ttlMs };
      },
    }),
    unary({
      method: keysService.revokeLease,
      onLeader: true,
      requires: { type: 'anyGrant' },
      audit: revocationAudit,
      handle: (request, _, call) => revokeLease(context, call, request),
    }),
    unary({
      method: keysService.leases,
      onLeader: 'ifNeeded',
      requires: { type: 'anyGrant' },
      handle: async ({ leaseId, limit }, user) => {
        await context.reads.barrier();
        if (leaseId === 0) {
          const listMax = Math.min(limit || limits.listMax, limits.listMax);
          const visible = await visibleLeases(context, user, listMax);
          return { leases: visible.map((lease) => leaseMessage(context, lease)) };
        }
        const lease = context.node.lease(leaseId);
        if (lease === undefined || !maySee(context, user, lease)) throw leaseNotFound();
        const keys = await readableKeys(context, user, lease, limits.listMax);
        return { leases: [{ ...leaseMessage(context, lease), keys: keys.map(textOf) }] };
      },
    }),
  ];
}

export const revocationAudit: AuditRule<unknown, unknown> = {
  type: 'each',
  refusedOf: (_, outcome) => refusedEnd(outcome),
};

export async function revokeLease(
  context: KeyContext,
  { user, method, caller }: ServedCall,
  { leaseId, requestId }: Pick<mokv.v1.RevokeLeaseRequest, 'leaseId' | 'requestId'>,
): Promise<{ revision: number; deleted: number }> {
  const audit = keyAuditor(context.audit, method, caller);
  const lease = await ownLease(context, user, leaseId).catch((error: unknown) => {
    audit?.(refusedEnd(outcomeOf(error)));
    throw error;
  });
  // A repeated request finds no lease, but the state machine remembers its answer.
  if (lease === undefined && !requestId) throw leaseNotFound();
  const command = commandFor(user, requestId, { type: 'revokeLease', leaseId } as const);
  const record = audit && keysAuditor(context, leaseId, audit);
  try {
    const outcome = await context.writes.propose(user, command);
    const { revision, deleted } = expectOutcome(outcome, 'revoked');
    void record?.({ outcome: 'OK', revision });
    return { revision, deleted };
  } catch (error) {
    void record?.({ outcome: outcomeOf(error) });
    throw error;
  }
}

/** A refused caller learns no keys, so the record has none. */
function refusedEnd(outcome: string): readonly KeyAct[] {
  return [{ operation: 'revokeLease', writes: true, outcome }];
}

/**
 * Collects the keys of a lease for the audit log before they are deleted. The returned function records them in
 * parts, so that the log can keep pace. The call does not wait for it.
 */
function keysAuditor(
  { node }: KeyContext,
  leaseId: number,
  audit: KeyAuditor,
): (end: Pick<KeyAct, 'outcome' | 'revision'>) => Promise<void> {
  const keys = [...(node.lease(leaseId)?.keys ?? [])];
  return async (end) => {
    for (let at = 0; at < keys.length; at += limits.auditedKeysMax) {
      if (at > 0) await delay(limits.auditPauseMs);
      const part = keys.slice(at, at + limits.auditedKeysMax).map(textOf);
      audit(part.map((key) => ({ operation: 'revokeLease', key, writes: true, ...end })));
    }
  };
}

function checkTtl(ttlMs: number): void {
  if (ttlMs >= limits.ttlMsMin && ttlMs <= limits.ttlMsMax) return;
  throw new MokvError(
    'INVALID_ARGUMENT',
    `a lease of ${ttlMs} ms; ${limits.ttlMsMin} (a second) to ${limits.ttlMsMax} (a year) are allowed`,
  );
}

/** A lease that the user may revoke; undefined when there is none. Rejects with NOT_FOUND and PERMISSION_DENIED. */
async function ownLease(
  { node, reads, leases }: KeyContext,
  user: string,
  leaseId: number,
): Promise<Lease | undefined> {
  // Keys that were attached a moment ago count, too, even under another leader.
  await reads.barrier();
  const lease = node.lease(leaseId);
  if (lease === undefined) return undefined;
  if (!leases.isOwn(user, lease)) throw leaseNotFound();
  await leases.checkKeys(user, lease);
  return lease;
}

export function maySee({ leases, authorization }: KeyContext, user: string, lease: Lease): boolean {
  return leases.isOwn(user, lease) || authorization.policy.mayCluster(user, 'observe');
}

export async function visibleLeases(
  context: KeyContext,
  user: string,
  leasesMax: number,
): Promise<Lease[]> {
  const visible: Lease[] = [];
  const slices = context.node.pacer.slices('call');
  for (const lease of context.node.leases()) {
    if (maySee(context, user, lease)) visible.push(lease);
    if (visible.length >= leasesMax) break;
    if (slices.isOver()) await slices.next();
  }
  return visible;
}

/** The keys of the lease that the user may read, in byte order. */
export async function readableKeys(
  context: KeyContext,
  user: string,
  lease: Lease,
  keysMax: number,
): Promise<ByteString[]> {
  const readable: ByteString[] = [];
  const slices = context.node.pacer.slices('call');
  for (const key of lease.keys) {
    if (context.authorization.policy.mayKey(user, 'consume', textOf(key))) readable.push(key);
    if (readable.length >= keysMax) break;
    if (slices.isOver()) await slices.next();
  }
  return readable.sort(byteOrder);
}

function leaseMessage({ node }: KeyContext, lease: Lease): mokv.v1.ILease {
  const { id, owner, ttlMs, keys } = lease;
  const expiresAtMs = node.lastBatchMs + lease.expiresAtMs - node.leaseClockMs;
  // Before this version leases run by the clock of the store.
  const hasOwnClock = node.clusterVersion >= clusterVersions.etcd;
  const sinceBatchMs = hasOwnClock ? node.elapsedMs : node.timeMs - node.lastBatchMs;
  const remainingMs = Math.max(lease.expiresAtMs - node.leaseClockMs - sinceBatchMs, 0);
  return { id, owner: textOf(owner), ttlMs, expiresAtMs, remainingMs, keysCount: keys.size };
}
