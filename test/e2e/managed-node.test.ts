import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { until } from '../support/poll.ts';
import { CommandProcess, mokv, NodeProcess } from '../support/processes/mokv-process.ts';

it('converts a running node, whose commands then need no flags', async () => {
  const home = await mkdtemp(join(tmpdir(), 'mokv-init-'));
  onTestFinished(() => rm(home, { recursive: true, force: true }));
  const certDir = join(home, 'certs');
  const env = { HOME: home, MOKV_CERT_DIR: certDir };
  const run = async (...args: string[]) => {
    const result = await mokv(args, { env });
    expect(result.code, result.stderr).toBe(0);
    return result.stdout;
  };
  await run('cert', 'init', '--dir', certDir);
  await run('cert', 'peer', 'first', '--name', 'peer', '--force', '--dir', certDir);
  const node = await NodeProcess.create(home, [
    '--node-name',
    'first',
    '--cert-dir',
    certDir,
    '--data-dir',
    join(home, 'db'),
  ]);
  onTestFinished(async () => void (await node.end('SIGKILL')));
  await node.start();

  expect(JSON.parse(await run('init', '--tls-hosts', 'kv.example', '-o', 'json'))).toMatchObject({
    node: 'first',
    new_ca: false,
  });
  await run('set', 'a', '1', '--server-name', 'kv.example');
  await node.end('SIGKILL');

  expect(await run('data', 'recover', '-y')).toContain('OK first');
  const restarted = new CommandProcess(['serve'], env);
  onTestFinished(async () => void (await restarted.end('SIGKILL')));
  await until('the restart', async () => (await node.isReady()) || undefined);
  expect(await run('get', 'a')).toMatch(/^1/);
});
