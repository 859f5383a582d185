import { join } from 'node:path';
import { clusterService } from '../../../src/api/services.ts';
import { issueIdentity } from '../../../src/pki/authority.ts';
import { readAuthority, writeKeyedCertificate } from '../../../src/pki/certificate-files.ts';
import { makeIdentitySet } from '../../../src/pki/identity-set.ts';
import { builtInProfiles } from '../../../src/pki/profiles.ts';
import { until } from '../poll.ts';
import { RawClient } from '../raw-client.ts';
import { mokv, NodeProcess, presentProgram } from './mokv-process.ts';

/**
 * Three `mokv serve` processes that share one home, and so one CA, and form one cluster: n1 founds it, n2
 * and n3 are added. A released program has also made their certificates.
 */
export async function startThreeNodes(
  home: string,
  program = presentProgram,
  flags: readonly string[] = [],
): Promise<readonly NodeProcess[]> {
  const [first, second, third] = await createThreeNodes(home, program);
  const nodes: ThreeNodes = [first.with(...flags), second.with(...flags), third.with(...flags)];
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
  program = presentProgram,
): Promise<ThreeNodes> {
  await initCertificates(home, program);
  const first = await createNode(home, 'n1', program);
  const second = await createFurtherNode(home, 'n2', program);
  return [first, second, await createFurtherNode(home, 'n3', program)];
}

/** Starts the nodes: the first one bootstraps the cluster, and the others are added. */
export async function formCluster(home: string, [first, ...others]: ThreeNodes): Promise<void> {
  for (const node of others) node.spawn();
  await first.start();
  const client = new RawClient(first.endpoint, home);
  for (const [position, node] of others.entries()) {
    await node.logged('"msg":"serving"'); // it has to be there when it is added
    const member = { id: `n${position + 2}`, addr: node.endpoint };
    await client.unary(clusterService.addMember, member, 30_000);
  }
  client.close();
  for (const node of others) {
    await until(`${node.endpoint} to be ready`, async () => (await node.isReady()) || undefined);
  }
}

/** Creates one more node with a certificate of its own. It is neither started nor a member yet. */
export async function createFurtherNode(
  home: string,
  name: string,
  program = presentProgram,
): Promise<NodeProcess> {
  await issuePeerCertificate(home, name, program);
  return createNode(home, name, program);
}

/** Names and roles of the members, as `mokv member list` has them. */
export type Roles = Readonly<Record<string, string>>;

/**
 * Three `mokv serve` processes that share one home, and so one CA and one gossip key, not started yet.
 * n1 founds the cluster; n2 and n3 find it by gossip.
 */
export async function createGossipCluster(
  home: string,
  flags: readonly string[] = [],
): Promise<readonly [NodeProcess, NodeProcess, NodeProcess]> {
  await initCertificates(home, presentProgram);
  const own = ['--node-name', 'n1', ...dataDir(home, 'n1')];
  const founder = await NodeProcess.create(home, [...own, ...flags]);
  return [
    founder,
    await createJoiner(home, 'n2', [founder], flags),
    await createJoiner(home, 'n3', [founder], flags),
  ];
}

/** One more node of the same home, with a certificate of its own, that joins through `seeds`. */
export async function createJoiner(
  home: string,
  name: string,
  seeds: readonly NodeProcess[],
  flags: readonly string[] = [],
): Promise<NodeProcess> {
  await issuePeerCertificate(home, name, presentProgram);
  return NodeProcess.create(home, [...joinerFlags(home, name, seeds), ...flags]);
}

/** The flags of createJoiner, for a node that has its certificate. */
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
  if (code !== 0) return {};
  const { members } = JSON.parse(stdout) as { members: { id: string; raft: string | null }[] };
  return Object.fromEntries(members.flatMap(({ id, raft }) => (isRole(raft) ? [[id, raft]] : [])));
}

/** Members of the gossip pool alone have no role in Raft. */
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

export async function untilReady(nodes: readonly NodeProcess[]): Promise<void> {
  for (const node of nodes) {
    await until(`${node.endpoint} to be ready`, async () => (await node.isReady()) || undefined);
  }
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

/** What the present program would do is done in this process: the commands for one cluster take a second. */
async function initCertificates(home: string, program: string): Promise<void> {
  if (program !== presentProgram)
    return mustRun(home, ['cert', 'init', '--node-name', 'n1'], program);
  const directory = join(home, '.mokv');
  await makeIdentitySet({
    directory,
    nodeId: 'n1',
    hosts: [],
    profiles: builtInProfiles,
    now: new Date(),
  });
}

async function issuePeerCertificate(home: string, nodeId: string, program: string): Promise<void> {
  if (program !== presentProgram) return mustRun(home, ['cert', 'peer', nodeId], program);
  const directory = join(home, '.mokv');
  const issued = await issueIdentity(
    await readAuthority(directory),
    { type: 'peer', nodeId, hosts: [] },
    { profile: builtInProfiles.peer, now: new Date() },
  );
  await writeKeyedCertificate({ directory, base: `${nodeId}-peer` }, issued, 'replace');
}

async function mustRun(home: string, args: readonly string[], program: string): Promise<void> {
  const result = await mokv(args, { env: { HOME: home }, program });
  if (result.code !== 0) throw new Error(`mokv ${args.join(' ')}: ${result.stderr}`);
}
