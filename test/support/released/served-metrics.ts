import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { clusterService } from '../../../src/api/services.ts';
import type { NodeProcess } from '../processes/mokv-process.ts';
import { createThreeNodes } from '../processes/node-clusters.ts';
import { RawClient } from '../raw-client.ts';
import type { Fact } from './list.ts';

/** Lists the metrics of a leader that has one peer and every feature that adds a metric. */
export async function servedMetrics(): Promise<Fact[]> {
  const home = await mkdtemp(join(tmpdir(), 'mokv-metrics-'));
  const [first, peer] = await createThreeNodes(home);
  const leader = first.with(
    `--backup-dir=${join(home, 'backups')}`,
    '--store-bytes-max=1GiB',
    `--tls-crl-file=${join(home, '.mokv/crl.pem')}`,
  );
  try {
    await leader.run(['cert', 'revoke']);
    peer.spawn();
    await leader.start();
    await peer.logged('"msg":"serving"');
    const client = new RawClient(leader.endpoint, home);
    const member = { id: 'n2', addr: peer.endpoint, nonVoter: true };
    await client.unary(clusterService.addMember, member, 30_000);
    await client.set('a', '1');
    client.close();
    return await metrics(leader);
  } finally {
    await Promise.all([leader.end('SIGKILL'), peer.end('SIGKILL')]);
    await rm(home, { recursive: true });
  }
}

/**
 * Lists each metric's type, and the labels of `mokv_` metrics. Process metric labels vary with GC activity and open
 * handles.
 */
async function metrics({ ports }: NodeProcess): Promise<Fact[]> {
  const page = await (await fetch(`http://127.0.0.1:${ports.metrics}/metrics`)).text();
  return page
    .split(/^# TYPE /m)
    .slice(1)
    .flatMap((family) => {
      const [name = '', type = ''] = family.split(/\s/, 2);
      const labels = name.startsWith('mokv_') ? (family.match(/(?<=[{,])\w+(?==")/g) ?? []) : [];
      return [type, ...labels.map((label) => `{${label}}`)].map((item): Fact => [name, item]);
    });
}
