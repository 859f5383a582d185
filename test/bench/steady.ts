// Measures client latency during bulk operations, memory per key, and restart time: npm run bench:steady -- --help
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { orUsageError } from '../support/usage-error.ts';
import { describeMachine, scratchDirectory } from './measure/machine.ts';
import { contendersOf, tryOrRemark } from './measure/start-systems.ts';
import { parseChoices, parseCount } from './settings.ts';
import { measureSteadiness, type Row } from './steady/measure-steadiness.ts';
import { type OperationName, titles } from './steady/operation.ts';
import { markdownOf, waitCells } from './steady/report.ts';
import { stopSystem } from './systems/system.ts';

const allNames = Object.keys(titles) as OperationName[];

const usage = `Measures one client's latency while another runs bulk operations, first on mokv and then on etcd.
  --keys N        number of keys in the store (1000000)
  --many N        keys to expire, attach to one lease, or overwrite before compaction (a tenth of --keys)
  --nodes N       cluster size (3)
  --only NAMES    comma-separated: ${allNames.join(', ')}
  --alone         skip etcd
  --program FILE  mokv build to run (dist/mokv.js)
  --out FILE      also write the table to this file
`;

const settings = orUsageError(() => {
  const text = { type: 'string' } as const;
  const flag = { type: 'boolean' } as const;
  const { values } = parseArgs({
    options: {
      keys: text,
      many: text,
      nodes: text,
      only: text,
      alone: flag,
      program: text,
      out: text,
      help: flag,
    },
  });
  const keys = parseCount('--keys', values.keys ?? '1000000');
  const many = parseCount('--many', values.many ?? `${Math.ceil(keys / 10)}`);
  const names = parseChoices('--only', values.only && `idle,${values.only}`, allNames);
  return { ...values, keys, many, names, nodes: parseCount('--nodes', values.nodes ?? '3') };
});
process.stdout.write(settings.help ? usage : await measure());

async function measure(): Promise<string> {
  const { keys, many, names, nodes, alone, out } = settings;
  const directory = await scratchDirectory();
  const store = { keys, many, backupFile: join(directory, 'backup') };
  const remarks: string[] = [];
  const run = { settings, remarks, progress: (line: string) => process.stderr.write(`${line}\n`) };
  const systems = await contendersOf(run, alone ? ['mokv'] : ['mokv', 'etcd']);
  const rows: Row[] = [];
  for (const { name, start } of systems) {
    await tryOrRemark(run, `${name} did not start`, async () => {
      const system = await start({ nodes, security: 'TLS', directory: join(directory, name) });
      for await (const row of measureSteadiness(system, store, names)) {
        rows.push(row);
        run.progress([...waitCells(row, store), ...row.remarks].join(' | '));
      }
      await stopSystem(system);
    });
  }
  const report = markdownOf({
    machine: describeMachine(),
    systems,
    keys,
    nodes,
    rows,
    remarks,
  });
  if (out !== undefined) await writeFile(out, report);
  return report;
}
