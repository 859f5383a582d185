import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { chown, mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import {
  type CommandResult,
  type CommandRun,
  runCommand,
} from '../../../../test/support/cli/command-run.ts';
import { releasedSamples } from '../../../../test/support/processes/released-build.ts';
import { readSnapshotData } from '../../../api/snapshot-file.ts';
import { SnapshotReader } from '../../../node/kv/snapshot/snapshot-reader.ts';
import { readOfflineData } from '../../../node/start/offline/offline-data.ts';

const sample = join(releasedSamples, '321f01d');

let home: string;
let dir: string;

beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'mokv-data-'));
  dir = join(home, 'data');
  execFileSync('tar', ['-xzf', join(sample, 'one-node.tar.gz'), '-C', home]);
});

afterEach(() => rm(home, { recursive: true }));

it('shows the owning node and the last log entry', async () => {
  const { stdout } = await data(['info']);
  expect(stdout).toContain(
    'node:       n1\ncluster:    without an id\nlast entry: entry 18 of term 2\ncommitted:  up to entry 14 at least\n',
  );
  expect(stdout).toContain('members:    n1 at 127.0.0.1:26400\nkeys:       307, ');
  expect(JSON.parse((await data(['info', '-j'])).stdout)).toMatchObject({
    node: 'n1',
    cluster: null,
    last: { index: 18, term: 2 },
    snapshot: { index: 14 },
    commit_index: 14,
    store: { keys: 307, revision: 315 },
  });
});

it('exports what the node would export', async () => {
  const exported = readFileSync(join(sample, 'one-node.ndjson'), 'utf8');
  const withoutTime = (ndjson: string) => ndjson.replaceAll(/,"ttl_ms":\d+/g, '');
  const { stdout } = await data(['export']);
  expect(withoutTime(Buffer.from(stdout, 'latin1').toString())).toBe(withoutTime(exported));
  const some = (await data(['export', 'after/'])).stdout;
  expect(some).toMatch(/^\{"key":"after\/[^\n]*\n$/);
});

it("saves a valid backup, and explains that a node's snapshot file is not one", async () => {
  const file = join(home, 'backup.snap');
  expect((await data(['save', file])).stdout).toMatch(/^saved 307 keys of revision 315 from n1/);
  expect(await runCommand(['snapshot', 'verify', file, '-j'])).toMatchObject({ exit: 0 });
  const own = join(dir, 'snapshots', '14-2.snap');
  const { exit, stderr } = await runCommand(['snapshot', 'verify', own]);
  expect(exit).toBe(2);
  expect(stderr).toContain(`${own} is an internal file from a node's data directory, not a backup`);
});

it('explains the consequences, then recovers after confirmation', async () => {
  expect(await data(['recover'])).toMatchObject({ exit: 2 });
  const no = await data(['recover'], { typed: 'n\n' });
  expect(no.exit).toBe(9);
  expect(no.stderr).toContain('n1 has 307 keys at revision 315, up to entry 18 of term 2.');
  expect(no.stderr).toContain(`Target: directory ${dir}\nCreate a new cluster`);
  expect(await readdir(dir)).not.toContain('aside-unnamed-2-18');
  const yes = await data(['recover'], { typed: 'y\n' });
  expect(yes.stdout).toMatch(
    /^OK n1 is cluster [0-9a-f]{16}, with 307 keys of revision \d{13,14}\n/,
  );
  expect(JSON.parse((await data(['recover', '-yj'])).stdout)).toMatchObject({ removed: [] });
});

describe('restore', () => {
  const backup = join(sample, 'backup.mokv');
  const restore = (file: string, into: string) =>
    runCommand(['data', 'restore', file, '--data-dir', into, '--node-name', 'n7', '-j'], {
      environment: { home },
    });

  it('creates a single-node cluster with all data saved by the released version', async () => {
    dir = join(home, 'new', 'data');
    const restored = JSON.parse((await restore(backup, dir)).stdout);
    expect(restored.rev).toBeGreaterThan(1e12);
    expect(JSON.parse((await data(['info', '-j'])).stdout)).toMatchObject({
      node: 'n7',
      cluster: restored.cluster,
      servers: [{ id: 'n7', voter: true }],
      store: { keys: restored.keys, revision: restored.rev },
    });
    const again = join(home, 'again.snap');
    await data(['save', again]);
    const saved = await keysIn(backup);
    expect(saved.length).toBeGreaterThan(300);
    expect(await keysIn(again)).toEqual(saved);
  });

  it.each(['restore', 'recover'])(
    "%s keeps the certificates in the node's own CRL revoked",
    async (command) => {
      const mokv = (...words: string[]) => runCommand(words, { environment: { home } });
      await mokv('cert', 'init');
      expect(await mokv('cert', 'revoke', '0A1B', '--offline')).toMatchObject({ exit: 0 });
      if (command === 'restore') dir = join(home, 'new');
      const start = () => (command === 'restore' ? restore(backup, dir) : data(['recover', '-y']));
      const crl = join(home, '.mokv', 'crl.pem');
      const intact = readFileSync(crl);
      await writeFile(crl, intact.subarray(0, 100));
      expect(await start()).toMatchObject({ exit: 4, stderr: expect.stringContaining(crl) });
      await writeFile(crl, intact);
      expect(await start()).toMatchObject({ exit: 0 });
      const { store } = await readOfflineData({ dataDir: dir, nodeName: undefined }, () => {});
      expect([...store.subjects.trust.revocations.values()]).toMatchObject([{ serial: '0A1B' }]);
    },
  );

  it('marks the data of a node with TLS, so that MOKV_INSECURE cannot open it', async () => {
    await runCommand(['cert', 'init'], { environment: { home } });
    await restore(backup, join(home, 'new'));
    expect(await readdir(join(home, 'new'))).toContain('last-policy.csv');
  });

  it('rejects a corrupt file without creating a directory', async () => {
    const bytes = readFileSync(backup);
    bytes[bytes.length >> 1] = ~(bytes[bytes.length >> 1] ?? 0);
    await writeFile(join(home, 'damaged.snap'), bytes);
    const { exit, stderr } = await restore(join(home, 'damaged.snap'), join(home, 'new'));
    expect([exit, stderr]).toEqual([8, expect.stringContaining('damaged.snap is corrupt')]);
    expect(await readdir(home)).not.toContain('new');
  });

  it('rejects a directory that contains data and leaves it unchanged', async () => {
    const archive = () => execFileSync('tar', ['-cz', '-C', dir, '.']);
    const before = archive();
    const { exit, stderr } = await restore(backup, dir);
    expect([exit, stderr]).toEqual([4, expect.stringContaining('already contains node data')]);
    expect(archive().equals(before)).toBe(true);
  });

  it.for(['.', 'not/there'])(
    'as root, leaves all files owned by the service user in its directory %s',
    async (below, { skip }) => {
      skip(process.getuid?.() !== 0, 'only root can give files away');
      const ofService = join(home, 'service');
      await mkdir(ofService);
      await chown(ofService, 4711, 4712);
      expect((await restore(backup, join(ofService, below))).exit).toBe(0);
      const owners = execFileSync('find', [ofService, '-printf', '%U:%G\\n']).toString();
      expect(new Set(owners.trim().split('\n'))).toEqual(new Set(['4711:4712']));
    },
  );
});

async function keysIn(file: string): Promise<unknown[]> {
  const reader = new SnapshotReader(0);
  for await (const piece of readSnapshotData(file)) reader.push(piece);
  const entries = [...reader.finish().view().entries()];
  return entries.map(([key, { value, version, expiresAtMs }]) => [
    key,
    value,
    version,
    expiresAtMs,
  ]);
}

function data(words: readonly string[], options: CommandRun = {}): Promise<CommandResult> {
  return runCommand(['data', ...words, '--data-dir', dir], { environment: { home }, ...options });
}
