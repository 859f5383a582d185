import { fetchClusterView } from '../../../client/administration/fetch-cluster-view.ts';
import { assess, causesOf, findingRecord } from '../../../client/health/assess.ts';
import type { ClusterView } from '../../../client/health/cluster-view.ts';
import { idsOf } from '../../../client/health/finding.ts';
import { isVoter, memberRecords } from '../../../client/health/members.ts';
import { promotionNotes } from '../../../client/health/quorum.ts';
import { describeState, ownState } from '../../../client/health/states.ts';
import { okToStop } from '../../../shared/cluster/member-state.ts';
import { ignoreMokvError, MokvError } from '../../../shared/errors.ts';
import { orFailure } from '../../../shared/failures.ts';
import { sh } from '../../../shared/text/hint.ts';
import { withDeadline } from '../../framework/arguments/connection-options.ts';
import { argument, flag } from '../../framework/arguments/flags.ts';
import {
  defineCommand,
  type GroupDeclaration,
  type Run,
  reportToHost,
} from '../../framework/command-context.ts';
import { isJson, printNote, printResult, printWarning } from '../../framework/output/output.ts';
import type { SchemaParts } from '../../framework/output/schema-parts.ts';
import { actOnNodes, allFlag } from '../shared/call-nodes.ts';
import { infoCommand } from './node-info.ts';

const limits = {
  /** How long `drain` spends looking for an undrained voter. The result only decides a warning. */
  voterCheckMs: 500,
} as const;

const nodeArgument = argument('[node]', 'node name (optional with a single endpoint)');

const logLevelFlags = [
  flag('--node <node>', 'node name (optional with a single endpoint)').conflicts('all'),
  allFlag,
];

export const command: GroupDeclaration = {
  sentence: 'Inspect and manage individual nodes.',
  examples: [
    'mokv node info n2',
    'mokv node ok-to-stop n2 && mokv node drain n2',
    'mokv node reload --all',
  ],
  subcommands: {
    info: infoCommand,
    'ok-to-stop': defineCommand({
      sentence: 'Check that stopping these nodes keeps quorum; exit with 8 if not.',
      examples: [
        'mokv node ok-to-stop n2',
        'mokv node ok-to-stop n2 n3 -j',
        'mokv node ok-to-stop n2 && systemctl restart mokv',
      ],
      exitCodes: [0, 2, 3, 5, 6, 8],
      arguments: [argument('<node...>', 'names of the nodes to stop')],
      schema: ({ z, findingsSchema }) =>
        z.object({
          ok: z.boolean(),
          reason: z.string().describe('one-line explanation of the result'),
          voters: z.int(),
          healthy: z.int().describe('number of voters that would still be running and up to date'),
          quorum: z.int().describe('number of voters required for a quorum'),
          findings: findingsSchema,
        }),
      action: checkStop,
    }),
    drain: defineCommand({
      sentence: 'Keep leadership off a node and mark it as not ready.',
      examples: ['mokv node drain n2', 'mokv -e 10.0.0.2:8400 node drain'],
      exitCodes: [0, 2, 3, 5, 6, 7],
      arguments: [nodeArgument],
      timeout: '10s',
      schema: drainedSchema,
      action: drainNode,
    }),
    undrain: defineCommand({
      sentence: 'Return a drained node to service.',
      examples: ['mokv node undrain n2', 'mokv node undrain --all'],
      exitCodes: [0, 2, 3, 5, 6, 7],
      arguments: [nodeArgument],
      flags: [allFlag],
      schema: drainedSchema,
      action: undrainNodes,
    }),
    reload: defineCommand({
      sentence: "Reload a node's certificates and ACL files.",
      examples: ['mokv node reload n2', 'mokv node reload --all'],
      exitCodes: [0, 2, 3, 5, 6, 7],
      arguments: [nodeArgument],
      flags: [allFlag],
      schema: ({ z, nodesSchemas }) => nodesSchemas({ reloaded: z.boolean().optional() }),
      action: reloadNodes,
    }),
    'log-level': defineCommand({
      sentence: "Show a node's log level, or set it until the next restart.",
      examples: [
        'mokv node log-level --all',
        'mokv node log-level debug --node n2',
        'mokv node log-level info --all',
      ],
      exitCodes: [0, 2, 3, 5, 6, 7],
      arguments: [
        argument('[level]', 'debug, info, warn or error (omit to show the current level)'),
      ],
      flags: logLevelFlags,
      schema: ({ z, nodesSchemas }) => nodesSchemas({ log_level: z.string().optional() }),
      action: setLogLevels,
    }),
  },
};

/** Throws UNHEALTHY, with the voter counts, if stopping these nodes would lose quorum. */
async function checkStop(run: Run, ids: readonly string[]): Promise<void> {
  const [assessment, atLeader] = await withDeadline(run, (client, call) =>
    Promise.all([
      fetchClusterView(client, call).then(assess),
      orFailure(client.cluster.okToStop(ids, call)),
    ]),
  );
  for (const { what } of causesOf(assessment)) {
    reportToHost(run, { type: 'warning', message: what });
    await printNote(run, what);
  }
  if (atLeader instanceof MokvError) throw atLeader;
  // Use the more pessimistic of two results: the leader's and this client's own assessment. The leader's result is
  // reliable during an election, because the call is retried until there is a leader. The client's assessment includes
  // state that the leader cannot see, such as a member that is still replaying its log.
  const assessed = okToStop(assessment.members.filter(isVoter), ids);
  const isWorse =
    assessment.status.role === 'leader' && atLeader.ok && assessed.healthy < atLeader.healthy;
  const { ok, reason, voters, healthy, quorum } = isWorse ? assessed : atLeader;
  const findings = assessment.findings.map(findingRecord);
  const record = { ok, reason, voters, healthy, quorum, findings };
  if (ok || isJson(run.options.output)) await printResult(run, { text: `OK: ${reason}`, record });
  if (ok) return;
  throw new MokvError('UNHEALTHY', `do not stop ${ids.join(', ')}: ${reason}`, {
    hint:
      voters === 1
        ? [
            'the cluster is unavailable while its only voter is down',
            ...promotionNotes(assessment),
          ].join('; ')
        : "run 'mokv member list' to see which members are unhealthy",
  });
}

async function drainNode(run: Run, id?: string): Promise<void> {
  let view: ClusterView | undefined;
  await actOnNodes(run, id, async (client, call) => {
    await client.cluster.drain(true, call);
    // Check afterward, so that the last of several concurrent drains sees the others.
    const perfDeadline = Math.min(call.perfDeadline, performance.now() + limits.voterCheckMs);
    view = await fetchClusterView(client, { perfDeadline, signal: call.signal }).catch(
      ignoreMokvError,
    );
    return { text: 'drained', record: { drained: true } };
  });
  if (view) await warnIfNoVoterIsLeft(run, view);
}

/**
 * Warns if every voter is known to be drained or unavailable. This is not a safety check, which strict mode would turn
 * into a refusal.
 */
async function warnIfNoVoterIsLeft(run: Run, view: ClusterView): Promise<void> {
  const voters = memberRecords(view).filter(isVoter);
  const drained = voters.find((voter) => voter.drained);
  const others = voters
    .filter((voter) => !voter.drained)
    .map(({ id, state }) => {
      // Prefer the voter's own report: after a handover, the new leader has not heard from every voter yet.
      const node = view.nodes.get(id);
      return { id, state: node ? ownState(node) : state };
    });
  // A voter briefly has no leader during the handover that the drain caused.
  const mayBeReady = others.some(({ state }) =>
    ['healthy', 'no-leader', 'unknown'].includes(state),
  );
  if (drained === undefined || mayBeReady) return;
  const states = others.map(({ id, state }) => describeState(id, state)).join(', ');
  const cause = states ? `no undrained voter is available (${states})` : 'every voter is drained';
  const leading = view.status.leaderId === '' ? '' : 'a drained node keeps leading, and ';
  await printWarning(
    run,
    `${cause}: ${leading}load balancers see no ready voter`,
    `run '${sh`mokv node undrain ${drained.id}`}'${states && `, or bring back ${idsOf(others).join(' or ')}`}`,
  );
}

function undrainNodes(run: Run<typeof allFlag>, id?: string): Promise<void> {
  return actOnNodes(run, id, async ({ cluster }, call) => {
    await cluster.drain(false, call);
    return { text: 'no longer drained', record: { drained: false } };
  });
}

function reloadNodes(run: Run<typeof allFlag>, id?: string): Promise<void> {
  return actOnNodes(run, id, async ({ cluster }, call) => {
    await cluster.reload(call);
    return { text: 'reloaded', record: { reloaded: true } };
  });
}

function setLogLevels(run: Run<typeof logLevelFlags>, level?: string): Promise<void> {
  return actOnNodes(run, run.options.node, async ({ cluster }, call) => {
    const activeLevel = await cluster.setLogLevel(level, call);
    return { text: activeLevel, record: { log_level: activeLevel } };
  });
}

function drainedSchema({ z, nodesSchemas }: SchemaParts) {
  return nodesSchemas({ drained: z.boolean().optional() });
}
