import { mkdir, rename, rm, writeFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { managedHomeForEachTest } from '../../../test/support/managed-home.ts';
import { effectiveConfig } from '../config/effective-config.ts';
import { updateManagedFile } from '../config/managed-file.ts';
import { nodeFileIn, writeNodeFile } from '../storage/node-file.ts';

const home = managedHomeForEachTest();

it('remembers settings below flags, and names managed.yaml as their source', async () => {
  await home.init({
    'node-name': 'n7',
    'rpc-port': '9400',
    'backup-dir': 'saved',
    'log-level': 'debug',
  });
  expect(effectiveConfig(await home.load())).toMatchObject({
    'node-name': { value: 'n7' },
    'rpc-port': { value: 9400, source: expect.stringContaining('managed.yaml:') },
    'backup-dir': { value: home.path('../saved') },
    'log-level': { value: 'info' },
  });
  expect((await home.load({ 'rpc-port': '9500' })).values['rpc-port']).toBe(9500);
});

it.each([
  { 'node-name': 'other' },
  { insecure: true },
  { 'peer-tls-cert-file': 'a', 'peer-tls-key-file': 'b' },
])('keeps its settings from another node in the directory: %j', async (flags) => {
  await home.init({ 'rpc-port': '9400' });
  const before = await home.files();
  expect((await home.load(flags)).values['rpc-port']).toBe(8400);
  await expect(home.init(flags)).rejects.toMatchObject({ code: 'CONFIG' });
  expect(await home.files()).toEqual(before);
});

it('finds the data after the directory was moved', async () => {
  await home.init();
  await rename(home.path(''), home.path('../moved'));
  expect((await home.load({ 'cert-dir': 'moved' })).config.dataDir).toBe(
    home.path('../moved/data'),
  );
});

it('lets a first node with a config file bootstrap, and leaves other lines to that file', async () => {
  const flags = { 'config-file': 'mokv.yaml' };
  await writeFile(home.path('../mokv.yaml'), 'reflection: true\n');
  expect((await home.load(flags)).config.bootstrap).toBe(false);
  await home.init(flags);
  await writeFile(home.path('../mokv.yaml'), '');
  expect((await home.load(flags)).config).toMatchObject({ bootstrap: true, reflection: false });
});

it('creates neither a cluster nor a CA once there is a second member', async () => {
  await home.init();
  await updateManagedFile(home.path(''), () => ({ members: ['127.0.0.1:9401'], hadData: true }));
  expect(await home.load()).toMatchObject({
    config: { bootstrap: false },
    provisionDirectory: undefined,
  });
  await home.start();
  expect(home.warnings.join()).toContain('waits to get the data from its cluster (127.0.0.1:9401)');
  expect((await home.load({ bootstrap: true })).config.bootstrap).toBe(true);
});

it('rejects a second data directory while the remembered one has data', async () => {
  await home.init();
  await mkdir(home.path('data/log'), { recursive: true });
  await writeNodeFile(nodeFileIn(home.path('data')), 'n1');
  await expect(home.start({ 'data-dir': 'other' })).rejects.toThrow('belongs to node n1');
  await rename(home.path('data'), home.path('../other'));
  await home.start({ 'data-dir': 'other' });
});

it('converts a node only if it has the CA key', async () => {
  await home.start();
  await rm(home.path('managed.yaml'));
  await rename(home.path('ca-key.pem'), home.path('../key'));
  const before = await home.files();
  await expect(home.init()).rejects.toThrow('needs the CA key');
  expect(await home.files()).toEqual(before);
  await rename(home.path('../key'), home.path('ca-key.pem'));
  expect(await home.init()).toMatchObject({ hasNewAuthority: false });
});

it('creates no CA for a node that joins others', async () => {
  await expect(home.init({ founders: 'n1,n2,n3' })).rejects.toThrow('does not contain their CA');
});
