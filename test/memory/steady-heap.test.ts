import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';

const mebibyte = 2 ** 20;

/**
 * Runs a load and returns its `result`. The load fires the timer by calling `look`, so the test is independent of real
 * time.
 */
async function run(load: string, heapMebibytes: number, garbageMebibytes?: number) {
  const budget = garbageMebibytes && {
    garbageBytes: garbageMebibytes * mebibyte,
    heapBytes: heapMebibytes * mebibyte,
  };
  const program = `
    import v8 from 'node:v8';
    import { limitHeapGrowth } from '${new URL('../../src/node/runtime/memory/heap-growth.ts', import.meta.url)}';
    let timer;
    globalThis.setTimeout = (work, _, ...words) => {
      timer = () => work(...words);
      return { ref() {}, unref() {} };
    };
    const look = () => new Promise(setImmediate).then(() => timer?.());
    ${budget ? `limitHeapGrowth(${JSON.stringify(budget)});` : ''}
    const result = {};
    ${load}
    console.log(JSON.stringify(result));
  `;
  // These flags make V8 behave as it would on a large machine.
  const flags = [
    `--max-old-space-size=${heapMebibytes}`,
    '--max-semi-space-size=64',
    '--heap-growing-percent=300',
  ];
  const words = [...flags, '--expose-gc', '--input-type=module', '--eval', program];
  const { stdout, stderr } = await promisify(execFile)(process.execPath, words);
  // V8 reports unknown flags on stderr.
  expect(stderr).toBe('');
  return JSON.parse(stdout);
}

/** Allocates `total` objects, keeps the newest `kept`, and records the peak size of each heap space. */
const objects = (kept: number, total: number): string => `
  const live = new Array(${kept});
  for (let count = 0; count < ${total}; count += 1) {
    live[count % live.length] = { count, list: [count] };
    if (count % 10_000 > 0) continue;
    await look();
    // V8 sizes the heap from its live data only after its first full collection.
    if (count === live.length) gc();
    for (const { space_name: name, space_size: size } of v8.getHeapSpaceStatistics()) {
      result[name] = Math.max(result[name] ?? 0, size);
    }
  }
`;

/** Holds 400 MiB of buffers and replaces them once. They use no physical memory because they are never written. */
const buffers = `
  const live = new Array(400);
  for (let count = 0; count < 2 * live.length; count += 1) {
    live[count % live.length] = Buffer.allocUnsafeSlow(2 ** 20);
    await look();
    result.garbage = Math.max(result.garbage ?? 0, process.memoryUsage().arrayBuffers / 2 ** 20 - live.length);
  }
`;

/** Allocates short-lived objects and buffers, and counts the full collections. */
const briefObjects = `
  // V8 leaves a heap of less than 8 MiB alone.
  live[1] = new Array(2_000_000);
  const profiler = new v8.GCProfiler();
  profiler.start();
  for (let count = 0; count < 20_000; count += 1) {
    live[0] = new Array(1000);
    if (count % 20 > 0) continue;
    live[0] = Buffer.allocUnsafeSlow(2 ** 20);
    await look();
  }
  result.collections = profiler.stop().statistics.filter(({ gcType }) => gcType === 'MarkSweepCompact').length;
`;

/** Keeps a burst of objects, then measures how much short-lived ones from the same literal add to the old space. */
const afterBurst = `
  const oldBytes = () =>
    v8.getHeapSpaceStatistics().find(({ space_name: name }) => name === 'old_space').space_used_size;
  const allocate = (kept, total) => {
    const live = new Array(kept);
    for (let count = 0; count < total; count += 1) live[count % kept] = { count };
    return live;
  };
  globalThis.burst = allocate(4_000_000, 4_000_000);
  gc();
  gc();
  const before = oldBytes();
  allocate(10, 500_000);
  result.promoted = oldBytes() - before;
`;

it('keeps the young generation smaller than V8 would', async () => {
  const load = objects(20_000, 40_000_000);
  const [steady, plain] = await Promise.all([run(load, 4096, 1024), run(load, 4096)]);
  // By default, V8 grows the new space to 64 MiB or more, varying between runs.
  expect(plain.new_space).toBeGreaterThanOrEqual(64 * mebibyte);
  expect(steady.new_space).toBeLessThan(64 * mebibyte);
});

it('keeps the old generation smaller than V8 would', async () => {
  const load = objects(500_000, 8_000_000);
  const [steady, plain] = await Promise.all([run(load, 4096, 1024), run(load, 4096)]);
  expect(steady.old_space).toBeLessThan(plain.old_space * 0.75);
});

it('keeps short-lived objects out of the old generation after a burst of long-lived ones', async () => {
  const [steady, plain] = await Promise.all([run(afterBurst, 4096, 1024), run(afterBurst, 4096)]);
  expect(plain.promoted).toBeGreaterThan(mebibyte);
  expect(steady.promoted).toBeLessThan(mebibyte / 8);
});

it('keeps dead buffers within the budget', async () => {
  expect((await run(buffers, 4096, 32)).garbage).toBeLessThan(32);
});

it('does not collect constantly when buffers are several times the heap limit', async () => {
  expect((await run(buffers + briefObjects, 128, 1024)).collections).toBeLessThan(8);
});
