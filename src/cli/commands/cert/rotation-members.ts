import type { mokv } from '../../../api/gen/messages.js';
import type { CallLimits } from '../../../client/connection/call-limits.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { authorityPaths } from '../../../pki/ca-directory.ts';
import { readCertificates } from '../../../pki/inspect-certificate.ts';
import { nextRotationStep } from '../../../shared/cluster/rotation-steps.ts';
import { MokvError } from '../../../shared/errors.ts';
import { wrapError } from '../../../shared/failures.ts';
import { parseEndpoint } from '../../../shared/net/host-port.ts';
import { sh } from '../../../shared/text/hint.ts';
import {
  callEach,
  failuresOf,
  type NodeFailure,
  type NodeTarget,
  successesOf,
  throwFailure,
} from '../shared/call-nodes.ts';
import { type NodeProgress, unreachableProgress } from './rotation-progress.ts';

export interface Member extends NodeTarget {
  readonly status: mokv.v1.RotationStatus;
}

/** What the members of a managed cluster report about its CA rotation. */
export interface Survey {
  /** The replicated state, as reported by one member. */
  readonly rotation: mokv.v1.RotationStatus;
  /** The members that responded, all of which are managed. */
  readonly members: readonly Member[];
  readonly unreachable: readonly NodeProgress[];
  /** Whether `members` includes a majority of the voters. */
  readonly hasQuorum: boolean;
}

/** Asks every member. Rejects if one cannot take part in a rotation, or if `directory` belongs to another cluster. */
export async function surveyMembers(
  { cluster, access }: KvClient,
  call: CallLimits,
  directory: string,
): Promise<Survey> {
  const { servers } = await cluster.status(call);
  // A member that hangs must leave time for the calls that follow.
  const perfDeadline = Math.ceil((performance.now() + call.perfDeadline) / 2);
  const targets = servers.map(({ id, addr }) => ({ id: id ?? '', at: parseEndpoint(addr ?? '') }));
  const outcomes = await callEach(targets, async ({ id, at }) => {
    const status = await access.getRotation({ ...call, perfDeadline, at });
    if (status.nodeId === id) return { id, at, status };
    throw new MokvError('UNAVAILABLE', `${status.nodeId} is at its address`);
  });
  const failures = failuresOf(outcomes);
  for (const failure of failures) rejectUnsuitable(failure);
  const members = successesOf(outcomes).map(({ answer }) => answer);
  const rotation = (members.find(({ status }) => status.step !== '') ?? members[0])?.status;
  if (rotation === undefined) {
    throwFailure(outcomes);
    throw new MokvError('UNAVAILABLE', 'the node has not joined a cluster yet');
  }
  await requireSameAuthority(members, rotation, directory);
  const voters = servers.filter(({ voter }) => voter);
  const reached = voters.filter(({ id }) => members.some((one) => one.id === id));
  return {
    rotation,
    members,
    unreachable: failures.map(unreachableProgress),
    hasQuorum: reached.length > voters.length / 2,
  };
}

function rejectUnsuitable({ failure }: NodeFailure): void {
  const byHand = 'to copy the files to the nodes yourself, pass --offline';
  if (failure.code === 'CONDITION_FAILED')
    throw wrapError(failure, { hint: `${failure.hint}; ${byHand}` });
  if (['PERMISSION_DENIED', 'CANCELLED', 'UNIMPLEMENTED'].includes(failure.code)) throw failure;
}

async function requireSameAuthority(
  members: readonly Member[],
  rotation: mokv.v1.RotationStatus,
  directory: string,
): Promise<void> {
  const { certificate: path } = authorityPaths(directory);
  const trusted = (await readCertificates(path)).map(({ fingerprint256 }) => fingerprint256);
  if (!members.some(({ status }) => trusted.includes(status.signerFingerprint))) {
    throw new MokvError(
      'CONFIG',
      `${rotation.nodeId} belongs to another cluster: its CA is not in ${path}`,
      {
        hint: "run the command on a member of that cluster, or select this machine's cluster with --context",
      },
    );
  }
  if (nextRotationStep(rotation.step) !== 'trust') return;
  const other = members.find(
    ({ status }) => status.signerFingerprint !== rotation.signerFingerprint,
  );
  if (other === undefined) return;
  throw new MokvError('UNHEALTHY', `${rotation.nodeId} and ${other.id} sign with different CAs`, {
    hint: 'give all members the same ca.pem and ca-key.pem',
  });
}

export function progressOf({ members, unreachable }: Survey): NodeProgress[] {
  const reached = members.map(({ id, status }) => ({
    id,
    lacks: status.failure ? `has not applied the step: ${status.failure}` : null,
    old_connections: status.oldConnections,
  }));
  return [...reached, ...unreachable].sort((a, b) => a.id.localeCompare(b.id));
}

/** Throws UNHEALTHY if a member is unreachable, unless `force` may skip it. */
export function requireReachable({ unreachable, hasQuorum }: Survey, force = false): void {
  const [first] = unreachable;
  if (first === undefined || (force && hasQuorum)) return;
  const names = unreachable.map(({ id }) => id).join(', ');
  throw new MokvError(
    'UNHEALTHY',
    unreachable.map(({ id, lacks }) => `${id} ${lacks}`).join('; '),
    {
      hint: hasQuorum
        ? `bring ${names} back ('mokv doctor' shows how) and run the command again; or run '${sh`mokv member remove ${first.id}`}', or skip it with --force`
        : `a CA rotation needs a direct connection to a majority of the voters, even with --force; check ${names}`,
    },
  );
}
