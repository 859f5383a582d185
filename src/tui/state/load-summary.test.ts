import { describe, expect, it } from 'vitest';
import { arrive, exampleDashboard } from '../../../test/support/tui/example-dashboard.ts';
import { loadSummary } from './load-summary.ts';
import type { LoadBucket, OperationLoad } from './model.ts';
import type { DashboardState } from './state.ts';

const nowMs = 1_000_000;

function bucket(second: number, ...operations: readonly OperationLoad[]): LoadBucket {
  return {
    second,
    revision: 0,
    operations,
    keysWritten: operations.reduce((sum, { count, errors }) => sum + count - errors, 0),
    loopDelayUs: second % 10,
  };
}

function sets(count: number, more: Partial<OperationLoad> = {}): OperationLoad {
  return { kind: 'set', count, errors: 0, p50Us: 100, p99Us: 200, maxUs: 300, ...more };
}

function stateWith(load: Readonly<Record<string, readonly LoadBucket[]>>): DashboardState {
  const begun = { ...exampleDashboard({ size: { columns: 80, rows: 24 } }), nowMs };
  const empty = { ...begun, load: { latest: undefined, failure: undefined } };
  return Object.entries(load).reduce<DashboardState>(
    (state, [nodeId, buckets]) => arrive(state, nowMs, [{ type: 'load', nodeId, buckets }]),
    empty,
  );
}

describe('loadSummary', () => {
  it('is unknown without data', () => {
    expect(loadSummary(stateWith({}), undefined, 10)).toBeUndefined();
  });

  it("follows the cluster's clock if this machine's is behind", () => {
    const state = stateWith({ n1: [bucket(4599, sets(30))] });
    const cluster = state.cluster.latest?.value ?? expect.fail('the example has a cluster');
    const value = { ...cluster, clockOffsetMs: 3_600_000 };
    const skewed = arrive(state, nowMs, [{ type: 'cluster', value }]);
    expect(loadSummary(skewed, undefined, 10)?.endSecond).toBe(4599);
  });

  it("goes on after a node's clock was set back", () => {
    const state = stateWith({ n1: [bucket(990), bucket(4591), bucket(999, sets(30))] });
    expect(loadSummary(state, undefined, 10)?.endSecond).toBe(999);
  });

  it('sums the nodes per second, and weights their medians', () => {
    const state = stateWith({
      n1: [bucket(996, sets(30, { errors: 3, maxUs: 9000 })), bucket(998, sets(10))],
      n2: [bucket(998, sets(30, { p50Us: 500, p99Us: 900 })), bucket(999)],
    });
    expect(loadSummary(state, undefined, 4)).toEqual({
      endSecond: 998,
      counts: [undefined, 27, undefined, 40],
      failures: { counts: [undefined, 3, undefined, 0], perSecond: 1.5 },
      kinds: [
        {
          kind: 'set',
          counts: [undefined, 27, undefined, 40],
          perSecond: 33.5,
          p50Us: (100 * 40 + 500 * 30) / 70,
          p99Us: 900,
          maxUs: 9000,
          errorShare: 3 / 70,
          recentErrorShare: 3 / 70,
        },
        {
          kind: 'get',
          counts: [undefined, 0, undefined, 0],
          perSecond: 0,
          p50Us: 0,
          p99Us: 0,
          maxUs: 0,
          errorShare: 0,
          recentErrorShare: 0,
        },
      ],
      all: expect.objectContaining({ perSecond: 33.5 }),
      writes: expect.objectContaining({ perSecond: 33.5, p99Us: 900 }),
      keysWritten: { counts: [undefined, 27, undefined, 40], perSecond: 33.5 },
      reads: { counts: [undefined, 0, undefined, 0], perSecond: 0 },
      p99sUs: [undefined, 200, undefined, 900],
      loopDelayUs: 8,
    });
  });

  it('counts the keys that transactions write', () => {
    const transactions = bucket(999, sets(4, { kind: 'txn' }));
    const writtenOf = (one: LoadBucket) =>
      loadSummary(stateWith({ n1: [one] }), undefined, 1)?.keysWritten;
    expect(writtenOf({ ...transactions, keysWritten: 3084 })?.counts).toEqual([3084]);
  });

  it('counts rejected retries as failures, and only while they last', () => {
    const rejected = bucket(990, sets(372, { kind: 'get', errors: 372 }));
    const during = loadSummary(stateWith({ n1: [rejected] }), undefined, 60);
    expect(during).toMatchObject({
      reads: { perSecond: 0 },
      failures: { perSecond: 372 },
      all: { perSecond: 0, recentErrorShare: 1 },
    });
    const after = loadSummary(stateWith({ n1: [rejected, bucket(999, sets(372))] }), undefined, 60);
    expect(after?.all).toMatchObject({ errorShare: 0.5, recentErrorShare: 0 });
  });

  it('counts requests that were denied or given up on as failures, but not as cluster errors', () => {
    const state = stateWith({ n1: [bucket(999, sets(50, { refused: 40 }))] });
    expect(loadSummary(state, undefined, 60)).toMatchObject({
      failures: { perSecond: 40 },
      all: { perSecond: 10, errorShare: 0 },
    });
  });

  it('covers only the given node', () => {
    const state = stateWith({ n1: [bucket(999, sets(5))], n2: [bucket(999, sets(7))] });
    expect(loadSummary(state, 'n2', 1)?.all.perSecond).toBe(7);
    expect(loadSummary(state, 'n9', 1)).toBeUndefined();
  });

  it('does not wait for a node that has stopped reporting', () => {
    const state = stateWith({ n1: [bucket(900, sets(5))], n2: [bucket(999, sets(7))] });
    expect(loadSummary(state, undefined, 1)?.endSecond).toBe(999);
  });

  it('ends at the frozen time', () => {
    const state = stateWith({ n1: [bucket(990, sets(5)), bucket(999, sets(7))] });
    const position = { type: 'frozen', frozenAtMs: 995_000 } as const;
    const frozen = { ...state, ui: { ...state.ui, position } };
    expect(loadSummary(frozen, undefined, 1)).toMatchObject({ endSecond: 990 });
  });
});
