import type { Member } from '../../../src/node/gossip/core/output.ts';
import { poolMember } from '../../support/raft/leader-status.ts';
import type { GossipDistortion } from '../faults/fault.ts';
import type { Rng } from '../rng.ts';
import type { RunningProcess, SimMachine, World } from '../world.ts';

const limits = {
  roundMs: 200,
  /** The chance that one round brings news of a reachable member. */
  newsChance: 0.5,
  /** A member that has been unreachable for this long is seen as failed. */
  suspicionMs: 3000,
} as const;

/**
 * A model of the gossip pool. Each process has its own view, which is late, and which a fault can make stale or wrong.
 * News travels only over direct links, so views also disagree during a partial partition.
 */
export class Gossip {
  readonly #worldOf: () => World;
  readonly #rng: Rng;
  /** The latest process of each machine, dead or alive. */
  readonly #pools = new Map<SimMachine, Pool>();
  readonly #distortions = new Map<SimMachine, { how: GossipDistortion; untilMs: number }>();

  constructor(worldOf: () => World, rng: Rng) {
    this.#worldOf = worldOf;
    this.#rng = rng;
  }

  join(process: RunningProcess, tags: ReadonlyMap<string, string>): Pool {
    const pool = new Pool(process, tags);
    this.#pools.set(process.machine, pool);
    this.#scheduleRound(pool);
    return pool;
  }

  distort(machine: SimMachine, how: GossipDistortion, forMs: number): void {
    this.#distortions.set(machine, { how, untilMs: this.#worldOf().scheduler.now + forMs });
  }

  heal(): void {
    this.#distortions.clear();
  }

  #scheduleRound(pool: Pool): void {
    this.#worldOf().scheduler.after(this.#rng.between(0.5, 1.5) * limits.roundMs, () => {
      if (!pool.process.isAlive) return;
      if (!pool.process.isPaused) this.#runRound(pool);
      this.#scheduleRound(pool);
    });
  }

  #runRound(pool: Pool): void {
    const { now } = this.#worldOf().scheduler;
    const distortion = this.#distortions.get(pool.process.machine);
    const how = distortion !== undefined && now < distortion.untilMs ? distortion.how : undefined;
    if (how === 'frozen') return;
    if (how === 'alone') {
      pool.seen.clear();
      return;
    }
    for (const peer of this.#pools.values()) {
      if (peer === pool) continue;
      const { name } = peer.own;
      const known = pool.seen.get(name);
      if (how === undefined && this.#reaches(pool.process, peer.process)) {
        if (this.#rng.chance(limits.newsChance)) pool.seen.set(name, { member: peer.own, at: now });
      } else if (known?.member.status === 'alive') {
        if (how === 'allFailed' || now - known.at >= limits.suspicionMs)
          known.member = { ...known.member, status: 'failed' };
      }
    }
  }

  #reaches({ machine: { number: from } }: RunningProcess, peer: RunningProcess): boolean {
    const { links } = this.#worldOf().network;
    const to = peer.machine.number;
    return peer.isAlive && !peer.isPaused && links.passes(from, to, 1) && links.passes(to, from, 1);
  }
}

/** One process's side of the pool, with the part of `GossipNode` that the membership code uses. */
export class Pool {
  readonly process: RunningProcess;
  readonly seen = new Map<string, { member: Member; readonly at: number }>();
  own: Member;
  readonly #singleTags = new Map<string, string>();

  constructor(process: RunningProcess, tags: ReadonlyMap<string, string>) {
    this.process = process;
    this.own = { ...poolMember(process.machine.id, {}), tags };
  }

  members(): readonly Member[] {
    return [this.own, ...[...this.seen.values()].map(({ member }) => member)];
  }

  setTags(tags: ReadonlyMap<string, string>): void {
    this.own = { ...this.own, tags: new Map([...tags, ...this.#singleTags]) };
  }

  setTag(name: string, value: string): void {
    if (this.#singleTags.get(name) === value) return;
    this.#singleTags.set(name, value);
    this.setTags(this.own.tags);
  }

  leave(): void {
    this.own = { ...this.own, status: 'left' };
  }
}
