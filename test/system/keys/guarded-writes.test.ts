import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { type ServiceError, status } from '@grpc/grpc-js';
import { expect, it, onTestFinished } from 'vitest';
import type { WatchEvent } from '../../../src/client/kv-api.ts';
import type { KvClient } from '../../../src/client/kv-client.ts';
import { kvMethods } from '../../../src/node/server/etcd/kv-service.ts';
import { MokvError } from '../../../src/shared/errors.ts';
import { sum } from '../../../src/shared/sum.ts';
import { Rng } from '../../sim/rng.ts';
import { until } from '../../support/poll.ts';
import { KeyCluster } from '../../support/processes/key-cluster.ts';
import { RawClient } from '../../support/raw-client.ts';
import { isFullRun } from '../../support/run-length.ts';
import { seededRandom, testSeed } from '../../support/seeded-random.ts';
import { HttpClient } from '../../support/server/http-client.ts';

const prefix = 'team/';
const schema = { type: 'string', pattern: '^a' };
/** Records the active rules in the history, because a change of guards has no revision. */
const rulesKey = 'rules';
const phases = isFullRun ? 240 : 24;
const writesPerPhase = 40;

interface Rules {
  readonly quotaBytes: number;
  readonly hasSchema: boolean;
}

const noRules: Rules = { quotaBytes: 0, hasSchema: false };

/** `failover` is an error that a leader change explains. Any other error fails the test. */
type Result = 'accepted' | 'quota' | 'schema' | 'failover';

type Writer = (key: string, value: string) => Promise<Result>;

it(
  'enforces changing guards on every API while the leader changes',
  async () => {
    const cluster = await KeyCluster.start();
    onTestFinished(() => cluster.end());
    const rng = new Rng(seededRandom(testSeed + 16));
    const admin = cluster.client();
    const { revision } = await admin.set(rulesKey, JSON.stringify(noRules));
    const load = new Load({ ...libraryWriters(cluster), ...rawWriters(cluster, rng) });
    const changeGuards = async (): Promise<void> => {
      let rules = noRules;
      for (let phase = 1; phase <= phases || (load.missing.length > 0 && phase < 500); phase += 1) {
        const quotaBytes = rng.pick([0, 1, 400, 700, 1000, 1500]);
        const next = { quotaBytes, hasSchema: rng.chance(0.5) };
        await Promise.all([changeRules(admin, rules, next), changeLeader(cluster, phase, rng)]);
        rules = next;
        await load.untilWrites(writesPerPhase);
      }
    };
    const [revisions] = await Promise.all([
      readHistory(cluster.client(), revision),
      load.during(admin, changeGuards).then(() => admin.delete(rulesKey)),
    ]);
    expect(findViolations(revisions, load.refusedValues)).toEqual([]);
    expect(load.missing).toEqual([]);
    expect(revisions.length).toBeGreaterThan(4 * phases);
  },
  isFullRun ? 600_000 : 120_000,
);

/** Writes concurrently with every writer, each to its own keys. */
class Load {
  readonly refusedValues = new Set<string>();
  readonly #writers: Readonly<Record<string, Writer>>;
  readonly #seen = new Set<string>();
  #sent = 0;
  #answered = 0;
  #isStopped = false;

  constructor(writers: Readonly<Record<string, Writer>>) {
    this.#writers = writers;
  }

  /** The results that a writer has not had yet. */
  get missing(): string[] {
    return Object.keys(this.#writers)
      .flatMap((name) => ['accepted', 'quota', 'schema'].map((result) => `${name}: ${result}`))
      .filter((one) => !this.#seen.has(one));
  }

  async during(deleter: KvClient, work: () => Promise<void>): Promise<void> {
    const loops = Object.entries(this.#writers).map(async ([name, write], number) => {
      const rng = new Rng(seededRandom(testSeed + 100 + number));
      while (!this.#isStopped) {
        const key = `${prefix}${name}/${rng.integer(0, 2)}`;
        if (rng.chance(0.25)) await deleter.delete(key);
        const count = name === 'pipeline' ? 3 : 1;
        await Promise.all(Array.from({ length: count }, () => this.#write(name, write, key, rng)));
        await setTimeout(rng.between(0, 20));
      }
    });
    const stop = (): void => {
      this.#isStopped = true;
    };
    const results = await Promise.allSettled([...loops, work()].map((one) => one.finally(stop)));
    for (const result of results) if (result.status === 'rejected') throw result.reason;
  }

  async untilWrites(count: number): Promise<void> {
    const enough = this.#answered + count;
    await until('more writes', () => this.#isStopped || this.#answered >= enough || undefined);
    if (this.#isStopped) throw new Error('a writer has failed');
  }

  async #write(name: string, write: Writer, key: string, rng: Rng): Promise<void> {
    this.#sent += 1;
    const value = `${rng.chance(0.75) ? 'a' : 'b'}${this.#sent}`.padEnd(rng.integer(1, 120), '.');
    const result = await write(key, value);
    this.#seen.add(`${name}: ${result}`);
    if (result !== 'failover') this.#answered += 1;
    if (result === 'quota' || result === 'schema') this.refusedValues.add(value);
  }
}

/** Each writer has its own client, so that only concurrent sets share a stream. */
function libraryWriters(cluster: KeyCluster): Record<string, Writer> {
  const writer = (
    write: (kv: KvClient, key: string, value: string) => Promise<unknown>,
  ): Writer => {
    const kv = cluster.client();
    return (key, value) => write(kv, key, value).then(() => 'accepted', resultOfLibrary);
  };
  return {
    unary: writer((kv, key, value) => kv.set(key, value)),
    pipeline: writer((kv, key, value) => kv.set(key, value)),
    batch: writer(async (kv, key, value) => {
      const results = await kv.batch([
        { type: 'delete', key },
        { type: 'set', key, value },
      ]);
      for (const result of results) if (result.type === 'failure') throw result.error;
    }),
    txn: writer((kv, key, value) =>
      kv.txn({
        compares: [{ key, relation: 'equal', target: { type: 'version', number: 0 } }],
        success: [{ type: 'set', key, value }],
        failure: [
          { type: 'delete', key },
          { type: 'set', key: `${key}-moved`, value },
        ],
      }),
    ),
    import: writer((kv, key, value) => kv.import([{ key, value }])),
    increment: writer((kv, key, value) => kv.increment(key, 10n ** BigInt(value.length % 12))),
  };
}

function resultOfLibrary(error: unknown): Result {
  if (!(error instanceof MokvError)) throw error;
  const { code, metadata } = error;
  if (code === 'RESOURCE_EXHAUSTED' && metadata.reason === 'quota') return 'quota';
  if (code === 'INVALID_ARGUMENT' && metadata.reason === 'schema') return 'schema';
  // An import has no request IDs, so it cannot be retried after a crash.
  if (code === 'OUTCOME_UNKNOWN' && error.requestId === undefined) return 'failover';
  // This answers the retry of a refused write that the guards would allow by now.
  if (code === 'RESOURCE_EXHAUSTED' && metadata.reason === 'refused') return 'failover';
  throw error;
}

/** These writers never retry, and pick any node, so followers forward most of their writes. */
function rawWriters({ nodes, home }: KeyCluster, rng: Rng): Record<string, Writer> {
  const [ca, cert, key] = ['ca', 'root-client', 'root-client-key'].map((name) =>
    readFileSync(join(home, '.mokv', `${name}.pem`)),
  );
  const channels = nodes.map(({ endpoint }) => new RawClient(endpoint, home));
  const gateways = nodes.map(
    ({ endpoint }) => new HttpClient('HTTP/1.1', `https://${endpoint}`, { ca, cert, key }),
  );
  onTestFinished(() => {
    for (const channel of channels) channel.close();
    for (const gateway of gateways) gateway[Symbol.dispose]();
  });
  const writer =
    (write: (client: RawClient, put: { key: Buffer; value: Buffer }) => Promise<unknown>): Writer =>
    (key, value) =>
      write(rng.pick(channels), { key: Buffer.from(key), value: Buffer.from(value) }).then(
        () => 'accepted',
        resultOfGrpc,
      );
  return {
    moekv: writer((client, { key, value }) => client.set(`${key}`, value)),
    'etcd-put': writer((client, put) => client.unary(kvMethods.put, put)),
    'etcd-txn': writer((client, requestPut) => {
      // The comparison holds if the key is missing.
      const compare = [{ key: requestPut.key }];
      const requestTxn = { compare, success: [{ requestPut }], failure: [{ requestPut }] };
      const branch = [{ requestTxn }];
      return client.unary(kvMethods.txn, { compare, success: branch, failure: branch });
    }),
    http: (key, value) => putOverHttp(rng.pick(gateways), key, value),
  };
}

function resultOfGrpc(error: ServiceError): Result {
  const { code, details } = error;
  // etcd's clients would take "database space exceeded" for a full cluster.
  if (code === status.RESOURCE_EXHAUSTED && /^the write would exceed the quota/.test(details))
    return 'quota';
  if (code === status.INVALID_ARGUMENT && /does not match the schema/.test(details))
    return 'schema';
  if (code === status.UNAVAILABLE || code === status.DEADLINE_EXCEEDED) return 'failover';
  if (code === status.UNKNOWN && /may or may not|may still be/.test(details)) return 'failover';
  throw error;
}

async function putOverHttp(client: HttpClient, key: string, value: string): Promise<Result> {
  const { request, response } = client.open('PUT', `/v1/keys/${key}`, {});
  request.end(value);
  const reply = await response.catch(() => undefined);
  if (reply === undefined) return 'failover';
  reply.body.on('error', () => {}).resume();
  if (reply.status < 300) return 'accepted';
  if (reply.status === 507) return 'quota';
  if (reply.status === 400) return 'schema';
  if (reply.status === 503 || reply.status === 504) return 'failover';
  throw new Error(`PUT ${key} returned ${reply.status}`);
}

/** While the change is in flight, only what both sets of rules forbid is forbidden. */
async function changeRules(admin: KvClient, before: Rules, after: Rules): Promise<void> {
  const quotas = [before.quotaBytes, after.quotaBytes];
  const shared: Rules = {
    quotaBytes: quotas.includes(0) ? 0 : Math.max(...quotas),
    hasSchema: before.hasSchema && after.hasSchema,
  };
  await admin.set(rulesKey, JSON.stringify(shared));
  const rules = { quotaBytes: after.quotaBytes, schema: after.hasSchema ? schema : null };
  await until('the guard to change', () =>
    admin.guards.set(prefix, rules, { force: true }).catch((error: unknown) => {
      if (!(error instanceof MokvError && error.code === 'OUTCOME_UNKNOWN')) throw error;
    }),
  );
  await admin.set(rulesKey, JSON.stringify(after));
}

async function changeLeader(cluster: KeyCluster, phase: number, rng: Rng): Promise<void> {
  await setTimeout(rng.between(0, 20));
  if (phase % 24 === 10) await cluster.changeLeader();
  else if (phase % 4 === 0) await cluster.makeLeader(await cluster.follower());
}

/** Returns the events of each revision, until the rules are deleted. */
async function readHistory(client: KvClient, fromRevision: number) {
  const revisions: (readonly WatchEvent[])[] = [];
  for await (const message of client.watch({ prefix: '' }, { fromRevision })) {
    if (message.type !== 'changes') continue;
    if (message.events.some((event) => event.type === 'delete' && event.key === rulesKey)) break;
    revisions.push(message.events);
  }
  return revisions;
}

function findViolations(
  revisions: readonly (readonly WatchEvent[])[],
  refusedValues: ReadonlySet<string>,
): string[] {
  const violations: string[] = [];
  const values = new Map<string, string>();
  const usage = (): number =>
    sum([...values], ([key, value]) => (key === rulesKey ? 0 : key.length + value.length));
  for (const events of revisions) {
    const before = usage();
    const written = events.flatMap((event) => applyEvent(values, event));
    const { quotaBytes, hasSchema }: Rules = JSON.parse(values.get(rulesKey) ?? '');
    const invalid = written.filter((value) => hasSchema && !value.startsWith('a'));
    const refused = written.filter((value) => refusedValues.has(value));
    violations.push(...invalid.map((value) => `${value} fails the schema`));
    violations.push(...refused.map((value) => `${value} was refused`));
    if (quotaBytes > 0 && usage() > Math.max(before, quotaBytes))
      violations.push(`the usage grew from ${before} to ${usage()}, above ${quotaBytes}`);
  }
  return violations;
}

/** Returns the guarded value that the event writes, if any. */
function applyEvent(values: Map<string, string>, event: WatchEvent): string[] {
  if (event.type === 'delete') {
    values.delete(event.key);
    return [];
  }
  const value = Buffer.from(event.item.value).toString();
  values.set(event.item.key, value);
  return event.item.key === rulesKey ? [] : [value];
}
