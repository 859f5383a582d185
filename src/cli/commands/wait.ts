import { accessSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { fetchClusterView } from '../../client/administration/fetch-cluster-view.ts';
import type { CallLimits } from '../../client/connection/call-limits.ts';
import { resolveConnection } from '../../client/contexts/resolve-connection.ts';
import type { ResolvedSecurity } from '../../client/contexts/resolve-security.ts';
import { assess, causesOf } from '../../client/health/assess.ts';
import { joinAlarmOf } from '../../client/health/cluster-view.ts';
import { idsOf } from '../../client/health/finding.ts';
import { isVoter } from '../../client/health/members.ts';
import { promotionNotes } from '../../client/health/quorum.ts';
import { describeState, ownState } from '../../client/health/states.ts';
import type { KvClient } from '../../client/kv-client.ts';
import { backoffMs } from '../../shared/async/backoff.ts';
import { faultTolerantVotersMin } from '../../shared/cluster/majority.ts';
import { meetsLevel } from '../../shared/cluster/member-state.ts';
import { type ErrorCode, ignoreMokvError, MokvError } from '../../shared/errors.ts';
import { hasCode, orFailure, unreachableCodes, wrapError } from '../../shared/failures.ts';
import { errnoCodeOf } from '../../shared/files/file-error.ts';
import { withDeadline } from '../framework/arguments/connection-options.ts';
import { flag, parseWholeNumber } from '../framework/arguments/flags.ts';
import { defineCommand, type Run } from '../framework/command-context.ts';
import { printNote, printResult } from '../framework/output/output.ts';

const limits = {
  pollMs: 200,
  /** Per-attempt timeout. Doubles after each timeout to accommodate high-latency nodes. */
  attempt: { initialMs: 2000, maxMs: 8000 },
} as const;

const conditions = ['leader', 'ready', 'nodes', 'applied', 'exists'] as const;

const flags = [
  flag('--leader', 'wait until a leader responds'),
  flag('--ready', 'wait until each endpoint has a leader and has caught up'),
  flag(
    '--nodes <n>',
    'wait until n voters are caught up, able to vote and alive in the gossip pool; an invited second node also counts',
    parseWholeNumber,
  ),
  flag(
    '--applied <revision>',
    'wait until each endpoint has applied this revision',
    parseWholeNumber,
  ),
  flag('--exists <key>', 'wait until the key exists'),
].map((one) => one.conflicts(conditions.filter((name) => name !== one.name())));

export const command = defineCommand({
  sentence: 'Wait for a leader, a number of voters, a key, or ready endpoints.',
  examples: [
    'mokv wait --leader',
    'mokv wait --nodes 3',
    'mokv wait --ready --timeout 2m',
    'mokv wait --applied 48213',
    'mokv wait --exists deploy/done --timeout 10m',
    'mokv -e 10.0.0.1:8400,10.0.0.2:8400 wait --ready',
  ],
  exitCodes: [0, 2, 5, 8],
  flags,
  timeout: '60s',
  schema: ({ z }) => z.object({ waited_ms: z.number() }),
  action: wait,
});

async function wait(run: Run<typeof flags>): Promise<void> {
  const { options } = run;
  const condition = conditions.find((name) => options[name] !== undefined);
  if (condition === undefined) {
    const names = conditions.map((name) => `--${name}`).join(', ');
    throw new MokvError('USAGE', `wait requires one of ${names}`, {
      hint: "run 'mokv wait --help'",
    });
  }
  const startedAt = performance.now();
  const given = options[condition] === true ? '' : ` ${options[condition]}`;
  const waiting: WaitLimits = {
    perfDeadline: startedAt + options.timeout,
    signal: run.signal,
    text: `${options.timeout / 1000}s waiting for --${condition}${given}`,
  };
  await resolveConnection(run.environment, options);
  // Resolve the connection settings on every attempt, because `mokv dev` registers its endpoints only once its cluster
  // is ready.
  await retryUntilDeadline(waiting, ['CONFIG'], async () =>
    checkDefaultFiles((await resolveConnection(run.environment, options)).security),
  );
  while ((await pollCondition(run, waiting)) === 'moved');
  const waitedMs = Math.round(performance.now() - startedAt);
  await printResult(run, { text: 'OK', record: { waited_ms: waitedMs } });
}

/** Stops early with `moved` if the default endpoints change, as they do when a starting node records its address. */
async function pollCondition(
  run: Run<typeof flags>,
  waiting: WaitLimits,
): Promise<'met' | 'moved'> {
  const findDefault = async (): Promise<string | undefined> => {
    const { endpoints } = await resolveConnection(run.environment, run.options);
    return endpoints.source === 'default' ? endpoints.value.join() : undefined;
  };
  const first = await findDefault();
  return withDeadline(run, (client) =>
    retryUntilDeadline(waiting, unreachableCodes, async (call) => {
      const current = first && (await findDefault());
      if (current && current !== first) return 'moved';
      await checkCondition(run, client, call);
      return 'met';
    }).catch(async (error: unknown) => {
      throw run.options.ready && hasCode(error, 'UNHEALTHY')
        ? await withNotReadyReasons(client, error)
        : error;
    }),
  );
}

/**
 * Throws CONFIG, so that the caller retries, while the default certificates are missing: a node generates them on its
 * first start. Doesn't wait for user-specified files, which won't be generated.
 */
function checkDefaultFiles(security: ResolvedSecurity): void {
  if (security.type !== 'tls') return;
  const { cacert, cert, key } = security;
  const missing = [cacert, cert, key].filter(({ value }) => isMissing(value));
  const [first] = missing;
  if (first === undefined || missing.some(({ source }) => source !== 'default')) return;
  throw new MokvError('CONFIG', `${first.value} does not exist`, {
    hint: "start a cluster with 'mokv dev' or 'mokv serve', or pass --cacert, --cert and --key",
  });
}

/** Only ENOENT counts as missing. A file in an inaccessible directory does not. */
function isMissing(path: string): boolean {
  try {
    accessSync(path);
    return false;
  } catch (error) {
    return errnoCodeOf(error) === 'ENOENT';
  }
}

/**
 * Appends each node's not-ready reason to the error. The health service used for polling reports no reasons, so they
 * come from the Status RPC. Status requires a permission that the user may not have, so it is called only after the
 * wait has failed.
 */
async function withNotReadyReasons({ cluster }: KvClient, error: MokvError): Promise<MokvError> {
  const statuses = cluster.endpoints.map((at) =>
    cluster.status({ at, timeoutMs: limits.pollMs }).catch(ignoreMokvError),
  );
  const reasons = (await Promise.all(statuses)).flatMap((node) =>
    node?.ready === false
      ? [describeState(node.nodeId, ownState(node)), joinAlarmOf(node)?.message ?? []]
          .flat()
          .join(': ')
      : [],
  );
  return wrapError(error, { message: [error.message, ...reasons].join('; ') });
}

/** Rejects if the condition is not yet met. */
function checkCondition(
  run: Run<typeof flags>,
  client: KvClient,
  call: CallLimits,
): Promise<unknown> {
  const { nodes, applied, exists, ready } = run.options;
  if (nodes !== undefined) return checkNodes(run, client, nodes, call);
  if (applied !== undefined) return checkApplied(client, applied, call);
  if (exists !== undefined) return checkKey(client, exists, call);
  return ready ? client.cluster.checkReady(call) : client.cluster.leaderStatus(call);
}

async function checkApplied(
  { cluster }: KvClient,
  revision: number,
  call: CallLimits,
): Promise<void> {
  for (const at of cluster.endpoints) {
    const status = await cluster.status({ ...call, at });
    if (status.revision >= revision) continue;
    const where = `${status.nodeId} is at revision ${status.revision}, expected at least ${revision}`;
    throw new MokvError('UNAVAILABLE', where, { hint: "run 'mokv status' to check its progress" });
  }
}

async function checkKey(client: KvClient, key: string, call: CallLimits): Promise<void> {
  const result = await orFailure(client.get(key, call), ['NOT_FOUND']);
  if (result instanceof MokvError) throw wrapError(result, { code: 'UNAVAILABLE' });
}

/** Rejects unless at least `wanted` voters are healthy and alive in gossip. Drained voters are included. */
async function checkNodes(
  run: Run,
  client: KvClient,
  wanted: number,
  call: CallLimits,
): Promise<void> {
  const assessment = assess(await fetchClusterView(client, call));
  const { status, members, problems } = assessment;
  // If the deadline was reached, some members may not have reported their state, and one that looks healthy may still
  // be replaying its log. Fail this attempt so that the caller retries with a longer timeout. The 2 ms margin allows
  // for timers that fire 1 ms early.
  const hasTimedOut = performance.now() + 2 >= call.perfDeadline;
  // An invited second node does not vote, so waiting for two voters would never succeed.
  const countsInvited = wanted < faultTolerantVotersMin;
  const alive = members.filter(
    (one) =>
      (isVoter(one) || (countsInvited && one.awaits_promotion)) &&
      meetsLevel('healthy', one.state) &&
      one.gossip === 'alive',
  );
  const notes = promotionNotes(assessment);
  if (status.role === 'leader' && !hasTimedOut && alive.length >= wanted) {
    for (const note of notes) await printNote(run, note);
    return;
  }
  const summary = `${alive.length} of ${wanted} voters are alive: ${idsOf(alive).join(', ')}`;
  const causes = [...problems.filter(({ check }) => check === 'leader'), ...causesOf(assessment)];
  const message = [summary, ...notes, ...new Set(causes.map(({ what }) => what))].join('; ');
  const code = hasTimedOut ? 'DEADLINE_EXCEEDED' : 'UNAVAILABLE';
  throw new MokvError(code, message, { hint: "run 'mokv member list' to see all members" });
}

interface WaitLimits extends CallLimits {
  /** Describes the timeout and the condition, for the error message. */
  readonly text: string;
}

/** Retries `probe` until it succeeds. At the deadline, throws UNHEALTHY with the last failure. */
async function retryUntilDeadline<Result>(
  { perfDeadline, signal, text }: WaitLimits,
  retryableCodes: readonly ErrorCode[],
  probe: (call: CallLimits) => Promise<Result>,
): Promise<Result> {
  let timeouts = 0;
  let cause: MokvError | undefined;
  for (;;) {
    const attemptMs = backoffMs(limits.attempt, timeouts);
    const attempt = { perfDeadline: Math.min(perfDeadline, performance.now() + attemptMs), signal };
    const failure = await orFailure(probe(attempt), retryableCodes);
    if (!(failure instanceof MokvError)) return failure;
    const isTimeout = failure.code === 'DEADLINE_EXCEEDED';
    if (isTimeout) timeouts += 1;
    // Keep the previous, more informative error if this attempt was cut short by the overall deadline.
    if (cause === undefined || !isTimeout || attempt.perfDeadline < perfDeadline) cause = failure;
    if (performance.now() + limits.pollMs >= perfDeadline) {
      throw new MokvError('UNHEALTHY', `timed out after ${text}: ${cause.message}`, {
        hint: cause.hint,
        cause,
      });
    }
    await delay(limits.pollMs, undefined, { signal });
  }
}
