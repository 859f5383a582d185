import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';

/** Makes objects that live for a while, and prints the largest sizes in MiB. The timer runs by work, not by time. */
const program = `
  import { getHeapSpaceStatistics } from 'node:v8';
  import { keepHeapSteady } from '${new URL('steady-heap.ts', import.meta.url)}';
  let poll;
  globalThis.setInterval = (work) => ({ unref: () => { poll = work; } });
  if (process.argv[1] === 'steady') keepHeapSteady();
  const live = new Array(500_000);
  const largest = {};
  for (let count = 0; count < 4_000_000; count += 1) {
    live[count % live.length] = { count, list: [count] };
    if (count % 10_000 > 0) continue;
    poll?.();
    // V8 goes by the contents of the heap only after its first full collection.
    if (count === live.length) gc();
    for (const { space_name: name, space_size: size } of getHeapSpaceStatistics()) {
      largest[name] = Math.max(largest[name] ?? 0, size / 2 ** 20);
    }
  }
  console.log(JSON.stringify(largest));
`;

async function run(mode: string) {
  // These make V8 behave as on a large machine, whichever this one is.
  const flags = [
    '--max-old-space-size=4096',
    '--max-semi-space-size=64',
    '--heap-growing-percent=300',
  ];
  const words = [...flags, '--expose-gc', '--input-type=module', '--eval', program, mode];
  const { stdout, stderr } = await promisify(execFile)(process.execPath, words);
  return { ...JSON.parse(stdout), stderr };
}

it('keeps both generations smaller than V8 would, with flags that this V8 knows', {
  timeout: 30_000,
}, async () => {
  const [steady, plain] = await Promise.all([run('steady'), run('plain')]);
  expect(steady.stderr).toBe('');
  expect(steady.new_space).toBeLessThan(plain.new_space / 2);
  expect(steady.old_space).toBeLessThan(plain.old_space * 0.75);
});
