import { existsSync, promises as fs } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import {
  entry,
  hardState,
  newDataDirectory,
  openNode,
  readDurableState,
  removeDataDirectories,
  Writer,
} from '../../../../test/support/data-directory.ts';
import { freePorts } from '../../../../test/support/free-port.ts';
import { invite } from '../../../../test/support/server/invitations.ts';
import { TestServer } from '../../../../test/support/server/test-server.ts';
import type { InvitationToken } from '../../../api/invitation-token.ts';
import { MokvError } from '../../../shared/errors.ts';
import { loadConfig } from '../../config/load-config.ts';
import { type ManagedFile, readManagedFile } from '../../config/managed-file.ts';
import { rejectUnfinishedJoin } from '../../membership/invitations/join-file.ts';
import { checkJoin, joinCluster } from './join-cluster.ts';
import { checkValidity } from './redeem-invitation.ts';

const policy = 'p, admin, cluster, admin\n';
const [clusterId, oldId] = ['0123456789abcdef', 'fedcba9876543210'] as const;
const [rpcPort, gossipPort, closedPort] = await freePorts(3);
let server: TestServer;

beforeEach(async () => {
  server = await TestServer.start({ policy });
  server.node.clusterId = clusterId;
});

afterEach(async () => {
  await server.stop();
  await removeDataDirectories();
});

async function newMachine(hostname = 'n2') {
  const home = dirname(await newDataDirectory());
  const certDir = join(home, '.mokv');
  const ports = {
    'rpc-port': `${rpcPort}`,
    'bind-addr': `127.0.0.1:${gossipPort}`,
    'metrics-port': '0',
  };
  const loader = (flags: Record<string, string>) => (managedFile?: ManagedFile) =>
    loadConfig({ flags, env: {}, home, cwd: home, hostname, canBeManaged: true, managedFile });
  return {
    certDir,
    /** The configuration of a plain `mokv serve`. */
    config: async () => (await loader({})()).config,
    read: (path: string) => fs.readFile(join(certDir, path), 'utf8'),
    input: (token: InvitationToken, flags: Record<string, string> = {}) => ({
      token,
      load: loader({ ...ports, ...flags }),
      signal: new AbortController().signal,
      contextsByFile: new Map<string, string>(),
    }),
  };
}

/** Leaves the CA and the data of a stopped node. */
async function addOldNode(certDir: string, id: string, name = 'n1'): Promise<void> {
  const { storage } = await openNode(join(certDir, 'data'), name);
  await new Writer(storage).write({
    hardState: { ...hardState(1), cluster: { id, version: 2 } },
    entries: [entry(1, 1)],
  });
  await storage.close();
  for (const file of ['ca.pem', 'ca-key.pem', 'sam-client.pem', 'notes.txt'])
    await fs.writeFile(join(certDir, file), 'old');
}

/** Abandons `work` after its nth rename, with no chance to clean up. Resolves with false if it finishes first. */
async function crashAfterRename(count: number, work: () => Promise<unknown>): Promise<boolean> {
  const { rename } = fs;
  const crash = Promise.withResolvers<boolean>();
  const spy = vi.spyOn(fs, 'rename').mockImplementation(async (from, to) => {
    await rename(from, to);
    if (spy.mock.calls.length === count) await new Promise(() => crash.resolve(true));
  });
  syncBuiltinESMExports();
  try {
    return await Promise.race([crash.promise, work().then(() => false)]);
  } finally {
    spy.mockRestore();
    syncBuiltinESMExports();
  }
}

describe('joining', () => {
  it('skips a member that is down, remembers the settings, and ignores the same invitation later', async () => {
    const machine = await newMachine();
    const { token } = await invite(server, {
      addrs: [`127.0.0.1:${closedPort}`, `127.0.0.1:${server.port}`],
    });
    await joinCluster(machine.input(token, { 'non-voter': 'true' }));
    expect(await machine.config()).toMatchObject({
      bootstrap: false,
      nonVoter: true,
      rpcAddress: { port: rpcPort },
      electionTimeoutMs: 3000,
    });
    expect((await fs.stat(join(machine.certDir, 'ca-key.pem'))).mode & 0o777).toBe(0o600);
    const calls = server.calls.length;
    expect(await joinCluster(machine.input(token))).toBeUndefined();
    expect(server.calls).toHaveLength(calls);
  });

  it('remembers the host that it has reached before the advertised ones', async () => {
    const machine = await newMachine();
    const { token } = await invite(server, { addrs: [`localhost:${server.port}`] });
    await joinCluster(machine.input(token));
    const { members } = (await readManagedFile(machine.certDir)) ?? {};
    expect(members).toEqual(['localhost:2', '127.0.0.1:2']);
  });

  it('redeems and writes nothing in a dry run', async () => {
    const machine = await newMachine();
    const { token } = await invite(server, { replaces: 'n7' });
    expect((await checkJoin(machine.input(token)))?.config).toMatchObject({
      nodeName: 'n7',
      bootstrap: false,
    });
    expect(server.calls).toHaveLength(1);
    expect(existsSync(machine.certDir)).toBe(false);
  });

  it('retries when leadership is lost between the commit and the response', async () => {
    const machine = await newMachine();
    const { token } = await invite(server);
    server.node.proposal = async (command) => {
      server.node.apply(command);
      throw new MokvError('OUTCOME_UNKNOWN', 'leadership was lost');
    };
    await joinCluster(machine.input(token));
    expect(server.audit.acts.map(({ outcome }) => outcome)).toEqual([
      'OK',
      'OUTCOME_UNKNOWN',
      'OK',
    ]);
    expect(await machine.read('ca-key.pem')).toBe(server.authority.self.key);
  });

  it('leaves the invitation and the machine unchanged after a mistake', async () => {
    const machine = await newMachine();
    const { token } = await invite(server);
    for (const [flags, message] of [
      [{ 'rpc-port': `${server.port}` }, 'address already in use'],
      [{ bootstrap: 'true' }, '--bootstrap cannot be combined'],
      [{ insecure: 'true' }, '--insecure cannot be combined'],
      [{ 'peer-tls-ca-file': 'ca.pem' }, '--peer-tls-ca-file cannot be combined'],
      [{ 'node-name': 'n1' }, 'already has a member named n1'],
    ] as const) {
      await expect(joinCluster(machine.input(token, flags))).rejects.toThrow(message);
    }
    expect(await fs.readdir(machine.certDir)).toEqual([]);
    expect(await joinCluster(machine.input(token))).toEqual([]);
  });

  it('does not trust another cluster at the same address', async () => {
    await using other = await TestServer.start({ policy });
    const { token } = await invite(other, { addrs: [`127.0.0.1:${server.port}`] });
    await expect(joinCluster((await newMachine()).input(token))).rejects.toMatchObject({
      code: 'CONFIG',
      hint: expect.stringContaining('another cluster'),
    });
  });

  it('tolerates some clock skew, and reports both times otherwise', async () => {
    const { token } = await invite(server);
    const checkAt = (minutes: number) => () =>
      checkValidity(token, new Date(Date.now() + minutes * 60_000));
    expect(checkAt(-55)).not.toThrow();
    expect(checkAt(-120)).toThrow(/not valid before 2.*clock reads 2/);
    expect(checkAt(61)).toThrow(/expired at 2.*clock reads 2/);
  });
});

describe('joining on a machine that has run a node', () => {
  it('displaces nothing without consent, or that is still in use', async () => {
    const { certDir, input, read } = await newMachine();
    await addOldNode(certDir, oldId);
    const { token } = await invite(server);
    await expect(joinCluster(input(token, { 'set-aside': clusterId }))).rejects.toMatchObject({
      hint: expect.stringContaining(`--set-aside ${oldId}`),
    });
    await expect(joinCluster(input(token, { 'data-dir': 'other' }))).rejects.toThrow(
      'belongs to node n1',
    );
    const allowed = input(token, { 'set-aside': oldId });
    const contextsByFile = new Map([[join(certDir, 'ca.pem'), 'prod']]);
    await expect(joinCluster({ ...allowed, contextsByFile })).rejects.toThrow('context "prod"');
    await fs.mkdir(join(certDir, 'nodes'));
    await expect(joinCluster(allowed)).rejects.toThrow('holds the CA of the nodes');
    expect(await read('ca-key.pem')).toBe('old');
    expect(server.calls).toHaveLength(1);
  });

  it('requires consent on a clone of another member', async () => {
    const { certDir, input } = await newMachine();
    await addOldNode(certDir, clusterId);
    await expect(joinCluster(input((await invite(server)).token))).rejects.toThrow(
      'data of node n1 in this cluster',
    );
  });

  it('resumes after a crash at any step, and does not start in between', async () => {
    let step = 1;
    for (; ; step += 1) {
      const { certDir, input, read, config } = await newMachine(`new${step}`);
      await addOldNode(certDir, oldId);
      const { token } = await invite(server);
      const run = () => joinCluster(input(token, { 'set-aside': oldId }));
      if (!(await crashAfterRename(step, run))) break;
      // The first step only records the attempt, so the old node is still intact.
      if (step > 1)
        await expect(rejectUnfinishedJoin(await config())).rejects.toThrow('interrupted');
      await run();
      await rejectUnfinishedJoin(await config());
      expect(await read('ca-key.pem')).toBe(server.authority.self.key);
      expect(await read(`aside-${oldId}-certs/ca-key.pem`)).toBe('old');
      expect(await read('notes.txt')).toBe('old');
      expect(await fs.readdir(join(certDir, 'data'))).toEqual([`aside-${oldId}`]);
      expect(
        (await readDurableState(join(certDir, 'data', `aside-${oldId}`))).entries,
      ).toHaveLength(1);
      expect((await readManagedFile(certDir))?.invitation).toBe(token.certificate.serialNumber);
    }
    expect(step).toBeGreaterThan(12);
  }, 60_000);
});
