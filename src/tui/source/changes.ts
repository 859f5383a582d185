import { quorumRecord } from '../../client/administration/quorum.ts';
import { MokvError } from '../../shared/errors.ts';
import { parseEndpoint } from '../../shared/host-port.ts';
import { count } from '../../shared/quantity.ts';
import { escapeLine } from '../../terminal/escape-control.ts';
import { printable } from '../../terminal/terminal-text.ts';
import type { NodeRow } from '../lists/nodes.ts';
import type { Change, ChangePreview, ClusterChange, ClusterState } from '../state/model.ts';
import { changeKeys, isKeyChange, previewKeyChange } from './key-changes.ts';
import type { SourceClient } from './source-context.ts';

const limits = { callMs: 3000, clusterMs: 30_000 } as const;

type Severity = ChangePreview['severity'];

/** Describes what a change would do, without making it. */
export async function previewChange(
  client: SourceClient,
  change: Change,
  cluster: ClusterState | undefined,
): Promise<ChangePreview> {
  const { severity, lines } = isKeyChange(change)
    ? await previewKeyChange(client, change)
    : await previewClusterChange(client, change, cluster);
  return { severity, lines: lines.map((text) => printable(text, 'unicode')) };
}

/** Makes a change. @returns what was done, on one escaped line. */
export async function performChange(client: SourceClient, change: Change): Promise<string> {
  return escapeLine(
    await (isKeyChange(change) ? changeKeys(client, change) : changeCluster(client, change)),
  );
}

async function previewClusterChange(
  client: SourceClient,
  change: ClusterChange,
  cluster: ClusterState | undefined,
): Promise<ChangePreview> {
  const lines = (severity: Severity, ...texts: string[]): ChangePreview => ({
    severity,
    lines: texts,
  });
  switch (change.type) {
    case 'transferLeadership': {
      const to = change.target ?? 'the voter that holds most of the log';
      const from = cluster?.leaderId ?? 'nobody';
      return lines('careful', `leadership goes from ${from} to ${to}`, 'writes wait for a moment');
    }
    case 'promoteMember':
      return lines('careful', ...votersLines(cluster, change.id, 1, 'becomes a voter'));
    case 'addMember':
      return lines(
        'careful',
        ...votersLines(
          cluster,
          change.id,
          1,
          `at ${change.addr} becomes a voter once it has caught up`,
        ),
      );
    case 'demoteMember':
    case 'removeMember':
    case 'drain':
      return withoutNode(client, change, cluster);
    case 'undrain':
      return lines('harmless', `${change.id} may lead again and says that it is ready`);
  }
}

/** The quorum with one voter more or less. */
function votersLines(
  cluster: ClusterState | undefined,
  id: string,
  more: 1 | -1,
  verb: string,
): readonly string[] {
  if (cluster === undefined) return [`${id} ${verb}`];
  const row = cluster.nodes.find((node) => node.id === id);
  const voters = cluster.quorum.voters + more;
  const healthy = cluster.quorum.healthy + (more > 0 || isHealthy(row) ? more : 0);
  const { needed } = quorumRecord(voters);
  const arithmetic =
    healthy < needed
      ? `the quorum is lost: ${needed} are needed, ${healthy} would be well`
      : `${count(voters, 'voter')} then, ${needed} are needed, can lose ${healthy - needed}`;
  return [`${id} ${verb}`, arithmetic];
}

function isHealthy(row: NodeRow | undefined): boolean {
  return row?.problem === undefined;
}

type Leaving = Extract<
  Change,
  { readonly type: 'demoteMember' } | { readonly type: 'removeMember' } | { readonly type: 'drain' }
>;

async function withoutNode(
  client: SourceClient,
  change: Leaving,
  cluster: ClusterState | undefined,
): Promise<ChangePreview> {
  const row = cluster?.nodes.find(({ id }) => id === change.id);
  const isVoter = row?.raft === 'leader' || row?.raft === 'voter';
  const changesVoters = isVoter && change.type !== 'drain';
  const verb = verbs[change.type];
  const own = changesVoters ? votersLines(cluster, change.id, -1, verb) : [`${change.id} ${verb}`];
  const answer = isVoter ? await requestOkToStop(client, change.id) : undefined;
  const leads = row?.raft === 'leader' ? ['it leads: another node is elected first'] : [];
  const texts = [...own, ...leads, ...(answer === undefined ? [] : [answer.reason])];
  return {
    severity: answer?.ok === false || change.type === 'removeMember' ? 'dangerous' : 'careful',
    lines: texts,
  };
}

const verbs: Readonly<Record<Leaving['type'], string>> = {
  demoteMember: 'becomes a non-voter',
  removeMember: 'is removed from the cluster',
  drain: 'gives up leadership and says that it is not ready',
};

async function requestOkToStop(
  client: SourceClient,
  id: string,
): Promise<{ readonly ok: boolean; readonly reason: string }> {
  const deadline = Date.now() + limits.callMs;
  try {
    const { ok, reason } = await client.cluster.okToStop([id], { deadline });
    return { ok, reason: ok ? reason : `! ${reason}` };
  } catch (error) {
    if (!(error instanceof MokvError)) throw error;
    return { ok: false, reason: `! the leader could not be asked: ${error.message}` };
  }
}

async function changeCluster(client: SourceClient, change: ClusterChange): Promise<string> {
  switch (change.type) {
    case 'transferLeadership': {
      const leader = await client.cluster.transferLeadership(change.target, clusterCall());
      return `${leader} leads`;
    }
    case 'promoteMember':
      await client.cluster.promoteMember(change.id, clusterCall());
      return `${change.id} is a voter`;
    case 'demoteMember':
      await client.cluster.demoteMember(change.id, clusterCall());
      return `${change.id} is a non-voter`;
    case 'removeMember':
      await client.cluster.removeMember(change.id, clusterCall());
      return `${change.id} is removed`;
    case 'addMember': {
      const { id, addr } = change;
      await client.cluster.addMember({ id, addr }, clusterCall());
      return `${id} is a voter`;
    }
    case 'drain':
    case 'undrain': {
      const { id, addr, type } = change;
      const call = { at: parseEndpoint(addr), ...clusterCall() };
      await client.cluster.drain(type === 'drain', call);
      return `${id} is ${type === 'drain' ? 'drained' : 'in service again'}`;
    }
  }
}

function clusterCall() {
  return { deadline: Date.now() + limits.clusterMs };
}
