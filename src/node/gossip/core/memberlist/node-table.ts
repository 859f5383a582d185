import { invariant } from '../../../../shared/invariant.ts';
import type { Random } from '../../../../shared/random.ts';
import type { Endpoint } from '../messages.ts';
import type { Suspicion } from './suspicion.ts';

export const limits = {
  /** Maximum number of known nodes, including dead ones. Further nodes are ignored. */
  nodesMax: 8192,
} as const;

/** A node as memberlist sees it (serf-wire §4). */
export interface NodeState {
  readonly name: string;
  endpoint: Endpoint;
  meta: Uint8Array;
  vsn: Uint8Array;
  incarnation: number;
  /** Change only through NodeTable.setStatus. */
  status: NodeStatus;
  changedAt: number;
  /**
   * When we last notified this node that it is considered dead, in response to an alive message with an old incarnation
   * number. Used to rate-limit those notifications (serf-wire §7.7).
   */
  staleAliveAnsweredAt: number;
}

export type NodeStatus =
  | { readonly type: 'alive' }
  | { readonly type: 'suspect'; readonly suspicion: Suspicion }
  | { readonly type: 'dead' }
  | { readonly type: 'left' };

/** All known nodes, including the local node, and their probe order. */
export class NodeTable {
  readonly self: NodeState;
  readonly #random: Random;
  readonly #byName = new Map<string, NodeState>();
  readonly #suspects = new Set<NodeState>();
  #probeOrder: NodeState[] = [];
  #probeIndex = 0;

  constructor(self: NodeState, random: Random) {
    this.self = self;
    this.#random = random;
    this.add(self);
  }

  /** The number of known nodes. Includes dead nodes, as memberlist's formulas do. */
  get size(): number {
    return this.#byName.size;
  }

  get isFull(): boolean {
    return this.size >= limits.nodesMax;
  }

  /** Whether all other nodes are dead or have left. */
  get isAlone(): boolean {
    for (const node of this.#byName.values()) {
      if (node !== this.self && !isGone(node)) return false;
    }
    return true;
  }

  get(name: string): NodeState | undefined {
    return this.#byName.get(name);
  }

  all(): Iterable<NodeState> {
    return this.#byName.values();
  }

  suspects(): ReadonlySet<NodeState> {
    return this.#suspects;
  }

  /**
   * Inserts the node at a random position in the probe order, so that peers do not all probe a new node at the same
   * time.
   */
  add(node: NodeState): void {
    invariant(!this.#byName.has(node.name), 'a node must not be added twice');
    this.#byName.set(node.name, node);
    this.#probeOrder.push(node);
    const last = this.#probeOrder.length - 1;
    swap(this.#probeOrder, Math.floor(this.#random() * (last + 1)), last);
  }

  setStatus(node: NodeState, status: NodeStatus, now: number): void {
    if (node.status.type !== status.type) node.changedAt = now;
    node.status = status;
    if (status.type === 'suspect') this.#suspects.add(node);
    else this.#suspects.delete(node);
  }

  /**
   * Returns the next node in the shuffled probe order (SWIM §4.3). After each full pass, reshuffles and removes nodes
   * that died or left before `goneBefore`.
   */
  nextToProbe(goneBefore: number): NodeState | undefined {
    for (let checked = this.#probeOrder.length; checked >= 0; checked -= 1) {
      if (this.#probeIndex >= this.#probeOrder.length) this.#wrapAround(goneBefore);
      const node = this.#probeOrder[this.#probeIndex];
      this.#probeIndex += 1;
      if (node !== undefined && node !== this.self && !isGone(node)) return node;
    }
    return undefined;
  }

  /** Picks up to `count` distinct random nodes, excluding the local node. */
  pick(count: number, isEligible: (node: NodeState) => boolean): NodeState[] {
    const eligible: NodeState[] = [];
    for (const node of this.#byName.values()) {
      if (node !== this.self && isEligible(node)) eligible.push(node);
    }
    const picked = Math.min(count, eligible.length);
    for (let at = 0; at < picked; at += 1) {
      swap(eligible, at, at + Math.floor(this.#random() * (eligible.length - at)));
    }
    return eligible.slice(0, picked);
  }

  #wrapAround(goneBefore: number): void {
    this.#probeIndex = 0;
    for (const node of this.#byName.values()) {
      if (node !== this.self && isGone(node) && node.changedAt < goneBefore) {
        this.#byName.delete(node.name);
      }
    }
    const order = [...this.#byName.values()];
    for (let at = order.length - 1; at > 0; at -= 1) {
      swap(order, at, Math.floor(this.#random() * (at + 1)));
    }
    this.#probeOrder = order;
  }
}

export function isGone({ status }: NodeState): boolean {
  return status.type === 'dead' || status.type === 'left';
}

function swap<T>(items: T[], a: number, b: number): void {
  const first = items[a];
  const second = items[b];
  invariant(first !== undefined && second !== undefined, 'both node indexes must be in range');
  items[a] = second;
  items[b] = first;
}
