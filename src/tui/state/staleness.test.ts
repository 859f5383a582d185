import { expect, it } from 'vitest';
import {
  arrive,
  exampleCluster,
  exampleDashboard,
  exampleDetails,
  exampleNowMs,
} from '../../../test/support/tui/example-dashboard.ts';
import { screenText } from '../screen/dashboard.tsx';
import type { Update } from './actions.ts';
import { buildList } from './lists.ts';
import { staleAgeMs } from './staleness.ts';
import { reduce } from './store.ts';

function clusterAt(atMs: number, leaderId: string | undefined): Update {
  const heard = { ...exampleCluster.heard, statusAtMs: atMs };
  return { type: 'cluster', value: { ...exampleCluster, atMs, heard, leaderId } };
}

it('dates watched data from the start of an outage, and polled data from its last response', () => {
  const read = arrive(exampleDashboard({ size: { columns: 80, rows: 24 } }), exampleNowMs, [
    { type: 'leases', value: { leases: [], locks: [], hasMoreLeases: false, hasMoreLocks: false } },
  ]);
  const [healthyMs, lostMs] = [exampleNowMs + 50_000, exampleNowMs + 53_000];
  const healthy = arrive(read, healthyMs, [clusterAt(healthyMs, 'n1')]);
  const lost = arrive(healthy, lostMs, [clusterAt(lostMs, undefined)]);
  expect(staleAgeMs(healthy, 'keys')).toBeUndefined();
  expect(staleAgeMs(lost, 'keys')).toBe(3000);
  expect(staleAgeMs(lost, 'leases')).toBe(53_000);
  expect(staleAgeMs(lost, 'events')).toBeUndefined();
});

it.each(['leases', 'locks'] as const)('does not count down stale %s', (view) => {
  const dashboard = exampleDashboard({ size: { columns: 80, rows: 24 } });
  const read = arrive(dashboard, exampleNowMs, exampleDetails);
  const lostMs = exampleNowMs + 70_000;
  const lost = arrive(read, lostMs, [clusterAt(lostMs, undefined)]);
  const { header, rows } = buildList(lost, view).renderTable({ width: 200, from: 0, to: 1 });
  expect(rows[0]?.[header.findIndex((name) => name.includes('LEFT'))]?.text.trim()).toBe('30s');
});

it('does not count down the TTL of a stale key', () => {
  const dashboard = exampleDashboard({ size: { columns: 120, rows: 40 } });
  const lostMs = exampleNowMs + 70_000;
  expect(screenText(arrive(dashboard, lostMs, [clusterAt(lostMs, undefined)]))).toMatch(
    /lock\\x0a +14 B +30s/,
  );
});

it('shows no error rate while no request arrives', () => {
  const buckets = Array.from({ length: 60 }, (_, at) => ({
    second: exampleNowMs / 1000 + at + 1,
    revision: 48_213,
    operations: [],
    keysWritten: 0,
    loopDelayUs: 0,
  }));
  const idle = ['n1', 'n2'].map((nodeId) => ({ type: 'load', nodeId, buckets }) as const);
  const dashboard = exampleDashboard({ size: { columns: 120, rows: 40 } });
  const overview = reduce(dashboard, { type: 'viewChosen', view: 'nodes' });
  expect(screenText(arrive(overview, exampleNowMs + 60_000, idle))).toContain('errors - ');
});
