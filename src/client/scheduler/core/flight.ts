import { isDefinitiveFailure } from '../../../shared/cluster/leader-errors.ts';
import { MokvError } from '../../../shared/errors.ts';
import { canResume, toWriteFailure } from '../../routing/call-errors.ts';
import { type Call, canResendInOrder, hasPrefixOf, type Scope } from './call.ts';
import { asRetryable, type WriteIds } from './write-ids.ts';

/** What became of a call in one attempt. */
type Fate =
  | 'unanswered'
  /** The store has evaluated it. */
  | 'answered'
  /** It had no effect. */
  | 'rejected'
  | 'unknown';

export interface FlightOwner<Request> {
  readonly ids: WriteIds;
  succeed(call: Call<Request>, result: unknown): void;
  fail(call: Call<Request>, error: unknown): void;
  retry(call: Call<Request>): void;
}

/**
 * One attempt to send calls in one message, which the server runs in order. Decides which of them are retried, so that
 * no retry changes the order on a key. The server must answer a read after the earlier writes to its key.
 */
export class Flight<Request> {
  readonly calls: readonly Call<Request>[];
  /** Why the retries need another server or a pause. Undefined if they can be sent again at once. */
  failure: MokvError | undefined;
  readonly #owner: FlightOwner<Request>;
  readonly #fates: Fate[];
  /** The positions of the calls to retry. */
  readonly #retries: number[] = [];
  #unanswered: number;

  constructor(calls: readonly Call<Request>[], owner: FlightOwner<Request>, nowMs: number) {
    this.calls = calls;
    this.#owner = owner;
    this.#fates = new Array<Fate>(calls.length).fill('unanswered');
    this.#unanswered = calls.length;
    for (const call of calls) if (!call.scope.isRead) owner.ids.prepare(call, nowMs);
  }

  get isOver(): boolean {
    return this.#unanswered === 0;
  }

  onResult(position: number, result: unknown): void {
    const call = this.#answer(position, 'answered');
    if (call === undefined) return;
    if (call.sentId !== undefined) this.#owner.ids.markAccepted();
    if (this.#hasMissedWrite(call, position)) this.#retries.push(position);
    else this.#owner.succeed(call, result);
    this.#retryIfOver();
  }

  /** `reported` is the server's error for this call, or an OUTCOME_UNKNOWN error if the response was lost. */
  onFailure(position: number, reported: MokvError, nowMs: number): void {
    const failure = toWriteFailure(reported);
    const call = this.#answer(position, fateOf(failure));
    if (call === undefined) return;
    const next = call.scope.isRead
      ? toReadFailure(reported)
      : this.#owner.ids.handleFailure(call, failure, nowMs);
    if (next === 'without id' || this.#hasMissedWrite(call, position)) this.#retries.push(position);
    else if (canResume(next)) {
      this.failure ??= next;
      this.#retries.push(position);
    } else this.#owner.fail(call, next);
    this.#retryIfOver();
  }

  /** The message may have arrived, but no more responses will. */
  onLost(unknown: MokvError, nowMs: number): void {
    for (const position of this.calls.keys()) this.onFailure(position, unknown, nowMs);
  }

  /** The server has not read the message. */
  onRefused(): void {
    for (const position of this.calls.keys()) {
      if (this.#answer(position, 'rejected') !== undefined) this.#retries.push(position);
    }
    this.#retryIfOver();
  }

  #answer(position: number, fate: Fate): Call<Request> | undefined {
    if (this.#fates[position] !== 'unanswered') return undefined;
    this.#fates[position] = fate;
    this.#unanswered -= 1;
    return this.calls[position];
  }

  /** A follower rejects a write, but serves the read that follows it. */
  #hasMissedWrite({ scope }: Call<Request>, position: number): boolean {
    if (this.#retries.length === 0 || !scope.isRead) return false;
    return this.#retries.some((earlier) => {
      const other = this.calls[earlier]?.scope;
      return earlier < position && other?.isRead === false && overlaps(other, scope);
    });
  }

  #retryIfOver(): void {
    if (!this.isOver || this.#retries.length === 0) return;
    for (const position of this.#retries.splice(0).sort((a, b) => b - a)) {
      const call = this.calls[position];
      if (call === undefined) continue;
      if (this.#wasOvertaken(call, position)) this.#owner.fail(call, overtakenError());
      else this.#owner.retry(call);
    }
  }

  /**
   * Whether a later write to the call's keys may have taken effect without it. Writes with unknown outcomes are retried
   * in order, because the log keeps the first of them, if any, and their request IDs skip those.
   */
  #wasOvertaken({ scope }: Call<Request>, position: number): boolean {
    const isUnknown = this.#fates[position] === 'unknown';
    return this.calls.some((other, later) => {
      const fate = this.#fates[later];
      const isResent = isUnknown && canResendInOrder(scope, other.scope);
      const mayHaveEffect = fate === 'answered' || (fate === 'unknown' && !isResent);
      return (
        later > position && mayHaveEffect && !other.scope.isRead && overlaps(other.scope, scope)
      );
    });
  }
}

function fateOf({ code }: MokvError): Fate {
  if (code === 'OUTCOME_UNKNOWN') return 'unknown';
  return isDefinitiveFailure(code) ? 'answered' : 'rejected';
}

/** A read that one server could not finish in time may succeed on another. */
function toReadFailure(failure: MokvError): MokvError {
  if (failure.code === 'DEADLINE_EXCEEDED') return asRetryable(failure);
  if (failure.code !== 'OUTCOME_UNKNOWN') return failure;
  return new MokvError('UNAVAILABLE', 'the response was lost', { cause: failure });
}

function overlaps(a: Scope, b: Scope): boolean {
  return (
    a.keys.some((key) => b.keys.includes(key) || hasPrefixOf(b, key)) ||
    b.keys.some((key) => hasPrefixOf(a, key))
  );
}

function overtakenError(): MokvError {
  const message =
    'the operation was interrupted, and a retry would run after a later write to its key';
  return new MokvError('UNAVAILABLE', message, { hint: 'it had no effect; send it again' });
}
