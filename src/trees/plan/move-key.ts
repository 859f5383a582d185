import type { CallOptions, ItemRead, Transaction } from '../../client/kv-api.ts';
import type { KvClient } from '../../client/kv-client.ts';
import { MokvError } from '../../shared/errors.ts';
import { orFailure } from '../../shared/failures.ts';
import { isMarker } from '../../shared/keys/value-type.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { isAtRevision } from './plan.ts';

const limits = {
  /** Maximum attempts when the source keeps changing between the read and the transaction. */
  attemptsMax: 10,
} as const;

export interface Move {
  readonly from: string;
  readonly to: string;
  /** True for a copy, false for a rename. */
  readonly keepsSource: boolean;
  /** Whether an existing destination key may be replaced. */
  readonly overwrite: boolean;
  /** The source's expected mod revision. If undefined, the current value is used. */
  readonly revision?: number | undefined;
  /** Whether the destination gets the source's remaining TTL. Defaults to true. */
  readonly keepsTtl?: boolean | undefined;
  /** Whether the destination is attached to the source's lease. Defaults to true for renames only. */
  readonly keepsLease?: boolean | undefined;
}

export interface MoveResult {
  readonly revision: number;
  /** False when a key was replaced. */
  readonly created: boolean;
}

/**
 * Copies or renames a key atomically. Throws NOT_FOUND if the source is missing, ALREADY_EXISTS if the destination
 * exists, and CONDITION_FAILED if the source isn't at `revision`.
 */
export async function moveKey(
  client: Pick<KvClient, 'get' | 'txn' | 'leases'>,
  move: Move,
  call: CallOptions = {},
): Promise<MoveResult> {
  const { from, to, keepsSource, keepsTtl = true, keepsLease = !keepsSource } = move;
  if (from === to) throw new MokvError('USAGE', `source and destination are both ${quoted(to)}`);
  for (let attempt = 0; attempt < limits.attemptsMax; attempt += 1) {
    const source = await client.get(from, call);
    if (move.revision !== undefined && move.revision !== source.modRevision) {
      throw conflictError(from, `was last changed at revision ${source.modRevision}`);
    }
    const leaseId = keepsLease ? source.leaseId : 0;
    const ttlMs = keepsTtl ? await readRemainingTtl(client, source, keepsLease, call) : undefined;
    const transaction = buildTransaction({ ...source, leaseId, remainingMs: ttlMs }, move);
    const { succeeded, revision, results } = await client.txn(transaction, call);
    const [first] = results;
    if (succeeded) return { revision, created: first?.type === 'set' && first.created };
    if (first?.type === 'get') {
      const hint = 'use --overwrite to replace it';
      throw new MokvError('ALREADY_EXISTS', `key ${quoted(to)} already exists`, { hint });
    }
  }
  throw conflictError(from, `was modified concurrently ${limits.attemptsMax} times`);
}

/**
 * Reads the source key's remaining TTL. It uses a transaction so that the leader computes the TTL; a plain get could be
 * served by a node with a skewed clock. Concurrent changes to the key are caught later, by the revision check in the
 * copy or rename transaction. A copy without the lease expires when the lease would, if it were never renewed.
 */
async function readRemainingTtl(
  client: Pick<KvClient, 'txn' | 'leases'>,
  { key, leaseId, expiresAtMs }: ItemRead,
  keepsLease: boolean,
  call: CallOptions,
): Promise<number | undefined> {
  let ttlMs: number | undefined;
  if (expiresAtMs !== undefined) {
    const [result] = (await client.txn({ success: [{ type: 'get', key }] }, call)).results;
    ttlMs = result?.type === 'get' ? result.remainingMs : 0;
  }
  if (leaseId && !keepsLease) {
    const leases = await orFailure(client.leases({ ...call, leaseId }), ['NOT_FOUND']);
    const leaseMs = leases instanceof MokvError ? undefined : leases[0]?.remainingMs;
    if (leaseMs === undefined) {
      const message = `cannot read the remaining TTL of the lease of ${quoted(key)}`;
      throw new MokvError('PERMISSION_DENIED', message, {
        hint: 'add --no-ttl to make a permanent copy',
      });
    }
    ttlMs = Math.min(ttlMs ?? leaseMs, leaseMs);
  }
  if (ttlMs === 0) throw expiredKeyError(key);
  return ttlMs;
}

export function expiredKeyError(key: string): MokvError {
  return new MokvError('CONDITION_FAILED', `${quoted(key)} has expired; no changes were applied`, {
    hint: "if the key still exists, this machine's clock is ahead of the cluster's",
  });
}

/**
 * Builds the copy or rename transaction. If the comparisons succeed, its first operation writes the destination key. If
 * they fail and `overwrite` is false, it reads that key so the caller can report whether it already exists.
 */
function buildTransaction(
  { value, valueType, leaseId, remainingMs, modRevision }: ItemRead,
  { from, to, keepsSource, overwrite }: Move,
): Transaction {
  // A marker under a name without a slash is an ordinary empty key.
  const type = isMarker({ valueType }) && !to.endsWith('/') ? undefined : valueType;
  const set = {
    type: 'set',
    key: to,
    value,
    valueType: type,
    leaseId,
    ttlMs: remainingMs,
  } as const;
  return {
    compares: [isAtRevision(from, modRevision), ...(overwrite ? [] : [isAtRevision(to, 0)])],
    success: keepsSource ? [set] : [set, { type: 'delete', key: from }],
    failure: overwrite ? [] : [{ type: 'get', key: to }],
  };
}

function conflictError(key: string, how: string): MokvError {
  return new MokvError('CONDITION_FAILED', `${quoted(key)} ${how}; no changes were applied`);
}
