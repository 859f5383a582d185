import type { X509Certificate } from 'node:crypto';
import type { mokv } from '../../../api/gen/messages.js';
import { accessService } from '../../../api/services.ts';
import { clusterVersionError } from '../../../shared/cluster/leader-errors.ts';
import { MokvError } from '../../../shared/errors.ts';
import { sh } from '../../../shared/text/hint.ts';
import { count } from '../../../shared/text/quantity.ts';
import { unixTimeMs } from '../../../shared/time/unix-time.ts';
import type { RevokedCertificate } from '../../kv/trust.ts';
import { insecureModeError } from '../access/insecure-access.ts';
import { invalid } from '../errors.ts';
import { type Rpc, unary } from '../grpc/rpc.ts';
import type { ServedCall } from '../grpc/served-call.ts';
import type { LocalNode } from '../local-node.ts';
import type { AccessWriter } from './access-writer.ts';
import {
  auditedRevocations,
  hasExpired,
  planRevocations,
  revokesCaller,
} from './revocation-changes.ts';
import { resolveTarget, type TargetContext } from './revocation-targets.ts';

const limits = {
  /** Each target takes a signature check and a scan of the users, without yielding. */
  targetsMax: 200,
} as const;

/**
 * The mokv.v1.Access methods for revoked certificates. `writer` is undefined on a node without TLS, and `authorities`
 * returns the CAs trusted for client certificates.
 */
export function revocationRpcs(
  node: LocalNode,
  writer: AccessWriter | undefined,
  authorities: () => readonly X509Certificate[],
): Rpc[] {
  const requires = { type: 'cluster', actions: ['admin'] } as const;
  return [
    unary({
      method: accessService.revokeCertificates,
      requires,
      onLeader: true,
      audit: { type: 'admin' },
      handle: (request, call) => {
        if (writer === undefined) throw insecureModeError();
        return revoke({ node, writer, authorities: authorities() }, request, call);
      },
    }),
    unary({
      method: accessService.listRevocations,
      requires,
      awaitsLog: () => true,
      audit: { type: 'unaudited' },
      handle: async (_, { caller }) => {
        if (writer === undefined) throw insecureModeError();
        const { subjects, timeMs } = await writer.readState(caller);
        const active = [...subjects.trust.revocations.values()].filter(
          (one) => !hasExpired(one, timeMs),
        );
        return { revocations: active.sort((a, b) => a.revokedMs - b.revokedMs) };
      },
    }),
  ];
}

interface Parts extends Pick<TargetContext, 'authorities'> {
  readonly node: LocalNode;
  readonly writer: AccessWriter;
}

async function revoke(
  { node, writer, authorities }: Parts,
  { targets, force }: mokv.v1.RevokeCertificatesRequest,
  call: ServedCall,
): Promise<mokv.v1.IRevokeCertificatesResponse> {
  if (targets.length === 0 || targets.length > limits.targetsMax)
    throw invalid(`specify 1 to ${limits.targetsMax} certificates or users to revoke`);
  const { results, revocations, notes, warnings } = await writer.write(call, (state) => {
    if (!writer.supportsTrust)
      throw clusterVersionError('revoked certificates', writer.versionHolders);
    const context = { ...state, authorities, clusterId: node.clusterId, force };
    const results = targets.map((target) => decideTarget(context, target, call));
    const revocations = results.flatMap((result) => result.revocations);
    if (revocations.length === 0) return { results, revocations, notes: [], trust: undefined };
    const plan = planRevocations(state, revocations);
    if (!plan.isOverLimit) return { results, revocations, ...plan };
    throw new MokvError(
      'RESOURCE_EXHAUSTED',
      "the cluster's list of revoked certificates is full",
      {
        hint: "'mokv user remove NAME' still revokes a user's certificates",
      },
    );
  });
  const users = [...new Set(revocations.flatMap(({ user }) => user || []))];
  const allOf = revocations.flatMap(({ serial, user }) => (serial ? [] : user));
  const skipped = results.filter(({ refusal }) => refusal).length;
  call.record.auditDetail = {
    users,
    ...auditedRevocations(revocations),
    ...(allOf.length > 0 && { all_of: allOf }),
    ...(skipped > 0 && { skipped }),
  };
  return {
    results,
    warnings: [...notes, ...allOf.flatMap((user) => remainingCredentials(node, user)), ...warnings],
  };
}

function decideTarget(
  context: TargetContext,
  target: mokv.v1.IRevocationTarget,
  call: ServedCall,
): { revocations: RevokedCertificate[]; refusal?: string; hint?: string } {
  try {
    const revocations = resolveTarget(context, target);
    if (context.force || !revokesCaller(context.subjects, revocations, call.caller))
      return { revocations };
    throw new MokvError(
      'CONDITION_FAILED',
      `this would revoke the certificate that you are using as "${call.caller.user}"`,
      {
        hint: 'connect with another certificate, or add --force if you can replace this one; a managed node replaces its own root-client.pem',
      },
    );
  } catch (error) {
    if (!target.maySkip || !(error instanceof MokvError)) throw error;
    return { revocations: [], refusal: error.message, hint: error.hint ?? '' };
  }
}

/** A lost laptop may hold more than certificates. */
function remainingCredentials({ summary: { subjects } }: LocalNode, user: string): string[] {
  const { tokens = [], passwordHash } = subjects.byName.get(user) ?? {};
  const { length } = tokens.filter(({ expiresMs }) => expiresMs === 0 || expiresMs > unixTimeMs());
  return [
    ...(length > 0
      ? [
          `${user} still has ${count(length, 'token')}: see '${sh`mokv token list ${user}`}' and 'mokv token revoke ID'`,
        ]
      : []),
    ...(passwordHash
      ? [`${user} still has a password: change it with '${sh`mokv user passwd ${user}`}'`]
      : []),
  ];
}
