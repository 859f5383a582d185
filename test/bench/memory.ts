// Whether nodes stay within their memory under the loads that need most of it: npm run bench:memory -- --help
import { parseArgs } from 'node:util';
import { messageOf } from '../../src/shared/errors.ts';
import { orUsageError } from '../support/usage-error.ts';
import { describeMachine, scratchDirectory } from './measure/machine.ts';
import { loads } from './memory/loads.ts';
import { SmallCluster } from './memory/small-cluster.ts';
import { chosen, countOf } from './settings.ts';

const mebibyte = 1024 * 1024;

const usage = `Runs one load after the other on three nodes, and fails if a node goes beyond its memory. Linux only.
  --mebibytes N  of each node (512)
  --only NAMES   with commas between them: ${Object.keys(loads).join(', ')}
  -- FLAGS       for mokv serve
`;

const settings = orUsageError(() => {
  const { values, positionals: flags } = parseArgs({
    options: { mebibytes: { type: 'string' }, only: { type: 'string' }, help: { type: 'boolean' } },
    allowPositionals: true,
  });
  const mebibytes = countOf('--mebibytes', values.mebibytes ?? '512');
  return {
    help: values.help,
    flags,
    mebibytes,
    names: chosen('--only', values.only, Object.keys(loads)),
  };
});
if (settings.help) process.stdout.write(usage);
else process.exit((await measure()) ? 0 : 1);

async function measure(): Promise<boolean> {
  const { mebibytes, flags, names } = settings;
  await using cluster = new SmallCluster(await scratchDirectory(), mebibytes * mebibyte, flags);
  await cluster.start();
  await using kv = await cluster.connect();
  const limit = cluster.isEnforced ? 'in a control group' : 'by `memory-max` alone';
  print(`${describeMachine()}. Each node has ${mebibytes} MiB ${limit}.\n`);
  print('| load | peak of each node, MiB | remarks |\n| - | - | - |');
  for (const [name, [title, run]] of Object.entries(loads)) {
    if (!names.includes(name)) continue;
    let peaks: number[] = [];
    using _ = setInterval(() => {
      peaks = cluster
        .anonymousBytes()
        .map((bytes, at) => Math.max(bytes / mebibyte, peaks[at] ?? 0));
    }, 20);
    const [outcome] = await Promise.allSettled([run(cluster, kv)]);
    const remark = outcome.status === 'fulfilled' ? outcome.value : messageOf(outcome.reason);
    print(
      `| ${title} | ${peaks.map((peak) => Math.round(peak) || 'ended').join(', ')} | ${remark} |`,
    );
    if (outcome.status === 'fulfilled' && peaks.every((peak) => peak < mebibytes)) continue;
    for (const { log } of cluster.nodes) process.stderr.write(`${log.slice(-2000)}\n`);
    return false;
  }
  return true;
}

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}
