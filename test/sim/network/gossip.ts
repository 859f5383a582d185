import type { GossipDistortion } from '../faults/fault.ts';
import type { Rng } from '../rng.ts';
import type { RunningProcess, SimGossip, SimMachine, World } from '../world.ts';
import type { Pool } from './pool.ts';

const limits = {
  roundMs: 200,
  /** The chance that one round brings news of a reachable member. */
  newsChance: 0.5,
  /** A member that has been unreachable for this long is seen as failed. */
  suspicionMs: 3000,
} as const;

interface Participant {
  readonly process: RunningProcess;
  readonly pool: Pool;
}

/**
 * A model of the gossip pool. Each process has its own view, which is late, and which a fault can make stale or wrong.
 * News travels only over direct links, so views also disagree during a partial partition.
 */
export class Gossip implements SimGossip {
  readonly #worldOf: () => World;
  readonly #rng: Rng;
  /** The latest process of each machine, dead or alive. */
  readonly #pools = new Map<SimMachine, Participant>();
  readonly #distortions = new Map<SimMachine, { how: GossipDistortion; untilMs: number }>();

  constructor(worldOf: () => World, rng: Rng) {
    this.#worldOf = worldOf;
    this.#rng = rng;
  }

  join(process: RunningProcess, pool: Pool): void {
    const participant = { process, pool };
    this.#pools.set(process.machine, participant);
    this.#scheduleRound(participant);
  }

  distort(machine: SimMachine, how: GossipDistortion, forMs: number): void {
    this.#distortions.set(machine, { how, untilMs: this.#worldOf().scheduler.now + forMs });
  }

  heal(): void {
    this.#distortions.clear();
  }

  #scheduleRound(own: Participant): void {
    this.#worldOf().scheduler.after(this.#rng.between(0.5, 1.5) * limits.roundMs, () => {
      if (!own.process.isAlive) return;
      if (!own.process.isPaused) this.#runRound(own);
      this.#scheduleRound(own);
    });
  }

  #runRound(own: Participant): void {
    const { how, untilMs = 0 } = this.#distortions.get(own.process.machine) ?? {};
    const distortion = this.#worldOf().scheduler.now < untilMs ? how : undefined;
    if (distortion === 'alone') own.pool.seen.clear();
    if (distortion === 'alone' || distortion === 'frozen') return;
    for (const peer of this.#pools.values())
      if (peer !== own) this.#learn(own, peer, distortion === 'allFailed');
  }

  #learn({ process, pool }: Participant, peer: Participant, isSuspected: boolean): void {
    const { scheduler, network } = this.#worldOf();
    const { now } = scheduler;
    const member = peer.pool.own;
    const known = pool.seen.get(member.name);
    if (!isSuspected && network.canAsk(process.machine, peer.process)) {
      if (this.#rng.chance(limits.newsChance)) pool.seen.set(member.name, { member, at: now });
    } else if (
      known?.member.status === 'alive' &&
      (isSuspected || now - known.at >= limits.suspicionMs)
    )
      known.member = { ...known.member, status: 'failed' };
  }
}
