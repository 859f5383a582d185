import { setTimeout as delay } from 'node:timers/promises';
import type { Item } from '../../../src/client/kv-api.ts';
import type { KvClient } from '../../../src/client/kv-client.ts';
import { MokvError, messageOf } from '../../../src/shared/errors.ts';
import type { Random } from '../../../src/shared/random.ts';
import { until } from '../poll.ts';
import { type KeyCluster, statesMatch } from './key-cluster.ts';
import { KeyHistory, type Outcome } from './key-history.ts';

const settings = {
  clients: 4,
  registers: 6,
  counters: 2,
  ttlMs: 300,
  /** Longer than any fault, so that the lease expires only without keep-alives. */
  leaseMs: 30_000,
} as const;

export interface KeyLoadOptions {
  readonly random: Random;
  readonly callersPerClient: number;
  /** Timeout per call. */
  readonly timeoutMs: number;
  /** Delay between a caller's operations. Defaults to none. */
  readonly pauseMs?: number;
}

export interface KeyLoadReport {
  readonly outcomes: Readonly<Record<string, number>>;
  readonly reads: number;
  readonly changes: number;
  readonly counters: readonly string[];
  /** Violations of the store's guarantees. */
  readonly wrong: readonly string[];
}

/**
 * A mixed workload of reads, sets, deletes, compare-and-sets and counter increments with request IDs, including
 * expiring keys and a lease that is kept alive. Each caller has one call in flight.
 */
export class KeyLoad {
  readonly #cluster: KeyCluster;
  readonly #options: KeyLoadOptions;
  readonly #random: Random;
  readonly #history = new KeyHistory();
  readonly #outcomes: Record<string, number> = {};
  readonly #end = new AbortController();
  /** Per counter, the number of increments that were acknowledged and the number with an unknown outcome. */
  readonly #counted = new Map<string, { acknowledged: number; unknown: number }>();
  #running: Promise<void>[] = [];
  #failure: unknown;
  #values = 0;
  #reads = 0;
  #leaseId = 0;
  #keeping: Promise<void> | undefined;

  constructor(cluster: KeyCluster, options: KeyLoadOptions) {
    this.#cluster = cluster;
    this.#options = options;
    this.#random = options.random;
  }

  async start(): Promise<void> {
    const own = this.#cluster.client({ timeoutMs: 30_000 });
    const lease = await own.grantLease(settings.leaseMs);
    this.#leaseId = lease.id;
    this.#keeping = own.keepLeaseAlive(lease.id, this.#end.signal);
    // Avoid an unhandled rejection; `finish` awaits this promise.
    this.#keeping.catch(() => {});
    void this.#watch(own, lease.revision + 1);
    for (let index = 0; index < settings.clients; index += 1) {
      // Half of the clients use pipelining; the rest make one call per operation.
      const { callersPerClient, timeoutMs } = this.#options;
      const client = this.#cluster.client({ timeoutMs, pipeline: index % 2 === 0 });
      for (let caller = 0; caller < callersPerClient; caller += 1) {
        this.#running.push(this.#work(client));
      }
    }
  }

  /** The number of changes that the watch has delivered. */
  get changes(): number {
    return this.#history.changes;
  }

  async finish(): Promise<KeyLoadReport> {
    this.#end.abort();
    await Promise.all([...this.#running, this.#keeping]);
    const { wrong } = this.#history;
    const client = this.#cluster.client({ timeoutMs: 30_000 });
    await this.#checkContents(client);
    const last = await client.set('last', Buffer.from('last'));
    this.#history.attempted({
      key: 'last',
      value: 'last',
      expected: undefined,
      outcome: { type: 'applied', revision: last.revision },
    });
    await until('the watch', () => {
      if (this.#failure !== undefined) throw this.#failure;
      return this.#history.lastRevision >= last.revision || undefined;
    });
    const counters = await Promise.all(
      [...this.#counted].map(async ([key, { acknowledged, unknown }]) => {
        const value = numberIn(Buffer.from((await client.get(key)).value).toString());
        const text = `${key}: ${value}, acknowledged ${acknowledged}, unknown ${unknown}`;
        if (value < acknowledged || value > acknowledged + unknown) wrong.push(text);
        return text;
      }),
    );
    const states = await this.#cluster.states();
    if (!statesMatch(states)) wrong.push(`the nodes differ: ${JSON.stringify(states)}`);
    this.#history.check();
    return {
      outcomes: this.#outcomes,
      reads: this.#reads,
      changes: this.#history.changes,
      counters,
      wrong,
    };
  }

  /** Checks that every key has its last value, and that the lease has the keys that were written with it. */
  async #checkContents(client: KvClient): Promise<void> {
    const { floor } = this.#history;
    const { entries, revision } = await client.range({ prefix: 'r/' });
    const items = new Map(
      entries.flatMap((entry) => (entry.type === 'item' ? [[entry.key, entry]] : [])),
    );
    this.#history.recordResponse('the last range', floor, revision);
    for (let register = 0; register < settings.registers; register += 1) {
      const key = `r/${register}`;
      const item = items.get(key);
      const value = item && Buffer.from(item.value).toString();
      this.#history.recordRead({ key, revision, modRevision: item?.modRevision ?? 0, value });
    }
    const [lease] = await client.leases({ leaseId: this.#leaseId });
    const held = [...items.values()].filter(({ leaseId }) => leaseId === this.#leaseId);
    const keys = held.map(({ key }) => key).join();
    if (lease?.keys.toSorted().join() !== keys) {
      this.#history.wrong.push(`the lease has ${lease?.keys}, and ${keys} name it`);
    }
  }

  async #watch(client: KvClient, fromRevision: number): Promise<void> {
    try {
      for await (const message of client.watch({}, { fromRevision })) {
        if (message.type === 'changes') this.#history.changed(message.revision, message.events);
      }
    } catch (error) {
      this.#failure = error;
    }
  }

  async #work(client: KvClient): Promise<void> {
    const { pauseMs } = this.#options;
    while (!this.#end.signal.aborted) {
      // This delay only throttles the load; it is not used for synchronization.
      if (pauseMs !== undefined) await delay(pauseMs);
      await this.#operate(client);
    }
  }

  async #operate(client: KvClient): Promise<void> {
    const key = `r/${Math.floor(this.#random() * settings.registers)}`;
    const counter = Math.floor(this.#random() * settings.counters);
    const roll = this.#random();
    if (roll < 0.25) await this.#read(client, key);
    else if (roll < 0.4) await this.#write(client, key, {});
    else if (roll < 0.45) await this.#write(client, key, { leaseId: this.#leaseId });
    else if (roll < 0.5) await this.#write(client, key, { ttlMs: settings.ttlMs });
    else if (roll < 0.6) await this.#delete(client, key);
    else if (roll < 0.75) await this.#compareAndSet(client, key);
    else if (roll < 0.87) await this.#countByCondition(client, `c/${counter}`);
    else await this.#countByTransaction(client, `t/${counter}`);
  }

  async #read(client: KvClient, key: string): Promise<{ modRevision: number; value: string }> {
    const { floor } = this.#history;
    try {
      const read = await (this.#random() < 0.2 ? readRange(client, key) : readKey(client, key));
      if (read === undefined) return absent;
      const { revision, item } = read;
      const value = item && Buffer.from(item.value).toString();
      const modRevision = item?.modRevision ?? 0;
      this.#history.recordResponse(`read ${key}`, floor, revision);
      this.#history.recordRead({ key, revision, modRevision, value });
      this.#reads += 1;
      return { modRevision, value: value ?? absent.value };
    } catch (error) {
      this.#count('read', error);
      return absent;
    }
  }

  async #write(
    client: KvClient,
    key: string,
    { expected, value = this.#nextValue(), ...options }: WriteOptions,
  ): Promise<Outcome> {
    const condition = conditionOf(expected);
    return this.#attempt({ key, value, expected }, () =>
      client.set(key, Buffer.from(value), { condition, ...options }),
    );
  }

  async #delete(client: KvClient, key: string): Promise<void> {
    await this.#attempt({ key, value: undefined, expected: undefined }, async () => {
      const { revision, deleted } = await client.delete(key);
      return deleted ? { revision } : undefined;
    });
  }

  async #compareAndSet(client: KvClient, key: string): Promise<void> {
    const { modRevision } = await this.#read(client, key);
    await this.#write(client, key, { expected: modRevision });
  }

  async #countByCondition(client: KvClient, key: string): Promise<void> {
    const { modRevision, value } = await this.#read(client, key);
    const next = this.#nextValue(numberIn(value) + 1);
    const outcome = await this.#write(client, key, { expected: modRevision, value: next });
    const counted = this.#countsOf(key);
    if (outcome.type === 'applied') counted.acknowledged += 1;
    if (outcome.type === 'unknown') counted.unknown += 1;
  }

  /** Increments a counter in a transaction, retrying with the same request ID until the outcome is known. */
  async #countByTransaction(client: KvClient, key: string): Promise<void> {
    const { modRevision, value } = await this.#read(client, key);
    const next = this.#nextValue(numberIn(value) + 1);
    const attempt = { key, value: next, expected: modRevision };
    const requestId = { client: `counter ${next}`, sequence: 1 };
    const transaction = {
      compares: [{ key, relation: 'equal', target: { type: 'modRevision', number: modRevision } }],
      success: [{ type: 'set', key, value: Buffer.from(next) }],
      failure: [],
    } as const;
    const { floor } = this.#history;
    for (;;) {
      try {
        const { succeeded, revision } = await client.txn(transaction, { requestId });
        const outcome = succeeded
          ? ({ type: 'applied', revision } as const)
          : ({ type: 'refused' } as const);
        this.#history.attempted({ ...attempt, outcome });
        this.#history.recordResponse(`${key} = ${next}`, succeeded ? floor + 1 : 0, revision);
        if (succeeded) this.#countsOf(key).acknowledged += 1;
        this.#outcomes.txn = (this.#outcomes.txn ?? 0) + 1;
        return;
      } catch (error) {
        if (this.#count('txn', error) === 'CANCELLED') return;
      }
    }
  }

  async #attempt(
    what: { key: string; value: string | undefined; expected: number | undefined },
    call: () => Promise<{ readonly revision: number } | undefined>,
  ): Promise<Outcome> {
    const { floor } = this.#history;
    const outcome = await this.#outcomeOf(what.value === undefined ? 'delete' : 'set', call);
    if (outcome === undefined) return { type: 'refused' };
    this.#history.attempted({ ...what, outcome });
    if (outcome.type === 'applied') {
      this.#history.recordResponse(`${what.key} = ${what.value}`, floor + 1, outcome.revision);
    }
    return outcome;
  }

  /** Runs a write and classifies its outcome. Returns undefined for a no-op. */
  async #outcomeOf(
    what: string,
    call: () => Promise<{ readonly revision: number } | undefined>,
  ): Promise<Outcome | undefined> {
    try {
      const answer = await call();
      this.#outcomes[what] = (this.#outcomes[what] ?? 0) + 1;
      return answer && { type: 'applied', revision: answer.revision };
    } catch (error) {
      const code = this.#count(what, error);
      return { type: code === 'OUTCOME_UNKNOWN' ? 'unknown' : 'refused' };
    }
  }

  #count(what: string, error: unknown): string {
    if (!(error instanceof MokvError)) this.#history.wrong.push(`${what}: ${messageOf(error)}`);
    const code = error instanceof MokvError ? error.code : 'other';
    // The cluster has closed its clients because the test failed.
    if (code === 'CANCELLED') this.#end.abort();
    this.#outcomes[`${what} ${code}`] = (this.#outcomes[`${what} ${code}`] ?? 0) + 1;
    return code;
  }

  #countsOf(key: string) {
    const counted = this.#counted.get(key) ?? { acknowledged: 0, unknown: 0 };
    this.#counted.set(key, counted);
    return counted;
  }

  /** Returns a unique value that starts with `number`, which counters use as their count. */
  #nextValue(number = 0): string {
    this.#values += 1;
    return `${number} ${this.#values}`;
  }
}

const absent = { modRevision: 0, value: '0' };

interface Read {
  /** The store revision. */
  readonly revision: number;
  readonly item: Item | undefined;
}

/** Returns undefined if the key does not exist, because that response carries no revision. */
async function readKey(client: KvClient, key: string): Promise<Read | undefined> {
  try {
    const item = await client.get(key);
    return { revision: item.revision, item };
  } catch (error) {
    if (error instanceof MokvError && error.code === 'NOT_FOUND') return undefined;
    throw error;
  }
}

async function readRange(client: KvClient, key: string): Promise<Read> {
  const { entries, revision } = await client.range({ start: key, end: `${key}\0` });
  const [entry] = entries;
  return { revision, item: entry?.type === 'item' ? entry : undefined };
}

interface WriteOptions {
  readonly expected?: number | undefined;
  readonly ttlMs?: number;
  readonly leaseId?: number;
  readonly value?: string;
}

function conditionOf(expected: number | undefined) {
  if (expected === undefined) return undefined;
  return expected === 0
    ? ({ type: 'absent' } as const)
    : ({ type: 'revision', revision: expected } as const);
}

function numberIn(value: string): number {
  return Number.parseInt(value, 10);
}
