import type { Caller } from '../access/caller.ts';
import type { ConnectionMemory } from '../memory/call-memory.ts';
import type { LongLivedKind } from '../memory/client-memory.ts';
import type { Arrival } from './admission.ts';
import type { CallRecorder } from './call-recorder.ts';
import type { IncomingCall, Interceptor } from './interceptor.ts';
import type { LeaderCalls } from './leader-calls.ts';
import { checkLeader, clientRetries, leaderCallsFor } from './leader-routing.ts';

/** A call that may have no user, such as a login. It has no `Caller`, so it cannot use the store. */
export type PublicCall = ServedCall<undefined>;

/** An admitted call, as its handler sees it. */
export class ServedCall<Who = Caller> {
  readonly caller: Who;
  readonly record: CallRecorder;
  readonly #interceptor: Interceptor;
  readonly #call: IncomingCall;

  constructor({ interceptor, call, record }: Arrival, caller: Who) {
    this.caller = caller;
    this.record = record;
    this.#interceptor = interceptor;
    this.#call = call;
    record.isAdmitted = true;
  }

  /** The client's address, even if the call was forwarded. */
  get peer(): string {
    return this.#call.getPeer();
  }

  /** A `performance.now()` time; Infinity if there is none. */
  get deadline(): number {
    return this.#call.getDeadline();
  }

  /** Whether the client canceled the call or its deadline has passed. */
  get cancelled(): boolean {
    return this.#call.cancelled;
  }

  get memory(): ConnectionMemory {
    return this.#call.memory;
  }

  /** The factor by which transcoding multiplies a response's memory usage, or 1 if it is not transcoded. */
  get responseCopies(): number {
    return this.#call.responseCopies ?? 1;
  }

  get leaderCalls(): LeaderCalls | undefined {
    return leaderCallsFor(this.#interceptor, this.#call);
  }

  get clientRetries(): boolean {
    return clientRetries(this.#call);
  }

  /** Whether the client asked to fail fast when the node has no leader. */
  get requiresLeader(): boolean {
    return this.#call.requiresLeader === true;
  }

  checkLeader(): void {
    checkLeader(this.#interceptor, this.#call);
  }

  /**
   * Marks the call as long-lived, so that it does not use up the streams available to short requests.
   * @throws RESOURCE_EXHAUSTED
   */
  markLongLived(kind: LongLivedKind): void {
    this.#call.markLongLived?.(kind);
    this.record.isLongLived = true;
  }

  /**
   * Reports a password login to the connection. Success authenticates the connection, and failure counts toward its
   * limit on failed logins.
   */
  trackLogin(login: Promise<string | undefined>): void {
    this.#call.trackLogin?.(login);
  }

  /** Keeps the current request's memory reserved until the result is disposed, instead of until the next is read. */
  keepRequest(): Disposable | undefined {
    return this.#call.keepRequest?.();
  }
}
