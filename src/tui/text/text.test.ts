import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { scaledRuns } from '../../../test/support/run-length.ts';
import {
  arrive,
  exampleCluster,
  exampleDashboard,
  exampleNowMs,
} from '../../../test/support/tui/example-dashboard.ts';
import { formatTimeOfDay } from '../../shared/text/quantity.ts';
import { widthOf } from '../../terminal/terminal-text.ts';
import { reduce } from '../state/store.ts';
import { changeLines } from './change-lines.ts';
import { snapshotRecord, snapshotText } from './page.ts';
import { statHeader, statLine } from './stat-lines.ts';

const state = exampleDashboard({ size: { columns: 80, rows: 24 }, setup: { charset: 'ascii' } });
const at = formatTimeOfDay;

describe('snapshotText', () => {
  it('marks only the leader at a terminal', () => {
    expect(snapshotText(state, 160, true)[3]).toMatch(/^n1 +\* leader/);
  });

  it('counts identical elections, but only at a terminal', () => {
    const election = { seenBy: ['n1'], type: 'election', text: 'n1 stands' };
    const value = [1, 2, 3].map((at) => ({
      ...election,
      id: `${at}`,
      timeMs: state.nowMs + at * 6000,
    }));
    const later = reduce(state, {
      type: 'received',
      nowMs: state.nowMs,
      updates: [{ type: 'events', value }],
    });
    const rows = (isTerminal: boolean) =>
      snapshotText(later, 160, isTerminal).filter((line) => line.includes('n1 stands'));
    expect(rows(true)).toEqual([expect.stringContaining('3 times in 12s')]);
    expect(rows(false)).toHaveLength(3);
  });

  it('shows the cluster on one page', () => {
    expect(snapshotText(state, 160)).toEqual([
      'mokv top  prod > n1  leader n1  term 7  commit 48213  quorum 2/3, can lose 0  ! n3 is not responding  writes 415/s p99 3.1ms  every 2s  READ-ONLY',
      '',
      'NODE  RAFT        GOSSIP   APPLIED  LAG  CONTACT    RTT  OPS/s  MEM  KEYS    UP  CERT  VER',
      'n1    * leader    alive      48213    0        -  0.4ms   1.2k  84M   20k  3d4h   21d  1.2.0',
      'n2      follower  alive      48213    0     12ms  0.9ms    640  84M   20k  3d4h   21d  1.2.0',
      'n3    ! follower  suspect    48102  111     2.1s    t/o      -    -     -     -     -  1.1.0  ! does not answer',
      '(n4)  ! -         alive          -    -        -      -      -    -     -     -     -  1.1.0  ! in gossip, not in raft',
      '',
      'set     415/s   p50 0.6ms   p99 3.1ms   max 41ms    errors 0.0 %',
      'get     1.7k/s  p50 0.3ms   p99 0.9ms   max 12ms    errors 0.0 %',
      'range   0/s     p50 -       p99 -       max 2.0ms   errors 50 %',
      'all     2.1k/s  p50 0.4ms   p99 3.1ms   max 41ms    errors 0.0 %',
      '',
      'TIME      TYPE            EVENT                                   SEEN BY',
      `${at(exampleNowMs - 21_000)}  member-suspect  n3 suspect (no ack for 1.2s, asked n2)  n1 n2`,
      `${at(exampleNowMs - 61_000)}  denied          batch may not delete cfg/a              n1`,
      `${at(exampleNowMs - 178_000)}  leader          leader n2 -> n1 (transfer, by ops)      n1 n2`,
      '',
      '! n3 is not responding',
    ]);
  });

  it('never exceeds the width or emits control sequences', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: 'binary' }), fc.nat(120), (text, width) => {
        const [node] = exampleCluster.nodes;
        if (node === undefined) return;
        const nodes = [{ ...node, id: text, problem: text, version: text }];
        const cluster = { ...exampleCluster, nodes, alarms: [text] };
        const hostile = arrive(state, exampleNowMs, [{ type: 'cluster', value: cluster }]);
        for (const line of snapshotText(hostile, width)) {
          expect(widthOf(line)).toBeLessThanOrEqual(width);
          expect(line).not.toMatch(/\p{Cc}/u);
        }
        expect(statLine(hostile)).not.toMatch(/\p{Cc}/u);
      }),
      { numRuns: scaledRuns(100) },
    );
  });
});

describe('statLine', () => {
  it('aligns with its header', () => {
    expect([statHeader(), statLine(state)]).toEqual([
      '    TIME   LEADER  TERM    COMMIT QUORUM    LAG   KEYS   MEM  SET/s  GET/s  OPS/s    P99 ERRORS',
      `${at(exampleNowMs)}       n1     7     48213    2/3    111    20k   84M    415   1.7k   2.1k  3.1ms  0.0 % ! n3 is not responding`,
    ]);
  });

  it('shows its age, and no values before the first response', () => {
    const gone = { type: 'disconnected', reason: 'refused', retryAtMs: 0 } as const;
    expect(statLine(arrive(state, exampleNowMs + 7000, [gone]))).toContain('0.0 % STALE 7s !');
    const nothing = { latest: undefined, failure: undefined };
    const line = statLine({ ...state, cluster: nothing, load: nothing });
    expect(line.trim().split(/ +/).slice(1)).toEqual(['none', ...Array(11).fill('-')]);
  });
});

it('snapshotRecord returns the same data as JSON', () => {
  expect(snapshotRecord(state)).toMatchObject({
    time_ms: exampleNowMs,
    healthy: false,
    connection: 'live',
    stale_ms: null,
    cluster: {
      connected: 'n1',
      leader: 'n1',
      quorum: { voters: 3, healthy: 2, needed: 2, can_lose: 0 },
      alarms: ['n3 is not responding'],
    },
    nodes: [
      { id: 'n1', raft: 'leader', rtt_ms: 0.4, timed_out: false, problem: null },
      { id: 'n2', raft: 'voter', contact_ms: 12 },
      { id: 'n3', rtt_ms: null, timed_out: true, keys: null },
      { id: 'n4', raft: null, ghost: 'gossip-only' },
    ],
    load: { kinds: [{ kind: 'set', per_second: 415 }, { kind: 'get' }, { kind: 'range' }] },
    events: [{ type: 'member-suspect', seen_by: ['n1', 'n2'] }, {}, { cause: 'transfer, by ops' }],
    denied: [],
  });
});

describe('changeLines', () => {
  const nothing = { latest: undefined, failure: undefined };

  it('report the initial cluster state first', () => {
    expect(changeLines({ ...state, cluster: nothing }, state)).toEqual(
      [
        'n1 is the leader in term 7',
        'quorum 2/3, can lose 0',
        'n1: leader, alive',
        'n2: voter, alive',
        'n3: voter, suspect, does not answer',
        'n4: not in the Raft configuration, alive, in gossip, not in raft',
        'alarm: n3 is not responding',
      ].map((text) => `${at(exampleNowMs)} ${text}`),
    );
  });

  it('report an alarm once, even if its numbers change', () => {
    const withAlarm = (alarm: string) => ({
      ...state,
      cluster: {
        ...nothing,
        latest: {
          value: {
            ...exampleCluster,
            findings: exampleCluster.findings.map((one) => ({
              ...one,
              subjects: [alarm.slice(0, 2)],
              what: alarm,
            })),
          },
          atMs: exampleNowMs,
        },
      },
    });
    const waiting = withAlarm('n2: waiting for 9 s');
    expect(changeLines(waiting, withAlarm('n2: waiting for 10 s'))).toEqual([]);
    expect(changeLines(waiting, withAlarm('n3: waiting for 9 s'))).toHaveLength(2);
  });

  it('report only differences', () => {
    expect(changeLines(state, state)).toEqual([]);
    const [first, second, third] = exampleCluster.nodes;
    if (!first || !second || !third) throw new Error('the example has nodes');
    const cluster = {
      ...exampleCluster,
      leaderId: 'n2',
      term: 8,
      commitIndex: 50_000,
      findings: [],
      quorum: { voters: 3, healthy: 3, needed: 2, canLose: 1, isKnown: true },
      nodes: [
        { ...first, raft: 'voter' } as const,
        { ...second, raft: 'leader', keys: 3 } as const,
        { ...third, gossip: 'alive', problem: undefined },
      ],
    };
    const nowMs = exampleNowMs + 4000;
    const later = arrive(state, nowMs, [
      { type: 'disconnected', reason: 'refused', retryAtMs: nowMs },
      { type: 'cluster', value: cluster },
      {
        type: 'events',
        value: [
          {
            id: 'x',
            timeMs: nowMs,
            seenBy: ['n2'],
            type: 'leader',
            text: 'n2 leads',
            cause: 'asked',
          },
        ],
      },
      { type: 'failure', part: 'load', failure: { type: 'denied', message: 'not for you' } },
    ]);
    expect(changeLines(state, later)).toEqual(
      [
        'connection lost: refused',
        'n2 is the leader in term 8',
        'quorum 3/3, can lose 1',
        'n1: voter',
        'n2: leader',
        'n3: alive in gossip',
        'n3: recovered',
        'n4 is no longer in the cluster',
        'resolved: n3 is not responding',
        'event: n2 leads (asked)',
        'load: denied: not for you',
      ].map((text) => `${at(nowMs)} ${text}`),
    );
  });
});
