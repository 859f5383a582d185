import { once } from 'node:events';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, it, type TestContext } from 'vitest';
import { sha256Of } from '../../../src/shared/sha256.ts';
import { until } from '../../support/poll.ts';
import { NodeProcess } from '../../support/processes/mokv-process.ts';
import { untilReady } from '../../support/processes/node-clusters.ts';
import { releasedSamples } from '../../support/processes/released-build.ts';

const releasedBackup = join(releasedSamples, '321f01d', 'backup.mokv');
const names = ['n1', 'n2', 'n3'] as const;

type Three = [NodeProcess, NodeProcess, NodeProcess];

// Run concurrently, because the nodes mostly wait for scheduled backups and gossip.
describe.concurrent('three nodes with one configuration', () => {
  it('fail over backups when the saving node is killed, and report a failing command until it succeeds', async (context) => {
    const { expect } = context;
    // The command records its node's PID. The first run blocks until that node exits, and later runs fail.
    const command = `cd "$HOME"; echo $PPID >> savers; test -e mended && exit 0
      mkdir first && while kill -0 $PPID; do sleep 0.1; done; echo bucket is full; exit 3`;
    const { home, nodes } = await createFounders(context, (home) => [
      ...['--backup-dir', join(home, 'backups'), '--backup-every', '24d', '--backup-keep', '1'],
      ...['--backup-command', command],
    ]);
    const saverAt = (position: number) =>
      until(`saver ${position}`, async () => {
        const pids = await readFile(join(home, 'savers'), 'utf8').catch(() => '');
        return nodes.find(({ pid }) => `${pid}` === pids.split('\n')[position]);
      });
    for (const node of nodes) node.spawn();
    await mustRun(nodes[0], ['wait', '--nodes', '3', '--timeout', '60s']);
    const first = await saverAt(0);
    const status = JSON.parse(await mustRun(first, ['status', '-j']));
    expect(status).toMatchObject({ node: { role: 'follower' }, backup: { last_success_ms: null } });
    const partial = `mokv-${status.cluster.id}-20260101T000000Z-1-${status.node.id}.snap.part`;
    await writeFile(join(home, 'backups', partial), 'left by a crash');
    await mustRun(first, ['set', 'a', 'acknowledged']);
    await first.end('SIGKILL');

    const second = await saverAt(1);
    // The period's first backup stays, in addition to the one that replaces it.
    const [earlier, file = ''] = await until('the rotation', async () => {
      const files = (await readdir(join(home, 'backups'))).sort();
      return files.length === 2 && files.every((one) => one.endsWith('.snap')) ? files : undefined;
    });
    expect(await mustRun(second, ['snapshot', 'verify', join(home, 'backups', file)])).toContain(
      'has 1 key',
    );
    const failure = 'backup-command exited with code 3: .*bucket is full';
    expect((await second.run(['check', '--insecure'])).stdout).toMatch(
      new RegExp(`warning +backup: last backup \\w+ ago by (n\\d); on \\1 ${failure}`),
    );
    const metrics = await backupMetrics(second);
    expect(metrics).toMatchObject({ interval_seconds: 24 * 86_400, last_attempt_failed: 1 });
    expect(metrics.size_bytes).toBe((await readFile(join(home, 'backups', file))).length);

    // A restart keeps the backup status and reruns the command, but does not save another backup.
    await second.end('SIGKILL');
    second.spawn();
    expect(await until('metrics', () => backupMetrics(second).catch(() => undefined))).toEqual(
      metrics,
    );
    expect(await saverAt(2)).toBe(second);
    await second.end('SIGKILL');
    await writeFile(join(home, 'mended'), '');
    await second.start();
    await until(
      'the upload',
      async () => (await backupMetrics(second)).last_attempt_failed === 0 || undefined,
    );
    expect(await mustRun(second, ['status'])).toMatch(
      /\nbackup: +last backup \w+ ago by n\d\ncluster/,
    );
    expect((await readdir(join(home, 'backups'))).sort()).toEqual([earlier, file]);

    // The first saver is still down. After the others restart without backup-dir, only the log knows that it has one.
    const survivors = nodes.filter((node) => node !== first);
    for (const node of survivors) await node.end('SIGKILL');
    const bare = survivors.map((node) => node.without('--backup-'));
    context.onTestFinished(
      async () => void (await Promise.all(bare.map((node) => node.end('SIGKILL')))),
    );
    for (const node of bare) node.spawn();
    await untilReady(bare);
    const run = (...words: string[]) => (bare[0] as NodeProcess).run([...words, '--insecure']);
    await expect
      .poll(async () => (await run('check')).stdout)
      .toContain(`no node with backup-dir is responding: ${status.node.id}\n`);
    expect((await run('snapshot', 'dismiss')).stderr).toContain('backup-dir is still set on');
    expect((await run('member', 'remove', status.node.id, '-y')).stderr).toContain(
      'scheduled backups stop',
    );
    expect((await run('doctor')).stdout).toContain('scheduled backups have stopped');
    expect(await run('check')).toMatchObject({ code: 8 });
    expect(await run('snapshot', 'dismiss')).toMatchObject({ code: 0 });
    expect((await run('check')).stdout).not.toContain('backup');
  });

  it('replace a backup that is lost with its node, and list the rest without a quorum', async (context) => {
    const { expect } = context;
    const { nodes } = await createFounders(context, (home, name) => [
      ...['--backup-dir', join(home, `${name}-backups`), '--backup-every', '24d'],
    ]);
    for (const node of nodes) node.spawn();
    await mustRun(nodes[0], ['wait', '--nodes', '3', '--timeout', '60s']);
    const list = async (node: NodeProcess) => {
      const { code, stdout } = await node.run(['snapshot', 'list', '-j', '--insecure']);
      return { code, ...JSON.parse(stdout) };
    };
    const saverOf = async (asked: NodeProcess) => {
      const { node } = await until('a backup', async () => (await list(asked)).backups[0]);
      return nodes[names.indexOf(node)] as NodeProcess;
    };
    const first = await saverOf(nodes[0]);
    await first.end('SIGKILL');
    const survivors = nodes.filter((node) => node !== first);
    const second = await saverOf(survivors[0] as NodeProcess);
    await survivors.find((node) => node !== second)?.end('SIGKILL');
    const { code, backups, failed } = await list(second);
    expect([code, failed.length]).toEqual([6, 2]);
    const inspected = JSON.parse(
      await mustRun(second, ['snapshot', 'inspect', backups[0].path, '-j']),
    );
    expect(backups).toMatchObject([{ rev: inspected.rev, file_bytes: inspected.file_bytes }]);
  });

  it('form one cluster from a backup restored on the first node', async (context) => {
    const { expect } = context;
    const { home, nodes } = await createFounders(context, () => []);
    const [n1, n2, n3] = nodes;
    const place = ['--node-name', 'n1', '--data-dir', join(home, 'n1'), '-j'];
    const env = { MOKV_RPC_PORT: `${n1.ports.rpc}` };
    const { stdout } = await n1.run(['data', 'restore', releasedBackup, ...place], { env });
    const { cluster } = JSON.parse(stdout);

    // Without n1 as a founder, the others bootstrap an empty cluster. An online restore works, even through a follower.
    const others = [n2, n3].map((node) => node.with('--founders', 'n2,n3'));
    context.onTestFinished(async () => {
      for (const node of others) await node.end('SIGKILL');
    });
    for (const node of others) node.spawn();
    await untilReady(others);
    const { leader } = JSON.parse(await mustRun(n2, ['status', '-j']));
    const follower = leader.id === 'n2' ? n3 : n2;
    await mustRun(follower, ['snapshot', 'restore', releasedBackup, '-y']);
    const restoredOnline = await exported(follower);
    // The follower redirects the call before it reads any of the backup.
    expect(await mustRun(follower, ['events'])).toContain('RestoreSnapshot: NOT_LEADER');
    expect(restoredOnline.length).toBeGreaterThan(300);
    expect(await once(n1.spawn(), 'close')).toEqual([78, null]);
    expect(n1.log).toContain('n1 was restored from a backup, but founding member');

    for (const node of others) await node.end('SIGKILL');
    for (const name of ['n2', 'n3']) await rm(join(home, name), { recursive: true });
    n2.spawn();
    n3.spawn();
    await n2.logged('"missing":["n1"]');
    await n1.start();
    await mustRun(n1, ['wait', '--nodes', '3', '--timeout', '60s']);
    await n1.end('SIGTERM');
    expect(await exported(n3)).toEqual(restoredOnline);
    expect(JSON.parse(await mustRun(n2, ['status', '-j'])).cluster).toEqual(cluster);
  });

  it("back up every interval even if one node's directory is missing, and shut down during a command", async (context) => {
    const { expect } = context;
    const { home, nodes } = await createFounders(context, (home, name) => [
      ...['--backup-dir', join(home, `${name}-backups`), '--backup-every', '3s'],
      ...['--backup-keep', '1', '--backup-command'],
      `cd "$HOME"; echo "$MOKV_BACKUP_FILE" >> saved; test -e hang || exit 0
        echo $PPID > hangs; while kill -0 $PPID; do sleep 0.1; done`,
    ]);
    const linesOf = async (file: string) =>
      (await readFile(join(home, file), 'utf8').catch(() => '')).split('\n').slice(0, -1);
    for (const node of nodes) node.spawn();
    await mustRun(nodes[0], ['wait', '--nodes', '3', '--timeout', '60s']);
    const file = await until('two nodes that alternate', async () => {
      const files = (await linesOf('saved')).slice(-3);
      const [first, second, third] = files.map(dirname);
      return first === third && first !== second ? files[2] : undefined;
    });
    const position = names.findIndex((name) => file.endsWith(`-${name}.snap`));
    const saver = nodes[position] as NodeProcess;
    await rm(dirname(file), { recursive: true, maxRetries: 3 });
    await saver.logged('no backup was saved');
    await writeFile(join(home, 'hang'), '');
    const [pid] = await until('the next saver', async () => {
      const lines = await linesOf('hangs');
      return lines.length > 0 ? lines : undefined;
    });
    expect(await mustRun(saver, ['events'])).toMatch(/no backup was saved: .*no such file/);
    const next = nodes.find((node) => `${node.pid}` === pid);
    expect(next).not.toBe(saver);
    expect(await next?.end('SIGTERM')).toBe(0);
  });
});

/** Creates three founding members without TLS. Does not start them. */
async function createFounders(
  { onTestFinished }: TestContext,
  flagsOf: (home: string, name: string) => readonly string[],
): Promise<{ readonly home: string; readonly nodes: Three }> {
  const home = await mkdtemp(join(tmpdir(), 'mokv-backups-'));
  const plain: NodeProcess[] = [];
  for (const name of names) {
    const own = ['--node-name', name, '--data-dir', join(home, name), ...flagsOf(home, name)];
    plain.push(await NodeProcess.create(home, own));
  }
  const seeds = plain.map(({ ports }) => `127.0.0.1:${ports.gossip}`).join();
  const common = ['--insecure', '--founders', names.join(), '--start-join-addrs', seeds];
  const nodes = plain.map((node) => node.with(...common)) as Three;
  onTestFinished(async () => {
    for (const node of nodes) await node.end('SIGKILL');
    await rm(home, { recursive: true, maxRetries: 3 });
  });
  return { home, nodes };
}

async function mustRun(node: NodeProcess, words: readonly string[]): Promise<string> {
  const env = { MOKV_INSECURE: 'true', MOKV_TIMEOUT: '30s' };
  const { code, stdout, stderr } = await node.run(words, { env });
  if (code !== 0) throw new Error(`mokv ${words.join(' ')}: ${stderr}`);
  return stdout;
}

/** Returns a digest of each key and value, ignoring revisions and keys with a TTL. */
async function exported(node: NodeProcess): Promise<string[]> {
  const lines = (await mustRun(node, ['export'])).trim().split('\n');
  return lines
    .filter((line) => !line.includes('"ttl_ms"'))
    .map((line) => sha256Of(line.replace(/,"rev":.*/, '')));
}

async function backupMetrics({ ports }: NodeProcess): Promise<Record<string, number>> {
  const text = await (await fetch(`http://127.0.0.1:${ports.metrics}/metrics`)).text();
  const samples = [...text.matchAll(/^mokv_backup_(?!members)(\w+) (\S+)$/gm)];
  return Object.fromEntries(samples.map(([, name, value]) => [name, Number(value)]));
}
