import { MokvError } from '../../../shared/errors.ts';
import { fleetCosts } from '../../memory/budget.ts';
import type { Claim } from './account.ts';

/**
 * Up to how many times the share each kind is let in. Watches are refused first, so that no number of them costs a
 * lease or locks an operator out.
 */
export const fleetLevels = { watch: 1, keepAlive: 33 / 32, connection: 17 / 16 } as const;

/** A call that lasts as long as its caller likes. Whatever waits for changes, such as a lock, counts as a watch. */
export type LastingKind = 'watch' | 'keepAlive';

/** Connections, lasting calls and watches. The limit of each alone would fill the share that they have together. */
export class FleetMemory {
  readonly #bytesMax: number;
  readonly #held: Claim;

  constructor(bytesMax: number, held: Claim) {
    this.#bytesMax = bytesMax;
    this.#held = held;
  }

  /** How many more connections fit. The listener refuses others. */
  get freeConnections(): number {
    const freeBytes = fleetLevels.connection * this.#bytesMax - this.#held.bytes;
    return Math.floor(freeBytes / fleetCosts.connectionBytes);
  }

  /** @throws RESOURCE_EXHAUSTED */
  checkRoom(kind: LastingKind): void {
    if (this.#held.bytes < fleetLevels[kind] * this.#bytesMax) return;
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
