import { mkdtemp, readdir, readFile, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { runCommand } from '../../../../test/support/cli/command-run.ts';
import { readCertificates } from '../../../pki/inspect-certificate.ts';

let directory: string;

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'mokv-cert-'));
});

afterEach(() => rm(directory, { recursive: true, force: true }));

const path = (name: string): string => join(directory, name);
const node = (...words: string[]) => runCommand(['cert', 'node', ...words, '--dir', directory], {});

async function contents(): Promise<Record<string, string>> {
  const entries = await readdir(directory, { recursive: true, withFileTypes: true });
  const files = entries.filter((one) => one.isFile()).map((one) => join(one.parentPath, one.name));
  return Object.fromEntries(
    await Promise.all(files.map(async (file) => [file, await readFile(file, 'utf8')])),
  );
}

it('writes the files that each node needs, without the CA key', async () => {
  const { stdout } = await node('n1', 'n2', '--host', '10.0.0.1', '--days', '1w');
  expect(stdout).toContain('next: copy the files in');
  expect((await readdir(path('nodes/n2'))).sort()).toEqual([
    ...['ca.pem', 'gossip.key', 'model.conf', 'peer-key.pem', 'peer.pem', 'policy.csv'],
    ...['server-key.pem', 'server.pem'],
  ]);
  const [ca] = await readCertificates(path('nodes/n2/ca.pem'));
  const [peer] = await readCertificates(path('nodes/n2/peer.pem'));
  const [server] = await readCertificates(path('nodes/n2/server.pem'));
  expect([peer.verify(ca.publicKey), server.verify(ca.publicKey)]).toEqual([true, true]);
  expect(peer.subjectAltName).toContain('URI:mokv://peer/n2');
  expect(server.subjectAltName).toContain('DNS:n2, IP Address:10.0.0.1');
  expect(Math.round((server.validToDate.getTime() - Date.now()) / 86_400_000)).toBe(7);
  expect((await stat(path('nodes/n2/gossip.key'))).mode & 0o777).toBe(0o600);
  const files = await contents();
  expect(files[path('nodes/n2/gossip.key')]).toBe(files[path('nodes/n1/gossip.key')]);
});

it('leaves existing files unchanged when a node is added', async () => {
  await node('n1');
  const before = await contents();
  const { made } = JSON.parse((await node('n1', 'n2', '-o', 'json')).stdout);
  expect(await contents()).toMatchObject(before);
  expect(made.toSorted()).toEqual(
    (await readdir(path('nodes/n2'))).sort().map((name) => path(`nodes/n2/${name}`)),
  );
});

it('completes an interrupted run', async () => {
  await node('n1');
  await rm(path('nodes/n1/peer.pem'));
  expect((await node('n1')).stdout).toContain(`${path('nodes/n1')}: peer-key.pem peer.pem\n`);
});

it.each([[['n1', '../n2']], [['..']], [['n1', '--host', 'a:8400']]])(
  'writes nothing for %j',
  async (words) => {
    expect(await node(...words)).toMatchObject({ exit: 2 });
    expect(await readdir(directory)).toEqual([]);
  },
);

it('does not create a second CA next to existing node directories', async () => {
  await node('n1');
  for (const name of ['ca', 'ca-key', 'root-client', 'root-client-key'])
    await rm(path(`${name}.pem`));
  expect(await node('n2')).toMatchObject({
    exit: 2,
    stderr: expect.stringContaining('restore the CA'),
  });
});
