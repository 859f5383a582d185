import { appendFile, mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { commitOfCheckout } from '../../../scripts/build/commit.ts';
import {
  configFileOf,
  portsPerNode,
  prepareDevCluster,
} from '../../../src/cli/nodes/dev/prepare-cluster.ts';
import { nodeFlags } from '../../../src/cli/nodes/node-flags.ts';
import { connect } from '../../../src/client/index.ts';
import { buildText, version } from '../../../src/shared/version.ts';
import { freePortRange } from '../../support/free-port.ts';
import { clientFilesIn } from './client-files.ts';
import { NodeProgram } from './node-program.ts';
import {
  type Contender,
  onLoopback,
  type System,
  type SystemRequest,
  untilFound,
} from './system.ts';

export const mokvBinary = fileURLToPath(new URL('../../../dist/mokv.js', import.meta.url));

/** For profiles: the built binary has no names to speak of. */
const source = fileURLToPath(new URL('../../../src/cli/main.ts', import.meta.url));

const profiledProcess = new URL('../profiled-process.ts', import.meta.url).href;

export interface MokvOptions {
  /** Another build than that in dist. */
  readonly program?: string | undefined;
  /** Where the nodes leave CPU profiles, from SIGUSR2 until SIGTERM. */
  readonly profileDirectory?: string | undefined;
  /** What is added to the configuration file of each node. */
  readonly configuration?: string;
}

export function mokvContender(options: MokvOptions): Contender {
  return {
    name: 'mokv',
    description:
      `${options.program ?? buildText({ version, commit: commitOfCheckout() })} on Node ${process.version} with \`${nodeFlags.join(' ')}\` as packaged, and default settings. ` +
      'A write is acknowledged once a majority has synced it, and reads are linearizable.',
    start: (request) => startMokv({ ...request, ...options }),
  };
}

/** Nodes of the built binary, as `mokv dev` lays them out. */
export async function startMokv(request: SystemRequest & MokvOptions): Promise<System> {
  const { nodes: count, directory, security, configuration = '' } = request;
  const nodes = await prepareDevCluster({
    directory,
    count,
    basePort: await freePortRange(count * portsPerNode),
  });
  const programs: NodeProgram[] = [];
  for (const { name } of nodes) {
    const configFile = configFileOf(directory, name);
    if (security === 'plain') await dropSecurity(configFile);
    await appendFile(configFile, configuration);
    const args = [
      ...nodeFlags,
      ...(await programOf(request, name)),
      'serve',
      '--config-file',
      configFile,
    ];
    programs.push(new NodeProgram(process.execPath, args, join(directory, `${name}.log`)));
  }
  const tls = security === 'TLS' ? clientFilesIn(directory) : undefined;
  const ports = nodes.map(({ rpcPort }) => rpcPort);
  const leader = () =>
    untilFound(programs, 'a leader of mokv, and all nodes to vote', async () => {
      const endpoints = ports.map((port) => `127.0.0.1:${port}`).join();
      await using client = await connect(endpoints, tls ?? { tls: false });
      const { nodeId, servers } = await client.cluster.leaderStatus({ timeoutMs: 1000 });
      if (servers.filter(({ voter }) => voter).length < count) return undefined;
      const node = nodes.find(({ name }) => name === nodeId);
      return node && onLoopback(node.rpcPort, tls);
    });
  await leader();
  return { name: 'mokv', nodes: count, security, programs, ports, leader };
}

/** A node without TLS has no use for certificates and rights, and refuses to be given any. */
async function dropSecurity(configFile: string): Promise<void> {
  const lines = (await readFile(configFile, 'utf8')).split('\n');
  const kept = lines.filter((line) => !/^(acl|server-tls|peer-tls|gossip-key)-/.test(line));
  await writeFile(configFile, ['insecure: true', ...kept].join('\n'));
}

async function programOf(request: SystemRequest & MokvOptions, name: string): Promise<string[]> {
  const { program = mokvBinary, profileDirectory, nodes, security } = request;
  if (profileDirectory === undefined) return [program];
  const directory = join(profileDirectory, `${nodes}-nodes-${security}`);
  await mkdir(directory, { recursive: true });
  const file = encodeURIComponent(join(directory, `${name}.cpuprofile`));
  return ['--import', `${profiledProcess}?${file}`, source];
}
