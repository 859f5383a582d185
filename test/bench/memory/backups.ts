import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, open, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import { SmallCluster } from './small-cluster.ts';
import { type Bench, mebibyte, secondsSince } from './traffic.ts';

const fileOf = ({ cluster }: Bench): string => join(cluster.home, 'backup.snap');

/** Runs `mokv snapshot save -`, throttling the reader so that the backup takes at least `slowMs`. */
export async function saveBackup(bench: Bench, slowMs: number): Promise<string> {
  const { cluster, kv } = bench;
  const { storeBytes } = await kv.cluster.leaderStatus({});
  await using file = await open(fileOf(bench), 'w');
  const child = spawn(process.execPath, [cluster.settings.program, 'snapshot', 'save', '-'], {
    env: { HOME: cluster.home, MOKV_ENDPOINTS: cluster.endpoints },
  });
  const ended = Promise.all([once(child, 'close'), text(child.stderr)]);
  let startedMs: number | undefined;
  let bytes = 0;
  for await (const chunk of child.stdout) {
    startedMs ??= performance.now();
    bytes += (await file.write(chunk)).bytesWritten;
    const earlyMs = startedMs + (slowMs * bytes) / storeBytes - performance.now();
    if (earlyMs > 0) await delay(earlyMs);
  }
  const [[code], stderr] = await ended;
  if (code !== 0) throw new Error(`snapshot save: ${oneLine(stderr)}`);
  return `saved ${Math.round(bytes / mebibyte)} MiB in ${secondsSince(startedMs ?? 0)} s`;
}

/** Restores a backup into three new nodes with the same memory. */
export async function restoreElsewhere(bench: Bench): Promise<string> {
  await saveBackup(bench, 0);
  const { count } = await bench.kv.count({ prefix: 'k/' });
  const home = await mkdtemp(join(bench.cluster.home, 'restored-'));
  await using _ = { [Symbol.asyncDispose]: () => rm(home, { recursive: true }) };
  await using target = new SmallCluster(home, bench.cluster.settings);
  await target.start();
  const startedMs = performance.now();
  await target.whileIntact(restore(target, fileOf(bench), count));
  return `restored in ${secondsSince(startedMs)} s, with peaks of ${target.peaks} MiB`;
}

async function restore(target: SmallCluster, file: string, keys: number): Promise<void> {
  const { program } = target.settings;
  const result = await target.nodes[0]?.run(['snapshot', 'restore', file, '--yes'], { program });
  if (result?.code !== 0) throw new Error(`snapshot restore: ${oneLine(result?.stderr ?? '')}`);
  await using kv = await target.connect();
  for (const node of target.nodes) await target.untilCaughtUp(node, kv);
  const { count } = await kv.count({ prefix: 'k/' });
  if (count !== keys) throw new Error(`${count} of ${keys} keys were restored`);
}

function oneLine(output: string): string {
  return output.trim().replaceAll('\n', ' ');
}
