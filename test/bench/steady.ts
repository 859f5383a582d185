// How long one client waits while another does something large, what a key takes of memory, and how long a
// restart takes: npm run bench:steady -- [--keys N] [--many N] [--nodes 1] [--only import,delete] [--alone] [--program FILE] [--out FILE]
import { rmSync } from 'node:fs';
import { mkdtemp, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { etcdProgram, hasEtcdPrograms } from '../interop/etcd/programs.ts';
import { describeMachine } from './measure/machine.ts';
import { measureSteadiness, type Row } from './steady/measure-steadiness.ts';
import { type OperationName, titles } from './steady/operation.ts';
import { markdownOf, waitCells } from './steady/report.ts';
import { startEtcd } from './systems/etcd-system.ts';
import { startMokv } from './systems/mokv-system.ts';

const allNames = Object.keys(titles) as OperationName[];
const text = { type: 'string' } as const;
const { values } = parseArgs({
  options: {
    ...{ keys: { ...text, default: '1000000' }, nodes: { ...text, default: '3' }, many: text },
    ...{ only: text, program: text, out: text, alone: { type: 'boolean' } },
  },
});
const keys = Number(values.keys);
const nodes = Number(values.nodes);
const size = { keys, many: Number(values.many ?? Math.ceil(keys / 5)) };
const only = values.only?.split(',') ?? allNames;
const unknown = only.find((name) => !(name in titles));
if (unknown !== undefined) throw new Error(`there is no "${unknown}", only ${allNames.join(', ')}`);
const names = allNames.filter((name) => name === 'idle' || only.includes(name));
const directory = await mkdtemp(join(tmpdir(), 'mokv-steady-'));
process.once('exit', () => rmSync(directory, { recursive: true, maxRetries: 5 }));
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(1));
const request = (name: string) =>
  ({
    nodes,
    security: 'TLS',
    directory: join(directory, name),
    profileDirectory: undefined,
  }) as const;
const starts = [() => startMokv({ ...request('mokv'), program: values.program })];
if (!values.alone && hasEtcdPrograms('The rows of etcd')) {
  const commands = { etcd: await etcdProgram('etcd'), etcdctl: await etcdProgram('etcdctl') };
  starts.push(() => startEtcd(request('etcd'), commands));
}
const rows: Row[] = [];
for (const start of starts) {
  const system = await start();
  const backupFile = join(directory, 'backup');
  for await (const row of measureSteadiness(system, { ...size, backupFile }, names)) {
    rows.push(row);
    process.stderr.write(`${[...waitCells(row, size), ...row.remarks].join(' | ')}\n`);
  }
  await Promise.all(system.programs.map((program) => program.stop('SIGKILL')));
  await system.stop();
}
const report = markdownOf({ ...size, setting: describeMachine(false).mokv, nodes, rows });
process.stdout.write(report);
if (values.out !== undefined) await writeFile(values.out, report);
