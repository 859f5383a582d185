import { ChurningMap } from '../../shared/churning-map.ts';

const limits = {
  /**
   * Maximum number of jobs held in per-key queues ("lanes"). Further jobs wait in a shared overflow queue, because
   * creating a lane uses more memory than the job itself.
   */
  sortedMax: 8192,
  /** Minimum number of removed jobs before a queue is compacted. */
  removedMin: 256,
  /** Minimum number of empty slots at the front of a Fifo before it is compacted. */
  staleMin: 256,
} as const;

export interface QueuedJob {
  readonly key: string;
  readonly bytes: number;
  readonly isRead: boolean;
  /** Where the job is waiting: in its key's queue (`lane`) or in the shared overflow queue (`unsorted`). */
  queued: 'lane' | 'unsorted' | undefined;
  /** Sequence number assigned by the queue. */
  order: number;
}

type Sending = 'in order' | 'separately';

/** The queue of jobs for one key. */
interface Lane<Job> {
  readonly key: string;
  /** The key's jobs, in order. Includes removed jobs, which are skipped when dequeued. */
  readonly jobs: Fifo<Job>;
  /** The number of entries in `jobs` that have not been removed. */
  waiting: number;
  /** The number of jobs in flight. Later jobs wait until all of them finish. */
  busy: number;
}

/**
 * A job queue that preserves per-key order. Several jobs for a key can be dispatched together, and later jobs wait
 * until all of them finish. A write is never dispatched with an earlier read, which would see the write if it had to be
 * retried. Keys are served round-robin, at a constant cost per job.
 */
export class KeyQueue<Job extends QueuedJob> {
  readonly #lanes = new ChurningMap<string, Lane<Job>>();
  /**
   * Per-key queues that are ready to dispatch: they have waiting jobs and none in flight. May also contain queues whose
   * jobs were all removed.
   */
  readonly #readyLanes = new Fifo<Lane<Job>>();
  #emptyLanes = 0;
  /** The number of jobs waiting in per-key queues. */
  #sorted = 0;
  /** Overflow queue for jobs that arrived while the per-key queues were at capacity. May contain removed jobs. */
  readonly #unsorted = new Fifo<Job>();
  #removedUnsorted = 0;
  #pushed = 0;

  /** The number of waiting jobs. */
  get size(): number {
    return this.#sorted + this.#unsorted.size - this.#removedUnsorted;
  }

  push(job: Job): void {
    this.#pushed += 1;
    job.order = this.#pushed;
    if (this.#sorted < limits.sortedMax && this.#unsorted.size === 0) this.#sort(job);
    else {
      job.queued = 'unsorted';
      this.#unsorted.push(job);
    }
  }

  /**
   * Dequeues up to `jobsMax` jobs, stopping once their total size reaches `bytesMax`. The jobs count as in flight until
   * `done` is called. `separately` is for jobs that travel as calls of their own and can overtake each other: of one
   * key's jobs, it takes several only if they are reads.
   */
  take(jobsMax: number, bytesMax: number, sent: Sending = 'in order'): Job[] {
    const taken: Job[] = [];
    let bytes = 0;
    const hasCapacity = (): boolean => taken.length < jobsMax && bytes < bytesMax;
    while (hasCapacity()) {
      const lane = this.#readyLanes.shift();
      if (lane === undefined) break;
      if (lane.waiting === 0) this.#emptyLanes -= 1;
      while (lane.waiting > 0 && hasCapacity()) {
        const job = dispatchNext(lane, taken.at(-1), sent);
        if (job === undefined) break;
        bytes += job.bytes;
        taken.push(job);
      }
    }
    this.#sorted -= taken.length;
    this.#sortMore();
    return taken;
  }

  /** Marks an in-flight job as finished. */
  done({ key }: Job): void {
    const lane = this.#laneOf(key);
    lane.busy -= 1;
    if (lane.busy > 0) return;
    if (lane.waiting > 0) this.#readyLanes.push(lane);
    else this.#lanes.delete(key);
  }

  /** Requeues in-flight jobs in their original order. */
  requeue(jobs: readonly Job[]): void {
    for (const job of [...jobs].reverse()) {
      const lane = this.#laneOf(job.key);
      job.queued = 'lane';
      lane.jobs.insert(job, ({ order }) => order < job.order);
      lane.waiting += 1;
      lane.busy -= 1;
      if (lane.busy === 0) this.#readyLanes.unshift(lane);
    }
    this.#sorted += jobs.length;
  }

  /** Whether an in-flight job has overtaken an earlier job on its key, which was requeued. */
  hasOvertaken({ key, order }: Job): boolean {
    return (this.#laneOf(key).jobs.first?.order ?? order) < order;
  }

  /**
   * Removes a waiting job.
   * @returns false if the job was not waiting.
   */
  remove(job: Job): boolean {
    const { queued } = job;
    job.queued = undefined;
    if (queued === 'lane') this.#removeSorted(job.key);
    if (queued === 'unsorted') {
      this.#removedUnsorted += 1;
      if (shouldCompact(this.#removedUnsorted, this.#unsorted.size)) {
        this.#unsorted.keep((one) => one.queued !== undefined);
        this.#removedUnsorted = 0;
      }
    }
    return queued !== undefined;
  }

  #sort(job: Job): void {
    const lane = this.#laneOf(job.key);
    if (lane.waiting === 0 && lane.busy === 0) this.#readyLanes.push(lane);
    job.queued = 'lane';
    lane.jobs.push(job);
    lane.waiting += 1;
    this.#sorted += 1;
  }

  #sortMore(): void {
    while (this.#sorted < limits.sortedMax) {
      const job = this.#unsorted.shift();
      if (job === undefined) return;
      if (job.queued === undefined) this.#removedUnsorted -= 1;
      else this.#sort(job);
    }
  }

  #removeSorted(key: string): void {
    const lane = this.#laneOf(key);
    lane.waiting -= 1;
    this.#sorted -= 1;
    if (shouldCompact(lane.jobs.size - lane.waiting, lane.jobs.size)) {
      lane.jobs.keep(({ queued }) => queued !== undefined);
    }
    if (lane.waiting === 0 && lane.busy === 0) {
      this.#lanes.delete(key);
      this.#emptyLanes += 1;
      if (shouldCompact(this.#emptyLanes, this.#readyLanes.size)) {
        this.#readyLanes.keep(({ waiting }) => waiting > 0);
        this.#emptyLanes = 0;
      }
    }
    this.#sortMore();
  }

  #laneOf(key: string): Lane<Job> {
    const known = this.#lanes.get(key);
    if (known !== undefined) return known;
    const lane: Lane<Job> = { key, jobs: new Fifo<Job>(), waiting: 0, busy: 0 };
    this.#lanes.set(key, lane);
    return lane;
  }
}

/** Marks the lane's next job as in flight and returns it, unless it must wait for the job dispatched `last`. */
function dispatchNext<Job extends QueuedJob>(
  lane: Lane<Job>,
  last: Job | undefined,
  sent: Sending,
): Job | undefined {
  let job = lane.jobs.shift();
  while (job !== undefined && job.queued === undefined) job = lane.jobs.shift();
  if (job === undefined) return undefined;
  const mayFollow = last?.isRead ? job.isRead : sent === 'in order';
  if (lane.busy > 0 && !mayFollow) {
    lane.jobs.unshift(job);
    return undefined;
  }
  job.queued = undefined;
  lane.waiting -= 1;
  lane.busy += 1;
  return job;
}

/** Compacts only when more than half of the entries are removed, so removal is amortized O(1). */
function shouldCompact(removed: number, all: number): boolean {
  return removed > limits.removedMin && removed * 2 > all;
}

/** A queue with constant-time dequeue, unlike `Array.shift`, which moves all remaining items. */
class Fifo<Item> {
  #items: (Item | undefined)[] = [];
  #first = 0;

  get size(): number {
    return this.#items.length - this.#first;
  }

  get first(): Item | undefined {
    return this.#items[this.#first];
  }

  push(item: Item): void {
    this.#items.push(item);
  }

  unshift(item: Item): void {
    if (this.#first === 0) {
      const padding = this.#items.length + 1;
      this.#items = [...new Array<undefined>(padding), ...this.#items];
      this.#first = padding;
    }
    this.#first -= 1;
    this.#items[this.#first] = item;
  }

  /** Inserts `item` after the leading items that satisfy `comesBefore`. */
  insert(item: Item, comesBefore: (other: Item) => boolean): void {
    const earlier: Item[] = [];
    let next = this.shift();
    while (next !== undefined && comesBefore(next)) {
      earlier.push(next);
      next = this.shift();
    }
    if (next !== undefined) this.unshift(next);
    this.unshift(item);
    for (const one of earlier.reverse()) this.unshift(one);
  }

  shift(): Item | undefined {
    const item = this.#items[this.#first];
    if (this.size === 0) return undefined;
    this.#items[this.#first] = undefined;
    this.#first += 1;
    const isMostlyStale = this.#first > limits.staleMin && this.#first * 2 > this.#items.length;
    if (isMostlyStale) {
      this.#items = this.#items.slice(this.#first);
      this.#first = 0;
    }
    return item;
  }

  /** Filters the queue in place. */
  keep(predicate: (item: Item) => boolean): void {
    this.#items = this.#items
      .slice(this.#first)
      .filter((item) => item !== undefined && predicate(item));
    this.#first = 0;
  }
}
