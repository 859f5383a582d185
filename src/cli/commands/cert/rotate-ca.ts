import { isRemembering, readManagedFile } from '../../../node/config/managed-file.ts';
import { readRotation } from '../../../pki/ca-directory.ts';
import { listNodeDirectories } from '../../../pki/node-directories.ts';
import {
  canceled,
  distributing,
  type RotationCommand,
  rotationSteps,
} from '../../../shared/cluster/rotation-steps.ts';
import { MokvError } from '../../../shared/errors.ts';
import { orFailure, wrapError } from '../../../shared/failures.ts';
import { withDeadline } from '../../framework/arguments/connection-options.ts';
import { argument } from '../../framework/arguments/flags.ts';
import { defineCommand } from '../../framework/command-context.ts';
import { printWarning } from '../../framework/output/output.ts';
import { resolveCertDir } from './directory.ts';
import { rotateCluster, showClusterProgress } from './rotate-cluster.ts';
import {
  cancelOffline,
  checkSeparateRotation,
  rotateOffline,
  showOfflineProgress,
} from './rotate-offline.ts';
import { type Survey, surveyMembers } from './rotation-members.ts';
import { type RotateRun, rotateFlags, withDefaultIdentity } from './rotation-options.ts';
import {
  formatUsers,
  outdatedUsers,
  readCredentials,
  reissueCommand,
  workingCredentials,
} from './rotation-users.ts';

export const rotateCaCommand = defineCommand({
  sentence: 'Rotate to a new CA in three steps, or show the progress.',
  examples: [
    'mokv cert rotate-ca trust   # then give users new access files',
    'mokv cert rotate-ca issue',
    'mokv cert rotate-ca drop',
    'mokv cert rotate-ca',
  ],
  exitCodes: [0, 2, 4, 5, 6, 8],
  notes:
    "After 'mokv init' or 'mokv invite', run each step on any member: it updates\n" +
    'them all. With your own CA, copy nodes/NAME/*.pem to each node after each step.\n\n' +
    "If a managed cluster's CA has expired, stop the nodes and run the steps on one\n" +
    'with --offline --force. On the others, delete *.pem in cert-dir, and copy its\n' +
    'ca.pem, ca-key.pem and any crl.pem there.',
  arguments: [
    argument(
      '[step]',
      'rotation step: trust both CAs, issue certificates from the new CA, drop the old CA, or cancel before issue',
    ).choices([...rotationSteps, canceled]),
  ],
  flags: rotateFlags,
  timeout: '10s',
  schema: ({ z }) => {
    const node = z.object({
      id: z.string(),
      lacks: z
        .string()
        .nullable()
        .describe('why the node has not applied the step, or null if it has'),
      old_connections: z
        .array(z.string())
        .describe('users connected with a certificate from the old CA'),
    });
    return z.object({
      step: z
        .enum([...rotationSteps, canceled, 'none'])
        .describe('last step completed in the cluster or the certificate directory'),
      made: z.array(z.string()),
      nodes: z
        .array(node)
        .describe('node states before this step; empty if the nodes were not checked'),
      outdated_users: z
        .array(z.string())
        .optional()
        .describe('users who need a new access file; omitted for an offline rotation'),
      outdated_credentials: z
        .array(
          z.object({
            user: z.string(),
            type: z.enum(['certificate', 'token']),
            id: z.string().describe('certificate serial number or token ID'),
            note: z.string(),
          }),
        )
        .optional()
        .describe(
          'valid credentials whose access files need replacing; omitted for an offline rotation',
        ),
    });
  },
  action: rotateCa,
});

async function rotateCa(run: RotateRun, step: RotationCommand | undefined): Promise<void> {
  const directory = resolveCertDir(run);
  const managed = run.options.offline ? undefined : await readManagedFile(directory);
  // Before `mokv init` or an invitation, the directory may be shared by several nodes, or serve as an offline CA.
  if (managed && isRemembering(managed)) {
    const asRoot = await withDefaultIdentity(run, directory);
    const survey = await findCluster(asRoot, directory, managed.members.length === 0);
    if (survey)
      return step
        ? rotateCluster(asRoot, directory, survey, step)
        : showClusterProgress(asRoot, directory, survey);
  }
  if (step === undefined) return showOfflineProgress(run, directory);
  if (step === canceled) return cancelOffline(run, directory);
  // A single node's own cert-dir is not an offline CA directory, unless it also has other nodes' certificates.
  const isCopy = !managed || (await listNodeDirectories(directory)).length > 0;
  if (step === 'trust' && isCopy && !run.options.offline)
    await checkSeparateRotation(run, directory);
  await rotateOffline(run, directory, step);
  if (managed && step === 'trust') await orFailure(warnAboutAccessFiles(run, directory));
}

/** Resolves with undefined for a single node that is stopped, or whose rotation began while it was stopped. */
async function findCluster(
  run: RotateRun,
  directory: string,
  isAlone: boolean,
): Promise<Survey | undefined> {
  const survey = await orFailure(
    withDeadline(run, (client, call) => surveyMembers(client, call, directory)),
  );
  if (survey instanceof MokvError) {
    if (survey.code !== 'UNAVAILABLE') throw survey;
    if (isAlone) return undefined;
    throw wrapError(survey, {
      hint: "start the members, then run the command again; if the CA has expired, see 'mokv cert rotate-ca --help'",
    });
  }
  const { step, certificate } = survey.rotation;
  const local = isAlone && step !== distributing ? await readRotation(directory) : undefined;
  return local === undefined || `${local.new}` === certificate ? survey : undefined;
}

async function warnAboutAccessFiles(run: RotateRun, directory: string): Promise<void> {
  const asRoot = await withDefaultIdentity(run, directory);
  const credentials = await readCredentials(asRoot, directory, undefined);
  const users = outdatedUsers(workingCredentials(credentials));
  if (users.length === 0) return;
  await printWarning(
    run,
    `the access files of these users will stop working at the next step: ${formatUsers(users)}; ` +
      `give each a new file from ${reissueCommand} now, and certificate users another one before drop`,
  );
}
