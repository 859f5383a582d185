import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { expect, it, onTestFinished } from 'vitest';
import { connect, type KvClient } from '../../../src/client/index.ts';
import { NodeProcess } from '../../support/processes/mokv-process.ts';

it('never reuses a revision or lease ID when a lost cluster is repeatedly restored from a backup', async () => {
  const home = await mkdtemp(join(tmpdir(), 'mokv-lost-'));
  const [data, backup] = [join(home, 'data'), join(home, 'backup.snap')];
  const node = await NodeProcess.create(home, ['--insecure', '--data-dir', data]);
  onTestFinished(() => node.end('SIGKILL').then(() => rm(home, { recursive: true })));
  const snapshot = (...words: string[]) => node.run(['snapshot', ...words, '--insecure']);
  let client = await started(node);
  for (const key of ['b', 'a', 'b']) await client.set(key, 'saved');
  await snapshot('save', backup);

  for (let loss = 0; loss < 2; loss += 1) {
    const lease = await client.grantLease(60_000);
    for (let write = 0; write < 5; write += 1) await client.set('a', 'lost');
    const next = (await client.get('a')).revision + 1;
    await node.end('SIGKILL');
    await rm(data, { recursive: true });
    client = await started(node);

    const early = await resumed(node, client, next);
    expect(await snapshot('restore', backup, '-y')).toMatchObject({ code: 0, stderr: '' });
    const late = await resumed(node, client, next);
    expect(await Promise.all([...early, ...late])).toEqual(Array(4).fill('COMPACTED'));
    expect((await client.grantLease(60_000)).id).toBeGreaterThan(lease.id);
    expect((await client.range({ prefix: '' })).entries).toMatchObject([
      { key: 'a', createRevision: 2, version: 1 },
      { key: 'b', createRevision: 1, version: 2 },
    ]);
  }
});

async function started(node: NodeProcess): Promise<KvClient> {
  await node.start();
  const client = await connect(node.endpoint, { tls: false, timeoutMs: 30_000 });
  onTestFinished(() => client.close());
  return client;
}

/** Resumes a watch through both the mokv and etcd APIs, and returns promises for their error codes. */
async function resumed({ endpoint }: NodeProcess, client: KvClient, fromRevision: number) {
  const ofMokv = Readable.from(client.watch({ prefix: 'a' }, { fromRevision })).toArray();
  const ended = ofMokv.catch(({ code }) => code);
  const body = JSON.stringify({ create_request: { key: btoa('a'), start_revision: fromRevision } });
  const ofEtcd = await fetch(`http://${endpoint}/v3/watch`, { method: 'POST', body });
  return [
    ended,
    ofEtcd.text().then((text) => (/compact_revision/.test(text) ? 'COMPACTED' : text)),
  ];
}
