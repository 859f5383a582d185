import { ChurningMap } from '../../../shared/churning-map.ts';
import {
  type Call,
  CallList,
  type Category,
  canResendInOrder,
  hasPrefixOf,
  type KeyLink,
} from './call.ts';

const limits = {
  /** How many calls are sorted by key. This bounds the cost of finding the keys in a range. */
  sortedMax: 8192,
} as const;

export interface Room {
  readonly calls: number;
  readonly bytes: number;
  /** Whether the server gets the calls in order. If not, only reads of a key are taken together. */
  readonly isOrdered: boolean;
}

/**
 * Orders the calls on each key. A call is ready once all earlier calls on its keys are done, and may also be taken
 * together with them, provided that they could be resent together.
 */
export class CallQueue<Request> {
  readonly #ready: Readonly<Record<Category, CallList<Request>>> = {
    operation: new CallList(),
    request: new CallList(),
    lease: new CallList(),
  };
  readonly #lastByKey = new ChurningMap<string, KeyLink<Request>>();
  readonly #ranges = new Set<Call<Request>>();
  readonly #unsorted = new CallList<Request>();
  #sorted = 0;
  #takes = 0;

  get hasReady(): boolean {
    const { operation, request, lease } = this.#ready;
    return (operation.first ?? request.first ?? lease.first) !== undefined;
  }

  /** The call that `take` would return first. */
  first(category: Category): Call<Request> | undefined {
    return this.#ready[category].first;
  }

  push(call: Call<Request>): void {
    // The newest goes first, so that not even a backlog of other leases delays a renewal that has just become due.
    if (call.category === 'lease') this.#ready.lease.unshift(call);
    else if (!hasKeys(call)) this.#ready[call.category].push(call);
    else if (this.#sorted < limits.sortedMax) this.#sort(call);
    else this.#unsorted.push(call);
  }

  /** Returns calls to send, which hold their keys until they are removed. The first may exceed `room.bytes`. */
  take(category: Category, room: Room): Call<Request>[] {
    const taken: Call<Request>[] = [];
    const followers: Call<Request>[] = [];
    this.#takes += 1;
    for (let bytes = 0; taken.length < room.calls && bytes < room.bytes;) {
      const call = followers.pop() ?? this.first(category);
      if (call === undefined) break;
      if (call.category !== category || !this.#mayTake(call, room.isOrdered)) continue;
      bytes += call.scope.bytes;
      if (bytes > room.bytes && taken.length > 0) break;
      call.list?.remove(call);
      call.take = this.#takes;
      taken.push(call);
      addFollowers(call, followers);
    }
    return taken;
  }

  /** Returns a taken call to its place. Calls that were taken together must be returned together, last first. */
  putBack(call: Call<Request>): void {
    if (call.blockers === 0) this.#ready[call.category].unshift(call);
  }

  /** Removes a call, whether it is waiting or was taken, and unblocks the later calls on its keys. */
  remove(call: Call<Request>): void {
    const wasSorted = hasKeys(call) && call.list !== this.#unsorted;
    call.list?.remove(call);
    if (!wasSorted) return;
    for (let { link } = call; link !== undefined; link = link.sibling) this.#unlink(link);
    call.link = undefined;
    if (call.scope.prefixes.length > 0) this.#ranges.delete(call);
    this.#sorted -= 1;
    const next = this.#unsorted.first;
    if (next === undefined) return;
    this.#unsorted.remove(next);
    this.#sort(next);
  }

  #mayTake(call: Call<Request>, isOrdered: boolean): boolean {
    if (call.state !== 'waiting' || call.take === this.#takes) return false;
    for (let { link } = call; link !== undefined; link = link.sibling) {
      const earlier = link.earlier?.call;
      if (earlier === undefined) continue;
      const mayFollow =
        canResendInOrder(earlier.scope, call.scope) && (isOrdered || earlier.scope.isRead);
      if (earlier.take !== this.#takes || !mayFollow) return false;
    }
    return true;
  }

  #sort(call: Call<Request>): void {
    const { scope } = call;
    this.#sorted += 1;
    for (const key of scope.keys) {
      // A range gets its place on a key when some call first uses that key.
      if (this.#ranges.size > 0 && !this.#lastByKey.has(key)) this.#linkRanges(key);
      this.#link(call, key);
    }
    if (scope.prefixes.length > 0) {
      for (const last of [...this.#lastByKey.values()]) {
        if (last.call !== call && hasPrefixOf(scope, last.key)) this.#link(call, last.key);
      }
      this.#ranges.add(call);
    }
    if (call.blockers === 0) this.#ready[call.category].push(call);
  }

  #linkRanges(key: string): void {
    for (const range of this.#ranges) if (hasPrefixOf(range.scope, key)) this.#link(range, key);
  }

  #link(call: Call<Request>, key: string): void {
    const earlier = this.#lastByKey.get(key);
    call.link = { key, call, sibling: call.link, earlier, later: undefined };
    this.#lastByKey.set(key, call.link);
    if (earlier === undefined) return;
    earlier.later = call.link;
    call.blockers += 1;
    call.list?.remove(call);
  }

  #unlink(link: KeyLink<Request>): void {
    const { key, earlier, later } = link;
    // Once in the old generation, a finished link would keep all later ones alive until a full collection.
    link.later = undefined;
    if (earlier !== undefined) earlier.later = later;
    if (later === undefined) {
      if (earlier === undefined) this.#lastByKey.delete(key);
      else this.#lastByKey.set(key, earlier);
      return;
    }
    later.earlier = earlier;
    if (earlier !== undefined) return;
    const { call } = later;
    call.blockers -= 1;
    if (call.blockers === 0 && call.state === 'waiting') this.#ready[call.category].push(call);
  }
}

function hasKeys({ scope }: Call<unknown>): boolean {
  return scope.keys.length > 0 || scope.prefixes.length > 0;
}

function addFollowers<Request>(call: Call<Request>, followers: Call<Request>[]): void {
  for (let { link } = call; link !== undefined; link = link.sibling) {
    if (link.later !== undefined && link.later.call !== followers.at(-1))
      followers.push(link.later.call);
  }
}
