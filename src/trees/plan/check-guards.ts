import type { ListedGuard } from '../../client/keys/guard-client.ts';
import type { NamedKey } from '../../client/kv-api.ts';
import { MokvError } from '../../shared/errors.ts';
import { orFailure, wrapError } from '../../shared/failures.ts';
import { quotaError } from '../../shared/guards/guard.ts';
import { GuardIndex } from '../../shared/guards/guard-index.ts';
import type { Validator } from '../../shared/guards/schema.ts';
import { formatKeySamples } from '../../shared/keys/key-samples.ts';
import { formatBytes } from '../../shared/text/quantity.ts';
import type { TreeContext } from '../context.ts';

const limits = { failuresMax: 100 } as const;

type Change = NamedKey & {
  readonly before?: { readonly value: Uint8Array } | undefined;
  readonly after?: Uint8Array;
};

/**
 * Returns the error that the cluster's guards would give one of these transactions, so that none of them is written. The
 * leader still checks each one.
 */
export async function findGuardError(
  { client, call, reporter }: TreeContext,
  parts: readonly (readonly Change[])[],
): Promise<MokvError | undefined> {
  const writes = parts.flat().filter(({ after }) => after !== undefined);
  if (writes.length === 0) return undefined;
  const guards = await orFailure(client.guards.list(call), ['UNIMPLEMENTED', 'PERMISSION_DENIED']);
  if (guards instanceof MokvError) return undefined;
  const errors = await findSchemaErrors(guards, writes);
  const [first, ...others] = errors.values();
  if (first === undefined || others.length === 0) return first ?? findQuotaError(guards, parts);
  for (const { message } of errors.values().take(limits.failuresMax)) await reporter.note(message);
  const message = `${errors.size} values do not match their schemas: ${formatKeySamples([...errors.keys()])}`;
  return wrapError(first, { message });
}

async function findSchemaErrors(
  guards: readonly ListedGuard[],
  writes: readonly Change[],
): Promise<Map<string, MokvError>> {
  const index = new GuardIndex(guards.filter(({ schema }) => schema !== ''));
  const guarded = writes.filter(({ key }) => index.find(key).length > 0);
  if (guarded.length === 0) return new Map();
  const { compileSchema, schemaError } = await import('../../shared/guards/schema.ts');
  const validators = new Map<ListedGuard, Validator>();
  const errors = new Map<string, MokvError>();
  let last: MokvError | undefined;
  for (const { key, after = new Uint8Array() } of guarded) {
    for (const guard of index.find(key)) {
      const problem = validators.getOrInsertComputed(guard, compileSchema)(after);
      if (problem === undefined) continue;
      // Only the keys of the later ones are used.
      if (!last || errors.size < limits.failuresMax) last = schemaError(guard.name, key, problem);
      errors.set(key, last);
      break;
    }
  }
  return errors;
}

/** Each transaction must fit, and deletions may come last. */
function findQuotaError(
  guards: readonly ListedGuard[],
  parts: readonly (readonly Change[])[],
): MokvError | undefined {
  const index = new GuardIndex(guards.filter(({ quotaBytes }) => quotaBytes > 0));
  const growth = new Map<ListedGuard, number>();
  const peaks = new Map<ListedGuard, number>();
  for (const part of parts) {
    const earlier = new Map(growth);
    for (const change of part) {
      for (const guard of index.find(change.key))
        growth.set(guard, (growth.get(guard) ?? 0) + addedBytes(change));
    }
    for (const [guard, bytes] of [...growth].filter(([one, now]) => now > (earlier.get(one) ?? 0)))
      peaks.set(guard, Math.max(bytes, peaks.get(guard) ?? bytes));
  }
  const exceeded = [...peaks].find(([guard, bytes]) => guard.usedBytes + bytes > guard.quotaBytes);
  if (exceeded === undefined) return undefined;
  const [guard, bytes] = exceeded;
  const until =
    (growth.get(guard) ?? 0) < bytes ? ' until the last revision deletes the old keys' : '';
  return quotaError(guard, guard.usedBytes, `${formatBytes(bytes)} more needed${until}`);
}

function addedBytes({ key, rawKey, before, after }: Change): number {
  const sizeOf = (value: Uint8Array | undefined): number =>
    value ? Buffer.byteLength(rawKey ?? key) + value.length : 0;
  return sizeOf(after) - sizeOf(before?.value);
}
