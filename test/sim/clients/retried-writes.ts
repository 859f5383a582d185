import type { Command } from '../../../src/node/kv/commands/command.ts';
import type { Condition } from '../../../src/node/kv/commands/condition.ts';
import type { Answer, Call, Expected } from '../history.ts';
import type { Profile } from '../profile.ts';
import type { Rng } from '../rng.ts';
import { keyOf } from './answers.ts';
import { typeOf, unrecordedCommand } from './unrecorded-command.ts';

const limits = {
  /** Short enough that all keys expire soon after the last write, so the cluster is idle when the run ends. */
  ttlMsMax: 1500,
} as const;

/** Keys that only retrying clients use, for conditional sets and for sets that expire. */
const comparedKeys = ['c0', 'c1'] as const;
const expiringKeys = ['t0', 't1', 't2'] as const;

const nothing: Expected = { revision: 0, value: undefined };

/** A write and its history entry. `call` is undefined for writes that are not recorded in the history. */
interface RetriedWrite {
  readonly command: Command;
  readonly call: Call | undefined;
}

/** Chooses the next write of a retrying client. */
export class RetriedWrites {
  readonly #rng: Rng;
  readonly #profile: Profile;
  /** The last observed state of each compare-and-set key. */
  readonly #seen = new Map<string, Expected>();
  #leaseId: number | undefined;

  constructor(rng: Rng, profile: Profile) {
    this.#rng = rng;
    this.#profile = profile;
  }

  /** @param value must not be used by any other write */
  next(value: string): RetriedWrite {
    const rng = this.#rng;
    if (rng.chance(0.2)) return { command: unrecordedCommand(rng, value), call: undefined };
    if (rng.chance(0.4)) return this.#compareAndSet(rng.pick(comparedKeys), value);
    const bytes = Buffer.from(value, 'latin1');
    if (this.#profile.sessions.expiring && rng.chance(0.4)) {
      const key = rng.pick(expiringKeys);
      const command = {
        type: 'set',
        key: keyOf(key),
        value: bytes,
        ...this.#nextExpiry(),
      } as const;
      return { command, call: { type: 'set', key, value, ends: true } };
    }
    const number = rng.integer(0, this.#profile.workload.keys - 1);
    const key = `k${number}`;
    if (number % 2 === 1 && rng.chance(0.3)) {
      return { command: { type: 'delete', key: keyOf(key) }, call: { type: 'delete', key } };
    }
    const command = { type: 'set', key: keyOf(key), value: bytes, ...typeOf(value) } as const;
    return { command, call: { type: 'set', key, value } };
  }

  /** Records the key's observed state, for use in later conditions. */
  learn(call: Call, answer: Answer): void {
    if (call.type !== 'compareAndSet') return;
    const { key, value } = call;
    if (answer.type === 'set') this.#seen.set(key, { revision: answer.revision, value });
    if (answer.type !== 'conditionFailed') return;
    const { current } = answer;
    const expected = current && { revision: current.modRevision, value: current.value };
    this.#seen.set(key, expected ?? nothing);
  }

  nextLeaseMs(): number {
    return Math.round(this.#rng.magnitude(100, limits.ttlMsMax));
  }

  /** Records a granted lease, which some later writes will use. */
  granted(leaseId: number): void {
    this.#leaseId = leaseId;
  }

  #compareAndSet(key: string, value: string): RetriedWrite {
    const expected = this.#seen.get(key) ?? nothing;
    const { revision } = expected;
    const condition: Condition = revision === 0 ? { absent: true } : { revision };
    const bytes = Buffer.from(value, 'latin1');
    const command = { type: 'set', key: keyOf(key), value: bytes, condition } as const;
    return { command, call: { type: 'compareAndSet', key, value, expected } };
  }

  #nextExpiry(): { readonly leaseId: number } | { readonly ttlMs: number } {
    const leaseId = this.#rng.chance(0.3) ? this.#leaseId : undefined;
    if (leaseId !== undefined) return { leaseId };
    return { ttlMs: Math.round(this.#rng.magnitude(20, limits.ttlMsMax)) };
  }
}
