import { expect, it } from 'vitest';
import { mokv } from '../../../api/gen/messages.js';
import { clockFindings } from './clocks.ts';

function findingsWith(minMs: number, maxMs: number) {
  const clocks = new Map([
    ['n1', { minMs: -5, maxMs: 5 }],
    ['n2', { minMs, maxMs }],
  ]);
  const status = new mokv.v1.StatusResponse({ nodeId: 'n1' });
  return [...clockFindings({ status, pool: undefined, nodes: new Map(), now: 0, clocks })];
}

it('warns of clock skew between nodes', () => {
  expect(findingsWith(-3010, -2990)).toMatchObject([
    { severity: 'warning', evidence: 'compared with this machine: n1 in sync, n2 3.0s behind' },
  ]);
});

it('does not mistake latency for skew', () => {
  expect(findingsWith(-10, 9000)).toEqual([]);
});
