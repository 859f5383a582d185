import type { SimMachine, World } from '../world.ts';

/**
 * One direction of a stream. A blocked message is held until the link allows it, modeling TCP retransmission, and later
 * messages queue behind it.
 */
interface Direction {
  readonly from: SimMachine;
  readonly to: SimMachine;
  lastArrival: number;
  readonly held: Message[];
}

interface Message {
  readonly bytes: number;
  arrive(): void;
}

/**
 * A TCP connection between two machines. Bytes arrive in order or not at all, and the connection can stall without
 * either side noticing. Bytes in flight are still delivered after a close.
 */
export class Stream {
  readonly dialer: SimMachine;
  readonly acceptor: SimMachine;
  readonly #world: World;
  readonly #forward: Direction;
  readonly #back: Direction;
  readonly #onBroken: () => void;
  #isSilent = false;
  #isBroken = false;

  constructor(
    ends: { dialer: SimMachine; acceptor: SimMachine },
    world: World,
    onBroken: () => void,
  ) {
    this.dialer = ends.dialer;
    this.acceptor = ends.acceptor;
    this.#world = world;
    this.#onBroken = onBroken;
    const { now } = world.scheduler;
    this.#forward = { from: ends.dialer, to: ends.acceptor, lastArrival: now, held: [] };
    this.#back = { from: ends.acceptor, to: ends.dialer, lastArrival: now, held: [] };
  }

  get isBroken(): boolean {
    return this.#isBroken;
  }

  send(bytes: Buffer, arrive: (bytes: Buffer) => void): void {
    this.#transmit(this.#forward, bytes, arrive);
  }

  answer(bytes: Buffer, arrive: (bytes: Buffer) => void): void {
    this.#transmit(this.#back, bytes, arrive);
  }

  /** Delivers the dialer's close to the acceptor, after all earlier bytes. */
  notifyAcceptor(arrive: () => void): void {
    if (!this.#isSilent) this.#schedule(this.#forward, arrive);
  }

  /** Resets the connection. The dialer is notified once the link allows it. */
  reset(): void {
    if (this.#isBroken) return;
    this.#isBroken = true;
    if (this.#isSilent) return;
    this.#schedule(this.#back, this.#onBroken);
  }

  /** Resets the connection if it has silently stalled. */
  resetIfStalled(): void {
    if (!this.#isSilent) return;
    this.#isSilent = false;
    if (this.#isBroken) this.#schedule(this.#back, this.#onBroken);
    else this.reset();
  }

  /** Delivers held messages in order, as far as the link now allows. */
  resumeHeld(): void {
    for (const direction of [this.#forward, this.#back]) {
      const stuck = direction.held.findIndex(({ bytes }) => !this.#passes(direction, bytes));
      const passing = direction.held.splice(0, stuck === -1 ? direction.held.length : stuck);
      if (stuck !== -1) this.#world.network.hold(this);
      if (passing.length > 0) this.#world.marks.hit('heldMessagesAfterPartition');
      for (const { arrive } of passing) this.#world.scheduler.after(0, arrive);
    }
  }

  #transmit(direction: Direction, bytes: Buffer, arrive: (bytes: Buffer) => void): void {
    const { links } = this.#world.network;
    const { net } = this.#world.rng;
    const { breakChance, stallChance, truncateChance } = links.quality;
    if (this.#isBroken || this.#isSilent) return;
    if (breakChance > 0 && net.chance(breakChance)) {
      this.reset();
      return;
    }
    if (stallChance > 0 && net.chance(stallChance)) {
      this.#isSilent = true;
      return;
    }
    if (truncateChance > 0 && net.chance(truncateChance)) {
      this.#world.marks.hit('truncatedFrame');
      const part = bytes.subarray(0, net.integer(0, bytes.length - 1));
      this.#schedule(direction, () => arrive(part), part.length);
      this.reset();
      return;
    }
    this.#schedule(direction, () => arrive(bytes), bytes.length);
  }

  #schedule(direction: Direction, arrive: () => void, bytes = 0): void {
    const { scheduler, network } = this.#world;
    direction.lastArrival = Math.max(direction.lastArrival, scheduler.now + network.latencyMs());
    scheduler.after(direction.lastArrival - scheduler.now, () => {
      if (this.#isSilent) return;
      if (direction.held.length > 0 || !this.#passes(direction, bytes)) {
        if (direction.held.length === 0 && this.#passes(direction, 0))
          this.#world.marks.hit('largeMessageDropped');
        direction.held.push({ bytes, arrive });
        this.#world.network.hold(this);
      } else arrive();
    });
  }

  #passes({ from, to }: Direction, bytes: number): boolean {
    return this.#world.network.links.passes(from.number, to.number, bytes);
  }
}
