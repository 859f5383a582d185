import { X509Certificate } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { mokv } from '../../../src/api/gen/messages.js';
import { clusterService } from '../../../src/api/services.ts';
import { StrictReader } from '../../../src/api/strict-reader.ts';
import { assess } from '../../../src/client/health/assess.ts';
import { serveKeyQuery } from '../../../src/node/gossip/key-queries.ts';
import { keyChanges, nextKeys } from '../../../src/node/security/managed/key-changes.ts';
import { internal } from '../../../src/node/server/actor.ts';
import { nextPolicy } from '../../../src/node/server/administration/policy-service.ts';
import { decideRotationStep } from '../../../src/node/server/administration/rotation-decision.ts';
import type { LeaderCalls } from '../../../src/node/server/grpc/leader-calls.ts';
import { readRotation, rotationPaths } from '../../../src/pki/ca-directory.ts';
import { createNextAuthority } from '../../../src/pki/rotation.ts';
import { clusterVersions } from '../../../src/shared/cluster/cluster-identity.ts';
import {
  checkStepOrder,
  distributing,
  isRotating,
  type RotationCommand,
} from '../../../src/shared/cluster/rotation-steps.ts';
import { MokvError } from '../../../src/shared/errors.ts';
import { completeStatus } from '../../support/client/complete-status.ts';
import { callerNamed } from '../../support/server/fake-ports.ts';
import type { Advice, ChangeOutcome } from './fleet.ts';
import type { ModelCluster, ModelMachine } from './model-cluster.ts';
import type { ModelNode } from './model-node.ts';

// Each function makes the same calls as its command, in the same order, and rejects where the command would fail.

export function reach(machine: ModelMachine | undefined): ModelNode {
  if (machine?.running) return machine.running;
  throw new MokvError('UNAVAILABLE', 'the node is down');
}

/** `mokv acl policy set --skip-silent` */
export async function setPolicy(
  cluster: ModelCluster,
  via: ModelMachine,
  policy: string,
): Promise<ChangeOutcome> {
  const reached = [via, ...cluster.peersOf(via)];
  const isCommitted = cluster.connected.includes(via);
  if (isCommitted) {
    const { authorization } = reach(cluster.leader);
    const { digest } = await authorization.compile({ policy });
    const contents = { policy, model: authorization.activeText.model, digest, author: 'root' };
    cluster.commit({ policy: nextPolicy(cluster.subjects.trust.policy, contents) });
  }
  for (const member of reached) {
    await reach(member).shared.tryToCatchUp('policy');
    await reach(member).authorization.replace({ policy }, callerNamed('root'));
  }
  return isCommitted ? 'committed' : 'local';
}

/** `mokv gossip keys` */
export async function changeKey(
  cluster: ModelCluster,
  via: ModelMachine,
  operation: 'install' | 'use' | 'remove',
  key: Buffer,
): Promise<ChangeOutcome> {
  const leaderCalls: LeaderCalls = {
    execute: async ({ request, member }) => {
      reach(via);
      if (member !== undefined) {
        const status = await reach(
          cluster.peersOf(via).find(({ name }) => name === member.id),
        ).status();
        return { type: 'response', response: clusterService.status.responseSerialize(status) };
      }
      const decoded = mokv.v1.CommitKeysRequest.decode(new StrictReader(request));
      cluster.commit({ gossipKeys: nextKeys(cluster.subjects.trust.gossipKeys, decoded) });
      return { type: 'response', response: Buffer.alloc(0) };
    },
  };
  const send = async () => {
    const answers = [];
    for (const { name, running } of cluster.poolOf(via)) {
      const { result } = await serveKeyQuery({ operation, key } as never, running?.stored);
      answers.push({ name, ok: result });
    }
    return answers;
  };
  const deadline = cluster.connected.includes(via)
    ? Number.POSITIVE_INFINITY
    : performance.now() + 30;
  const call = { deadline, caller: callerNamed('root') };
  const { answers, shared } = await keyChanges({ ...reach(via), leaderCalls }).run({
    operation,
    key,
    call,
    send,
  });
  if (answers?.some(({ ok }) => !ok)) return 'failed';
  return shared ? 'committed' : 'local';
}

/** `mokv cert rotate-ca STEP --force` */
export async function rotate(
  cluster: ModelCluster,
  via: ModelMachine,
  step: RotationCommand,
): Promise<void> {
  const members = [via, ...cluster.peersOf(via)].filter((one) => cluster.connected.includes(one));
  if (members.length <= cluster.members.length / 2) throw new MokvError('UNHEALTHY', 'no quorum');
  const reports: mokv.v1.IRotationStatus[] = [];
  for (const member of members) reports.push(await reach(member).rotation.report());
  const last = mokv.v1.RotationStatus.create(reports.find((one) => one.step) ?? reports[0]);
  checkStepOrder(step, last.step);
  const install = async (targets: ModelMachine[], certificate: string, key = '') => {
    const next = new X509Certificate(certificate);
    const calls = targets.map(async (one) => reach(one).rotation.install(internal, next, key));
    await Promise.allSettled(calls);
    await Promise.all(calls);
  };
  const advance = async (name: string, certificate: string) => {
    const signer = await reach(cluster.leader).rotation.readSigner();
    const request = { step: name, next: new X509Certificate(certificate), signer };
    const context = { clusterVersion: clusterVersions.current, timeMs: Date.now() };
    cluster.commit(decideRotationStep(cluster.subjects.trust, { ...request, ...context }).trust);
  };
  const lagging = members.filter(
    (_, at) => reports[at]?.failure || (reports[at]?.step ?? '') !== last.step,
  );
  if (step !== 'cancel' && last.step !== distributing && lagging.length > 0)
    await install(lagging, last.certificate, await readNewKey(via, last));
  let { certificate } = last;
  if (step === 'trust' && last.step !== step) {
    const created = await createNextAuthority(last.signerFingerprint, new Date());
    certificate = created.certificatePem;
    await advance(distributing, certificate);
    await install(members, certificate, created.keyPem);
  }
  await advance(step, certificate);
  await install(members, certificate);
}

async function readNewKey({ certDir }: ModelMachine, last: mokv.v1.RotationStatus) {
  const hasKey =
    isRotating(last.step) && `${(await readRotation(certDir))?.new}` === last.certificate;
  return hasKey ? readFile(rotationPaths(certDir, 'new').key, 'utf8') : '';
}

/** `mokv doctor` */
export async function doctor(cluster: ModelCluster, on: ModelMachine): Promise<Advice[]> {
  const reached = [on, ...cluster.peersOf(on)];
  const nodes = new Map<string, mokv.v1.StatusResponse>();
  for (const member of reached) nodes.set(member.name, await reach(member).status());
  const source = reached.find((one) => one === cluster.leader) ?? on;
  const status = await reach(source).status();
  const others = source === cluster.leader ? cluster.members.filter((one) => one !== source) : [];
  status.peers = others.map((one) => ({
    id: one.name,
    lastContactMs: cluster.connected.includes(one) ? 1 : 60_000,
  }));
  const untrusted = Object.assign(new Error(), { code: 'UNABLE_TO_VERIFY_LEAF_SIGNATURE' });
  const failures = cluster.members
    .filter((one) => one.isUp && !reached.includes(one))
    .map((one) => {
      const error = on.trusted.has(one)
        ? new MokvError('UNAUTHENTICATED', 'the client certificate was rejected')
        : new MokvError('UNAVAILABLE', 'unknown issuer', { cause: untrusted });
      return [one.name, error] as const;
    });
  const members = cluster.members.map((one) => ({
    name: one.name,
    status: cluster.poolOf(source).includes(one) ? 'alive' : 'failed',
  }));
  const pool = mokv.v1.MembersResponse.create({ nodeId: source.name, encrypted: true, members });
  const view = {
    status: completeStatus(status),
    nodes,
    pool,
    failures: new Map(failures),
    now: Date.now(),
  };
  return assess({ ...view, trustsClusterCa: true }).findings.map(
    ({ code, subjects = [], fix }) => ({
      code,
      subjects,
      fix,
    }),
  );
}
