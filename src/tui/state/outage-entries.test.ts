import { describe, expect, it } from 'vitest';
import { arrive, exampleCluster } from '../../../test/support/tui/example-dashboard.ts';
import type { ClusterEvent } from '../../shared/events/cluster-event.ts';
import { encodeEvent } from '../../shared/events/event-codec.ts';
import { screenText } from '../screen/dashboard.tsx';
import { formatEntry } from '../timeline/entry-text.ts';
import type { Update } from './actions.ts';
import { shownTimeline } from './selectors.ts';
import { type DashboardState, initialState } from './state.ts';

const startMs = new Date(2026, 0, 1, 14).getTime();

/** The second, the reporting nodes and the event. */
type Report = readonly [number, string, ClusterEvent];

const elected = (at: number, nodes: string, leader: string, term: number): Report => [
  at,
  nodes,
  { code: 'leader-elected', leader, term, cause: 'a majority voted for it' },
];
const lost = (at: number, nodes: string, term: number, silent_ms = 1000): Report => [
  at,
  nodes,
  { code: 'leader-lost', leader: '', term, silent_ms },
];
const started = (at: number, node: string): Report => [
  at,
  node,
  { code: 'started', node, build: '1' },
];
const stalled = (at: number, node: string, seconds: number): Report => [
  at,
  node,
  { code: 'stalled', node, duration_ms: seconds * 1000 },
];
const listed = (at: number, nodes: string, index: number): Report => [
  at,
  nodes,
  { code: 'members-listed', members: '', index },
];
const healthy = elected(0, 'n1 n2 n3', 'n1', 1);

describe('an outage', () => {
  it.each<[string, readonly Report[], string]>([
    [
      'a paused leader whose successor is killed',
      [
        healthy,
        lost(6, 'n2 n3', 1),
        elected(6.1, 'n2 n3', 'n2', 2),
        lost(11, 'n3', 2),
        elected(72, 'n1', 'n2', 2),
        lost(72.1, 'n1', 2, 95),
        elected(72.5, 'n3 n1', 'n3', 3),
      ],
      '1m2s from 14:00:10, as seen by n3',
    ],
    [
      'killed followers',
      [healthy, lost(11, 'n1', 1), started(29, 'n2'), elected(30, 'n1 n2', 'n1', 2)],
      '20 s from 14:00:10, as seen by n1',
    ],
    [
      'a killed leader and a paused follower',
      [
        healthy,
        lost(11, 'n3', 1),
        lost(30, 'n2', 1, 5),
        stalled(30.1, 'n2', 21),
        elected(31, 'n3 n2', 'n3', 2),
      ],
      '21 s from 14:00:10',
    ],
    [
      'a full partition',
      [healthy, lost(11, 'n1 n2 n3', 1), elected(40, 'n2 n1 n3', 'n2', 2)],
      '30 s from 14:00:10',
    ],
    [
      'a pause of all nodes',
      [healthy, stalled(30, 'n1', 20), stalled(30, 'n2', 20), stalled(30, 'n3', 20)],
      'at least 20 s from 14:00:10',
    ],
    [
      "the loss of a new cluster's first leader",
      [
        started(0, 'n1'),
        started(0, 'n3'),
        listed(0.5, 'n1 n3', 1),
        elected(1, 'n1 n3', 'n2', 1),
        lost(2.5, 'n1 n3', 1),
        elected(40, 'n1 n3', 'n1', 2),
      ],
      '38 s from 14:00:01',
    ],
    [
      'a restart of all nodes',
      [started(10, 'n1'), started(10, 'n2'), elected(10.5, 'n1 n2', 'n1', 2)],
      'at least 0.5 s from 14:00:10',
    ],
  ])('is reported after %s', (_, reports, text) => {
    expect(outagesOf(dashboard(reports))).toEqual([`outage ended: no leader for ${text}`]);
  });

  it.each<[string, readonly Report[]]>([
    ['a follower that was cut off', [healthy, lost(11, 'n3', 1), elected(40, 'n3', 'n1', 1)]],
    ['a follower that is still cut off', [healthy, lost(11, 'n3', 1)]],
    ['a paused follower', [healthy, stalled(40, 'n3', 30)]],
    [
      'a leader that was cut off',
      [
        healthy,
        lost(11, 'n1 n2 n3', 1),
        elected(11.2, 'n2 n3', 'n2', 2),
        elected(40, 'n1', 'n2', 2),
      ],
    ],
    [
      'a failover while a follower is cut off',
      [healthy, lost(11, 'n3', 1), lost(41, 'n2', 1), elected(41.2, 'n2 n3', 'n2', 2)],
    ],
    [
      'a rolling restart',
      [
        healthy,
        started(10, 'n2'),
        elected(15, 'n2', 'n1', 1),
        started(20, 'n3'),
        elected(25, 'n3', 'n1', 1),
      ],
    ],
    [
      'a new cluster',
      [started(0, 'n1'), started(9, 'n2'), listed(10, 'n1 n2', 1), elected(11, 'n1 n2', 'n1', 1)],
    ],
    [
      'nodes that join',
      [started(0, 'n2'), started(0, 'n3'), elected(9, 'n2 n3', 'n1', 1), listed(9.1, 'n2 n3', 7)],
    ],
  ])('is not claimed for %s', (_, reports) => {
    expect(outagesOf(dashboard(reports))).toEqual([]);
  });

  it('is reported while it lasts', () => {
    const state = arrive(dashboard([healthy, lost(91, 'n2 n3', 1)]), startMs + 104_000, [
      clusterAt(104, undefined),
    ]);
    expect(shownTexts(state)[0]?.text).toBe('outage: no leader for at least 14 s from 14:01:30');
  });

  it('excludes the time in which the dashboard saw a leader', () => {
    const state = arrive(dashboard([healthy, lost(11, 'n3', 1)]), startMs + 104_000, [
      clusterAt(104, undefined),
    ]);
    expect(outagesOf(state)).toEqual(['outage: no leader for at least 4 s from 14:01:40']);
  });

  it("is not inferred from the dashboard's own disconnection", () => {
    const cut = arrive(dashboard([healthy]), startMs + 103_000, [
      { type: 'disconnected', reason: 'timeout', retryAtMs: 0 },
    ]);
    const back = arrive(cut, startMs + 130_000, [{ type: 'connected' }]);
    expect(shownTexts(back).map(({ text }) => text)).toEqual([
      'no node served the dashboard for 30 s',
      'n1 elected at 14:00:00',
    ]);
  });
});

it.each([
  [80, 24],
  [120, 40],
])('shows the newest failover once at %ix%i, despite slow writes', (columns, rows) => {
  const slow = [5, 20, 30].map(
    (at): Report => [at, `n${(at % 3) + 1}`, { code: 'slow-write', duration_ms: 300 + at }],
  );
  const state = dashboard([
    healthy,
    lost(11, 'n2 n3', 1),
    elected(11.2, 'n2 n3', 'n2', 2),
    ...slow,
  ]);
  expect(shownTexts(state)[0]?.text).toContain('n2 elected');
  const text = screenText({ ...state, ui: { ...state.ui, size: { columns, rows } } });
  expect(text.split('n2 elected')).toHaveLength(2);
});

it('shows the fix for the worst problem at 80x24, and how long that problem has lasted', () => {
  const fix = `${'restart n2 and n3, '.repeat(8)}or run: mokv data recover`;
  const worst = {
    code: 'no-leader',
    severity: 'critical',
    what: 'there is no leader',
    evidence: '',
    fix,
  } as const;
  const findings = [worst, ...exampleCluster.findings, ...exampleCluster.findings];
  const value = { ...exampleCluster, atMs: startMs + 105_000, findings };
  const begun = arrive(dashboard([]), value.atMs, [{ type: 'cluster', value }]);
  expect(screenText(arrive(begun, startMs + 117_000, []))).toMatch(
    /Findings {2}critical for 12s.*there is no leader.*mokv data recover.*2 more: run doctor/s,
  );
});

it('shows a fix once, below all the problems that share it, as the console accepts it', () => {
  const findings = ['n2', 'n3'].map(
    (id) =>
      ({
        code: 'unreachable',
        severity: 'warning',
        what: `${id} is down`,
        evidence: '',
        fix: 'stop it && start it',
      }) as const,
  );
  const value = { ...exampleCluster, findings };
  const screen = screenText(arrive(dashboard([]), startMs + 105_000, [{ type: 'cluster', value }]));
  expect(screen).toMatch(/n2 is down.*\n.*n3 is down.*\n.*do: stop it; start it.*\n╰/);
});

/** Returns a dashboard that has received the reports, and saw a leader after 100 s. */
function dashboard(reports: readonly Report[]): DashboardState {
  const setup = { clusterName: '', isProduction: false, charset: 'unicode' } as const;
  const events = reports.flatMap(([at, nodes, event]) =>
    nodes.split(' ').map((node) => ({
      ...encodeEvent(event),
      id: `${node} ${at}`,
      timeMs: startMs + at * 1000,
      seenBy: [node],
    })),
  );
  return arrive(
    initialState({ setup, nowMs: startMs, intervalMs: 1000, writes: 'off' }),
    startMs + 100_000,
    [{ type: 'connected' }, clusterAt(100, 'n1'), { type: 'events', value: events }],
  );
}

function clusterAt(second: number, leaderId: string | undefined): Update {
  const atMs = startMs + second * 1000;
  const heard = { statusAtMs: atMs, leaderAtMs: leaderId ? atMs : undefined, poolAtMs: atMs };
  return { type: 'cluster', value: { ...exampleCluster, atMs, leaderId, heard } };
}

function outagesOf(state: DashboardState): readonly string[] {
  return shownTexts(state).flatMap(({ text }) => (text.startsWith('outage') ? [text] : []));
}

function shownTexts(state: DashboardState) {
  return shownTimeline(state).map(formatEntry);
}
