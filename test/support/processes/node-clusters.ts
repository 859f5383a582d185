import { join } from 'node:path';
import { clusterService } from '../../../src/api/services.ts';
import { connect } from '../../../src/client/connect.ts';
import type { KvClient } from '../../../src/client/kv-client.ts';
import { issueIdentity } from '../../../src/pki/authority.ts';
import { readAuthority, writeCertificateAndKey } from '../../../src/pki/certificate-files.ts';
import { createIdentitySet } from '../../../src/pki/identity-set.ts';
import { builtInProfiles } from '../../../src/pki/profiles.ts';
import { until } from '../poll.ts';
import { RawClient } from '../raw-client.ts';
import { currentProgram, mokv, NodeProcess } from './mokv-process.ts';

/**
 * Starts a cluster of three `mokv serve` processes that share a home directory and CA. n1 bootstraps the cluster, then
 * n2 and n3 are added. If `program` is a released build, it also issues the certificates.
 */
export async function startThreeNodes(
  home: string,
  program = currentProgram,
  flags: readonly string[] = [],
): Promise<readonly NodeProcess[]> {
  const [first, second, third] = await createThreeNodes(home, program);
  return formOrKill(home, [first.with(...flags), second.with(...flags), third.with(...flags)]);
}

/**
 * Keeps a busy machine from causing an election. Transfers are as fast as usual, but replacing a dead leader takes over
 * 10 seconds. A cluster uses its longest timeout, so leave the founder out: it would wait that long to bootstrap.
 */
export const stableLeader = ['--election-timeout', '10s'] as const;

/** Like `startThreeNodes`, for tests that rely on one leader or term. */
export async function startStableNodes(home: string): Promise<readonly NodeProcess[]> {
  const [first, second, third] = await createThreeNodes(home);
  return formOrKill(home, [first, second.with(...stableLeader), third.with(...stableLeader)]);
}

async function formOrKill(home: string, nodes: ThreeNodes): Promise<ThreeNodes> {
  try {
    await formCluster(home, nodes);
  } catch (error) {
    await Promise.all(nodes.map((node) => node.end('SIGKILL')));
    throw error;
  }
  return nodes;
}

type ThreeNodes = readonly [NodeProcess, NodeProcess, NodeProcess];

/** Creates the nodes and their certificates, but does not start them. n1 will bootstrap the cluster. */
export async function createThreeNodes(
  home: string,
  program = currentProgram,
): Promise<ThreeNodes> {
  await initCertificates(home, program);
  const first = await createNode(home, 'n1', program);
  const second = await createAdditionalNode(home, 'n2', program);
  return [first, second, await createAdditionalNode(home, 'n3', program)];
}

/** Starts the nodes: the first one bootstraps the cluster, and the others are added. */
export async function formCluster(home: string, [first, ...others]: ThreeNodes): Promise<void> {
  for (const node of others) node.spawn();
  await first.start();
  const client = new RawClient(first.endpoint, home);
  for (const [position, node] of others.entries()) {
    await node.logged('"msg":"serving"'); // a node must be listening before it is added
    const member = { id: `n${position + 2}`, addr: node.endpoint };
    await client.unary(clusterService.addMember, member, 30_000);
  }
  client.close();
  for (const node of others) {
    await until(`${node.endpoint} to be ready`, async () => (await node.isReady()) || undefined);
  }
}

/** Creates an additional node with its own certificate, without starting it or adding it to the cluster. */
export async function createAdditionalNode(
  home: string,
  name: string,
  program = currentProgram,
): Promise<NodeProcess> {
  await issuePeerCertificate(home, name, program);
  return createNode(home, name, program);
}

/** Member roles by name, as reported by `mokv member list`. */
export type Roles = Readonly<Record<string, string>>;

/**
 * Creates three nodes that share a home directory, CA and gossip key, without starting them. n1 will bootstrap the
 * cluster, and n2 and n3 will join through gossip.
 */
export async function createGossipCluster(
  home: string,
  flags: readonly string[] = [],
): Promise<readonly [NodeProcess, NodeProcess, NodeProcess]> {
  await initCertificates(home, currentProgram);
  const own = ['--node-name', 'n1', ...dataDir(home, 'n1')];
  const founder = await NodeProcess.create(home, [...own, ...flags]);
  return [
    founder,
    await createJoiner(home, 'n2', [founder], flags),
    await createJoiner(home, 'n3', [founder], flags),
  ];
}

/** Creates an additional node in `home`, with its own certificate, that will join through `seeds`. */
export async function createJoiner(
  home: string,
  name: string,
  seeds: readonly NodeProcess[],
  flags: readonly string[] = [],
): Promise<NodeProcess> {
  await issuePeerCertificate(home, name, currentProgram);
  return NodeProcess.create(home, [...joinerFlags(home, name, seeds), ...flags]);
}

/** The flags that `createJoiner` uses, for a node that already has a certificate. */
export function joinerFlags(
  home: string,
  name: string,
  seeds: readonly NodeProcess[],
): readonly string[] {
  const file = (ending: string): string => join(home, '.mokv', `${name}-peer${ending}.pem`);
  return [
    ...['--node-name', name, ...dataDir(home, name)],
    ...['--start-join-addrs', seeds.map(({ ports }) => `127.0.0.1:${ports.gossip}`).join(',')],
    ...['--peer-tls-cert-file', file(''), '--peer-tls-key-file', file('-key')],
  ];
}

export async function rolesOf(node: NodeProcess): Promise<Roles> {
  const { code, stdout } = await node.run(['member', 'list', '-j']);
  return code === 0 ? parseRoles(stdout) : {};
}

/** Reads the output of `mokv member list -j`. */
export function parseRoles(stdout: string): Roles {
  const { members } = JSON.parse(stdout) as { members: { id: string; raft: string | null }[] };
  return Object.fromEntries(members.flatMap(({ id, raft }) => (isRole(raft) ? [[id, raft]] : [])));
}

/** Members that are only in the gossip pool have no Raft role. */
function isRole(raft: string | null): raft is string {
  return raft !== null && ['leader', 'voter', 'non-voter'].includes(raft);
}

/** Waits until the cluster has exactly these members, and all of them are voters. */
export async function untilVoters(node: NodeProcess, names: readonly string[]): Promise<void> {
  const wanted = [...names].sort().join();
  await until(`the voters ${wanted}`, async () => {
    const roles = await rolesOf(node);
    const isEveryVoter = Object.values(roles).every((role) => role !== 'non-voter');
    return (isEveryVoter && Object.keys(roles).sort().join() === wanted) || undefined;
  });
}

/** Makes `id` the leader. */
export async function makeLeader(via: NodeProcess, id: string): Promise<void> {
  await until(`${id} to lead`, async () => {
    const { code } = await via.run(['leader', 'transfer', id]);
    return code === 0 || undefined;
  });
}

export async function untilReady(nodes: readonly NodeProcess[]): Promise<void> {
  for (const node of nodes) {
    await until(`${node.endpoint} to be ready`, async () => (await node.isReady()) || undefined);
  }
}

export function connectAsRoot({ endpoint, home }: NodeProcess): Promise<KvClient> {
  const file = (name: string): string => join(home, '.mokv', `${name}.pem`);
  const [ca, cert, key] = [file('ca'), file('root-client'), file('root-client-key')];
  return connect(endpoint, { ca, cert, key, timeoutMs: 30_000 });
}

function dataDir(home: string, name: string): readonly string[] {
  return ['--data-dir', join(home, name)];
}

async function createNode(home: string, name: string, program: string): Promise<NodeProcess> {
  const dir = join(home, '.mokv');
  const identity = name === 'n1' ? 'peer' : `${name}-peer`;
  const node = await NodeProcess.create(home, [
    ...['--node-name', name, '--data-dir', join(home, name)],
    ...(name === 'n1' ? [] : ['--bootstrap=false']),
    ...['--peer-tls-cert-file', join(dir, `${identity}.pem`)],
    ...['--peer-tls-key-file', join(dir, `${identity}-key.pem`)],
  ]);
  node.program = program;
  return node;
}

/** For the current build, certificates are issued in-process, since running the CLI costs a second per cluster. */
async function initCertificates(home: string, program: string): Promise<void> {
  if (program !== currentProgram)
    return mustRun(home, ['cert', 'init', '--node-name', 'n1'], program);
  const directory = join(home, '.mokv');
  await createIdentitySet({
    directory,
    nodeId: 'n1',
    hosts: [],
    profiles: builtInProfiles,
    now: new Date(),
  });
}

/** Issues or renews the certificate `NODE-peer.pem`. */
export async function issuePeerCertificate(
  home: string,
  nodeId: string,
  program = currentProgram,
): Promise<void> {
  if (program !== currentProgram) return mustRun(home, ['cert', 'peer', nodeId], program);
  const directory = join(home, '.mokv');
  const issued = await issueIdentity(
    await readAuthority(directory),
    { type: 'peer', nodeId, hosts: [] },
    { profile: builtInProfiles.peer, now: new Date() },
  );
  await writeCertificateAndKey({ directory, base: `${nodeId}-peer` }, issued, 'replace');
}

async function mustRun(home: string, args: readonly string[], program: string): Promise<void> {
  const result = await mokv(args, { env: { HOME: home }, program });
  if (result.code !== 0) throw new Error(`mokv ${args.join(' ')}: ${result.stderr}`);
}
