import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { connect } from '../../../client/connect.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { lock } from '../../../client/locks/lock.ts';
import { issueIdentity } from '../../../pki/authority.ts';
import { isPresent, readAuthority } from '../../../pki/certificate-files.ts';
import { writeNewFile } from '../../../pki/private-file.ts';
import { builtInProfiles } from '../../../pki/profiles.ts';
import { race } from '../../../shared/async/abort.ts';
import { MokvError } from '../../../shared/errors.ts';
import { hasCode, orFailure } from '../../../shared/failures.ts';
import { rootFilesIn } from '../shared/nodes/root-files.ts';
import { type SampleUser, sampleGuards, sampleHistory, sampleUsers } from './sample-data.ts';

/** Leases outlast a failover and the cached key is rarely rewritten, so that the traffic adds few changes. */
const limits = { leaseMs: 30_000, cacheMs: 30 * 60_000, retryMs: 2000, startMs: 30_000 } as const;

type Task = (client: KvClient, signal: AbortSignal) => Promise<unknown>;

/** A task that a user repeats, with the average pause between runs. */
type Job = readonly [user: SampleUser, task: Task, pauseMs?: number];

/** Each of these creates one key, and never replaces a key that exists. */
const writers: readonly Job[] = [
  ['gateway', register('services/gateway/gateway-1', '10.0.1.10:443')],
  ['checkout', register('services/checkout/checkout-1', '10.0.2.11:8080')],
  ['checkout', register('services/checkout/checkout-2', '10.0.2.12:8080')],
  ['deploy', holdLock],
  ['billing', holdLock],
  ['billing', cacheRates, 300],
];

const readers: readonly Job[] = [
  ['gateway', (kv) => kv.find('config/prod/api/limits.json'), 100],
  ['gateway', (kv) => kv.range({ prefix: 'services/checkout/' }), 500],
  ['checkout', (kv) => kv.find('flags/one-click-pay'), 200],
  ['checkout', watchConfig],
];

/** The data and the clients of `mokv dev --sample`. */
export class Sample {
  readonly #directory: string;
  readonly #endpoints: string;
  readonly #clients: KvClient[] = [];
  readonly #stop = new AbortController();

  constructor(directory: string, endpoints: readonly string[]) {
    this.#directory = directory;
    this.#endpoints = endpoints.join(',');
  }

  /** Starts the traffic, and writes the data unless an earlier run did. Not cancelable, so that it writes all of it. */
  async start(): Promise<void> {
    await using root = await this.#connect('root');
    const marker = join(this.#directory, 'sample');
    const isNew = !(await isPresent(marker));
    if (isNew) {
      await addUsers(root, this.#directory);
      for (const [name, rules] of Object.entries(sampleGuards)) await root.guards.set(name, rules);
      const text = "'mokv dev --sample' has added its data to this cluster.\n";
      await writeNewFile({ path: marker, text, access: 'public', ifPresent: 'replace' });
    }
    const call = { perfDeadline: performance.now() + limits.startMs };
    for (const [index, job] of writers.entries()) {
      void this.#repeat(await this.#connect(job[0]), job);
      // Wait for each key, so that the lock has the same holder every time and the history is the latest change.
      while (isNew && (await root.count({}, call)).count <= index) await delay(10);
    }
    for (const [user, note, values] of isNew ? sampleHistory : []) {
      await using author = await this.#connect(user);
      const sets = Object.entries(values).map(([key, value]) => ({ key, value }));
      await author.txn({ success: sets.map((set) => ({ type: 'set', ...set })) }, { note });
    }
    for (const job of readers) void this.#repeat(await this.#connect(job[0]), job);
  }

  /** Does not wait for the lock's release, which would block without a quorum. */
  stop(): void {
    this.#stop.abort();
    for (const client of this.#clients) void client.close();
  }

  async #connect(user: SampleUser | 'root'): Promise<KvClient> {
    const options = { profile: builtInProfiles.client, now: new Date() };
    const authority = await readAuthority(this.#directory);
    const issued = await issueIdentity(authority, { type: 'client', user }, options);
    const client = await connect(this.#endpoints, {
      ca: rootFilesIn(this.#directory).cacert,
      cert: Buffer.from(issued.certificatePem),
      key: Buffer.from(issued.keyPem),
      program: user,
    });
    this.#clients.push(client);
    return client;
  }

  /** Retries through outages, but disconnects when denied, so as not to fill the events and the audit log. */
  async #repeat(client: KvClient, [, task, pauseMs = limits.retryMs]: Job): Promise<void> {
    const { signal } = this.#stop;
    while (!signal.aborted) {
      const result = await orFailure(task(client, signal));
      if (hasCode(result, 'PERMISSION_DENIED') || hasCode(result, 'UNAUTHENTICATED')) break;
      const averageMs = result instanceof MokvError ? limits.retryMs : pauseMs;
      await race(signal, delay(2 * averageMs * Math.random(), undefined, { ref: false }));
    }
    await client.close();
  }
}

async function addUsers(root: KvClient, directory: string): Promise<void> {
  const { subjects } = await root.access.listSubjects();
  if ((await root.count({})).revision > 0 || subjects.length > 0) {
    throw new MokvError('CONFIG', `cannot add the sample: ${directory} already contains data`, {
      hint: 'omit --sample, or use a different directory',
    });
  }
  for (const [name, permissions] of Object.entries(sampleUsers)) {
    const grant = Object.entries(permissions).flatMap(([action, prefixes]) =>
      prefixes.map((prefix: string) => ({ action, object: `${prefix}*` })),
    );
    await root.access.changeSubject({ name, add: true, grant });
  }
}

function register(key: string, address: string): Task {
  return async (client, signal) => {
    if (await client.find(key)) return;
    const { id } = await client.grantLease(limits.leaseMs);
    await client.set(key, address, { leaseId: id, condition: { type: 'absent' } });
    await client.keepLeaseAlive(id, signal);
  };
}

/** Keeps the Raft log moving without adding to the history. Nodes would log each failure of a conditional set. */
function cacheRates(client: KvClient): Promise<unknown> {
  const key = 'rates/eur';
  return client.txn({
    compares: [{ key, relation: 'equal', target: { type: 'version', number: 0 } }],
    success: [{ type: 'set', key, value: '{"usd":1.08,"gbp":0.85}', ttlMs: limits.cacheMs }],
  });
}

async function holdLock(client: KvClient, signal: AbortSignal): Promise<void> {
  await using held = await lock(client, 'locks/db-migration', { ttlMs: limits.leaseMs, signal });
  await race(signal, held.lost);
}

async function watchConfig(client: KvClient, signal: AbortSignal): Promise<void> {
  for await (const _ of client.watch({ prefix: 'config/prod/' }, { signal }));
}
