import { execFileSync } from 'node:child_process';
import { chmod, chown, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { hasRoot } from '../../support/prerequisites.ts';
import { NodeProcess } from '../../support/processes/mokv-process.ts';
import { withoutPrivileges } from '../../support/processes/unprivileged.ts';

let home: string;
let certDir: string;
let policyFile: string;
let node: NodeProcess;

beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'mokv-own-files-'));
  certDir = join(home, '.mokv');
  policyFile = join(certDir, 'policy.csv');
  node = await NodeProcess.create(home, ['--node-name', 'n1', '--data-dir', join(home, 'data')]);
  node.prefix = withoutPrivileges;
});

afterEach(async () => {
  await node.end('SIGKILL');
  await chmod(certDir, 0o700);
  await rm(home, { recursive: true });
});

it('a node with a truncated policy file prints the active policy, and sync restores the file', async () => {
  await node.start();
  const policy = await readFile(policyFile, 'utf8');
  // The shell does this for `mokv acl policy get > policy.csv`.
  await writeFile(policyFile, '');
  expect(await node.run(['acl', 'policy', 'get'])).toMatchObject({ code: 0, stdout: policy });
  expect(await node.run(['acl', 'policy', 'set', policyFile])).toMatchObject({ code: 2 });
  expect(await node.run(['acl', 'policy', 'sync', '--from', 'n1'])).toMatchObject({ code: 0 });
  expect(await readFile(policyFile, 'utf8')).toBe(policy);
  expect(await readFile(join(home, 'data', 'last-policy.csv'), 'utf8')).toBe(policy);
});

it('a node with read-only files reports where to edit them, and changes nothing', async () => {
  await node.start();
  await chmod(certDir, 0o500);
  const policy = await readFile(policyFile, 'utf8');
  const stdin = `${policy}p, anna, *, consume\n`;
  expect(await node.run(['acl', 'policy', 'validate', '-'], { stdin })).toMatchObject({ code: 0 });
  expect(await node.run(['acl', 'policy', 'set', '-'], { stdin })).toMatchObject({
    ...{ code: 4, stdout: '' },
    stderr: expect.stringMatching(/policy\.csv is read-only[\s\S]*ConfigMap/),
  });
  const key = Buffer.alloc(32, 7).toString('base64');
  expect(await node.run(['gossip', 'keys', 'install', key])).toMatchObject({
    code: 8,
    stdout: expect.stringMatching(/gossip\.key is read-only.*Secret/),
  });
  const { stdout } = await node.run(['gossip', 'keys', 'list', '-j']);
  expect(JSON.parse(stdout).keys).toHaveLength(1);
});

it.runIf(hasRoot('the tests of volumes owned by another user'))(
  'a node runs at the root of a volume owned by another user, as with fsGroup',
  async () => {
    const volume = join(home, 'data');
    await mkdir(join(volume, 'lost+found'), { recursive: true, mode: 0o700 });
    for (const path of [volume, join(volume, 'lost+found')]) await chown(path, 65_532, 0);
    await chmod(volume, 0o2775);
    await node.start();
    await node.run(['set', 'a', '1']);
    await node.end('SIGTERM');
    // A pod may restart as a different user. The kubelet then makes every file group-writable.
    execFileSync('chown', ['-R', '65532:0', volume]);
    execFileSync('chmod', ['-R', 'g+rwX', volume]);
    await node.start();
    expect(await node.run(['get', 'a'])).toMatchObject({ code: 0, stdout: '1' });
  },
);
