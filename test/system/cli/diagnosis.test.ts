import { randomBytes } from 'node:crypto';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { issueIdentity } from '../../../src/pki/authority.ts';
import { readAuthority, writeCertificateAndKey } from '../../../src/pki/certificate-files.ts';
import { builtInProfiles } from '../../../src/pki/profiles.ts';
import { runCommand } from '../../support/cli/command-run.ts';
import { corruptValue, newestFileIn } from '../../support/processes/broken-node.ts';
import { currentProgram, type NodeProcess } from '../../support/processes/mokv-process.ts';
import { createGossipCluster, stableLeader } from '../../support/processes/node-clusters.ts';
import { PortForward } from '../../support/processes/port-forward.ts';
import {
  hasReleased,
  newestRelease,
  releasedProgram,
} from '../../support/processes/released-build.ts';
import { canSlowDisks, slowDisk } from '../../support/processes/slow-disk.ts';

/** A fault on n3, in a cluster with n1 as the leader. */
interface Situation {
  readonly name: string;
  readonly canRun?: boolean;
  readonly setup?: Setup;
  cause(cluster: Cluster): Promise<unknown>;
  /** The code of the first finding about n3. */
  readonly code: string;
  readonly state: string;
  /** Text that every command must print. Omitted for notices, which only `doctor` prints. */
  readonly text?: string;
  /** The severity reported by `mokv doctor`, and by `mokv check` unless `check` overrides it. */
  readonly severity: string;
  readonly check?: string;
  readonly canLose: number;
  /** Whether `wait --nodes 3` passes, if that does not follow from `canLose`. */
  readonly isComplete?: boolean;
  /** The index of the node that the commands connect to. */
  readonly endpoint?: number;
}

const unreachable = {
  code: 'unreachable',
  state: 'unreachable',
  text: 'n3, a voter, is unreachable',
  severity: 'warning',
  canLose: 0,
};
/** After five election timeouts, a node reports an unreachable leader, and that finding is listed first. */
const lateJoinCheck = ['--election-timeout', '10s'];
const replaying = {
  // n3 receives entries, but its first read barrier cannot reach the leader. To the leader it looks healthy.
  cause: (cluster: Cluster) => cluster.restart(() => cluster.links[0]?.close(), ...lateJoinCheck),
  code: 'replaying',
  state: 'replaying',
  text: 'n3, a voter, is replaying its log',
  severity: 'warning',
  canLose: 0,
};

const situations: Situation[] = [
  { name: 'dead', cause: ({ n3 }) => n3.end('SIGKILL'), ...unreachable },
  { name: 'frozen', cause: async ({ n3 }) => n3.signal('SIGSTOP'), ...unreachable, endpoint: 1 },
  {
    name: 'partitioned, queried directly',
    // n3 can still open connections, so if it won an election, the cluster would be healthy again.
    setup: { n3Flags: stableLeader },
    cause: async ({ links }) => links[2]?.close(),
    code: 'partitioned',
    state: 'partitioned',
    text: 'n3, a voter, is running, but unreachable from the leader',
    severity: 'warning',
    canLose: 0,
    endpoint: 2,
  },
  {
    name: 'slow disk',
    canRun: canSlowDisks(),
    cause: async ({ n3, run }) => {
      onTestFinished(await slowDisk(n3.pid, 600_000));
      await run('set a 1');
    },
    code: 'disk-slow',
    state: 'behind',
    text: 'n3: a disk write has been pending',
    severity: 'warning',
    canLose: 0,
  },
  {
    name: 'diverged',
    setup: { flags: ['--verify-every', '1s'] },
    cause: async ({ n3, home, restart }) => {
      await n3.run(['set', 'key', 'the right value']);
      await n3.run(['wait', '--applied', '1']);
      await n3.run(['raft', 'compact']);
      await restart(async () =>
        corruptValue(await newestFileIn(join(home, 'n3', 'snapshots'), '.snap')),
      );
    },
    code: 'contents-differ',
    state: 'diverged',
    text: 'the data on n3 has diverged',
    severity: 'critical',
    canLose: 1,
  },
  { name: 'replaying', ...replaying },
  {
    name: 'drained',
    cause: ({ run }) => run('node drain n3'),
    code: 'drained',
    state: 'drained',
    severity: 'notice',
    check: 'warning',
    canLose: 1,
  },
  {
    name: 'full',
    cause: async ({ run, restart }) => {
      await run(`set a ${'x'.repeat(2000)}`);
      await restart(() => {}, '--store-bytes-max', '1000');
    },
    code: 'store-full',
    state: 'healthy',
    text: 'n3: writes that add data are rejected',
    severity: 'critical',
    canLose: 1,
  },
  {
    name: 'no quorum',
    cause: ({ nodes }) => Promise.all(nodes.slice(1).map((node) => node.end('SIGKILL'))),
    ...unreachable,
    severity: 'critical',
    canLose: -1,
  },
  {
    name: 'old release',
    canRun: hasReleased(newestRelease, 'the diagnosis of an old release'),
    setup: { release: newestRelease },
    cause: async ({ nodes }) => {
      for (const node of nodes.slice(0, 2)) {
        await node.end('SIGTERM');
        node.program = currentProgram;
        await node.start();
      }
    },
    code: 'mixed-versions',
    state: 'healthy',
    severity: 'notice',
    check: 'ok',
    canLose: 1,
    endpoint: 2,
  },
  {
    name: 'expiring certificate',
    cause: async ({ home, restart }) => {
      const directory = join(home, '.mokv');
      const issued = await issueIdentity(
        await readAuthority(directory),
        { type: 'peer', nodeId: 'n3', hosts: [] },
        { profile: builtInProfiles.peer, now: new Date(Date.now() - 360 * 86_400_000) },
      );
      await restart(() =>
        writeCertificateAndKey({ directory, base: 'n3-peer' }, issued, 'replace'),
      );
    },
    code: 'certificate-expiring',
    state: 'healthy',
    text: 'the peer certificate of n3 expires in',
    severity: 'warning',
    canLose: 1,
  },
  {
    name: 'wrong gossip key',
    cause: ({ home, restart }) =>
      restart(
        () => writeFile(join(home, 'n3.key'), randomBytes(32).toString('base64'), { mode: 0o600 }),
        '--gossip-key-file',
        join(home, 'n3.key'),
      ),
    code: 'wrong-gossip-key',
    state: 'healthy',
    text: 'n3 has the wrong gossip key',
    severity: 'warning',
    check: 'ok',
    canLose: 1,
    isComplete: false,
    endpoint: 2,
  },
];

const commands = [
  'status',
  'health --all',
  'check',
  'doctor',
  'top --once',
  'node ok-to-stop n2 --timeout 2s',
];

it.for(situations)(
  'all commands report the same node and cause: $name',
  async (situation, { skip }) => {
    const { code, state, text, severity, canLose, endpoint, isComplete = canLose > 0 } = situation;
    skip(situation.canRun === false, 'a prerequisite is missing');
    const cluster = await startCluster(situation.setup);
    await situation.cause(cluster);
    const run = (line: string) => cluster.run(line, endpoint);
    const json = async (line: string) => JSON.parse((await run(`${line} -o json`)).stdout || '{}');
    const finding = { code, subjects: ['n3'] };
    const isAboutN3 = ({ subjects }: typeof finding) => subjects.includes('n3');
    const isN3 = ({ id }: { id: string }) => id === 'n3';

    const diagnose = async () => {
      const all = [];
      for (const line of commands) all.push(await json(line));
      const [status, , check, doctor, top, stop] = all;
      return {
        findings: all.map(({ findings }) => findings?.find(isAboutN3)),
        states: [status.servers, top.nodes, (await json('member list')).members].map(
          (list) => list?.find(isN3).state,
        ),
        severities: [doctor.findings?.[0]?.severity, check.state],
        canLose: [status.quorum?.can_lose_now ?? -1, top.cluster?.quorum.can_lose],
        mayStop: stop.ok ?? false,
      };
    };
    await expect.poll(diagnose, { timeout: 40_000, interval: 200 }).toMatchObject({
      // Without a leader, ok-to-stop fails and prints no JSON.
      findings: commands.map((line) =>
        canLose < 0 && line.startsWith('node') ? undefined : finding,
      ),
      states: [state, state, state],
      severities: [severity, situation.check ?? severity],
      canLose: [canLose, canLose],
      mayStop: canLose > 0,
    });

    const wait = `wait --nodes 3 --timeout ${isComplete ? 30 : 1}s`;
    expect((await run(wait)).exit).toBe(isComplete ? 0 : 8);
    if (text === undefined) return;
    for (const line of isComplete ? commands : [wait, ...commands]) {
      await expect
        .poll(() => run(line).then(({ stdout, stderr }) => stdout + stderr), { message: line })
        .toContain(text);
    }
  },
);

it('wait --nodes waits for the replay of a node that only the leader can reach', async () => {
  const { run, links, restart, nodes } = await startCluster();
  const { endpoint, target } = links[0] as PortForward;
  await restart(
    () => links[0]?.close(),
    '--advertise-client-addr',
    '127.0.0.1:9',
    ...lateJoinCheck,
  );
  await expect.poll(async () => (await run('status')).stdout).toContain(replaying.text);
  await expect
    .poll(async () => (await run('doctor')).stdout)
    .toContain('could not check the data on n3');
  await expect
    .poll(() => run('wait --nodes 3 --timeout 1s'))
    .toMatchObject({
      exit: 8,
      stderr: expect.stringContaining(replaying.text),
    });
  links.push(await PortForward.to(target, '127.0.0.1', Number(endpoint.split(':')[1])));
  expect(await run('wait --nodes 3')).toMatchObject({ exit: 0 });
  expect(await nodes[2]?.isReady()).toBe(true);
  // A follower gets n3's status through the leader.
  await expect.poll(async () => (await run('check', 1)).stdout).toContain('3 nodes ready');
});

interface Setup {
  readonly flags?: readonly string[];
  readonly n3Flags?: readonly string[];
  /** The commit that the nodes run at first. */
  readonly release?: string;
}

type Cluster = Awaited<ReturnType<typeof startCluster>>;

/** Peers reach each node through its link, and clients reach it directly. */
async function startCluster({ flags = [], n3Flags = [], release }: Setup = {}) {
  const home = await mkdtemp(join(tmpdir(), 'mokv-diagnosis-'));
  const created = await createGossipCluster(home, flags);
  const links = await Promise.all(
    created.map(({ ports }) => PortForward.to({ host: '127.0.0.1', port: ports.rpc })),
  );
  const seeds = created.map(({ ports }) => `127.0.0.1:${ports.gossip}`).join();
  const nodes = created.map((node, index) =>
    node.with(
      ...[
        '--advertise-rpc-addr',
        `${links[index]?.endpoint}`,
        '--advertise-client-addr',
        node.endpoint,
      ],
      ...['--founders', 'n1,n2,n3', '--start-join-addrs', seeds],
      ...(index === 2 ? n3Flags : []),
    ),
  );
  onTestFinished(async () => {
    for (const node of nodes) await node.end('SIGKILL');
    for (const link of links) link.close();
    await rm(home, { recursive: true });
  });
  const n3 = nodes[2] as NodeProcess;
  const program = release ? await releasedProgram(release) : currentProgram;
  for (const node of nodes) node.program = program;
  const run = (line: string, index = 0) =>
    runCommand(line.split(' '), { environment: { home, endpoints: nodes[index]?.endpoint } });
  for (const node of nodes) node.spawn();
  expect(await run('wait --nodes 3')).toMatchObject({ exit: 0 });
  await expect
    .poll(async () => {
      await run('leader transfer n1');
      return (await run('leader show')).stdout;
    })
    .toMatch(/^n1/);
  const restart = async (whileDown: () => unknown, ...more: string[]): Promise<void> => {
    await n3.end('SIGKILL');
    await whileDown();
    nodes[2] = n3.with(...more);
    nodes[2].spawn();
    await nodes[2].logged('"msg":"serving"');
  };
  return { home, nodes, n3, links, run, restart };
}
