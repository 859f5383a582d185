import type { mokv } from '../../../api/gen/messages.js';
import { keysService } from '../../../api/services.ts';
import { MokvError } from '../../../shared/errors.ts';
import { textOf } from '../../../shared/keys/byte-string.ts';
import type { Lease } from '../../kv/leases.ts';
import type { Caller } from '../access/caller.ts';
import { type Rpc, unary } from '../grpc/rpc.ts';
import { expectOutcome, leaseNotFound } from '../store/outcomes.ts';
import { revocation } from '../store/store-leases.ts';
import type { StoreService } from '../store/store-service.ts';

export const limits = {
  ttlMsMin: 1000,
  /** One year. */
  ttlMsMax: 365 * 24 * 3600 * 1000,
  /** Maximum leases, or keys per lease, in one response. */
  listMax: 10_000,
} as const;

/** The mokv.v1.KV lease methods. */
export function leaseRpcs(store: StoreService): Rpc[] {
  const { leases } = store;
  return [
    unary({
      method: keysService.grantLease,
      onLeader: true,
      requires: { type: 'someKey', actions: ['produce'] },
      handle: async ({ ttlMs, requestId }, { caller }) => {
        checkTtl(ttlMs);
        return expectOutcome(await leases.grant(caller, { ttlMs }, requestId), 'lease');
      },
    }),
    unary({
      method: keysService.keepLease,
      onLeader: true,
      isIdempotent: true,
      requires: { type: 'anyGrant' },
      handle: ({ leaseId }, call) => leases.keep(call, leaseId),
    }),
    unary({
      method: keysService.revokeLease,
      onLeader: true,
      requires: { type: 'anyGrant' },
      audit: { type: 'keys', usesOf: () => [revocation] },
      handle: ({ leaseId, requestId }, call) => leases.revoke(call, leaseId, requestId),
    }),
    unary({
      method: keysService.leases,
      onLeader: 'ifNeeded',
      requires: { type: 'anyGrant' },
      handle: async ({ leaseId, limit }, { caller }) => {
        if (leaseId === 0) {
          const visible = await leases.list(
            caller,
            Math.min(limit || limits.listMax, limits.listMax),
          );
          return { leases: visible.map((lease) => leaseMessage(store, caller, lease)) };
        }
        const lease = await leases.find(caller, leaseId);
        if (lease === undefined) throw leaseNotFound();
        const keys = await leases.keysOf(caller, lease, limits.listMax);
        return { leases: [{ ...leaseMessage(store, caller, lease), keys: keys.map(textOf) }] };
      },
    }),
  ];
}

function checkTtl(ttlMs: number): void {
  if (ttlMs >= limits.ttlMsMin && ttlMs <= limits.ttlMsMax) return;
  throw new MokvError(
    'INVALID_ARGUMENT',
    `invalid lease TTL of ${ttlMs} ms: expected ${limits.ttlMsMin} (1 second) to ${limits.ttlMsMax} (1 year)`,
  );
}

function leaseMessage(
  { node, leases }: StoreService,
  caller: Caller,
  lease: Lease,
): mokv.v1.ILease {
  const { id, owner, ttlMs, keys } = lease;
  const expiresAtMs = node.summary.timeMs + lease.expiresAtMs - node.summary.leaseClockMs;
  const remainingMs = leases.remainingMs(lease);
  const holder = leases.holderOf(caller, lease);
  return {
    id,
    owner: textOf(owner),
    ttlMs,
    expiresAtMs,
    remainingMs,
    keysCount: keys.size,
    holderAddress: holder?.address ?? null,
    holderProgram: holder?.program ?? null,
  };
}
