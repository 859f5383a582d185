import { setTimeout as delay } from 'node:timers/promises';
import { clusterVersions } from '../../../shared/cluster/cluster-identity.ts';
import { MokvError } from '../../../shared/errors.ts';
import { orFailure } from '../../../shared/failures.ts';
import { type ByteString, byteStringOfText } from '../../../shared/keys/byte-string.ts';
import type { CommandOutcome } from '../../kv/commands/command.ts';
import type { Lease, LeaseRef } from '../../kv/leases.ts';
import type { Caller } from '../access/caller.ts';
import type { LeaseHolders } from '../activity/lease-holders.ts';
import type { Origin } from '../activity/origin.ts';
import type { AuditRecorder } from '../audit.ts';
import type { LocalNode } from '../local-node.ts';
import type { KeyAccess, StoreCall, StoreRecord } from './key-access.ts';
import { type AccessResult, auditAccesses } from './key-audit.ts';
import type { LeasePermissions } from './lease-permissions.ts';
import { expectOutcome, leaseNotFound, type Outcome } from './outcomes.ts';
import { RenewalRounds } from './renewal-rounds.ts';
import { commandFor, type RequestId } from './sessions.ts';
import type { StoreReads } from './store-reads.ts';
import type { StoreWrites } from './store-writes.ts';

const limits = {
  /** A revoked lease's keys are audited in batches of this size, with a pause between batches. */
  auditedKeysMax: 5000,
  auditPauseMs: 100,
} as const;

interface Dependencies {
  readonly node: LocalNode;
  readonly permissions: LeasePermissions;
  readonly reads: StoreReads;
  readonly writes: StoreWrites;
  readonly audit: AuditRecorder;
  readonly holders: LeaseHolders;
}

interface Renewer extends StoreCall {
  /** A `performance.now()` time. */
  readonly deadline: number;
}

/** The audit entry for a lease revocation. A rejected revocation is recorded without keys. */
export const revocation: KeyAccess = { operation: 'revokeLease', writes: true, reads: false };

/** Lease operations for the store service. Leases that the caller may not see are reported as not found. */
export class StoreLeases {
  readonly #deps: Dependencies;
  readonly #rounds = new RenewalRounds();

  constructor(parts: Dependencies) {
    this.#deps = parts;
  }

  /**
   * Grants a lease, with the next free ID unless one is given. The caller must validate the TTL, because each API has
   * its own limits.
   */
  async grant(
    caller: Caller,
    terms: LeaseRef & { readonly ttlMs: number },
    requestId?: RequestId | null,
  ): Promise<CommandOutcome> {
    const { user, origin } = caller;
    const grant = { type: 'grantLease', owner: byteStringOfText(user), ...terms } as const;
    const outcome = await this.#deps.writes.propose(caller, commandFor(user, requestId, grant));
    if (outcome.type === 'lease') this.#deps.holders.note(outcome.leaseId, origin);
    return outcome;
  }

  /** Renews a lease. Rejects with NOT_FOUND or PERMISSION_DENIED. */
  async keep(call: Renewer, leaseId: number): Promise<Outcome<'lease'>> {
    const { node, writes, holders } = this.#deps;
    const { caller } = call;
    const known = node.read(caller).lease(leaseId);
    if (known) await this.#awaitRound(call, known);
    const lease = await orFailure(this.#findOwned(caller, leaseId), ['NOT_FOUND']);
    if (!lease || lease instanceof MokvError) throw leaseNotFound(node.read(caller).revision);
    const outcome = await writes.propose(caller, { type: 'keepLease', leaseId });
    holders.note(leaseId, caller.origin);
    return expectOutcome(outcome, 'lease');
  }

  async #awaitRound({ caller, record, deadline }: Renewer, lease: Lease): Promise<void> {
    const { node, holders } = this.#deps;
    const renewal = {
      peer: caller.peer,
      holder: holders.of(lease.id)?.peer,
      ttlMs: lease.ttlMs,
      remainingMs: this.remainingMs(lease),
      timeoutMs: deadline - performance.now(),
    };
    const round = this.#rounds.join(renewal, node.pacer.now());
    if (round === undefined) return;
    await round;
    // The wait is deliberate, so it must not show up as a slow request.
    record.restartTimer();
  }

  /** Returns where a lease was last granted or renewed from, if that is known and the caller is an administrator. */
  holderOf({ user }: Caller, { id }: Lease): Origin | undefined {
    return this.#deps.permissions.isAdmin(user) ? this.#deps.holders.of(id) : undefined;
  }

  /** Revokes a lease and deletes its keys. Rejects with NOT_FOUND or PERMISSION_DENIED. */
  async revoke(
    { caller, record }: StoreCall,
    leaseId: number,
    requestId?: RequestId | null,
  ): Promise<Outcome<'revoked'>> {
    const { node, writes, audit } = this.#deps;
    const lease = await this.#findOwned(caller, leaseId).catch((error: unknown) => {
      auditAccesses(audit, record, [revocation], { error });
      throw error;
    });
    // With a request ID, continue even if the lease is gone. This may be a retry, in which case the state machine
    // returns the first attempt's outcome.
    if (lease === undefined && !requestId) throw leaseNotFound();
    const command = commandFor(caller.user, requestId, { type: 'revokeLease', leaseId } as const);
    const keys = audit.writes ? [...(node.read(caller).lease(leaseId)?.keys ?? [])] : [];
    try {
      const outcome = expectOutcome(await writes.propose(caller, command), 'revoked');
      void this.#auditRevocation(record, keys, outcome);
      return outcome;
    } catch (error) {
      void this.#auditRevocation(record, keys, { error });
      throw error;
    }
  }

  /** Finds a lease by ID or alias. */
  async find(caller: Caller, name: number | string): Promise<Lease | undefined> {
    const { node, reads, permissions } = this.#deps;
    await reads.barrier();
    const lease = node.read(caller).lease(name);
    return lease && permissions.canView(caller.user, lease) ? lease : undefined;
  }

  async list(caller: Caller, limit = Number.POSITIVE_INFINITY): Promise<Lease[]> {
    const { node, reads, permissions } = this.#deps;
    await reads.barrier();
    return node.pacer.run(
      takeMatching(
        node.read(caller).leases(),
        (lease) => permissions.canView(caller.user, lease),
        limit,
      ),
    );
  }

  /** Returns the lease's keys that the caller may read, in byte order. */
  keysOf(
    { user }: Caller,
    { keys }: Lease,
    limit = Number.POSITIVE_INFINITY,
  ): Promise<ByteString[]> {
    const { node, permissions } = this.#deps;
    return node.pacer.run(takeMatching(keys, (key) => permissions.canViewKey(user, key), limit));
  }

  remainingMs({ expiresAtMs }: Lease): number {
    const { node } = this.#deps;
    // Older cluster versions have no separate lease clock, and expire leases by the store clock.
    const hasOwnClock = node.summary.clusterVersion >= clusterVersions.etcd;
    const sinceBatchMs = hasOwnClock ? node.elapsedMs : node.timeMs - node.summary.timeMs;
    return Math.max(expiresAtMs - node.summary.leaseClockMs - sinceBatchMs, 0);
  }

  /** Looks up a lease and checks that the user may revoke it. Undefined if it does not exist. */
  async #findOwned(caller: Caller, leaseId: number): Promise<Lease | undefined> {
    const { node, reads, permissions } = this.#deps;
    // Wait until the local store is up to date, so that the permission check below also covers keys that were just
    // attached to the lease, even after a leader change.
    await reads.barrier();
    const lease = node.read(caller).lease(leaseId);
    if (lease === undefined) return undefined;
    if (!permissions.isOwn(caller.user, lease)) throw leaseNotFound();
    await permissions.checkKeys(caller.user, lease);
    return lease;
  }

  /**
   * Writes audit records for a revoked lease's keys. Runs in the background and in batches, so that the audit log can
   * keep up.
   */
  async #auditRevocation(
    record: StoreRecord,
    keys: readonly ByteString[],
    result: AccessResult,
  ): Promise<void> {
    for (let at = 0; at < keys.length; at += limits.auditedKeysMax) {
      if (at > 0) await delay(limits.auditPauseMs);
      const uses = keys
        .slice(at, at + limits.auditedKeysMax)
        .map((key) => ({ ...revocation, keys: key }));
      auditAccesses(this.#deps.audit, record, uses, result);
    }
  }
}

/** Returns the first `limit` elements that satisfy `test`, yielding to the pacer after each one examined. */
function* takeMatching<Part>(
  parts: Iterable<Part>,
  test: (part: Part) => boolean,
  limit: number,
): Generator<void, Part[]> {
  const passed: Part[] = [];
  for (const part of parts) {
    if (test(part) && passed.push(part) >= limit) break;
    yield;
  }
  return passed;
}
