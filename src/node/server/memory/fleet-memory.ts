import { MokvError } from '../../../shared/errors.ts';
import { clientCosts } from '../../memory/budget.ts';
import type { Claim } from './account.ts';

/**
 * Up to how many times the share each kind is let in. Watches are refused first, so that no number of them costs a
 * lease or locks an operator out.
 */
export const fleetLevels = { watch: 1, keepAlive: 33 / 32, connection: 17 / 16 } as const;

/** A call that lasts as long as its caller likes. Whatever waits for changes, such as a lock, counts as a watch. */
export type LastingKind = 'watch' | 'keepAlive';

/** Connections that yield their slot and their memory to other clients. */
export interface Evictable {
  readonly size: number;
  /** Those that were evicted, and still hold their memory for a moment. */
  readonly closing: number;
  /** Closes one of them, of this address if it is given. Returns false if none can be closed. */
  evictOne(address?: string): boolean;
}

/** Connections, lasting calls and watches. The limit of each alone would fill the share that they have together. */
export class FleetMemory {
  /** The unauthenticated connections. Undefined until the node serves clients. */
  evictable: Evictable | undefined;
  readonly #bytesMax: number;
  readonly #held: Claim;

  constructor(bytesMax: number, held: Claim) {
    this.#bytesMax = bytesMax;
    this.#held = held;
  }

  /** How many more connections fit. The listener refuses others. */
  get freeConnections(): number {
    const freeBytes = fleetLevels.connection * this.#bytesMax - this.#held.bytes;
    return Math.floor(freeBytes / clientCosts.connectionBytes);
  }

  /** Evictable connections do not count, and one is closed if the memory is full. @throws RESOURCE_EXHAUSTED */
  checkRoom(kind: LastingKind): void {
    const { size = 0, closing = 0 } = this.evictable ?? {};
    const evictableBytes = (size + closing) * clientCosts.connectionBytes;
    const fits = this.#held.bytes - evictableBytes < fleetLevels[kind] * this.#bytesMax;
    if (fits && (this.freeConnections + closing >= 0 || this.evictable?.evictOne())) return;
    throw new MokvError(
      'RESOURCE_EXHAUSTED',
      'connections, watches and keep-alives take all memory that this node has for them',
      { hint: 'close some, ask another server, or raise memory-max' },
    );
  }

  count(bytes: number): void {
    this.#held.resize(this.#held.bytes + bytes);
  }
}
