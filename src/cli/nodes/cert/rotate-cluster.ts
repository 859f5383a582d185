import type { CallLimits } from '../../../client/connection/call-limits.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { authorityPaths, readRotation, rotationPaths } from '../../../pki/ca-directory.ts';
import { readBytes } from '../../../pki/certificate-files.ts';
import { createNextAuthority } from '../../../pki/rotation.ts';
import {
  checkStepOrder,
  distributing,
  type RotationStep,
} from '../../../shared/cluster/rotation-steps.ts';
import { MokvError } from '../../../shared/errors.ts';
import { confirm } from '../../arguments/confirm.ts';
import { withClient } from '../../arguments/connection-options.ts';
import { callEach, throwFailure } from '../../cluster/call-nodes.ts';
import { wrapError } from '../../errors.ts';
import { printResult, printWarning } from '../../output/output.ts';
import { type Member, progressOf, requireReachable, type Survey } from './rotation-members.ts';
import type { RotateRun } from './rotation-options.ts';
import { formatUsers, readOutdatedUsers, reissueCommand } from './rotation-users.ts';

interface Session {
  readonly access: KvClient['access'];
  readonly call: CallLimits;
  readonly survey: Survey;
}

const stepResults: Readonly<Record<RotationStep, string>> = {
  trust: 'trusts both CAs',
  issue: 'has certificates from the new CA',
  drop: 'has dropped the old CA and deleted its key',
};

/** Runs a rotation step on every member of a managed cluster. The members write the files; this process writes none. */
export async function rotateCluster(
  run: RotateRun,
  directory: string,
  survey: Survey,
  step: RotationStep,
): Promise<void> {
  const { rotation, members, unreachable } = survey;
  checkStepOrder(step, rotation.step);
  requireReachable(survey, run.options.force);
  const begins = step === 'trust' && rotation.step !== step;
  const users = await readOutdatedUsers(run, begins ? undefined : rotation);
  if (step !== rotation.step)
    await confirmLockout(
      run,
      { trust: [], issue: users, drop: connectedUsers(survey) }[step],
      step,
    );
  await withClient(run, async ({ access }, call) => {
    const session = { access, call, survey };
    await completeLastStep(session, directory);
    const certificate = begins ? await distributeAuthority(run, session) : rotation.certificate;
    await access.advanceRotation({ step, certificate }, call);
    await install(session, members, { step, certificate });
  }).catch((error: unknown) => {
    if (!(error instanceof MokvError) || error.code === 'CONDITION_FAILED') throw error;
    throw wrapError(error, { hint: `the step is safe to repeat: mokv cert rotate-ca ${step}` });
  });
  await printResult(run, {
    lines: [
      ...members.map(({ id }) => `${id} ${stepResults[step]}`),
      ...adviceAfter(step, users, directory),
    ],
    record: { step, made: [], nodes: progressOf(survey), outdated_users: users },
  });
  for (const { id } of unreachable) {
    await printWarning(
      run,
      `skipped ${id}, which still has the old CA key; if it misses two steps, it needs 'mokv invite --replace ${id}' after the rotation`,
    );
  }
}

/** A step is safe only once every member has applied the one before it. */
async function completeLastStep(session: Session, directory: string): Promise<void> {
  const { step, certificate } = session.survey.rotation;
  const lagging = session.survey.members.filter(
    ({ status }) => status.failure !== '' || status.step !== step,
  );
  if (step === distributing || lagging.length === 0) return;
  const hasKey = step !== 'drop' && `${(await readRotation(directory))?.new}` === certificate;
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
  const { canceledInvitations } = await session.access.advanceRotation(request, session.call);
  if (canceledInvitations > 0)
    await printWarning(
      run,
      `canceled ${canceledInvitations} unused ${canceledInvitations === 1 ? 'invitation' : 'invitations'}`,
    );
  await install(session, session.survey.members, { ...request, key });
  return certificate;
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

async function confirmLockout(
  run: RotateRun,
  users: readonly string[],
  step: RotationStep,
): Promise<void> {
  const { yes, force, input } = run.options;
  if (users.length === 0 || yes || force) return;
  const who =
    step === 'issue'
      ? 'whose access files lack the new CA'
      : 'who are connected with an old certificate';
  const effect = `${step} would lock out users ${who}: ${formatUsers(users)}`;
  if (run.stdin.isTTY && input) return confirm(run, `${effect}. Continue?`);
  throw new MokvError('USAGE', effect, {
    hint: `first give each user a new file from ${reissueCommand}, or pass -y to continue anyway`,
  });
}

function adviceAfter(step: RotationStep, users: readonly string[], directory: string): string[] {
  const { certificate, key } = authorityPaths(directory);
  const state = step === 'trust' ? 'will stop working at the next step' : 'no longer work';
  const forUsers = [
    `the access files of these users ${state}: ${formatUsers(users)}`,
    `next: give each a new file from ${reissueCommand}`,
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
  };
  return [...(users.length > 0 ? forUsers : []), ...forOthers[step]];
}

export async function showClusterProgress(
  run: RotateRun,
  directory: string,
  survey: Survey,
): Promise<void> {
  const { step: last } = survey.rotation;
  const step = last === 'trust' || last === 'issue' ? last : undefined;
  const nodes = progressOf(survey);
  const users = survey.rotation.trustedMs > 0 ? await readOutdatedUsers(run, survey.rotation) : [];
  const connected = connectedUsers(survey);
  const isApplied = last !== distributing && nodes.every(({ lacks }) => lacks === null);
  const advice = step
    ? adviceAfter(step, users, directory)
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
    record: { step: step ?? 'none', made: [], nodes, outdated_users: users },
  });
  requireReachable(survey);
  if (isApplied) return;
  const unfinished = last === distributing ? 'trust' : last;
  throw new MokvError('UNHEALTHY', `${unfinished} did not finish`, {
    hint: `mokv cert rotate-ca ${unfinished}`,
  });
}
