import { MokvError, withoutStack } from '../../../shared/errors.ts';
import { invariant } from '../../../shared/invariant.ts';
import { textOf } from '../../../shared/keys/byte-string.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import type { CommandOutcome } from '../../kv/commands/command.ts';
import type { Item } from '../../kv/tree/packed-item.ts';

export type Outcome<Type extends CommandOutcome['type']> = Extract<CommandOutcome, { type: Type }>;

/** Returns the outcome if it has the expected type. Throws the matching error if the command was rejected. */
export function expectOutcome<Type extends CommandOutcome['type']>(
  outcome: CommandOutcome,
  type: Type,
  key?: string,
): Outcome<Type> {
  const error = outcomeToError(outcome, key);
  if (error !== undefined) throw error;
  invariant(outcome.type === type, `expected a ${type} outcome, got ${outcome.type}`);
  return outcome as Outcome<Type>;
}

/** Includes the read revision, so that the caller can watch for the key from there without missing its creation. */
export function keyNotFound(key: string, revision?: number): MokvError {
  const metadata = revision === undefined ? undefined : { revision: `${revision}` };
  return withoutStack('NOT_FOUND', `key ${quoted(key)} not found`, { metadata });
}

/** With the current revision, the caller can tell a rollback from an expiry or a revocation. */
export function leaseNotFound(revision?: number): MokvError {
  return new MokvError('NOT_FOUND', 'lease not found or expired', {
    metadata: { reason: 'no-lease', ...(revision !== undefined && { revision: `${revision}` }) },
  });
}

/** Returns the error for a rejected command, or undefined on success. `key` is used in NOT_FOUND messages. */
export function outcomeToError(outcome: CommandOutcome, key?: string): MokvError | undefined {
  switch (outcome.type) {
    case 'rejected':
      return new MokvError('INVALID_ARGUMENT', outcome.reason);
    case 'conditionFailed':
      return withoutStack('CONDITION_FAILED', conditionFailedMessage(outcome.current), {
        hint: 'nothing was written; read the key again before retrying',
        metadata: {
          revision: String(outcome.revision),
          current_revision: String(outcome.current?.modRevision ?? 0),
        },
      });
    case 'notFound':
      if (outcome.what === 'lease') return leaseNotFound();
      return key ? keyNotFound(key) : new MokvError('NOT_FOUND', 'the key was not found');
    case 'noCounter':
      return counterError(outcome);
    case 'refused':
      return new MokvError(
        'RESOURCE_EXHAUSTED',
        'the write was refused by a guard, or because the store was full',
        {
          hint: 'nothing was written; write again to see whether it still is',
          metadata: { reason: 'refused' },
        },
      );
    case 'requestReused':
      return new MokvError(
        'ALREADY_EXISTS',
        'the request ID was already used for a different write',
        {
          hint: 'nothing was written; use a unique ID for each write',
        },
      );
    case 'requestBeforeRestore':
      // Use ALREADY_EXISTS because no client version retries it or mistakes it for a failed condition.
      return new MokvError(
        'ALREADY_EXISTS',
        'the request ID was used before a restore, which may have undone that write',
        {
          hint: 'this attempt wrote nothing; read the key, and use a new request ID to write again',
          metadata: { reason: 'restored' },
        },
      );
    case 'requestForgotten':
      return new MokvError(
        'OUTCOME_UNKNOWN',
        'the outcome of this request is no longer available',
        {
          hint: 'read the key to check whether the write was applied',
        },
      );
    case 'leaseExists':
      return new MokvError('CONDITION_FAILED', 'the lease already exists');
    case 'noRevision':
      return new MokvError('COMPACTED', 'the requested revision is not available');
    default:
      return undefined;
  }
}

function counterError({ key, overflows }: Outcome<'noCounter'>): MokvError {
  const problem = overflows ? 'would overflow a 64-bit integer' : 'is not a 64-bit integer';
  return withoutStack('CONDITION_FAILED', `the value of ${quoted(textOf(key))} ${problem}`, {
    hint: 'nothing was written; set the key to a number, without spaces or a line break',
    metadata: { reason: overflows ? 'overflow' : 'no-counter' },
  });
}

function conditionFailedMessage(current: Item | undefined): string {
  return current === undefined
    ? 'condition failed: the key does not exist'
    : `condition failed: the key was last changed at revision ${current.modRevision}`;
}
