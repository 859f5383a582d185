import { describe, expect, it } from 'vitest';
import type { CellResult, Results, Summary } from '../measure/results.ts';
import { markdownOf } from './markdown.ts';

describe('the report', () => {
  it('compares mokv with etcd, and a command with the bare call', () => {
    const lines = linesOf({
      cells: [
        cell(1, { mokv: summary(3000, 2), etcd: summary(1000, 4) }),
        cell(16, { mokv: summary(1999, 5), etcd: summary(1000, 4) }),
      ],
      commands: [
        { command: 'node -e 0', medianMs: 40, cpuMs: 30 },
        { command: 'node -e CALL', medianMs: 80, cpuMs: 70 },
        { command: 'mokv get', medianMs: 100, cpuMs: 90 },
      ],
    });
    expect(lines).toContain('| Set, 3 nodes, plain | 3.00 | 2.00 |');
    expect(lines).toContain('| Set, 3 nodes, plain | 0.50 | 1.25 |');
    expect(lines).toContain('| `mokv get` | 100 | 90 | 1.25 |');
  });

  it('divides the CPU of a pipeline between the leader and two followers', () => {
    const cells = [{ ...cell(16, { mokv: summary(3000, 2) }), scenario: 'pipeline' }];
    expect(linesOf({ cells }).join('\n')).toContain('| mokv | 12 | 4.0 |');
  });

  it('notes failed operations and missing systems', () => {
    const lines = linesOf({
      cells: [
        cell(1, { mokv: { ...summary(3000, 2), failures: 7 }, etcd: summary(1000, 4) }),
        cell(16, { mokv: summary(3000, 2), Redis: summary(9000, 1) }),
      ],
      remarks: ['etcd dropped out'],
    });
    expect(lines).toContain('| Set, 3 nodes, plain | 3.00, with failures | not measured |');
    expect(lines).toContain(
      '| Set, 3 nodes, plain | 16 | 3,000 (2.0) |  | 9,000 (1.0) |  | 20 / - / 20 | 1.5 / - / 1.5 |',
    );
    expect(lines).toContain('- 7 operations of mokv failed (Set, 3 nodes, plain, 1 in flight)');
    expect(lines).toContain('- etcd dropped out');
  });
});

function linesOf(results: Partial<Results>): string[] {
  const empty = {
    machine: 'A machine',
    rounds: 1,
    measuredMs: 1000,
    systems: [],
    remarks: [],
    cells: [],
    commands: [],
    idle: [],
  };
  return markdownOf({ ...empty, ...results }).split('\n');
}

function cell(inFlight: number, systems: CellResult['systems']): CellResult {
  return {
    scenario: 'set',
    nodes: 3,
    security: 'plain',
    valueBytes: 128,
    inFlight,
    systems,
  };
}

function summary(rate: number, p99Ms: number): Summary {
  const cpu = {
    serverCpuMicrosPerOperation: 20,
    leaderCpuMicrosPerOperation: 12,
    clientCpuMicrosPerOperation: 1.5,
  };
  return { operationsPerSecond: rate, rates: [rate], ...cpu, p50Ms: 1, p99Ms, failures: 0 };
}
