import type { KvClient } from '../../../src/client/kv-client.ts';
import { type HeldLock, lock, tryLock } from '../../../src/client/locks/lock.ts';
import { onAbort } from '../../../src/shared/async/abort.ts';
import { within } from '../../../src/shared/async/within.ts';
import { MokvError, messageOf } from '../../../src/shared/errors.ts';
import { Host, type Sleep } from './host.ts';
import { ModelClient } from './model-client.ts';
import type { World } from './world.ts';

/** The longest time from waking up until the lease is checked, as the manual states it, plus a late timer. */
const checkMs = 255;

/** A program that takes the lock again and again, and checks what happens to it. */
export class Contender {
  readonly name: string;
  readonly host: Host;
  readonly client: ModelClient;
  isDone = false;
  onAcquired: () => void = () => undefined;
  readonly #world: World;
  /** The lock, until the abort event of `lost`. Reading `lost` all the time would hide a late timer. */
  #held: HeldLock | undefined;
  /** Where this turn's leases start in `client.leases`. */
  #firstLease = 0;
  /** The lease that an operator revoked, or whose key was deleted. */
  #evicted: { readonly id: number; readonly atMs: number } | undefined;
  #check: () => void = () => undefined;
  #faults = 0;
  #sleeps = 0;
  #disturbedMs = Number.NEGATIVE_INFINITY;
  #steppedMs = Number.NEGATIVE_INFINITY;
  #offset = { direction: 'back', untilMs: 0 };
  #checkedAtMs = 0;
  #readsUntilMs = 0;
  /** When the machine woke from a freeze, until a renewal sent after that has ended. */
  #thawedMs: number | undefined;

  constructor(world: World, name: string) {
    const { scheduler, rng, latencyMs } = world;
    this.#world = world;
    this.name = name;
    this.host = new Host(scheduler, rng);
    const timeoutMs = rng.magnitude(latencyMs + 200, 120_000);
    this.client = new ModelClient(world, this.host, name, timeoutMs);
    this.client.onGrant = () => this.#checkRequeue();
    this.client.onRenewalEnded = (sentMs) => {
      if (this.#thawedMs === undefined) return;
      this.#checkedAtMs = scheduler.now + checkMs;
      if (sentMs >= this.#thawedMs) this.#thawedMs = undefined;
    };
  }

  /** Whether the program is running and believes that it holds the lock, without one of the manual's excuses. */
  get claimsLock(): boolean {
    const { now } = this.#world.scheduler;
    if (now < this.#readsUntilMs && !this.host.isAsleep)
      this.host.run(() => this.#held?.lost.aborted);
    if (this.#held === undefined || this.#isEvicted || this.#isRolledBack) return false;
    const isChecking =
      now < this.#checkedAtMs || (this.#thawedMs !== undefined && this.client.renewals > 0);
    return !this.host.isAsleep && !isChecking;
  }

  /** Whether the program believes that it holds the lock, although its client has had proof of a rollback. */
  get ignoresRollback(): boolean {
    return this.#held !== undefined && this.client.witness.isKnownLost(this.#lease ?? 0);
  }

  start(isStopping: () => boolean, check: () => void): void {
    this.#check = check;
    const loop = async (): Promise<void> => {
      while (!isStopping()) await this.#takeTurn();
      this.isDone = true;
    };
    this.host.run(() => this.#world.scheduler.follow(loop()));
  }

  /** Marks the network or the cluster as unhealthy. Returns a function to call when that ends. */
  disturb(): () => void {
    this.#faults += 1;
    return () => {
      this.#faults -= 1;
      this.#disturbedMs = this.#world.scheduler.now;
    };
  }

  sleep(how: Sleep, ms: number): void {
    if (this.host.isAsleep || (how === 'freeze' && !this.#mayOffset('forward', ms))) return;
    this.#sleeps += 1;
    const end = this.disturb();
    this.host.sleep(how, ms, () => {
      const { now } = this.#world.scheduler;
      if (how === 'freeze') this.#thawedMs = now;
      // A program that reads `lost` needs no time to notice, if its clocks have counted the sleep.
      if (this.#thawedMs === undefined && this.#world.rng.chance(0.5))
        this.#readsUntilMs = now + checkMs;
      else this.#checkedAtMs = now + checkMs;
      end();
      this.#check();
    });
  }

  stepClock(ms: number): void {
    if (ms < 0 && !this.#mayOffset('back', 0)) return;
    this.host.clock.jump(ms);
    this.#steppedMs = this.#world.scheduler.now;
  }

  evict(how: 'revoke' | 'deleteKey'): void {
    const { cluster, scheduler } = this.#world;
    const id = this.#lease;
    const lease = id !== undefined && cluster.has(id) ? cluster.leases.get(id) : undefined;
    if (id === undefined || lease?.owner !== this.name) return;
    this.#evicted = { id, atMs: scheduler.now };
    if (how === 'revoke') cluster.revoke(id);
    else delete lease.key;
  }

  /** Keeps freezes and steps back a TTL apart. Together they can leave no trace on any clock, so nothing can help. */
  #mayOffset(direction: 'forward' | 'back', forMs: number): boolean {
    const { scheduler, ttlMs } = this.#world;
    if (direction !== this.#offset.direction && scheduler.now < this.#offset.untilMs) return false;
    this.#offset = { direction, untilMs: scheduler.now + forMs + ttlMs };
    return true;
  }

  get #lease(): number | undefined {
    return this.client.leases.slice(this.#firstLease).at(-1);
  }

  get #isEvicted(): boolean {
    return this.#evicted !== undefined && this.#evicted.id === this.#lease;
  }

  /** Whether a rollback has affected this turn's lease, so that the server's promises about it are void. */
  get #isRolledBack(): boolean {
    const { witness } = this.client;
    const id = this.#lease ?? 0;
    return witness.isRolledBack(id) || witness.isKnownLost(id) || this.#world.sharedLeases.has(id);
  }

  /** Whether the cluster and the network have been healthy for long enough that every renewal since went well. */
  get #isHealthy(): boolean {
    const { scheduler, ttlMs } = this.#world;
    return this.#faults === 0 && scheduler.now - this.#disturbedMs > 1.5 * ttlMs;
  }

  async #takeTurn(): Promise<void> {
    const { rng, ttlMs, note, fail } = this.#world;
    await within(rng.exponential(this.#world.idleMs));
    this.#firstLease = this.client.leases.length;
    await using held = await this.#acquire();
    if (held === undefined) return;
    this.#held = held;
    using _ = onAbort(held.lost, () => {
      this.#held = undefined;
    });
    this.#thawedMs = undefined;
    note(this.name, 'acquired', held.key);
    const isValid = this.#world.cluster.has(this.#lease ?? 0) && !held.lost.aborted;
    if (!isValid && !this.#isEvicted && !this.#isRolledBack)
      fail('L3', `${this.name} took the lock without a valid lease`);
    this.#check();
    this.onAcquired();
    await within(rng.magnitude(10, 5 * ttlMs), held.lost);
    this.#held = undefined;
    if (!held.lost.aborted) return note(this.name, 'released');
    const reason = messageOf(held.lost.reason);
    note(this.name, 'lost', reason);
    if (this.#isHealthy && !this.#isEvicted && !this.#isRolledBack)
      fail('L2', `${this.name} lost the lock in a healthy cluster: ${reason}`);
  }

  async #acquire(): Promise<HeldLock | undefined> {
    const { rng, ttlMs, note, fail } = this.#world;
    if (rng.chance(0.15)) return this.#try();
    const timeoutMs = rng.chance(0.2) ? rng.magnitude(100, 10 * ttlMs) : undefined;
    const perfDeadline = performance.now() + (timeoutMs ?? Number.POSITIVE_INFINITY);
    const limit =
      timeoutMs && rng.chance(0.5) ? { deadline: Date.now() + timeoutMs } : { timeoutMs };
    try {
      return await lock(this.client as unknown as KvClient, 'job', { ttlMs, ...limit });
    } catch (error) {
      if (!(error instanceof MokvError)) throw error;
      note(this.name, 'gave up', error.message);
      const mayGiveUp = this.#lease === undefined || this.#isEvicted || this.#isRolledBack;
      if (!mayGiveUp && performance.now() < perfDeadline - 1)
        fail('L3', `${this.name} stopped waiting: ${error.message}`);
      return undefined;
    }
  }

  async #try(): Promise<HeldLock | undefined> {
    const { cluster, ttlMs, note, fail } = this.#world;
    // At most three reads, the grant, the write and two renewals, and then a revocation of up to 2 s.
    const sleeps = this.#sleeps;
    const overdue = (): void => {
      if (sleeps === this.#sleeps) fail('L3', `${this.name} is waiting in tryLock`);
    };
    const limit = setTimeout(overdue, 7 * this.client.timeoutMs + 2100);
    const [revision, wasEmpty] = [cluster.revision, cluster.keys.length === 0];
    try {
      const held = await tryLock(this.client as unknown as KvClient, 'job', { ttlMs });
      if (held === undefined) note(this.name, 'found it held');
      if (!held && wasEmpty && cluster.revision === revision && cluster.rollbacks === 0)
        fail('L3', `${this.name} was told that a free lock is held`);
      return held;
    } catch (error) {
      if (!(error instanceof MokvError)) throw error;
      note(this.name, 'gave up', error.message);
      return undefined;
    } finally {
      clearTimeout(limit);
    }
  }

  #checkRequeue(): void {
    const { cluster, scheduler, ttlMs, note, fail } = this.#world;
    const id = this.#lease;
    if (id === undefined) return;
    note(this.name, 'queued again');
    if (this.#isRolledBack) return;
    if (cluster.has(id)) fail('L3', `${this.name} gave up its place, although its lease exists`);
    const hasDoubt =
      scheduler.now - Math.max(this.#steppedMs, this.client.timedOutMs) < 1.5 * ttlMs;
    const isRecent = scheduler.now - (this.#evicted?.atMs ?? 0) < ttlMs;
    if (this.#isEvicted && isRecent && this.#isHealthy && !hasDoubt)
      fail('L3', `${this.name} queued again after its lease was revoked`);
  }
}
