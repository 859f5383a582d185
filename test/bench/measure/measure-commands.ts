import { spawnSync } from 'node:child_process';
import { nodeFlags } from '../../../src/cli/commands/shared/nodes/node-flags.ts';
import { lazyRootsFlags } from '../../../src/shared/formats/default-authorities.ts';
import { keyAt } from '../load/key-source.ts';
import { LoadGenerator } from '../load/load-generator.ts';
import type { Target } from '../load/plan.ts';
import { cpuSecondsOfEndedChildren } from '../load/process-cpu.ts';
import { etcdCommand } from '../systems/etcd-system.ts';
import { mokvBinary } from '../systems/mokv-system.ts';
import type { Contender, System } from '../systems/system.ts';
import { bareCallTitle, type CommandResult, median } from './results.ts';
import { type BenchRun, contendersOf, withSystems } from './start-systems.ts';

const key = keyAt(0);

interface Command {
  readonly title: string;
  readonly program: string;
  readonly args: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  readonly input?: string;
}

const nothing: Command = {
  title: 'node -e 0',
  program: process.execPath,
  args: ['-e', '0'],
  env: {},
};

/** Measures CLI commands against one node, from process start to exit. */
export async function measureCommands(
  run: BenchRun,
  runs: number,
  contenders?: readonly Contender[],
): Promise<CommandResult[]> {
  const all = contenders ?? (await contendersOf(run, ['mokv', 'etcd']));
  const both = all.filter(({ name }) => name === 'mokv' || name === 'etcd');
  return await withSystems(run, both, { nodes: 1, security: 'TLS' }, async (systems) => {
    const commands = [nothing];
    for (const system of systems) {
      using generator = new LoadGenerator(system);
      await generator.fill(1, 1024);
      if (system.name === 'mokv') commands.push(bareCall(await system.leader()));
      commands.push(...(await commandsOf(system, run)));
    }
    const samples = commands.map((command) => ({ command, wallMs: [], cpuMs: [] }) as Samples);
    for (const { command } of [...samples, ...samples]) runOnce(command); // warm the file and compile caches
    for (let round = 0; round < runs; round += 1) {
      for (const sample of samples) addTo(sample);
    }
    return samples.map(({ command, wallMs, cpuMs }) => ({
      command: command.title,
      medianMs: median(wallMs),
      // 10 ms ticks are too coarse for a single run, so report the mean.
      cpuMs: cpuMs.reduce((sum, ms) => sum + ms, 0) / runs,
    }));
  });
}

interface Samples {
  readonly command: Command;
  readonly wallMs: number[];
  readonly cpuMs: number[];
}

function addTo({ command, wallMs, cpuMs }: Samples): void {
  const cpu = cpuSecondsOfEndedChildren();
  const started = performance.now();
  runOnce(command);
  wallMs.push(performance.now() - started);
  cpuMs.push((cpuSecondsOfEndedChildren() - cpu) * 1000);
}

/** The baseline for any Node.js CLI: a single node:http2 call with a client certificate. */
function bareCall({ host, port, tls }: Target): Command {
  const script = `
    const [ca, cert, key] = process.argv.slice(1).map((file) => require('fs').readFileSync(file));
    require('http2').connect('https://${host}:${port}', { ca, cert, key, servername: 'localhost' })
      .request({ ':method': 'POST', ':path': '/grpc.health.v1.Health/Check', 'content-type': 'application/grpc' })
      .on('data', () => process.exit(0))
      .end(Buffer.alloc(5));
    process.exitCode = 1;`;
  const args = ['-e', script, `${tls?.ca}`, `${tls?.cert}`, `${tls?.key}`];
  return { title: bareCallTitle, program: process.execPath, args, env: {} };
}

async function commandsOf(system: System, { directory, settings }: BenchRun): Promise<Command[]> {
  const target = await system.leader();
  if (system.name === 'etcd') {
    const { port, tls } = target;
    const files = [`--cacert=${tls?.ca}`, `--cert=${tls?.cert}`, `--key=${tls?.key}`];
    const args = [`--endpoints=https://127.0.0.1:${port}`, ...files];
    const program = await etcdCommand('etcdctl');
    return [{ title: 'etcdctl get', program, args: [...args, 'get', key], env: {} }];
  }
  const env = {
    // mokv stores its compile cache under HOME.
    HOME: directory,
    MOKV_ENDPOINTS: `${target.host}:${target.port}`,
    MOKV_CACERT: target.tls?.ca,
    MOKV_CERT: target.tls?.cert,
    MOKV_KEY: target.tls?.key,
  };
  const mokv = (title: string, ...args: string[]): Command => ({
    title,
    program: process.execPath,
    args: [...nodeFlags, ...lazyRootsFlags, settings.program ?? mokvBinary, ...args],
    env,
  });
  const sets = Array.from({ length: 1000 }, (_, at) => `set ${keyAt(at + 1)} value\n`);
  return [
    mokv('mokv get', 'get', key),
    mokv('mokv set', 'set', keyAt(1), 'value'),
    { ...mokv('mokv batch < 1000-sets', 'batch'), input: sets.join('') },
  ];
}

function runOnce({ title, program, args, env, input }: Command): void {
  const { PATH } = process.env;
  const { status, stderr } = spawnSync(program, args, {
    env: { PATH, ...env },
    input,
    timeout: 10_000,
  });
  if (status !== 0) throw new Error(`${title} failed: ${stderr}`);
}
