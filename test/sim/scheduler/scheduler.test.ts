import { expect, it } from 'vitest';
import { MokvError } from '../../../src/shared/errors.ts';
import { isFullRun } from '../../support/run-length.ts';
import { testSeed } from '../../support/seeded-random.ts';
import { createRng } from '../rng.ts';
import { ModelClient, type Record } from './model-client.ts';
import { keys, keysOf, ModelCluster } from './model-cluster.ts';

const seeds = isFullRun ? 20_000 : 1000;
const firstSeed = testSeed * seeds;

it('settles every call, and applies the writes to a key in call order and at most once', () => {
  const totals = new Map<string, number>();
  for (let seed = firstSeed; seed < firstSeed + seeds; seed += 1) {
    const { client, cluster } = simulate(seed);
    expect({ seed, violations: findViolations(client, cluster) }).toEqual({ seed, violations: [] });
    const outcomes = client.records.map((record) => [codeOf(record), 1] as const);
    for (const [name, count] of [...client.counts, ...outcomes])
      totals.set(name, (totals.get(name) ?? 0) + count);
  }
  const faults = ['refused', 'lost', 'late', 'cut off', 'shared message'];
  const codes = ['OK', 'OUTCOME_UNKNOWN', 'CANCELLED', 'DEADLINE_EXCEEDED', 'UNAVAILABLE'];
  for (const name of [...faults, ...codes])
    expect(totals.get(name), name).toBeGreaterThan(seeds / 10);
}, 600_000);

function simulate(seed: number) {
  const rng = createRng(seed, 'scheduler');
  const cluster = new ModelCluster(rng, rng.between(0, 0.5));
  const client = new ModelClient(rng, cluster);
  const burst = rng.magnitude(1, 12);
  for (let step = 0; step < 400; step += 1) {
    if (rng.chance(0.05)) for (let count = 0; count < burst; count += 1) client.call();
    if (rng.chance(0.02)) client.cancel();
    if (rng.chance(0.3)) client.flush();
    if (rng.chance(0.3)) client.passTime(rng.magnitude(0.1, 40));
    client.runEvent();
  }
  // Without faults and timeouts, a call that does not settle is stuck in the queue.
  cluster.faultRate = 0;
  for (let idle = 0; idle < 20; idle = client.events.length > 0 ? 0 : idle + 1) {
    client.runEvent();
    client.flush();
  }
  return { client, cluster };
}

function findViolations({ records, scheduler }: ModelClient, cluster: ModelCluster): string[] {
  const violations = scheduler.count() === 0 ? [] : ['the scheduler is not empty'];
  for (const record of records) {
    const problem = problemOf(record, records, cluster);
    if (problem !== undefined) violations.push(`call ${record.call.request.number} ${problem}`);
  }
  for (const key of keys) {
    // A write with an unknown outcome may still be on its way. Two range deletes have the same effect in either order.
    const log = cluster.logOf(key).flatMap((number) => records[number] ?? []);
    for (const [position, { call }] of log.entries()) {
      const overtaken = log
        .slice(position + 1)
        .filter(
          (other) => other.call.request.number < call.request.number && codeOf(other) === 'OK',
        )
        .find((other) => other.call.scope.keys.includes(key) || call.scope.keys.includes(key));
      if (overtaken)
        violations.push(`write ${call.request.number} overtook an earlier one on ${key}`);
    }
  }
  return violations;
}

function problemOf(record: Record, records: readonly Record[], cluster: ModelCluster) {
  const { call, results } = record;
  const { number, parts } = call.request;
  const [result] = results;
  // The operations of a batch that was never sent share its error.
  if (result === undefined && call.state === 'new') return undefined;
  if (result === undefined || results.length > 1) return `has ${results.length} results`;
  if (parts) return undefined;
  if (!call.scope.isRead) {
    const times = cluster.log.filter((one) => one === number).length;
    const allowed = { OK: [1], OUTCOME_UNKNOWN: [0, 1] }[codeOf(record)] ?? [0];
    return allowed.includes(times) ? undefined : `was applied ${times} times: ${codeOf(record)}`;
  }
  if (result instanceof MokvError) return undefined;
  if (result.some((seen) => seen > number)) return 'saw a later write';
  const hasMissed = records.slice(0, number).some((other) => {
    const { scope, request } = other.call;
    const isWrite =
      !scope.isRead && !request.parts && keysOf(scope).includes(call.scope.keys[0] ?? '');
    return isWrite && codeOf(other) === 'OK' && !result.includes(request.number);
  });
  return hasMissed ? 'missed an earlier write' : undefined;
}

function codeOf({ results: [result] }: Record): string {
  if (result === undefined) return 'not sent';
  return result instanceof MokvError ? result.code : 'OK';
}
