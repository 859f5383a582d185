import { firstWhere } from '../../../../shared/binary-search.ts';
import { invariant } from '../../../../shared/invariant.ts';
import { copyBytes } from '../endpoint.ts';

export interface Broadcast {
  /** Identifies the broadcast. Newer broadcasts have higher IDs. */
  readonly id: number;
  /** An encoded memberlist message. */
  readonly bytes: Uint8Array;
  /** The node this broadcast is about. A newer broadcast about the same node replaces it. */
  readonly about: string | undefined;
  transmits: number;
}

/**
 * A queue of messages to gossip. Each is transmitted a limited number of times, regardless of recipient (serf-wire
 * §4.4). Messages are ordered by fewest transmits, then longest, then newest.
 */
export class BroadcastQueue {
  /**
   * Queued broadcasts, indexed by how many times they have been transmitted. Each group is sorted in the order it will
   * be sent.
   */
  readonly #tiers: Broadcast[][] = [];
  readonly #byNode = new Map<string, Broadcast>();
  readonly #queued = new Set<number>();
  #nextId = 1;

  get length(): number {
    return this.#queued.size;
  }

  /** Whether the broadcast is still queued. ID 0 is never assigned. */
  has(id: number): boolean {
    return this.#queued.has(id);
  }

  /** Returns the ID of the queued broadcast about `node`, or 0. */
  idAbout(node: string): number {
    return this.#byNode.get(node)?.id ?? 0;
  }

  push(message: Uint8Array, about?: string): number {
    invariant(
      message.length > 0,
      'a broadcast must not be empty: that would crash memberlist 0.2.2 (serf-wire §7.3)',
    );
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
   * Selects as many messages as fit in one packet's `budget`, at `overhead` extra bytes each, and counts them as sent.
   */
  take({ budget, overhead, transmitsMax, countMax }: PacketBudget): Uint8Array[] {
    const taken: Broadcast[] = [];
    let free = budget;
    for (const tier of this.#tiers) {
      let at = firstFitting(tier, free - overhead);
      while (at < tier.length && taken.length < countMax) {
        const [broadcast] = tier.splice(at, 1);
        invariant(
          broadcast !== undefined,
          'the broadcast index must be within the bounds of its tier',
        );
        taken.push(broadcast);
        free -= broadcast.bytes.length + overhead;
        at = Math.max(at, firstFitting(tier, free - overhead));
      }
    }
    for (const broadcast of taken) this.#recordTransmit(broadcast, transmitsMax);
    return taken.map(({ bytes }) => bytes);
  }

  /** Drops the most-transmitted messages until `countMax` remain. Returns the number dropped. */
  prune(countMax: number): number {
    let dropped = 0;
    for (let transmits = this.#tiers.length - 1; this.length > countMax; transmits -= 1) {
      const tier = this.#tiers[transmits];
      invariant(tier !== undefined, 'every queued broadcast must belong to a tier');
      for (const broadcast of tier.splice(Math.max(0, tier.length - (this.length - countMax)))) {
        this.#forget(broadcast);
        dropped += 1;
      }
    }
    return dropped;
  }

  #recordTransmit(broadcast: Broadcast, transmitsMax: number): void {
    broadcast.transmits += 1;
    if (broadcast.transmits >= transmitsMax) this.#forget(broadcast);
    else this.#insert(broadcast);
  }

  #insert(broadcast: Broadcast): void {
    while (this.#tiers.length <= broadcast.transmits) this.#tiers.push([]);
    const tier = this.#tiers[broadcast.transmits];
    invariant(tier !== undefined, 'a tier must exist for every transmit count');
    tier.splice(findPosition(tier, broadcast), 0, broadcast);
  }

  #remove(broadcast: Broadcast): void {
    const tier = this.#tiers[broadcast.transmits] ?? [];
    const at = findPosition(tier, broadcast);
    invariant(
      tier[at] === broadcast,
      'a queued broadcast must be in the tier for its transmit count',
    );
    tier.splice(at, 1);
    this.#forget(broadcast);
  }

  #forget(broadcast: Broadcast): void {
    this.#queued.delete(broadcast.id);
    const { about } = broadcast;
    if (about !== undefined && this.#byNode.get(about) === broadcast) this.#byNode.delete(about);
  }
}

export interface PacketBudget {
  readonly budget: number;
  readonly overhead: number;
  readonly transmitsMax: number;
  readonly countMax: number;
}

/** Returns the index of the tier's first broadcast of at most `length` bytes. */
function firstFitting(tier: readonly Broadcast[], length: number): number {
  return firstWhere(tier, ({ bytes }) => bytes.length <= length);
}

function findPosition(tier: readonly Broadcast[], { id, bytes }: Broadcast): number {
  return firstWhere(tier, (other) => {
    if (other.bytes.length !== bytes.length) return other.bytes.length < bytes.length;
    return other.id <= id;
  });
}
