import type { CallLimits } from '../../../client/connection/call-limits.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { authorityPaths, readRotation, rotationPaths } from '../../../pki/ca-directory.ts';
import { readBytes } from '../../../pki/certificate-files.ts';
import { createNextAuthority } from '../../../pki/rotation.ts';
import {
  canceled,
  checkStepOrder,
  distributing,
  isRotating,
  type RotationCommand,
} from '../../../shared/cluster/rotation-steps.ts';
import { MokvError } from '../../../shared/errors.ts';
import { wrapError } from '../../../shared/failures.ts';
import type { Risk } from '../../../shared/safety-checks.ts';
import { sh } from '../../../shared/text/hint.ts';
import { count } from '../../../shared/text/quantity.ts';
import { confirm } from '../../framework/arguments/confirm.ts';
import { withDeadline } from '../../framework/arguments/connection-options.ts';
import { printResult, printWarning } from '../../framework/output/output.ts';
import { warnOrRefuse } from '../../framework/safety.ts';
import { callEach, throwFailure } from '../shared/call-nodes.ts';
import { type Member, progressOf, requireReachable, type Survey } from './rotation-members.ts';
import type { RotateRun } from './rotation-options.ts';
import {
  type Credential,
  type Credentials,
  formatCredentials,
  formatUsers,
  outdatedUsers,
  readCredentials,
  reissueCommand,
  workingCredentials,
} from './rotation-users.ts';

interface Session {
  readonly access: KvClient['access'];
  readonly call: CallLimits;
  readonly survey: Survey;
}

const stepResults: Readonly<Record<RotationCommand, string>> = {
  trust: 'trusts both CAs',
  issue: 'has certificates from the new CA',
  drop: 'has dropped the old CA and deleted its key',
  cancel: 'has dropped the new CA and deleted its key',
};

/** Runs a rotation step on every member of a managed cluster. The members write the files; this process writes none. */
export async function rotateCluster(
  run: RotateRun,
  directory: string,
  survey: Survey,
  step: RotationCommand,
): Promise<void> {
  const { rotation, members, unreachable } = survey;
  checkStepOrder(step, rotation.step);
  // A member that misses a cancellation catches up by itself.
  requireReachable(survey, run.options.force || step === canceled);
  const begins = step === 'trust' && rotation.step !== step;
  const credentials = await readCredentials(run, directory, begins ? undefined : rotation);
  const outdated = findOutdated(credentials, step);
  const affected = findOutdated(workingCredentials(credentials), step);
  if (step !== rotation.step) await confirmStep(run, step, affected, survey);
  await withDeadline(run, async ({ access }, call) => {
    const session = { access, call, survey };
    if (step !== canceled) await completeLastStep(session, directory);
    const certificate = begins ? await distributeAuthority(run, session) : rotation.certificate;
    await advance(run, session, { step, certificate });
    await install(session, members, { step, certificate });
  }).catch((error: unknown) => {
    if (!(error instanceof MokvError) || error.code === 'CONDITION_FAILED') throw error;
    if (error.code === 'UNIMPLEMENTED') throw error;
    throw wrapError(error, { hint: `the step is safe to repeat: mokv cert rotate-ca ${step}` });
  });
  await printResult(run, {
    lines: [
      ...members.map(({ id }) => `${id} ${stepResults[step]}`),
      ...adviceAfter(step, step === 'drop' ? outdated : affected, directory),
    ],
    record: { step, made: [], nodes: progressOf(survey), ...outdated },
  });
  for (const { id } of unreachable) {
    await printWarning(
      run,
      step === canceled
        ? `skipped ${id}, which drops the canceled CA when it returns`
        : `skipped ${id}, which still has the old CA key; if it misses two steps, it needs '${sh`mokv invite --replace=${id}`}'`,
    );
  }
}

interface Outdated {
  /** The users who have no replacement at all. */
  readonly outdated_users: readonly string[];
  readonly outdated_credentials: readonly Credential[];
}

/** A cancellation breaks only the new CA's certificates, because a new token's file also contains the old CA. */
function findOutdated(credentials: Credentials, step: string): Outdated {
  if (step !== canceled)
    return { outdated_users: outdatedUsers(credentials), outdated_credentials: credentials.old };
  const broken = credentials.new.filter(({ type }) => type === 'certificate');
  return {
    outdated_users: [...new Set(broken.map(({ user }) => user))],
    outdated_credentials: broken,
  };
}

/** A step is safe only once every member has applied the one before it. */
async function completeLastStep(session: Session, directory: string): Promise<void> {
  const { step, certificate } = session.survey.rotation;
  const lagging = session.survey.members.filter(
    ({ status }) => status.failure !== '' || status.step !== step,
  );
  if (step === distributing || lagging.length === 0) return;
  const hasKey = isRotating(step) && `${(await readRotation(directory))?.new}` === certificate;
  const key = hasKey ? `${await readBytes(rotationPaths(directory, 'new').key)}` : '';
  await install(session, lagging, { step, certificate, key });
}

/** Creates a CA and sends it to the members. Resolves with its certificate. */
async function distributeAuthority(run: RotateRun, session: Session): Promise<string> {
  const { certificatePem: certificate, keyPem: key } = await createNextAuthority(
    session.survey.rotation.signerFingerprint,
    new Date(),
  );
  const request = { step: distributing, certificate };
  await advance(run, session, request);
  await install(session, session.survey.members, { ...request, key });
  return certificate;
}

async function advance(
  run: RotateRun,
  { access, call }: Session,
  request: Parameters<Session['access']['advanceRotation']>[0],
): Promise<void> {
  const { canceledInvitations } = await access.advanceRotation(request, call);
  if (canceledInvitations > 0)
    await printWarning(run, `canceled ${count(canceledInvitations, 'unused invitation')}`);
}

async function install(
  { access, call }: Session,
  members: readonly Member[],
  request: Parameters<Session['access']['installAuthority']>[0],
): Promise<void> {
  throwFailure(
    await callEach(members, ({ at }) => access.installAuthority(request, { ...call, at })),
  );
}

/** The users connected with an old certificate, except root, whose certificate each member renews. */
function connectedUsers({ members }: Survey): string[] {
  return [...new Set(members.flatMap(({ status }) => status.oldConnections))].filter(
    (name) => name !== 'root',
  );
}

async function confirmStep(
  run: RotateRun,
  step: RotationCommand,
  { outdated_users: users, outdated_credentials: credentials }: Outdated,
  survey: Survey,
): Promise<void> {
  const { yes, force, input } = run.options;
  if (step === 'trust' || force) return;
  const [who, lockedOut] = {
    issue: ['whose access files lack the new CA', users] as const,
    drop: ['who are connected with an old certificate', connectedUsers(survey)] as const,
    cancel: ['who have a certificate from the new CA', users] as const,
  }[step];
  // Old tokens have already stopped working at `issue`, unless their clients were given the new CA.
  const atRisk = credentials.filter(({ type }) => step !== 'drop' || type === 'certificate');
  const risk: Risk | undefined = atRisk[0] && {
    check: 'outdated-credentials',
    message: `${step} breaks the access files that hold these credentials: ${formatCredentials(atRisk)}`,
    hint: "replace each file and revoke the old one with 'mokv token revoke ID' or 'mokv cert revoke SERIAL', or pass --force",
  };
  warnOrRefuse(run, risk);
  if (lockedOut.length === 0) return;
  const effect = `${step} would lock out users ${who}: ${formatUsers(lockedOut)}`;
  if (yes || (run.stdin.isTTY && input)) return confirm(run, `${effect}. Continue?`);
  throw new MokvError('USAGE', effect, {
    hint:
      step === canceled
        ? 'pass -y to continue; only files from before the rotation will work'
        : `first give each user a new file from ${reissueCommand}, or pass -y to continue anyway`,
  });
}

function adviceAfter(
  step: RotationCommand,
  { outdated_users: users, outdated_credentials: credentials }: Outdated,
  directory: string,
): string[] {
  const { certificate, key } = authorityPaths(directory);
  const state = step === 'trust' ? 'will stop working at the next step' : 'no longer work';
  const forUsers = [
    `the access files of these users ${state}: ${formatUsers(users)}`,
    `next: give each a new file from ${reissueCommand}`,
  ];
  const forCredentials = [
    `the access files that hold these credentials ${state}: ${formatCredentials(credentials)}`,
    "next: replace each file, then revoke the old one with 'mokv token revoke ID' or 'mokv cert revoke SERIAL'",
  ];
  const forOthers = {
    trust: [
      `next: copy ${certificate} to clients that have no access file, such as etcdctl and curl`,
      'then: mokv cert rotate-ca issue',
    ],
    issue: [
      "next: replace copies of root-client.pem and certificates from 'mokv cert client'",
      'then: mokv cert rotate-ca drop',
    ],
    drop: [`next: replace your saved copies of ${certificate} and ${key}`],
    cancel: ["next: replace any certificates that 'mokv cert client' has issued since trust"],
  };
  return [
    ...(users.length > 0 && step !== canceled ? forUsers : []),
    ...(credentials.length > 0 ? forCredentials : []),
    ...forOthers[step],
  ];
}

export async function showClusterProgress(
  run: RotateRun,
  directory: string,
  survey: Survey,
): Promise<void> {
  const { step: last } = survey.rotation;
  const step = last === 'trust' || last === 'issue' ? last : undefined;
  const nodes = progressOf(survey);
  const credentials =
    survey.rotation.trustedMs > 0
      ? await readCredentials(run, directory, survey.rotation)
      : { old: [], new: [], untrusted: [] };
  const outdated = findOutdated(credentials, last);
  const connected = connectedUsers(survey);
  const isApplied = last !== distributing && nodes.every(({ lacks }) => lacks === null);
  const advice = step
    ? adviceAfter(step, findOutdated(workingCredentials(credentials), step), directory)
    : ["no CA rotation is in progress; start one with 'mokv cert rotate-ca trust'"];
  const lines = [
    ...nodes.map(
      ({ id, lacks }) => `${id} ${lacks ?? (step ? stepResults[step] : 'uses the current CA')}`,
    ),
    ...(connected.length > 0
      ? [`still connected with a certificate of the old CA: ${formatUsers(connected)}`]
      : []),
    ...(isApplied ? advice : []),
  ];
  await printResult(run, {
    lines,
    record: { step: step ?? 'none', made: [], nodes, ...outdated },
  });
  requireReachable(survey);
  if (isApplied) return;
  const unfinished = last === distributing ? 'trust' : last;
  throw new MokvError('UNHEALTHY', `${unfinished} did not finish`, {
    hint: `mokv cert rotate-ca ${unfinished}`,
  });
}
