import { ChurningMap } from '../../shared/churning-map.ts';

const limits = {
  /** How many jobs are sorted into lanes. The others wait unsorted, because a lane takes more memory than a job. */
  sortedMax: 8192,
  /** How many removed jobs stay in a queue before they are cleared out. */
  removedMin: 256,
  /** Empty places at the start of a Fifo, before it is copied without them. */
  staleMin: 256,
} as const;

export interface QueuedJob {
  readonly key: string;
  readonly bytes: number;
  /** Where the queue has the job: in the lane of its key, or among the unsorted ones. */
  queued: 'lane' | 'unsorted' | undefined;
  /** Set by the queue: grows from one job to the next. */
  turn: number;
}

/** The jobs of one key. */
interface Lane<Job> {
  readonly key: string;
  /** With jobs that were removed: they are skipped in their turn. */
  readonly jobs: Fifo<Job>;
  /** How many of `jobs` were not removed. */
  waiting: number;
  /** How many jobs are under way. The next ones wait until all of these are done. */
  busy: number;
}

/**
 * Keeps jobs in order for each key. Several jobs of a key may be under way together; those that came later wait until
 * all of them are done. Keys take turns. The cost of a job does not grow with their number.
 */
export class KeyQueue<Job extends QueuedJob> {
  readonly #lanes = new ChurningMap<string, Lane<Job>>();
  /** Each lane that has waiting jobs and none under way, and some lanes whose jobs were all removed. */
  readonly #turns = new Fifo<Lane<Job>>();
  #emptyTurns = 0;
  /** How many jobs wait in lanes. */
  #sorted = 0;
  /** Jobs that came when enough were sorted, with some that were removed. */
  readonly #unsorted = new Fifo<Job>();
  #removedUnsorted = 0;
  #pushed = 0;

  /** How many jobs are not under way. */
  get size(): number {
    return this.#sorted + this.#unsorted.size - this.#removedUnsorted;
  }

  push(job: Job): void {
    this.#pushed += 1;
    job.turn = this.#pushed;
    if (this.#sorted < limits.sortedMax && this.#unsorted.size === 0) this.#sort(job);
    else {
      job.queued = 'unsorted';
      this.#unsorted.push(job);
    }
  }

  /** Takes out at most `jobsMax` jobs, up to the one that reaches `bytesMax`. They count as under way until `done`. */
  take(jobsMax: number, bytesMax: number): Job[] {
    const taken: Job[] = [];
    let bytes = 0;
    const hasRoom = (): boolean => taken.length < jobsMax && bytes < bytesMax;
    while (hasRoom()) {
      const lane = this.#turns.shift();
      if (lane === undefined) break;
      if (lane.waiting === 0) this.#emptyTurns -= 1;
      while (lane.waiting > 0 && hasRoom()) {
        const job = lane.jobs.shift();
        if (job?.queued === undefined) continue;
        job.queued = undefined;
        lane.waiting -= 1;
        lane.busy += 1;
        bytes += job.bytes;
        taken.push(job);
      }
    }
    this.#sorted -= taken.length;
    this.#sortMore();
    return taken;
  }

  /** Notes that a job is no longer under way. */
  done({ key }: Job): void {
    const lane = this.#laneOf(key);
    lane.busy -= 1;
    if (lane.busy > 0) return;
    if (lane.waiting > 0) this.#turns.push(lane);
    else this.#lanes.delete(key);
  }

  /** Has jobs that were under way wait again, in their old order. */
  putBack(jobs: readonly Job[]): void {
    for (const job of [...jobs].reverse()) {
      const lane = this.#laneOf(job.key);
      job.queued = 'lane';
      lane.jobs.insert(job, ({ turn }) => turn < job.turn);
      lane.waiting += 1;
      lane.busy -= 1;
      if (lane.busy === 0) this.#turns.unshift(lane);
    }
    this.#sorted += jobs.length;
  }

  /** Removes a job that waits. @returns false when it does not wait. */
  remove(job: Job): boolean {
    const { queued } = job;
    job.queued = undefined;
    if (queued === 'lane') this.#removeSorted(job.key);
    if (queued === 'unsorted') {
      this.#removedUnsorted += 1;
      if (isWorthClearing(this.#removedUnsorted, this.#unsorted.size)) {
        this.#unsorted.keep((one) => one.queued !== undefined);
        this.#removedUnsorted = 0;
      }
    }
    return queued !== undefined;
  }

  #sort(job: Job): void {
    const lane = this.#laneOf(job.key);
    if (lane.waiting === 0 && lane.busy === 0) this.#turns.push(lane);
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
    if (isWorthClearing(lane.jobs.size - lane.waiting, lane.jobs.size)) {
      lane.jobs.keep(({ queued }) => queued !== undefined);
    }
    if (lane.waiting === 0 && lane.busy === 0) {
      this.#lanes.delete(key);
      this.#emptyTurns += 1;
      if (isWorthClearing(this.#emptyTurns, this.#turns.size)) {
        this.#turns.keep(({ waiting }) => waiting > 0);
        this.#emptyTurns = 0;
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

/** Clearing is so rare that it adds only a few steps to each removal. */
function isWorthClearing(removed: number, all: number): boolean {
  return removed > limits.removedMin && removed * 2 > all;
}

/** A queue whose first item is taken in constant time. An array would move all others. */
class Fifo<Item> {
  #items: (Item | undefined)[] = [];
  #first = 0;

  get size(): number {
    return this.#items.length - this.#first;
  }

  push(item: Item): void {
    this.#items.push(item);
  }

  unshift(item: Item): void {
    if (this.#first === 0) {
      const room = this.#items.length + 1;
      this.#items = [...new Array<undefined>(room), ...this.#items];
      this.#first = room;
    }
    this.#first -= 1;
    this.#items[this.#first] = item;
  }

  /** Puts it after the first ones for which `comesBefore` is true. */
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

  /** Removes what does not pass. */
  keep(passes: (item: Item) => boolean): void {
    this.#items = this.#items
      .slice(this.#first)
      .filter((item) => item !== undefined && passes(item));
    this.#first = 0;
  }
}
