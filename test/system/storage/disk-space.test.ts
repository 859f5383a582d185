import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { until } from '../../support/poll.ts';
import { NodeProcess } from '../../support/processes/mokv-process.ts';

/** Makes every file system a 48 MiB one, with the number of free KiB that the file `free` in HOME gives. */
const fakeDisk = `
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
fs.promises.statfs = async () => {
  const bavail = Number(fs.readFileSync(process.env.HOME + '/free', 'utf8') || 49152);
  return { type: 1, bsize: 1024, blocks: 49152, bavail, files: 0, ffree: 0 };
};
syncBuiltinESMExports();`;

it('reports a disk that fills up, until space is freed', async () => {
  const home = await mkdtemp(join(tmpdir(), 'mokv-disk-'));
  const setFree = (kibibytes: number) => writeFile(join(home, 'free'), `${kibibytes}`);
  await setFree(40_960);
  await writeFile(join(home, 'disk.mjs'), fakeDisk);
  const node = await NodeProcess.create(home, ['--node-name', 'n1']);
  node.env = { NODE_OPTIONS: `--import ${join(home, 'disk.mjs')}` };
  onTestFinished(() => node.end('SIGKILL').then(() => rm(home, { recursive: true })));
  await node.start();
  await node.run(['wait', '--ready']);
  expect((await node.run(['status'])).stdout).toMatch(/^disk: +40\S* MiB free of 48\S* MiB$/m);
  expect(await node.run(['doctor'])).toMatchObject({ code: 0 });

  await setFree(700);
  const { stdout } = await untilDoctorExits(8);
  expect(JSON.parse(stdout).findings[0]).toMatchObject({
    code: 'disk-full',
    severity: 'critical',
    evidence: expect.stringContaining('700.0 KiB free'),
  });
  expect(await node.run(['check'])).toMatchObject({ code: 8 });

  await setFree(40_960);
  await untilDoctorExits(0);

  function untilDoctorExits(code: number) {
    return until(`doctor to exit with ${code}`, async () => {
      const result = await node.run(['doctor', '-j']);
      return result.code === code ? result : undefined;
    });
  }
});
