import { RateLimit } from '../http2/abuse-limits.ts';
import { type Access, type KeyTarget, targetId, targetOf } from './key-target.ts';
import type { Origin } from './origin.ts';

const limits = {
  slowMs: 100,
  /** The request and its response together. */
  largeBytes: 128 * 1024,
  /** Entries of each kind. They are kept apart, because a slow disk would push out the large requests that caused it. */
  entriesMax: 50,
  /** Under overload every request is slow, and recording them all would add to it. */
  slowPerSecondMax: 50,
} as const;

export interface RequestCost {
  readonly durationMs: number;
  /** The size of the request and its response. */
  readonly bytes: number;
  /** Called only if the request is recorded. */
  accessesOf(): readonly Access[] | undefined;
}

/** One client's slow or large requests for the same keys. */
export interface CostlyRequest {
  readonly origin: Origin;
  readonly method: string;
  /** Undefined if the method uses no keys. */
  readonly target: KeyTarget | undefined;
  readonly count: number;
  /** The maximum over those requests, like `bytes`. */
  readonly durationMs: number;
  readonly bytes: number;
  /** When the latest one ended, from `performance.now`. */
  readonly endedMs: number;
}

export function isCostly(durationMs: number, bytes: number): boolean {
  return durationMs >= limits.slowMs || bytes >= limits.largeBytes;
}

/** The latest slow or large requests. They are recorded even while nobody is looking, to explain a spike afterwards. */
export class CostlyRequests {
  readonly #slow = new Map<string, CostlyRequest>();
  readonly #large = new Map<string, CostlyRequest>();
  readonly #slowRate = new RateLimit(limits.slowPerSecondMax, limits.slowPerSecondMax);

  get entries(): readonly CostlyRequest[] {
    return [...this.#large.values(), ...this.#slow.values()];
  }

  add(
    { origin, method }: Pick<CostlyRequest, 'origin' | 'method'>,
    { durationMs, bytes, accessesOf }: RequestCost,
  ): void {
    const endedMs = performance.now();
    const isLarge = bytes >= limits.largeBytes;
    if (!isLarge && !this.#slowRate.take(endedMs)) return;
    const entries = isLarge ? this.#large : this.#slow;
    const accesses = accessesOf() ?? [];
    const access = accesses.find(({ writes }) => writes) ?? accesses[0];
    const target = access && targetOf(access);
    const id = `${origin.client}\n${target ? targetId(target) : method}`;
    const before = entries.get(id);
    entries.delete(id);
    entries.set(id, {
      origin,
      method,
      target,
      endedMs,
      count: (before?.count ?? 0) + 1,
      durationMs: Math.max(before?.durationMs ?? 0, durationMs),
      bytes: Math.max(before?.bytes ?? 0, bytes),
    });
    if (entries.size > limits.entriesMax) entries.delete(entries.keys().next().value ?? '');
  }
}
