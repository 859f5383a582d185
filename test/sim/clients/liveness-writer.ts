import type { Wait } from '../checkers/liveness.ts';
import { unrecordedPrefix } from '../history.ts';
import { packetBytesMax } from '../network/links.ts';
import type { RunningProcess } from '../world.ts';
import { keyOf } from './answers.ts';
import type { ClientOptions } from './client.ts';

type LivenessWriterOptions = Pick<ClientOptions, 'rng' | 'world' | 'watch'>;

interface OpenWrite {
  readonly value: Buffer;
  readonly sinceMs: number;
  sentTo?: RunningProcess | undefined;
  mayBeThrottled: boolean;
}

/** Issues small and large writes one at a time, retrying each on the latest leader until it succeeds. */
export class LivenessWriter {
  successes = 0;
  /** The process that acknowledged the last write. */
  servedBy: RunningProcess | undefined;
  readonly #options: LivenessWriterOptions;
  #open: OpenWrite | undefined;
  readonly #finished: Wait[] = [];
  #successesMax: number;

  constructor(options: LivenessWriterOptions, successesMax = Number.POSITIVE_INFINITY) {
    this.#successesMax = successesMax;
    this.#options = options;
    this.#thinkThenWrite();
  }

  /** How long each write has taken, including the one in flight. */
  get waits(): readonly Wait[] {
    return this.#open ? [...this.#finished, this.#waitOf(this.#open)] : this.#finished;
  }

  stop(): void {
    this.#successesMax = 0;
  }

  /** Sends the pending write, unless the latest leader is already processing it. */
  retry(): void {
    const open = this.#open;
    const process = this.#options.watch.leaderOf();
    if (open === undefined || process === undefined || open.sentTo === process) return;
    open.sentTo = process;
    const isLarge = open.value.length === packetBytesMax;
    open.mayBeThrottled ||= isLarge && process.raft.logCapacity !== 'ample';
    // Use separate keys, because a small write never overtakes a throttled write to the same key.
    const key = keyOf(`${unrecordedPrefix}${isLarge ? '=' : '-'}`);
    const command = { type: 'set', key, value: open.value } as const;
    process.replica.propose(command, (error) => {
      if (this.#open !== open) return;
      if (error !== undefined) {
        if (open.sentTo === process) open.sentTo = undefined;
        return;
      }
      this.#finished.push(this.#waitOf(open));
      this.#open = undefined;
      this.successes += 1;
      this.servedBy = process;
      this.#thinkThenWrite();
    });
  }

  #waitOf({ sinceMs, mayBeThrottled }: OpenWrite): Wait {
    return { ms: this.#options.world.scheduler.now - sinceMs, mayBeThrottled };
  }

  #thinkThenWrite(): void {
    const { world, rng } = this.#options;
    const { scheduler, profile } = world;
    scheduler.after(rng.exponential(profile.settings.electionTimeoutMs / 2), () => {
      if (this.successes >= this.#successesMax) return;
      const value = Buffer.alloc(rng.chance(0.5) ? packetBytesMax : 10);
      this.#open = { value, sinceMs: scheduler.now, mayBeThrottled: false };
      this.retry();
    });
  }
}
