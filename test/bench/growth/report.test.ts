import { expect, it } from 'vitest';
import { isTooSteep, type Result, report } from './report.ts';

const flat = [0.2, 0.2, 0.2];

function resultOf(name: string, client: number[], node = flat): Result {
  const costs = client.map((clientSeconds, at) => ({
    clientSeconds,
    nodeSeconds: node[at] ?? 0,
    clientMebibytes: 50,
  }));
  return { name, mode: 'pipe', job: { line: '', isWhole: () => true }, size: 100, costs };
}

it.each([
  ['linear growth', [0.2, 0.5, 3.2], flat, false],
  ['growth that the cost of starting up hides', [0.2, 0.3, 2.2], flat, true],
  ['a usual cost that is lost in noise', [0.2, 0.19, 0.6], flat, false],
  ['growth in the node alone', flat, [0, 0.2, 4], true],
])('judges %s', (name, client, node, expected) => {
  expect(isTooSteep(resultOf(name, client, node))).toBe(expected);
});

it('reports failures, and then the steepest job first', () => {
  const broken = { ...resultOf('broken', []), failure: 'at size 1' };
  const text = report([resultOf('linear', [0, 1, 10]), resultOf('square', [0, 1, 100]), broken]);
  expect(text).toMatch(/^FAILED: broken.*TOO STEEP: square.* 100\.0x .*\| linear.* 10\.0x /s);
});
