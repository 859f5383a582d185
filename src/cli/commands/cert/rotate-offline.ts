import { join } from 'node:path';
import {
  authorityPaths,
  type Rotation,
  readRotation,
  trustedMarkerPath,
} from '../../../pki/ca-directory.ts';
import { isPresent } from '../../../pki/certificate-files.ts';
import { readCertificates } from '../../../pki/inspect-certificate.ts';
import {
  endRotation,
  issueFromNewAuthority,
  rejectOldCertificates,
  trustNewAuthority,
} from '../../../pki/rotation.ts';
import {
  canceled,
  checkStepOrder,
  type RotationStep,
} from '../../../shared/cluster/rotation-steps.ts';
import { MokvError } from '../../../shared/errors.ts';
import { hasCode, orFailure, wrapError } from '../../../shared/failures.ts';
import { invariant } from '../../../shared/invariant.ts';
import { refusal } from '../../../shared/safety-checks.ts';
import { withDeadline } from '../../framework/arguments/connection-options.ts';
import { printResult } from '../../framework/output/output.ts';
import { type RotateRun, withDefaultIdentity } from './rotation-options.ts';
import { awaitProgress, type NodeProgress, type RotationTarget } from './rotation-progress.ts';

const limits = {
  /** An offline step needs no cluster, so it does not wait long for one. */
  probeMs: 3000,
} as const;

/** Runs a rotation step in a CA directory, from which the operator copies the files to the nodes. */
export async function rotateOffline(
  run: RotateRun,
  directory: string,
  step: RotationStep,
): Promise<void> {
  const rotation = await readRotation(directory);
  checkStepOrder(step, rotation?.step);
  if (rotation === undefined && !run.options.force) await requireCaKey(directory);
  const now = new Date();
  if (step === 'drop' && rotation) await rejectOldCertificates(directory, rotation, now);
  // Check that the nodes have applied the previous rotation step. Skip the check when rerunning the current step, e.g.
  // after an interruption, because steps are idempotent.
  const mustCheck = rotation !== undefined && rotation.step !== step && !run.options.force;
  const nodes = mustCheck
    ? await checkNodes(run, directory, rotation).catch(rethrowUnreachable)
    : [];
  requireAllApplied(nodes, directory, '; --force continues anyway, but locks those nodes out');
  const made = await writeStep(directory, step, rotation, now);
  const lines = [
    ...made.map((path) => `made ${path}`),
    ...oldConnectionsText(nodes),
    `next: copy ${join(directory, 'nodes/NAME/*.pem')} to each node, ${forClients[step]}`,
    `then: ${nextCommand[step]}`,
  ];
  await printResult(run, { lines, record: { step, made, nodes } });
}

export async function cancelOffline(run: RotateRun, directory: string): Promise<void> {
  const rotation = await readRotation(directory);
  checkStepOrder(canceled, rotation?.step);
  invariant(rotation !== undefined, 'canceled a rotation that has not begun');
  if (await isPresent(trustedMarkerPath(directory))) {
    throw new MokvError(
      'CONFIG',
      "this CA rotation is recorded in the cluster's log, so it cannot be canceled offline",
      {
        hint: "start the node, then run 'mokv cert rotate-ca cancel'",
      },
    );
  }
  const made = await endRotation(
    directory,
    { dropped: rotation.new, kept: rotation.old },
    new Date(),
  );
  const lines = [
    ...made.map((path) => `made ${path}`),
    `next: copy ${join(directory, 'nodes/NAME/*.pem')} to each node, and ca.pem to every client`,
  ];
  await printResult(run, { lines, record: { step: canceled, made, nodes: [] } });
}

/** Detects the former CA directory of a cluster whose members have since taken over the CA. */
export async function checkSeparateRotation(run: RotateRun, directory: string): Promise<void> {
  const status = await orFailure(readManagedRotation(run, directory));
  if (status instanceof MokvError) return;
  const trusted = await readCertificates(authorityPaths(directory).certificate);
  if (!trusted.some(({ fingerprint256 }) => fingerprint256 === status.signerFingerprint)) return;
  throw refusal({
    check: 'separate-rotation',
    message: `${status.nodeId} manages this CA itself, so the cluster would not follow a rotation in ${directory}`,
    hint: "to rotate the cluster's CA, run the command on a member; to change only this directory, pass --offline",
  });
}

/** Only a managed node answers. */
async function readManagedRotation(run: RotateRun, directory: string) {
  return withDeadline(await withDefaultIdentity(run, directory), ({ access }, call) =>
    access.getRotation({
      ...call,
      perfDeadline: Math.min(call.perfDeadline, performance.now() + limits.probeMs),
    }),
  );
}

/**
 * Throws if the directory has no CA key. Node and user directories also contain a ca.pem, so this check prevents
 * creating a new CA in one of them by mistake.
 */
async function requireCaKey(directory: string): Promise<void> {
  const { key } = authorityPaths(directory);
  if (await isPresent(key)) return;
  throw new MokvError('CONFIG', `not a CA directory: ${key} not found`, {
    hint: 'run this on a member that manages its certificates, specify the CA directory with --dir, or pass --force if the CA key is lost',
  });
}

function rethrowUnreachable(error: unknown): never {
  if (!hasCode(error, 'UNAVAILABLE')) throw error;
  throw wrapError(error, {
    hint: 'cannot verify that the nodes applied the previous step: specify a node with -e, or skip the check with --force',
  });
}

function writeStep(
  directory: string,
  step: RotationStep,
  rotation: Rotation | undefined,
  now: Date,
): Promise<string[]> {
  if (step === 'trust' || rotation === undefined) return trustNewAuthority(directory, now);
  if (step === 'issue') return issueFromNewAuthority(directory, now);
  return endRotation(directory, { dropped: rotation.old, kept: rotation.new }, now);
}

const forClients: Readonly<Record<RotationStep, string>> = {
  trust: 'and ca.pem to every client: clients without it will reject the nodes after the next step',
  issue: 'and send each user their new certificate and key',
  drop: 'and ca.pem to every client',
};

const nextCommand: Readonly<Record<RotationStep, string>> = {
  trust: 'mokv cert rotate-ca issue',
  issue: 'mokv cert rotate-ca drop',
  drop: "run 'mokv cert rotate-ca' to check that all nodes have dropped the old CA",
};

export async function showOfflineProgress(run: RotateRun, directory: string): Promise<void> {
  if (!(await isPresent(authorityPaths(directory).certificate))) await requireCaKey(directory);
  const rotation = await readRotation(directory);
  const nodes = await checkNodes(run, directory, rotation);
  const step = rotation?.step ?? 'none';
  const isApplied = nodes.every(({ lacks }) => lacks === null);
  const done = rotation === undefined ? 'has the CAs of ca.pem' : `has taken the step ${step}`;
  const next =
    rotation === undefined
      ? "no CA rotation is in progress; start one with 'mokv cert rotate-ca trust'"
      : `next: ${nextCommand[rotation.step]}`;
  const lines = [
    ...nodes.map(({ id, lacks }) => `${id} ${lacks ?? done}`),
    ...oldConnectionsText(nodes),
    ...(isApplied ? [next] : []),
  ];
  await printResult(run, { lines, record: { step, made: [], nodes } });
  requireAllApplied(nodes, directory, '');
}

function oldConnectionsText(nodes: readonly NodeProgress[]): string[] {
  const names = new Set(nodes.flatMap(({ old_connections }) => old_connections));
  if (names.size === 0) return [];
  return [
    `still connected with a certificate of the old CA: ${[...names].join(', ')}; users without a new certificate lose access when the old CA is dropped`,
  ];
}

function requireAllApplied(
  nodes: readonly NodeProgress[],
  directory: string,
  orElse: string,
): void {
  const lagging = nodes.filter(({ lacks }) => lacks !== null);
  if (lagging.length === 0) return;
  throw new MokvError('UNHEALTHY', lagging.map(({ id, lacks }) => `${id} ${lacks}`).join('; '), {
    hint: `copy ${join(directory, 'nodes/NAME/*.pem')} to each of these nodes${orElse}`,
  });
}

async function checkNodes(
  run: RotateRun,
  directory: string,
  rotation: Rotation | undefined,
): Promise<NodeProgress[]> {
  const goal = await readGoal(directory, rotation);
  const asRoot = await withDefaultIdentity(run, directory);
  return withDeadline(asRoot, ({ cluster }, call) => awaitProgress(cluster, goal, call));
}

async function readGoal(
  directory: string,
  rotation: Rotation | undefined,
): Promise<RotationTarget> {
  if (rotation !== undefined) {
    return {
      step: rotation.step,
      old: rotation.old.fingerprint256,
      new: rotation.new.fingerprint256,
    };
  }
  const trusted = await readCertificates(authorityPaths(directory).certificate);
  return { step: 'none', trusted: trusted.map(({ fingerprint256 }) => fingerprint256) };
}
