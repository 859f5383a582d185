import { mkdtemp, readFile, rename, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { issueIdentity } from '../../../src/pki/authority.ts';
import { readAuthority, writeCertificateAndKey } from '../../../src/pki/certificate-files.ts';
import { builtInProfiles } from '../../../src/pki/profiles.ts';
import { corruptNewestLog, startExpectingFailure } from '../../support/processes/broken-node.ts';
import { NodeProcess } from '../../support/processes/mokv-process.ts';

let home: string;
let node: NodeProcess;

// A single node with one acknowledged key, which must survive following any hint.
beforeAll(async () => {
  home = await mkdtemp(join(tmpdir(), 'mokv-advice-'));
  node = await NodeProcess.create(home, ['--node-name', 'box-1']);
  await node.start();
  expect(await node.run(['set', 'a', '1'])).toMatchObject({ code: 0 });
});

afterAll(async () => {
  await node.end('SIGKILL');
  await rm(home, { recursive: true });
});

it('the hint recovers the data after a hostname change', async () => {
  await node.end('SIGTERM');
  const certificate = await readFile(join(home, '.mokv', 'peer.pem'), 'utf8');
  const { code, hint } = await startExpectingFailure(node.with('--node-name', 'box-2'));
  expect(code).toBe(78);
  const [flag = ''] = /--node-name \S+/.exec(hint) ?? [];
  node = node.with('--node-name', 'box-2').with(...flag.split(' '));
  await node.start();
  expect((await node.run(['get', 'a'])).stdout).toBe('1');
  expect(await readFile(join(home, '.mokv', 'peer.pem'), 'utf8')).toBe(certificate);
});

it("the hint restores a backup when the only node's log is corrupt", async () => {
  const backup = join(home, 'a.snap');
  expect(await node.run(['snapshot', 'save', backup])).toMatchObject({ code: 0 });
  await node.end('SIGKILL');
  const data = join(home, '.mokv', 'data');
  await corruptNewestLog(join(data, 'log'));
  const { code, hint } = await startExpectingFailure(node);
  expect(code).toBe(74);
  await rename(data, `${data}.damaged`);
  const lost = await startExpectingFailure(node);
  expect(lost).toMatchObject({ code: 78, hint: expect.stringContaining('mokv data restore') });
  node = node.with(/start once with (--\w+)/.exec(hint)?.[1] ?? '');
  await node.start();
  const [, command = ''] = /'mokv ([^']*) FILE'/.exec(hint) ?? [];
  expect(await node.run([...command.split(' '), backup, '-y'])).toMatchObject({ code: 0 });
  expect((await node.run(['get', 'a'])).stdout).toBe('1');
});

it('the hint renews an expired certificate for the same hosts, and a new address needs no reissue', async () => {
  await node.end('SIGTERM');
  const directory = join(home, '.mokv');
  // A managed node would renew the certificate itself.
  await rm(join(directory, 'managed.yaml'));
  const expired = await issueIdentity(
    await readAuthority(directory),
    { type: 'server', hosts: ['127.0.0.2'] },
    { profile: builtInProfiles.server, now: new Date('2020-01-01') },
  );
  await writeCertificateAndKey({ directory, base: 'server' }, expired, 'replace');
  await followHint();
  const renewed = await node.run(['cert', 'inspect', join(directory, 'server.pem')]);
  expect(renewed.stdout).toContain('127.0.0.2');
  node = node.with('--bind-addr', `127.0.0.3:${node.ports.gossip}`);
  await node.start();
  const endpoint = `127.0.0.3:${node.ports.rpc}`;
  expect((await node.run(['get', 'a', '-e', endpoint])).stdout).toBe('1');
});

/** Runs the startup error's hint verbatim as a command. */
async function followHint(): Promise<void> {
  const { code, hint } = await startExpectingFailure(node);
  expect(code).toBe(78);
  const [program, ...words] = hint.split(' ');
  expect(program).toBe('mokv');
  expect(await node.run(words)).toMatchObject({ code: 0 });
}
