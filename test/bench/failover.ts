// The failover time that clients see, on mokv and on etcd: npm run bench:failover -- --help
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { kvMethods } from '../../src/node/server/etcd/kv-service.ts';
import { orUsageError } from '../support/usage-error.ts';
import { connectWriters } from './failover/writers.ts';
import { describeMachine, scratchDirectory } from './measure/machine.ts';
import { median } from './measure/results.ts';
import { contendersOf } from './measure/start-systems.ts';
import { table } from './report/words.ts';
import { parseChoices, parseCount } from './settings.ts';
import { withEtcdApi } from './systems/etcd-api.ts';
import { onLoopback, type System, stopSystem, untilFound } from './systems/system.ts';

const usage = `Kills or freezes the leader of three nodes, and times the next write of several clients, on mokv and on etcd.
  --rounds N       rounds per fault and system (15)
  --systems NAMES  comma-separated: mokv, etcd
  --program FILE   mokv build to run (dist/mokv.js)
`;

const faults = ['killed', 'frozen'] as const;
/** The clients write for this long before the fault, so that they are connected to every node. */
const warmUpMs = 1500;

const settings = orUsageError(() => {
  const text = { type: 'string' } as const;
  const options = {
    rounds: text,
    systems: text,
    program: text,
    help: { type: 'boolean' },
  } as const;
  const { values } = parseArgs({ options });
  return {
    ...values,
    rounds: parseCount('--rounds', values.rounds ?? '15'),
    systems: parseChoices('--systems', values.systems, ['mokv', 'etcd'] as const),
  };
});
process.stdout.write(settings.help ? usage : await measure());

async function measure(): Promise<string> {
  const directory = await scratchDirectory();
  const remarks: string[] = [];
  const progress = (line: string): unknown => process.stderr.write(`${line}\n`);
  const systems: System[] = [];
  const contenders = await contendersOf({ settings, remarks, progress }, settings.systems);
  for (const { name, description, start } of contenders) {
    remarks.push(`**${name}**: ${description}`);
    systems.push(await start({ nodes: 3, security: 'TLS', directory: join(directory, name) }));
  }
  const columns = faults.flatMap((fault) =>
    systems.map((system) => ({ fault, system, rounds: [] as Map<string, number>[] })),
  );
  for (let round = 1; round <= settings.rounds; round += 1) {
    for (const { fault, system, rounds } of columns) rounds.push(await failOver(system, fault));
    progress(`round ${round} of ${settings.rounds}`);
  }
  for (const system of systems) await stopSystem(system);
  const titles = new Set(columns.flatMap(({ rounds }) => [...(rounds[0]?.keys() ?? [])]));
  const rows = [...titles].map((title) => [
    title,
    ...columns.map(({ rounds }) => cellOf(rounds.flatMap((times) => times.get(title) ?? []))),
  ]);
  const sections = [
    `${describeMachine()}. Rounds: ${settings.rounds}. Seconds from the fault to the acknowledgement: median (maximum).`,
    table(['client', ...columns.map(({ fault, system }) => `${fault}: ${system.name}`)], rows),
    remarks.map((remark) => `- ${remark}`).join('\n'),
  ];
  return `${sections.join('\n\n')}\n`;
}

/** Injects the fault, restarts the old leader, and returns each client's failover time in milliseconds. */
async function failOver(
  system: System,
  fault: (typeof faults)[number],
): Promise<Map<string, number>> {
  const { port, tls } = await system.leader();
  const leader = system.programs[system.ports.indexOf(port)];
  if (leader === undefined || tls === undefined) throw new Error('the leader is not a TLS node');
  await using cleanup = new AsyncDisposableStack();
  const survivors = system.ports.filter((one) => one !== port);
  const writers = [...(await connectWriters(system, survivors, tls, cleanup))];
  // Randomize the warm-up so that round-robin clients are at different nodes when the fault hits.
  for (
    const endMs = performance.now() + warmUpMs + 300 * Math.random();
    performance.now() < endMs;
  ) {
    await Promise.all([delay(50), ...writers.map(([, write]) => write())]);
  }
  const faultMs = performance.now();
  if (fault === 'frozen') leader.freeze();
  else await leader.stop('SIGKILL');
  const times = await Promise.all(
    writers.map(async ([title, write]) => {
      await write();
      return [title, performance.now() - faultMs] as const;
    }),
  );
  await leader.stop('SIGKILL');
  leader.startAgain();
  // The next round needs all three nodes.
  const key = Buffer.from('failover');
  const read = () => withEtcdApi(onLoopback(port, tls), (ask) => ask(kvMethods.range, { key }));
  await untilFound([leader], 'the old leader to serve again', read);
  return new Map(times);
}

function cellOf(times: readonly number[]): string {
  if (times.length === 0) return '';
  return `${(median(times) / 1000).toFixed(2)} (${(Math.max(...times) / 1000).toFixed(2)})`;
}
