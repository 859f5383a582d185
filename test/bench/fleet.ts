// Benchmarks mokv and etcd with a large fleet of clientv3 clients: npm run bench:fleet -- --help
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { orUsageError } from '../support/usage-error.ts';
import { type Figure, figureTitles, measureFleet } from './fleet/measure-fleet.ts';
import { describeMachine, scratchDirectory } from './measure/machine.ts';
import { contendersOf, tryOrRemark } from './measure/start-systems.ts';
import { countText, table } from './report/words.ts';
import { parseChoices, parseCount } from './settings.ts';
import { stopSystem } from './systems/system.ts';

const usage = `Connects a fleet of clientv3 clients, kills the leader and restarts every node, first on mokv and then on etcd.
Exits 1 if mokv loses a lease, drops a watch event, or holds an election while clients connect.
  --clients N      number of clients, each with a TLS connection, a watch and a lease (10000)
  --ttl SECONDS    TTL of the leases; the default is that of concurrency.Session (60)
  --round-robin    connect each client to every node
  --at-once        start all clients simultaneously
  --passwords      log in with a password, then idle for a while before joining
  --nodes N        cluster size (3)
  --systems NAMES  comma-separated: mokv, etcd
  --program FILE   mokv build to run (dist/mokv.js)
`;

const settings = orUsageError(() => {
  const text = { type: 'string' } as const;
  const { values } = parseArgs({
    options: {
      clients: text,
      ttl: text,
      nodes: text,
      systems: text,
      program: text,
      'round-robin': { type: 'boolean' },
      'at-once': { type: 'boolean' },
      passwords: { type: 'boolean' },
      help: { type: 'boolean' },
    },
  });
  return {
    ...values,
    roundRobin: values['round-robin'] === true,
    atOnce: values['at-once'] === true,
    passwords: values.passwords === true,
    configuration: values.passwords ? 'client-auth: [certificate, token]\n' : '',
    restMs: 20_000, // long enough for one renewal per client at the default TTL
    ttl: parseCount('--ttl', values.ttl ?? '60'),
    clients: parseCount('--clients', values.clients ?? '10000'),
    nodes: parseCount('--nodes', values.nodes ?? '3'),
    systems: parseChoices('--systems', values.systems, ['mokv', 'etcd'] as const),
  };
});
process.stdout.write(settings.help ? usage : await measure());

async function measure(): Promise<string> {
  const { clients, nodes } = settings;
  const directory = await scratchDirectory();
  const remarks: string[] = [];
  const run = { settings, remarks, progress: (line: string) => process.stderr.write(`${line}\n`) };
  const figures = new Map<string, number>();
  for (const { name, description, start } of await contendersOf(run, settings.systems)) {
    remarks.push(`**${name}**: ${description}`);
    const system = await start({ nodes, security: 'TLS', directory: join(directory, name) });
    const hasHeld = await tryOrRemark(run, `${name} failed`, async () => {
      const { broken, repeated } = await measureFleet(system, settings, (figure, value) => {
        figures.set(`${name} ${figure}`, value);
        run.progress(`${name}: ${figureTitles[figure]}: ${countText(value)}`);
      });
      remarks.push(...repeated.map((error) => `${name} required application retries: ${error}`));
      if (broken.length > 0) throw new Error(broken.join('; '));
      remarks.push(
        `${name} lost no lease and no change, and held no election while clients connected.`,
      );
    });
    if (!hasHeld && name === 'mokv') process.exitCode = 1;
    await stopSystem(system);
  }
  const measured = (Object.keys(figureTitles) as Figure[]).filter((figure) =>
    settings.systems.some((name) => figures.has(`${name} ${figure}`)),
  );
  const rows = measured.map((figure) => [
    figureTitles[figure],
    ...cellsOf(figures.get(`mokv ${figure}`), figures.get(`etcd ${figure}`)),
  ]);
  const sections = [
    `${describeMachine()}. Clients: ${countText(clients)}${settings.roundRobin ? ', at every node' : ''}${settings.passwords ? ', with passwords' : ''}. Nodes: ${nodes}.`,
    table(['figure', 'mokv', 'etcd', 'mokv / etcd'], rows),
    remarks.map((remark) => `- ${remark}`).join('\n'),
  ];
  return `${sections.join('\n\n')}\n`;
}

function cellsOf(mokv: number | undefined, etcd: number | undefined): string[] {
  const ratio = mokv && etcd ? (mokv / etcd).toFixed(2) : '';
  return [...[mokv, etcd].map((value) => (value === undefined ? '' : countText(value))), ratio];
}
