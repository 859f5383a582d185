import type { CallOptions, ItemRead, Transaction } from '../../../client/kv-api.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { isAtRevision } from '../../arguments/write-options.ts';

const limits = {
  /** How often the source is read again because somebody changed it before the transaction. */
  attemptsMax: 10,
} as const;

export interface Move {
  readonly from: string;
  readonly to: string;
  /** True for a copy, false for a rename. */
  readonly keepsSource: boolean;
  /** Whether a key that is at `to` may be replaced. */
  readonly overwrite: boolean;
  /** The last change of the source must be at this revision. Undefined: whatever it holds now is moved. */
  readonly revision?: number | undefined;
  /** Whether the new key gets the time to live and the lease of the source; by default only on a rename. */
  readonly keepsTtl?: boolean | undefined;
}

export interface Moved {
  readonly revision: number;
  /** False when a key was replaced. */
  readonly created: boolean;
  /** Whether the source had a time to live or a lease that the new key has not. */
  readonly droppedTtl: boolean;
}

/**
 * Copies or renames a key in one transaction. Rejects with NOT_FOUND without a source, with ALREADY_EXISTS if the new
 * name is taken, and with CONDITION_FAILED if the source is not at `revision`. Nothing is changed then.
 */
export async function moveKey(
  client: Pick<KvClient, 'get' | 'txn'>,
  move: Move,
  call: CallOptions = {},
): Promise<Moved> {
  const { from, to, keepsSource, keepsTtl = !keepsSource } = move;
  if (from === to) throw new MokvError('USAGE', `the old and the new name are both ${quoted(to)}`);
  for (let attempt = 0; attempt < limits.attemptsMax; attempt += 1) {
    const source = await client.get(from, call);
    if (move.revision !== undefined && move.revision !== source.modRevision) {
      throw changed(from, `was last changed at revision ${source.modRevision}`);
    }
    const remainingMs = keepsTtl ? await timeLeft(client, source, call) : undefined;
    const transaction = transactionOf({ ...source, remainingMs }, { ...move, keepsTtl });
    const { succeeded, revision, results } = await client.txn(transaction, call);
    const [first] = results;
    if (succeeded) {
      const created = first?.type === 'set' && first.created;
      return { revision, created, droppedTtl: !keepsTtl && expires(source) };
    }
    if (first?.type === 'get') {
      const hint = '--overwrite replaces it';
      throw new MokvError('ALREADY_EXISTS', `key ${quoted(to)} exists`, { hint });
    }
  }
  throw changed(from, `was changed ${limits.attemptsMax} times meanwhile`);
}

/**
 * Asks by a transaction, which the leader answers: any node may answer a get, and its clock may be wrong. If the key has
 * changed since it was read, the move fails by its comparison.
 */
async function timeLeft(
  client: Pick<KvClient, 'txn'>,
  source: ItemRead,
  call: CallOptions,
): Promise<number | undefined> {
  if (source.expiresAtMs === undefined) return undefined;
  const { key } = source;
  const [result] = (await client.txn({ success: [{ type: 'get', key }] }, call)).results;
  const { remainingMs } = result?.type === 'get' ? result : source;
  if (remainingMs !== 0) return remainingMs;
  throw noTimeLeft(key);
}

export function noTimeLeft(key: string): MokvError {
  return new MokvError('CONDITION_FAILED', `${quoted(key)} has no time left; nothing was done`, {
    hint: 'if the key stays, the clock of this machine is ahead of that of the cluster',
  });
}

/** The first result is that of the set or, after a failure, the key that is in the way. */
function transactionOf(
  source: ItemRead,
  { from, to, keepsSource, overwrite, keepsTtl }: Move,
): Transaction {
  const set = {
    type: 'set',
    key: to,
    value: source.value,
    ...(keepsTtl && { leaseId: source.leaseId, ttlMs: source.remainingMs }),
  } as const;
  return {
    compares: [isAtRevision(from, source.modRevision), ...(overwrite ? [] : [isAtRevision(to, 0)])],
    success: keepsSource ? [set] : [set, { type: 'delete', key: from }],
    failure: overwrite ? [] : [{ type: 'get', key: to }],
  };
}

function expires({ expiresAtMs, leaseId }: ItemRead): boolean {
  return expiresAtMs !== undefined || leaseId !== 0;
}

function changed(key: string, how: string): MokvError {
  return new MokvError('CONDITION_FAILED', `${quoted(key)} ${how}; nothing was done`);
}
