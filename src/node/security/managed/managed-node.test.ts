import { chmod, mkdir, rename, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { managedHomeForEachTest } from '../../../../test/support/managed-home.ts';
import { readManagedFile, updateManagedFile } from '../../config/managed-file.ts';
import { initNode } from '../../start/init-node.ts';
import { ManagedNode } from './managed-node.ts';

const home = managedHomeForEachTest();
const stored = () => readManagedFile(home.path(''));

async function run(flags = {}, whileStarting?: (node: ManagedNode) => Promise<unknown>) {
  await home.start(flags);
  const raised = new Set<string>();
  const facts = { members: [] as string[], isComplete: true, hasCluster: true };
  const node = new ManagedNode({
    config: (await home.load(flags)).config,
    log: home.log,
    alarms: { raise: ({ kind }) => raised.add(kind), clear: (kind) => raised.delete(kind) },
    certificates: undefined,
  });
  await whileStarting?.(node);
  node.follow(() => facts);
  await node.check();
  return { node, facts, raised };
}

it('remembers flags only on request, and then follows later starts', async () => {
  const { node } = await run({ 'rpc-port': '9400', 'metrics-port': '0' });
  expect(await stored()).toMatchObject({ endpoint: undefined });
  expect((await stored())?.settings).toEqual({});
  await node.remember();
  await run({ 'rpc-port': '9500' });
  expect(await stored()).toMatchObject({
    settings: { 'rpc-port': '9500', 'metrics-port': '0' },
    endpoint: '127.0.0.1:9500',
  });
});

it('adds its own flags when mokv init converts it while it runs', async () => {
  await home.start();
  await rm(home.path('managed.yaml'));
  const { node } = await run({ 'rpc-port': '9400', 'metrics-port': '1400', 'data-dir': 'mine' });
  await expect(node.requireAuthority()).rejects.toMatchObject({
    hint: expect.stringContaining('mokv init'),
  });
  await home.init({ 'metrics-port': '0' });
  await node.check();
  expect(node.isManaged).toBe(true);
  expect(await stored()).toMatchObject({
    settings: { 'rpc-port': '9400', 'metrics-port': '0', 'data-dir': home.path('../mine') },
    mayBootstrap: false,
  });
});

it.each([true, false])('knows while starting whether it is a member: %s', async (isMember) => {
  if (isMember) await home.init({ 'rpc-port': '9400' });
  const { node } = await run({}, async (starting) => {
    expect(starting.isMember).toBe(isMember);
  });
  expect(node.isMember).toBe(isMember);
});

it('keeps what mokv init changed while the node was starting', async () => {
  await home.init({ 'rpc-port': '9400' });
  await run({ 'metrics-port': '1400' }, () => home.init({ 'rpc-port': '9500' }));
  expect((await stored())?.settings).toMatchObject({ 'rpc-port': '9500', 'metrics-port': '1400' });
});

it('keeps what the node changed while mokv init was running', async () => {
  await home.init({ 'rpc-port': '9400' });
  const loaded = await home.load({ 'metrics-port': '0' });
  const { node, facts } = await run({ 'rpc-port': '9500' });
  facts.members = ['127.0.0.2:1'];
  await node.check();
  await initNode(loaded, home.log);
  expect(await stored()).toMatchObject({
    settings: { 'rpc-port': '9500', 'metrics-port': '0' },
    members: facts.members,
  });
});

it('loses no update of concurrent writers, and removes what a crashed writer left', async () => {
  await home.init();
  await writeFile(home.path('.managed.yaml.0123.tmp'), '');
  const added = Array.from({ length: 8 }, (_, index) => `127.0.0.2:${index + 1}`);
  await Promise.all(
    added.map((one) =>
      updateManagedFile(home.path(''), ({ members }) => ({ members: [...members, one] })),
    ),
  );
  expect((await stored())?.members.toSorted()).toEqual(added);
  expect(Object.keys(await home.files()).filter((name) => name.endsWith('.tmp'))).toEqual([]);
});

it('records a name before it is in the certificate, so that a crash cannot make it permanent', async () => {
  await home.init();
  const { node, raised } = await run();
  await updateManagedFile(home.path(''), ({ settings }) => ({
    settings: { ...settings, 'tls-hosts': 'a.example' },
  }));
  await mkdir(home.path('server.pem.old'));
  await node.check();
  expect([...raised]).toEqual(['renewal-failed']);
  expect((await stored())?.addedHosts).toContain('a.example');
});

it('forgets an address only when it knows all members', async () => {
  await home.init();
  const { node, facts } = await run();
  const after = async (member: string, isComplete: boolean) => {
    Object.assign(facts, { members: [member], isComplete });
    await node.check();
    return (await stored())?.members;
  };
  await after('127.0.0.2:1', true);
  expect(await after('127.0.0.3:1', false)).toEqual(['127.0.0.2:1', '127.0.0.3:1']);
  expect(await after('127.0.0.3:1', true)).toEqual(['127.0.0.3:1']);
});

it('raises an alarm and keeps its files until it can renew again', async () => {
  await home.init();
  const { node, raised } = await run();
  await rename(home.path('ca-key.pem'), home.path('../key'));
  const before = await home.files();
  home.passDays(300);
  await node.check();
  expect([[...raised], await home.files()]).toEqual([['renewal-failed'], before]);
  await rename(home.path('../key'), home.path('ca-key.pem'));
  await node.check();
  expect([...raised]).toEqual([]);
  expect((await home.files())['peer.pem']).not.toBe(before['peer.pem']);
});

it('signs for others with a CA that has node directories only after mokv init', async () => {
  const { node } = await run();
  await mkdir(home.path('nodes'));
  await expect(node.requireAuthority()).rejects.toMatchObject({ code: 'CONDITION_FAILED' });
  await home.init();
  expect((await node.requireAuthority()).certificate.ca).toBe(true);
});

const modeOf = async (name: string) => (await stat(home.path(name))).mode & 0o777;

it('makes its own keys private at startup and while it runs, and no others', async () => {
  await home.init();
  await writeFile(home.path('alice-client-key.pem'), '');
  const own = ['ca-key.pem', 'server-key.pem', 'gossip.key', 'root-client-key.pem'];
  const names = [...own, 'alice-client-key.pem'];
  const open = () => Promise.all(names.map((name) => chmod(home.path(name), 0o644)));
  const expected = [0o600, 0o600, 0o600, 0o640, 0o644];
  await open();
  await home.start();
  expect(await Promise.all(names.map(modeOf))).toEqual(expected);
  const { node } = await run();
  await open();
  await node.check();
  expect(await Promise.all(names.map(modeOf))).toEqual(expected);
  expect(node.caKeyWarning).toBe('');
});

it('warns once about a linked CA key that other users can read, and keeps using it', async () => {
  await home.init();
  await rename(home.path('ca-key.pem'), home.path('../linked.pem'));
  await symlink(home.path('../linked.pem'), home.path('ca-key.pem'));
  await chmod(home.path('ca-key.pem'), 0o644);
  const { node, raised } = await run();
  await node.check();
  const fix = expect.stringContaining(`chmod 600 ${home.path('ca-key.pem')}`);
  expect([node.caKeyWarning, home.warnings, node.isManaged, raised.size]).toEqual([
    fix,
    [fix],
    true,
    0,
  ]);
  await chmod(home.path('ca-key.pem'), 0o600);
  await node.check();
  expect(node.caKeyWarning).toBe('');
});
