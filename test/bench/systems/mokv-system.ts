import { appendFile, mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { readCurrentCommit } from '../../../scripts/build/commit.ts';
import {
  configFileOf,
  portsPerNode,
  prepareDevCluster,
} from '../../../src/cli/commands/dev/prepare-cluster.ts';
import { nodeFlags } from '../../../src/cli/commands/shared/nodes/node-flags.ts';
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

/** Profiling runs from source, because the built binary has no useful function names. */
const source = fileURLToPath(new URL('../../../src/cli/main.ts', import.meta.url));

const profiledProcess = new URL('../profiled-process.ts', import.meta.url).href;

export interface MokvOptions {
  /** The mokv build to run. Defaults to the one in dist. */
  readonly program?: string | undefined;
  /** Directory for the nodes' CPU profiles, which are recorded from SIGUSR2 until SIGTERM. */
  readonly profileDirectory?: string | undefined;
  /** Extra settings for each node's config file. */
  readonly configuration?: string;
}

export function mokvContender(options: MokvOptions): Contender {
  return {
    name: 'mokv',
    description:
      `${options.program ?? buildText({ version, commit: readCurrentCommit() })} on Node ${process.version} with \`${nodeFlags.join(' ')}\` as packaged, and default settings. ` +
      'A write is acknowledged once a majority has synced it, and reads are linearizable.',
    start: (request) => startMokv({ ...request, ...options }),
  };
}

/** Starts a cluster from the built binary, with the same layout as `mokv dev`. */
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

/** Removes the certificate and ACL settings, which a node without TLS rejects. */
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
