import type { api } from '../../../api/gen/messages.js';
import type { MokvError } from '../../../shared/errors.ts';
import type { RequestId } from '../../kv-api.ts';
import type { SentWrite } from './write-ids.ts';

/** Each category has its own queue and its own limits, so that a backlog in one does not delay the others. */
export type Category =
  /** A read or write that can share a message with others. */
  | 'operation'
  /** Any call that needs an RPC of its own. */
  | 'request'
  /** A renewal or revocation, on which a lock may depend. */
  | 'lease';

/**
 *     waiting <-> streamed -> abandoned        new -> done (an operation of a batch)
 *        |  \         |           |
 *        |   alone -> done <------+
 *        +-------------^
 */
export type CallState =
  | 'new'
  | 'waiting'
  /** Sent in a flight on a stream. */
  | 'streamed'
  /** The caller has given up, but the call holds its keys, because the server may still apply it. */
  | 'abandoned'
  /** Sent as an RPC of its own, whose transport handles its failover, deadline and signal. */
  | 'alone'
  | 'done';

/** What a call reads or writes. A range counts as all keys with its prefix. */
export interface Scope {
  /** Without duplicates. */
  readonly keys: readonly string[];
  readonly prefixes: readonly string[];
  readonly isRead: boolean;
  /** Whether it adds data, which a full store rejects: never (0), only under a retention rule (1) or always (2). */
  readonly growth: number;
  /** An upper bound on the size of the request. */
  readonly bytes: number;
}

export const noKeys: Scope = { keys: [], prefixes: [], isRead: false, growth: 0, bytes: 0 };

/** A call's place among the unfinished calls on one key. */
export interface KeyLink<Request> {
  readonly key: string;
  readonly call: Call<Request>;
  /** The same call's place on another key. */
  readonly sibling: KeyLink<Request> | undefined;
  earlier: KeyLink<Request> | undefined;
  later: KeyLink<Request> | undefined;
}

export interface Caller {
  resolve(result: unknown): void;
  reject(error: unknown): void;
}

/** One call, from when it is made until its result is known. `request` is for its transport. */
export class Call<Request> implements SentWrite {
  readonly category: Category;
  readonly scope: Scope;
  readonly request: Request;
  readonly caller: Caller;
  state: CallState = 'new';
  /** Disposed when the caller gets its result. */
  subscription: Disposable | undefined;

  chosenId: RequestId | undefined;
  needsId = false;
  id: RequestId | undefined;
  sentId: api.IRequestId | undefined;
  unknown: MokvError | undefined;

  createdMs = 0;
  /** The timeout starts when the call is first sent. It applies only if the caller has set no deadline. */
  timeoutMs = 0;
  deadlineMs: number | undefined;

  /** The call's place in the scheduler's list of unsettled calls. */
  index = -1;
  /** The remaining fields belong to `CallQueue`. */
  link: KeyLink<Request> | undefined;
  /** The number of its keys that an earlier call still uses. */
  blockers = 0;
  /** The number of the `take` that last returned the call. */
  take = 0;
  list: CallList<Request> | undefined;
  previous: Call<Request> | undefined;
  next: Call<Request> | undefined;

  constructor(category: Category, scope: Scope, request: Request, caller: Caller) {
    this.category = category;
    this.scope = scope;
    this.request = request;
    this.caller = caller;
  }
}

/**
 * Whether two calls can be resent together after their responses were lost. Not so if the first is a read, which would
 * see the second, or if a full store may have rejected the first and accepted the second.
 */
export function canResendInOrder(first: Scope, second: Scope): boolean {
  return second.isRead || (!first.isRead && first.growth <= second.growth);
}

export function hasPrefixOf({ prefixes }: Scope, key: string): boolean {
  return prefixes.some((prefix) => key.startsWith(prefix));
}

/** A queue from which any call can be removed in constant time. A call is in at most one list. */
export class CallList<Request> {
  first: Call<Request> | undefined;
  #last: Call<Request> | undefined;

  push(call: Call<Request>): void {
    this.#insert(call, this.#last, undefined);
  }

  unshift(call: Call<Request>): void {
    this.#insert(call, undefined, this.first);
  }

  remove(call: Call<Request>): void {
    const { previous, next } = call;
    if (previous === undefined) this.first = next;
    else previous.next = next;
    if (next === undefined) this.#last = previous;
    else next.previous = previous;
    call.list = undefined;
    call.previous = undefined;
    call.next = undefined;
  }

  #insert(call: Call<Request>, previous?: Call<Request>, next?: Call<Request>): void {
    call.list = this;
    call.previous = previous;
    call.next = next;
    if (previous === undefined) this.first = call;
    else previous.next = call;
    if (next === undefined) this.#last = call;
    else next.previous = call;
  }
}
