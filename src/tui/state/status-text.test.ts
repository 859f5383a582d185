import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  arrive,
  exampleCluster,
  exampleDashboard,
  exampleNowMs,
} from '../../../test/support/tui/example-dashboard.ts';
import { MokvError } from '../../shared/errors.ts';
import { textOf } from '../../terminal/styled-text.ts';
import { widthOf } from '../../terminal/terminal-text.ts';
import { headerProps } from '../screen/header.tsx';
import { initialState } from './state.ts';
import { failureText, pageHeader as header, oneLine, quorumText } from './status-text.ts';
import { reduce } from './store.ts';

const state = exampleDashboard({ size: { columns: 100, rows: 30 } });
const calm = arrive(state, exampleNowMs, [
  { type: 'cluster', value: { ...exampleCluster, alarms: [] } },
]);

describe('header segments', () => {
  it('show the cluster, leader, quorum and write mode', () => {
    expect(header(calm, 140)).toBe(
      'mokv top  prod ▸ n1  leader n1  term 7  commit 48213  quorum 2/3, can lose 0  writes 415/s p99 3.1ms  ⟳2s  READ-ONLY',
    );
  });

  it('are dropped by priority when space runs out', () => {
    expect(header(calm, 80)).toBe(
      'prod ▸ n1  leader n1  quorum 2/3, can lose 0  writes 415/s p99 3.1ms  READ-ONLY',
    );
    expect(header(calm, 20)).toBe('prod ▸ n1  leader n1');
  });

  it('show the age of stale data, the next retry and the error', () => {
    const stale = arrive(calm, exampleNowMs + 7000, [
      { type: 'disconnected', reason: 'connection refused', retryAtMs: exampleNowMs + 9000 },
    ]);
    expect(header(stale, 60)).toBe('prod ▸ n1  STALE 7s, retry in 2s (connection refused)  ⟳2s');
  });

  it.each([
    ['the certificate of "sam" has been revoked', '(credential rejected)'],
    [
      'n1:8400 rejected sam.pem: the certificate for "sam" expired on 2027-01-30',
      '(credential rejected)',
    ],
  ])('do not report an outage when %s', (reason, summary) => {
    const cause = new MokvError('UNAUTHENTICATED', reason);
    const stale = arrive(calm, exampleNowMs, [
      { type: 'disconnected', reason, cause, retryAtMs: exampleNowMs },
    ]);
    expect(JSON.stringify(headerProps(stale))).toContain(summary);
  });

  it('show the displayed time when frozen', () => {
    const frozen = arrive(reduce(calm, { type: 'freezeToggled' }), exampleNowMs + 41_000, []);
    expect(header(frozen, 40)).toContain('FROZEN 00:41');
  });

  it('never exceed the width', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: 'binary' }), fc.nat(150), (name, width) => {
        const named = { ...state, setup: { ...state.setup, clusterName: name } };
        expect(widthOf(header(named, width))).toBeLessThanOrEqual(width);
        expect(header(named, width)).not.toMatch(/\p{Cc}/u);
        expect(widthOf(oneLine(named, width))).toBeLessThanOrEqual(width);
      }),
    );
  });
});

it('oneLine shows a minimal summary', () => {
  expect(oneLine(state, 40)).toBe('leader n1 t7 2/3 lag 111 415w/s');
  expect(oneLine({ ...state, cluster: { latest: undefined, failure: undefined } }, 9)).toBe(
    'connected',
  );
});

it('quorumText reports a lost quorum', () => {
  expect(quorumText({ voters: 3, healthy: 1, needed: 2, canLose: -1, isKnown: true })).toBe(
    'quorum LOST 1/3, needs 2',
  );
});

it('failureText distinguishes a permission error from a missing response', () => {
  const denied = arrive(state, exampleNowMs, [
    { type: 'failure', part: 'events', failure: { type: 'denied', message: 'not for \x1b you' } },
  ]);
  expect(failureText(denied.events, denied)).toBe('denied: not for \\x1b you');
  const failed = arrive(state, exampleNowMs + 5000, [
    {
      type: 'failure',
      part: 'keys',
      failure: { type: 'failed', message: 'no leader' },
    },
  ]);
  expect(failureText(failed.keys, failed)).toBe('no response, 5s old: no leader');
  expect(failureText(state.keys, state)).toBeUndefined();
});

describe('while no node is reachable', () => {
  const lostMs = exampleNowMs + 5000;
  const lost = { type: 'disconnected', reason: 'refused', retryAtMs: lostMs } as const;

  it('the header counts from the last response, and shows no leader or quorum', () => {
    const dev = { ...calm, setup: { ...calm.setup, host: 'dev' } } as const;
    const stale = arrive(dev, lostMs, [{ type: 'cluster', value: exampleCluster }, lost]);
    const text = textOf(headerProps(stale).line);
    expect(text).toMatch(/STALE 5s.*U restarts/);
    expect(text + oneLine(stale, 80)).not.toMatch(/leader|quorum|ops/);
  });

  it('a dashboard that never had data is not stale', () => {
    const fresh = initialState({ setup: state.setup, nowMs: 0, intervalMs: 1000, writes: 'off' });
    expect(textOf(headerProps(arrive(fresh, lostMs, [lost])).line)).toMatch(
      /^prod +cannot connect/,
    );
  });
});

it('the header shows the keys that a single operation has written', () => {
  const txn = { kind: 'txn', count: 1, errors: 0, p50Us: 1, p99Us: 1, maxUs: 1 } as const;
  const buckets = [4, 3, 2, 1, 0].map((ago) => ({
    second: Math.floor(exampleNowMs / 1000) - ago,
    revision: 1,
    loopDelayUs: 0,
    operations: ago === 0 ? [txn] : [],
    keysWritten: ago === 0 ? 3000 : 0,
  }));
  const idle = { ...calm, load: { latest: undefined, failure: undefined } };
  const imported = arrive(idle, exampleNowMs, [{ type: 'load', nodeId: 'n1', buckets }]);
  expect(textOf(headerProps(imported).line)).toContain('<1 ops/s, 600 keys/s');
});
