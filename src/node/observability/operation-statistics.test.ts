import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { until } from '../../../test/support/poll.ts';
import { toCallStatus } from '../../api/error-status.ts';
import { keysService } from '../../api/services.ts';
import { statusCodes } from '../../api/status.ts';
import { notLeaderError } from '../../shared/cluster/leader-errors.ts';
import { type ErrorReason, MokvError } from '../../shared/errors.ts';
import { toRejectionError } from '../replica/proposals.ts';
import { Statistics, type StatisticsBucket } from './operation-statistics.ts';

describe('statistics', () => {
  let statistics: Statistics;
  beforeEach(() => {
    statistics = new Statistics(() => ({ keys: 3, revision: 7, appliedIndex: 9 }));
  });
  afterEach(() => statistics.close());

  function nextBucket(): Promise<StatisticsBucket> {
    return until('a bucket with operations', () =>
      statistics.last(900).find(({ operations }) => operations.length > 0),
    );
  }

  it('report count, errors and latency per kind', async () => {
    for (let count = 1; count <= 100; count += 1)
      statistics.operationEnded('get', count, undefined);
    statistics.operationEnded('set', 2, { code: 'OUTCOME_UNKNOWN' });
    const { operations, keys, revision, appliedIndex } = await nextBucket();
    expect({ keys, revision, appliedIndex }).toEqual({ keys: 3, revision: 7, appliedIndex: 9 });
    const [get, set] = operations;
    expect(get).toMatchObject({ kind: 'get', count: 100, errors: 0, refused: 0 });
    // The histogram is exact to three digits.
    expect(get?.p50Us).toBeGreaterThanOrEqual(50_000);
    expect(get?.p50Us).toBeLessThan(51_000);
    expect(get?.maxUs).toBeGreaterThanOrEqual(100_000);
    expect(set).toMatchObject({ kind: 'set', count: 1, errors: 1 });
  });

  it('count monitoring reads only in the totals, and never hide a write', async () => {
    for (const { path } of [keysService.range, keysService.txn])
      statistics.callEnded({
        method: path,
        code: 0,
        durationMs: 1,
        error: undefined,
        isMonitoring: true,
      });
    expect((await nextBucket()).operations.map(({ kind }) => kind)).toEqual(['txn']);
    expect(statistics.totals().find(({ kind }) => kind === 'range')?.outcomes.ok).toBe(1);
  });

  /** How the call is counted: the kind and the outcome. */
  function countedAs(method: string, error: unknown, code = toCallStatus(error).code): string[] {
    statistics.callEnded({ method, code, durationMs: 1, error });
    return statistics
      .totals()
      .flatMap(({ kind, outcomes }) =>
        Object.entries(outcomes).flatMap(([outcome, count]) =>
          count > 0 ? `${kind} ${outcome}` : [],
        ),
      );
  }

  const exhausted = (reason: ErrorReason) =>
    new MokvError('RESOURCE_EXHAUSTED', reason, { metadata: { reason } });
  const unavailable = (reason: ErrorReason) =>
    new MokvError('UNAVAILABLE', reason, { metadata: { reason } });

  it.each([
    ['a redirect', notLeaderError({ id: 'n2', address: 'host:2' }), []],
    ['a write during a leadership transfer', toRejectionError({ type: 'transferring' }), []],
    ['an absent key', new MokvError('NOT_FOUND', 'absent'), ['set ok']],
    ['a condition', new MokvError('CONDITION_FAILED', 'no'), ['set ok']],
    ['a denial', new MokvError('PERMISSION_DENIED', 'no'), ['set refused']],
    ['a per-user limit', new MokvError('RESOURCE_EXHAUSTED', 'many'), ['set refused']],
    ['a call for another cluster', unavailable('other-cluster'), ['set refused']],
    ['no leader', notLeaderError(undefined), ['set failed']],
    ['a full store', exhausted('store-full'), ['set failed']],
    ['overload', toRejectionError({ type: 'overloaded' }), ['set failed']],
    ['a bug', new TypeError('undefined is no function'), ['set failed']],
  ])('count only cluster failures as errors: %s', (_what, error, counted) => {
    expect(countedAs('/api.KV/Set', error)).toEqual(counted);
  });

  it.each([
    ['/api.KV/Get', 'OK', ['get ok']],
    ['/api.KV/Get', 'CANCELLED', ['get refused']],
    ['/api.KV/Get', 'DEADLINE_EXCEEDED', ['get failed']],
    [keysService.watch.path, 'CANCELLED', ['watch ok']],
    [keysService.watch.path, 'DEADLINE_EXCEEDED', ['watch ok']],
    [keysService.import.path, 'OK', []],
    ['/mokv.v1.Cluster/Status', 'OK', []],
  ] as const)('count %s that ends %s as %j', (method, code, counted) => {
    expect(countedAs(method, undefined, statusCodes[code])).toEqual(counted);
  });

  it('notify listeners of each completed second', async () => {
    const seen: StatisticsBucket[] = [];
    const stop = statistics.follow((bucket) => seen.push(bucket));
    await until('a second', () => seen.length > 0 || undefined);
    stop();
    expect(seen).toEqual(statistics.last(900).slice(0, seen.length));
  });
});

it('reports a stall of the event loop', async () => {
  const stall = Promise.withResolvers<number>();
  const statistics = new Statistics(
    () => ({ keys: 0, revision: 0, appliedIndex: 0 }),
    stall.resolve,
  );
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 3100);
  expect(await stall.promise).toBeGreaterThanOrEqual(2100);
  statistics.close();
});
