import type { mokv } from '../../api/gen/messages.js';
import { formatLeft } from '../../client/administration/certificates-in-force.ts';
import type { ClusterView } from '../../client/administration/cluster-view.ts';
import type { Finding } from '../../client/administration/finding.ts';
import type { KvClient } from '../../client/kv-client.ts';
import { MokvError } from '../../shared/errors.ts';
import { parseEndpoint } from '../../shared/net/host-port.ts';
import { orFailure } from '../errors.ts';

const limits = {
  answerMs: 1000,
  /** A token is about to expire in its last week, or in the last quarter of a shorter life. */
  soonMs: 7 * 86_400_000,
} as const;

/** Leaves out the nodes that do not answer, and the tokens unless the caller may list them. */
export async function tokenFindings(
  { access }: KvClient,
  { status, nodes, now }: ClusterView,
  signal: AbortSignal | undefined,
): Promise<Finding[]> {
  const call = { deadline: Date.now() + limits.answerMs, signal };
  const asked = status.servers
    .filter(({ id }) => nodes.has(id ?? ''))
    .map(async ({ addr }) => access.whoAmI({ ...call, at: parseEndpoint(addr ?? '') }));
  const answers = (await Promise.all(asked.map((one) => orFailure(one)))).flatMap((one) =>
    one instanceof MokvError ? [] : one,
  );
  const namesOf = (takes: boolean): string =>
    answers.flatMap(({ takesTokens, nodeId }) => (takesTokens === takes ? nodeId : [])).join(', ');
  const [on, off] = [namesOf(true), namesOf(false)];
  if (on === '') return [];
  const difference: Finding = {
    severity: 'warning',
    what: 'only some nodes take tokens and passwords',
    evidence: `on at ${on}; off at ${off}`,
    remedy: 'give all nodes the same client-auth, and restart those that change',
  };
  // A denied call would be logged and audited each time that an observer runs the doctor.
  const isAdmin = answers[0]?.rules.some((rule) => /, admin(, allow)?$/.test(rule));
  const listed = isAdmin ? await orFailure(access.listSubjects(call)) : undefined;
  const subjects = listed instanceof MokvError ? [] : (listed?.subjects ?? []);
  const tokens = subjects.flatMap((one) => one.tokens ?? []);
  return [
    ...(off === '' ? [] : [difference]),
    ...tokens.flatMap((one) => expiryFindings(one, now)),
  ];
}

export function expiryFindings(
  { id, user, createdMs, expiresMs }: mokv.v1.IToken,
  now: number,
): Finding[] {
  if (!expiresMs || expiresMs <= now) return [];
  if (expiresMs - now > Math.min(limits.soonMs, (expiresMs - (createdMs ?? 0)) / 4)) return [];
  return [
    {
      severity: 'notice',
      what: `a token of ${user} expires soon`,
      evidence: `${id} has ${formatLeft(expiresMs - now)} left`,
      remedy: `mokv token create ${user}; when the new one is in use: mokv token revoke ${id}`,
    },
  ];
}
