import { describe, expect, it } from 'vitest';
import { seededRandom } from '../../../../test/support/seeded-random.ts';
import {
  advance,
  formatReportTag,
  initialSchedule,
  isOwnTurn,
  parseReportTag,
  type Report,
  retryMs,
  type Schedule,
} from './schedule.ts';

const everyMs = 600_000;
const stepMs = 500;
const savingMs = 20_000;

class TestNode {
  report: Report;
  schedule: Schedule = initialSchedule(undefined);
  /** `cutOff` and `lagging` nodes are both alive in the gossip pool, but a `cutOff` node has no leader. */
  state: 'up' | 'down' | 'cutOff' | 'lagging' | 'failing' = 'up';
  clockOffsetMs = 0;
  /** The node is saving, or backing off after a failure, until this time. */
  busyUntilMs = 0;
  beganMs = 0;
  /** Overrides the node's position in the queue. */
  fixedPosition: number | undefined;

  constructor(node: string) {
    this.report = { node, savedMs: 0, failedMs: 0, isSaving: false };
  }

  restart(): void {
    this.schedule = initialSchedule(this.schedule.newest);
    this.report = { ...this.report, isSaving: false };
    this.state = 'up';
  }
}

/** Three nodes with their own clocks, whose reports take one step to arrive. It starts in the middle of period 100. */
class TestCluster {
  readonly n1 = new TestNode('n1');
  readonly n2 = new TestNode('n2');
  readonly n3 = new TestNode('n3');
  readonly nodes = [this.n1, this.n2, this.n3];
  leader = 'n1';
  realMs = 100.5 * everyMs;

  /** @returns the backups saved during the run as "node@period", using real time. */
  run(periods: number, eachStep: (step: number) => void = () => {}): string[] {
    const saved: string[] = [];
    for (let step = 0; step < (periods * everyMs) / stepMs; step += 1) {
      this.realMs += stepMs;
      eachStep(step);
      const alive = this.nodes.filter(({ state }) => state !== 'down');
      const reports = alive.map(({ report }) => report);
      for (const node of alive) {
        if (!this.#step(node, reports)) continue;
        saved.push(`${node.report.node}@${Math.floor(this.realMs / everyMs)}`);
      }
    }
    return saved;
  }

  #step(node: TestNode, reports: readonly Report[]): boolean {
    const monotonicMs = this.realMs;
    const clock = { everyMs, monotonicMs, nowMs: monotonicMs + node.clockOffsetMs };
    const leader = node.state === 'cutOff' ? undefined : this.leader;
    node.schedule = advance(node.schedule, { ...clock, self: node.report.node, leader, reports });
    if (monotonicMs < node.busyUntilMs) return false;
    if (node.report.isSaving) {
      node.report = { ...node.report, savedMs: node.beganMs, failedMs: 0, isSaving: false };
      return true;
    }
    const queued = node.schedule.queue;
    const queue = queued && { ...queued, position: node.fixedPosition ?? queued.position };
    if (!isOwnTurn({ ...node.schedule, queue }, clock) || node.state === 'lagging') return false;
    const fails = node.state === 'failing';
    node.report = { ...node.report, ...(fails ? { failedMs: clock.nowMs } : { isSaving: true }) };
    node.busyUntilMs = monotonicMs + (fails ? retryMs(everyMs) : savingMs);
    node.beganMs = clock.nowMs;
    return false;
  }
}

describe('the schedule', () => {
  it('has the first follower save a backup immediately, then alternates between the followers', () => {
    expect(new TestCluster().run(3)).toEqual(['n2@100', 'n3@101', 'n2@102', 'n3@103']);
  });

  it('gives every follower a turn', () => {
    const cluster = new TestCluster();
    cluster.nodes.push(new TestNode('n4'));
    expect(cluster.run(3)).toEqual(['n2@100', 'n3@101', 'n4@102', 'n2@103']);
  });

  it('replaces the backup of a node that goes down immediately, once per node and period', () => {
    const cluster = new TestCluster();
    expect(cluster.run(0.6)).toEqual(['n2@100', 'n3@101']);
    cluster.n3.state = 'down';
    expect(cluster.run(0.05)).toEqual(['n1@101']);
    const flapping = cluster.run(0.8, (step) => {
      for (const [at, node] of cluster.nodes.entries())
        node.state = Math.floor(step / 100) % 3 === at ? 'down' : 'up';
    });
    expect(flapping).toEqual([]);
  });

  it("replaces the backup of a node that was wiped within the gossip's failure timeout", () => {
    const cluster = new TestCluster();
    cluster.run(0.1);
    cluster.nodes[1] = new TestNode('n2');
    expect(cluster.run(0.05)).toEqual(['n2@100']);
  });

  it.each(Array.from({ length: 20 }, (_, seed) => seed + 1))(
    'leaves a backup at most two periods old after the loss of any machine, with seed %d',
    (seed) => {
      const random = seededRandom(seed);
      const cluster = new TestCluster();
      cluster.nodes.push(new TestNode('n4'), new TestNode('n5'));
      cluster.nodes.length = 2 + (seed % 4);
      const pick = (): TestNode =>
        cluster.nodes[Math.floor(random() * cluster.nodes.length)] as TestNode;
      const faults = ['down', 'cutOff', 'lagging', 'failing'] as const;
      const disturb = (): void => {
        cluster.leader = pick().report.node;
        for (const node of cluster.nodes) if (node.state !== 'up') node.restart();
        // Two nodes must be able to save.
        if (cluster.nodes.length > 2) pick().state = faults[Math.floor(random() * 4)] ?? 'up';
      };
      cluster.run(1);
      let oldestMs = 0;
      cluster.run(12, (step) => {
        if (step % 300 === 0) disturb();
        const times = cluster.nodes.map(({ report }) => report.savedMs).sort((a, b) => b - a);
        oldestMs = Math.max(oldestMs, cluster.realMs - (times[1] ?? 0));
      });
      // A period's backup takes a few turns to start, and is saved again if its node fails.
      expect(oldestMs).toBeLessThanOrEqual(2 * everyMs + 3 * savingMs);
    },
  );

  it.each(['n1', 'n2', 'n3'] as const)(
    'misses no period if %s queues by name, as in 0.6.0',
    (old) => {
      const cluster = new TestCluster();
      cluster[old].fixedPosition = { n2: 0, n3: 1, n1: 2 }[old];
      const periods = cluster.run(4).map((one) => one.slice(3));
      expect([...new Set(periods)]).toEqual(['100', '101', '102', '103', '104']);
    },
  );

  it.each(['down', 'cutOff', 'lagging', 'failing'] as const)(
    'fails over to the next follower when one is %s, and then to the leader',
    (state) => {
      const cluster = new TestCluster();
      cluster.n2.state = state;
      expect(cluster.run(1)).toEqual(['n3@100', 'n1@101']);
      cluster.n3.state = state;
      expect(cluster.run(1)).toEqual(['n1@102']);
      for (const node of cluster.nodes) node.state = 'up';
      expect(cluster.run(1)).toEqual(['n2@103']);
    },
  );

  it('fails over to one other node when a node dies during a backup', () => {
    const cluster = new TestCluster();
    expect(cluster.run(0.025)).toEqual([]);
    expect(cluster.n2.report.isSaving).toBe(true);
    cluster.n2.state = 'down';
    expect(cluster.run(0.4)).toEqual(['n3@100']);
  });

  it('retries within the same period when all nodes have failed', () => {
    const cluster = new TestCluster();
    for (const node of cluster.nodes) node.state = 'failing';
    expect(cluster.run(0.2)).toEqual([]);
    cluster.n3.state = 'up';
    expect(cluster.run(0.2)).toEqual(['n3@100']);
  });

  it('saves no extra backup after restarts', () => {
    const cluster = new TestCluster();
    cluster.run(0.1);
    for (const node of cluster.nodes) node.restart();
    expect(cluster.run(0.3)).toEqual([]);
  });

  it("informs a new node of the current period's backup", () => {
    const cluster = new TestCluster();
    cluster.n2.state = 'down';
    cluster.run(0.1);
    cluster.n2.restart();
    expect(cluster.run(0.3)).toEqual([]);
  });

  it('saves one catch-up backup after all nodes were down', () => {
    const cluster = new TestCluster();
    cluster.run(0.1);
    for (const node of cluster.nodes) node.state = 'down';
    cluster.run(3);
    for (const node of cluster.nodes) node.restart();
    expect(cluster.run(0.3)).toEqual(['n3@103']);
  });

  it('saves one backup per period while the leader changes every two seconds', () => {
    const cluster = new TestCluster();
    const saved = cluster.run(3, (step) => {
      cluster.leader = `n${(Math.floor(step / 4) % 3) + 1}`;
    });
    expect(saved.map((one) => one.slice(3))).toEqual(['100', '101', '102', '103']);
  });

  it.each([-30_000, 30_000])(
    'saves one backup per period when a clock is off by %d ms',
    (offMs) => {
      const cluster = new TestCluster();
      cluster.n2.clockOffsetMs = offMs;
      expect(cluster.run(4)).toHaveLength(5);
    },
  );

  it.each([-50, 50])('keeps saving every period when all clocks jump by %d periods', (periods) => {
    const cluster = new TestCluster();
    cluster.run(0.1);
    for (const node of cluster.nodes) node.clockOffsetMs = periods * everyMs;
    expect(cluster.run(2).map((one) => one.slice(3))).toEqual(['100', '101', '102']);
  });

  it('does not rely on a node whose clock is far ahead', () => {
    const cluster = new TestCluster();
    cluster.n2.clockOffsetMs = 50 * everyMs;
    cluster.run(0.1);
    cluster.n2.state = 'lagging';
    expect(cluster.run(2).slice(-2)).toEqual(['n1@101', 'n3@102']);
  });

  it('saves at most five times per period while the clocks keep jumping', () => {
    const cluster = new TestCluster();
    const { length } = cluster.run(5, (step) => {
      for (const node of cluster.nodes)
        node.clockOffsetMs = (Math.floor(step / 80) % 2) * 7 * everyMs;
    });
    expect(length).toBeGreaterThanOrEqual(5);
    expect(length).toBeLessThanOrEqual(25);
  });
});

it('parses its own tag and tags with extra fields, and rejects others', () => {
  const report = { node: 'n1', savedMs: 1_798_000_000_000, failedMs: 0, isSaving: true };
  expect(parseReportTag('n1', formatReportTag(report))).toEqual(report);
  expect(parseReportTag('n1', `${formatReportTag(report)},more`)).toEqual(report);
  expect([parseReportTag('n1', undefined), parseReportTag('n1', 'daily')]).toEqual([
    undefined,
    undefined,
  ]);
});
