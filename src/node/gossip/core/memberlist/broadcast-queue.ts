import { invariant } from '../../../../shared/invariant.ts';
import { copyBytes } from '../endpoint.ts';

export interface Broadcast {
  /** Each broadcast has a higher number than the one before. */
  readonly id: number;
  /** An encoded memberlist message. */
  readonly bytes: Uint8Array;
  /** The node that it is about. A newer broadcast about the same node replaces it. */
  readonly about: string | undefined;
  transmits: number;
}

/**
 * Messages for all nodes. Each one travels in a limited number of packets, whichever nodes these go to (serf-wire
 * §4.4). The messages that were sent least often go first, and among them the longest, then the newest.
 */
export class BroadcastQueue {
  /** Broadcasts with equal `transmits`, each list in sending order. */
  readonly #tiers: Broadcast[][] = [];
  readonly #byNode = new Map<string, Broadcast>();
  readonly #queued = new Set<number>();
  #nextId = 1;

  get length(): number {
    return this.#queued.size;
  }

  /** Whether this broadcast still has to be sent. 0 is the number of none. */
  has(id: number): boolean {
    return this.#queued.has(id);
  }

  /** The number of the broadcast about this node, or 0. */
  idAbout(node: string): number {
    return this.#byNode.get(node)?.id ?? 0;
  }

  push(message: Uint8Array, about?: string): number {
    invariant(message.length > 0, 'an empty message kills memberlist 0.2.2 (serf-wire §7.3)');
    const bytes = copyBytes(message);
    const broadcast: Broadcast = { id: this.#nextId, bytes, about, transmits: 0 };
    this.#nextId += 1;
    if (about !== undefined) {
      const replaced = this.#byNode.get(about);
      if (replaced !== undefined) this.#remove(replaced);
      this.#byNode.set(about, broadcast);
    }
    this.#insert(broadcast);
    this.#queued.add(broadcast.id);
    return broadcast.id;
  }

  /**
   * Takes the messages for one packet, which count as sent: as many as fit into `budget` with `overhead` bytes each.
   */
  take({ budget, overhead, transmitsMax, countMax }: Fill): Uint8Array[] {
    const taken: Broadcast[] = [];
    let free = budget;
    for (const tier of this.#tiers) {
      let at = firstFitting(tier, free - overhead);
      while (at < tier.length && taken.length < countMax) {
        const [broadcast] = tier.splice(at, 1);
        invariant(broadcast !== undefined, 'a broadcast within its tier');
        taken.push(broadcast);
        free -= broadcast.bytes.length + overhead;
        at = Math.max(at, firstFitting(tier, free - overhead));
      }
    }
    for (const broadcast of taken) this.#sent(broadcast, transmitsMax);
    return taken.map(({ bytes }) => bytes);
  }

  /** Drops the messages that were sent most often until `countMax` are left. Returns how many it has dropped. */
  prune(countMax: number): number {
    let dropped = 0;
    for (let transmits = this.#tiers.length - 1; this.length > countMax; transmits -= 1) {
      const tier = this.#tiers[transmits];
      invariant(tier !== undefined, 'every queued broadcast is in a tier');
      for (const broadcast of tier.splice(Math.max(0, tier.length - (this.length - countMax)))) {
        this.#forget(broadcast);
        dropped += 1;
      }
    }
    return dropped;
  }

  #sent(broadcast: Broadcast, transmitsMax: number): void {
    broadcast.transmits += 1;
    if (broadcast.transmits >= transmitsMax) this.#forget(broadcast);
    else this.#insert(broadcast);
  }

  #insert(broadcast: Broadcast): void {
    while (this.#tiers.length <= broadcast.transmits) this.#tiers.push([]);
    const tier = this.#tiers[broadcast.transmits];
    invariant(tier !== undefined, 'a tier for every number of transmits');
    tier.splice(placeOf(tier, broadcast), 0, broadcast);
  }

  #remove(broadcast: Broadcast): void {
    const tier = this.#tiers[broadcast.transmits] ?? [];
    const at = placeOf(tier, broadcast);
    invariant(tier[at] === broadcast, 'a queued broadcast is in its tier');
    tier.splice(at, 1);
    this.#forget(broadcast);
  }

  #forget(broadcast: Broadcast): void {
    this.#queued.delete(broadcast.id);
    const { about } = broadcast;
    if (about !== undefined && this.#byNode.get(about) === broadcast) this.#byNode.delete(about);
  }
}

export interface Fill {
  readonly budget: number;
  readonly overhead: number;
  readonly transmitsMax: number;
  readonly countMax: number;
}

/** The first in the tier that is not longer than `length`. */
function firstFitting(tier: readonly Broadcast[], length: number): number {
  return firstWhere(tier, ({ bytes }) => bytes.length <= length);
}

function placeOf(tier: readonly Broadcast[], { id, bytes }: Broadcast): number {
  return firstWhere(tier, (other) => {
    if (other.bytes.length !== bytes.length) return other.bytes.length < bytes.length;
    return other.id <= id;
  });
}

/** The predicate is false up to some place in the tier and true from there on. */
function firstWhere(tier: readonly Broadcast[], predicate: (item: Broadcast) => boolean): number {
  let low = 0;
  let high = tier.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    const item = tier[middle];
    invariant(item !== undefined, 'a place within the tier');
    if (predicate(item)) high = middle;
    else low = middle + 1;
  }
  return low;
}
