import { MokvError, withoutStack } from '../../../shared/errors.ts';
import { invariant } from '../../../shared/invariant.ts';
import { textOf } from '../../../shared/keys/byte-string.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import type { CommandOutcome } from '../../kv/commands/command.ts';
import type { Item } from '../../kv/tree/packed-item.ts';

export type Outcome<Type extends CommandOutcome['type']> = Extract<CommandOutcome, { type: Type }>;

/** Returns the outcome with the type of the command, and throws any refusal. */
export function expectOutcome<Type extends CommandOutcome['type']>(
  outcome: CommandOutcome,
  type: Type,
  key?: string,
): Outcome<Type> {
  const refusal = refusalOf(outcome, key);
  if (refusal !== undefined) throw refusal;
  invariant(outcome.type === type, `a ${type} was answered with ${outcome.type}`);
  return outcome as Outcome<Type>;
}

/** With the revision that was read, a caller can wait for the key without missing it. */
export function keyNotFound(key: string, revision?: number): MokvError {
  const metadata = revision === undefined ? undefined : { revision: `${revision}` };
  return withoutStack('NOT_FOUND', `key ${quoted(key)} not found`, { metadata });
}

export function leaseNotFound(): MokvError {
  return new MokvError('NOT_FOUND', 'the lease does not exist, or has ended', {
    metadata: { reason: 'no-lease' },
  });
}

/** The error for an outcome that says that nothing was done. `key` is named when it does not exist. */
export function refusalOf(outcome: CommandOutcome, key?: string): MokvError | undefined {
  switch (outcome.type) {
    case 'rejected':
      return new MokvError('INVALID_ARGUMENT', outcome.reason);
    case 'conditionFailed':
      return withoutStack('CONDITION_FAILED', whyConditionFailed(outcome.current), {
        hint: 'nothing was written; read the key, decide again',
        metadata: {
          revision: String(outcome.revision),
          current_revision: String(outcome.current?.modRevision ?? 0),
        },
      });
    case 'notFound':
      if (outcome.what === 'lease') return leaseNotFound();
      return key ? keyNotFound(key) : new MokvError('NOT_FOUND', 'the key was not found');
    case 'noCounter':
      return noCounter(outcome);
    case 'requestReused':
      return new MokvError('ALREADY_EXISTS', 'the request id was used for another write', {
        hint: 'nothing was written; give each write an id of its own',
      });
    case 'requestBeforeRestore':
      // Clients of all releases treat this code as final, and do not mistake it for a failed condition.
      return new MokvError(
        'ALREADY_EXISTS',
        'the request ID was used before a restore, which may have undone that write',
        {
          hint: 'nothing was written now; read the key, and use a new request ID to write again',
          metadata: { reason: 'restored' },
        },
      );
    case 'requestForgotten':
      return new MokvError('OUTCOME_UNKNOWN', 'what became of this request is no longer known', {
        hint: 'read the key to find out',
      });
    case 'leaseExists':
      return new MokvError('CONDITION_FAILED', 'the lease exists already');
    case 'noRevision':
      return new MokvError('COMPACTED', 'the store does not have this revision');
    default:
      return undefined;
  }
}

function noCounter({ key, overflows }: Outcome<'noCounter'>): MokvError {
  const flaw = overflows ? 'would leave the range of 64 bits' : 'is no whole number of 64 bits';
  return withoutStack('CONDITION_FAILED', `the value of ${quoted(textOf(key))} ${flaw}`, {
    hint: 'nothing was written; set the key to a number, without spaces or a line break',
    metadata: { reason: overflows ? 'overflow' : 'no-counter' },
  });
}

function whyConditionFailed(current: Item | undefined): string {
  return current === undefined
    ? 'the condition does not hold: the key does not exist'
    : `the condition does not hold: the key was last changed at revision ${current.modRevision}`;
}
