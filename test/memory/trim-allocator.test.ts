import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';

const program = `
  import { setTimeout as delay } from 'node:timers/promises';
  import { trimAllocator } from ${JSON.stringify(new URL('../../src/node/runtime/memory/trim-allocator.ts', import.meta.url))};
  let pages = Array.from({ length: 16_000 }, () => Buffer.allocUnsafeSlow(8000).fill(1));
  pages = pages.filter((_, at) => at % 20 === 0);
  gc();
  while (process.memoryUsage().arrayBuffers > 2 ** 24) await delay(10);
  const before = process.memoryUsage.rss();
  trimAllocator();
  console.log(Math.round((before - process.memoryUsage.rss()) / 2 ** 20), pages.every((page) => page.at(-1) === 1));
`;

it('returns the holes between live pages to the kernel', async (test) => {
  const { header } = process.report.getReport() as { header: { glibcVersionRuntime?: string } };
  test.skip(header.glibcVersionRuntime === undefined, 'only glibc needs trimming');
  const flags = ['--expose-gc', '--input-type=module', '--eval', program];
  const { stdout, stderr } = await promisify(execFile)(process.execPath, flags);
  const [mebibytes, isIntact] = stdout.trim().split(' ');
  expect([isIntact, stderr]).toEqual(['true', '']);
  expect(Number(mebibytes)).toBeGreaterThan(80);
});
