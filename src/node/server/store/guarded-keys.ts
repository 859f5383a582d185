import { MokvError } from '../../../shared/errors.ts';
import type { Guard } from '../../../shared/guards/guard.ts';
import { GuardIndex } from '../../../shared/guards/guard-index.ts';
import { compileSchema } from '../../../shared/guards/schema.ts';
import { bytesOf, textOf } from '../../../shared/keys/byte-string.ts';
import { rangeOfGuard } from '../../kv/key-range.ts';
import type { Caller } from '../access/caller.ts';
import type { LocalNode } from '../local-node.ts';

const limits = { failuresMax: 100 } as const;

/** See SetGuardResponse in proto/mokv/v1/kv.proto. */
export interface InvalidKeys {
  invalidKeys: number;
  readonly failures: { readonly key: string; readonly problem: string }[];
}

/**
 * Validates the keys of a guard that have changed since a revision, yielding to other calls.
 * @throws INVALID_ARGUMENT if the schema is invalid
 */
export async function findInvalidKeys(
  node: LocalNode,
  call: { readonly caller: Caller; readonly cancelled: boolean },
  guard: Pick<Guard, 'name' | 'schema' | 'format'>,
  afterRevision: number,
): Promise<InvalidKeys> {
  const found: InvalidKeys = { invalidKeys: 0, failures: [] };
  if (guard.schema === '') return found;
  const [validate, index] = [compileSchema(guard), new GuardIndex([guard])];
  const { start, end } = rangeOfGuard(guard.name);
  const view = node.read(call.caller).view();
  using held = node.views.read([view.items]);
  const slices = node.pacer.slices('bulk');
  for (const [bytes, { value, modRevision }] of view.entries(start, end)) {
    const key = textOf(bytes);
    const isDue = modRevision > afterRevision && index.find(key).length > 0;
    const problem = isDue ? validate(bytesOf(value)) : undefined;
    if (problem !== undefined && found.invalidKeys++ < limits.failuresMax)
      found.failures.push({ key, problem });
    if (!slices.isOver(isDue ? value.length : 1)) continue;
    await slices.next();
    held.throwIfCancelled();
    if (call.cancelled)
      throw new MokvError(
        'DEADLINE_EXCEEDED',
        'the request was canceled while existing keys were checked',
      );
  }
  return found;
}
