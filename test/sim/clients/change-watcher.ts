import { mokv } from '../../../src/api/gen/messages.js';
import { MokvError } from '../../../src/shared/errors.ts';
import type { RunningProcess } from '../world.ts';
import type { ClientOptions } from './client.ts';
import { ServedWatch, type users } from './served-watch.ts';

const { Kind } = mokv.v1.WatchResponse;

const limits = {
  /** Mean time for the client to notice that its watch has closed and reconnect. */
  noticeMs: 100,
  /** Probability, on each poll, that the client switches servers for no reason. */
  leaveChance: 0.005,
  /** How many revisions in the past or future a watch may start. */
  pastRevisionsMax: 1000,
  futureRevisionsMax: 20,
  pauseMsMin: 100,
  /** Longer than the 30 s after which a node considers a reader stalled. */
  pauseMsMax: 60_000,
} as const;

/** Ranges over the other clients' keys. Most watchers use the same range so that they share a watch group. */
const ranges: readonly mokv.v1.IKeyRange[] = [
  ...Array.from({ length: 6 }, () => ({})),
  { prefix: 'k' },
  { prefix: 'x' },
  { start: 'k1', end: 'x/2' },
  { start: 'k0', end: 'k0\0' },
  { start: 'x/1001', end: 'x/1002' },
  { prefix: 'quiet' },
];

const never = Number.POSITIVE_INFINITY;
const fast = { unreadMax: Number.POSITIVE_INFINITY, readMeanMs: 0.3, pausesAfterMs: never };
const readers = [
  fast,
  fast,
  { unreadMax: 2, readMeanMs: 20, pausesAfterMs: never },
  { unreadMax: 1, readMeanMs: 0.3, pausesAfterMs: 1000 },
] as const;

/**
 * Watches a range, reading quickly, slowly or with long pauses. When the watch closes, resumes on a random server after
 * the last revision read. Starts over after COMPACTED.
 */
export class ChangeWatcher {
  readonly #options: ClientOptions;
  readonly #user: keyof typeof users;
  readonly #request: mokv.v1.IWatchRequest;
  /** The last fully received revision, or undefined until a watch has started. */
  #revision: number | undefined;
  #watch: ServedWatch | undefined;
  #last: { readonly node: string; wasTold: boolean } | undefined;

  constructor(options: ClientOptions) {
    this.#options = options;
    const { rng } = options;
    this.#user = rng.chance(0.2) ? 'limited' : 'root';
    this.#request = {
      range: rng.pick(ranges),
      keysOnly: rng.chance(0.1),
      previous: rng.chance(0.15),
      progressIntervalMs: rng.pick([100, 1000, 0]),
    };
  }

  /** Keeps a watch open until the run ends. */
  start(): void {
    const { world, rng, servers } = this.#options;
    world.scheduler.after(rng.exponential(limits.noticeMs), () => {
      if (this.#watch?.process.isAlive && !rng.chance(limits.leaveChance)) this.#watch.poll();
      else {
        this.#watch?.cancel();
        const { process } = rng.pick(servers());
        this.#watch = process && this.#open(process);
      }
      this.start();
    });
  }

  #open(process: RunningProcess): ServedWatch {
    const { world, rng } = this.#options;
    const { unreadMax, readMeanMs, pausesAfterMs } = rng.pick(readers);
    const request = new mokv.v1.WatchRequest({ ...this.#request, ...this.#start() });
    const { scheduler } = world;
    let readAtMs = 0;
    let pauseAtMs = scheduler.now + pausesAfterMs;
    /** Deliver server messages in order, and only while this watch is still the active one. */
    const arrive = (work: () => void): void => {
      readAtMs = Math.max(readAtMs, scheduler.now) + rng.exponential(readMeanMs);
      if (readAtMs >= pauseAtMs) {
        readAtMs += rng.magnitude(limits.pauseMsMin, limits.pauseMsMax);
        pauseAtMs = readAtMs + pausesAfterMs;
      }
      scheduler.after(readAtMs - scheduler.now, () => this.#watch === watch && work());
    };
    const watch: ServedWatch = new ServedWatch(this.#options, process, {
      user: this.#user,
      request,
      unreadMax,
      sent: (response, read) =>
        arrive(() => {
          this.#received(response, request, process.machine.id);
          read();
        }),
      ended: (error) => arrive(() => this.#ended(error)),
    });
    return watch;
  }

  #start(): mokv.v1.IWatchRequest {
    const { rng, watch } = this.#options;
    if (this.#revision !== undefined && rng.chance(0.8))
      return { fromRevision: this.#revision + 1 };
    this.#revision = undefined;
    this.#last = undefined;
    const { revision } = watch.committedLog.history;
    const past = revision - Math.floor(rng.magnitude(1, limits.pastRevisionsMax));
    const future = revision + rng.integer(1, limits.futureRevisionsMax);
    return rng.pick([
      { fromRevision: Math.max(past, 1) },
      { fromRevision: future },
      { initial: true },
      {},
    ]);
  }

  #received(
    { kind, revision, partial }: mokv.v1.WatchResponse,
    { initial }: mokv.v1.WatchRequest,
    node: string,
  ): void {
    const { marks } = this.#options.world;
    if (kind === Kind.CREATED) {
      const last = this.#last;
      if (last && last.node !== node)
        marks.hit(last.wasTold ? 'watcherMovedWhenTold' : 'watcherResumedElsewhere');
      this.#last = { node, wasTold: false };
    }
    const lacksKeys = kind === Kind.INITIAL || (kind === Kind.CREATED && initial);
    if (!lacksKeys) this.#revision = partial ? revision - 1 : revision;
  }

  #ended(error: Error): void {
    if (!(error instanceof MokvError)) throw error;
    if (error.code === 'COMPACTED') this.#revision = undefined;
    const last = this.#last;
    if (last && last.node === this.#watch?.process.machine.id)
      last.wasTold = error.metadata.reason === 'behind';
    this.#watch = undefined;
  }
}
