import { dirname, resolve } from 'node:path';
import { type Renewal, renewCertificates } from '../../../pki/renewal.ts';
import { MokvError } from '../../../shared/errors.ts';
import { orFailure } from '../../../shared/failures.ts';
import { sh } from '../../../shared/text/hint.ts';
import { formatDate } from '../../../shared/text/quantity.ts';
import { argument, flag } from '../../framework/arguments/flags.ts';
import { defineCommand, type LocalRun } from '../../framework/command-context.ts';
import { printResult } from '../../framework/output/output.ts';
import { daysFlag, dirFlag, resolveCertDir, validityMsOf } from './directory.ts';
import { readCredential } from './read-credential.ts';

const flags = [
  dirFlag,
  daysFlag("defaults to the old certificate's lifetime"),
  flag('--force', 'also renew certificates that are not due; old files are kept as .old'),
];

export const renewCommand = defineCommand({
  sentence: 'Rekey and renew certificates in the last third of their lifetime.',
  examples: [
    'mokv cert renew -q     # daily from cron, unless the nodes are managed',
    'mokv cert renew --force ~/.mokv/nodes/n1/peer.pem',
  ],
  exitCodes: [0, 2],
  arguments: [
    argument(
      '[files...]',
      'certificate files (defaults to all in the directory and its node directories)',
    ),
  ],
  flags,
  connection: 'none',
  schema: ({ z, unixMs }) => {
    const certificate = z.object({
      file: z.string(),
      state: z.enum(['renewed', 'not due', 'revoked', 'of another CA', 'ends with its CA']),
      expiry_ms: unixMs,
    });
    return z.object({ certificates: z.array(certificate) });
  },
  action: renew,
});

async function renew(run: LocalRun<typeof flags>, files: readonly string[]): Promise<void> {
  for (const file of files) await rejectAccessFile(run, resolve(file));
  const directory = resolveCertDir(run);
  const renewals = await renewCertificates({
    directory,
    files: files.map((file) => resolve(file)),
    isForced: run.options.force === true,
    validityMs: validityMsOf(run.options),
    now: new Date(),
  });
  const certificates = renewals.map(({ path, state, notAfter }) => ({
    file: path,
    state,
    expiry_ms: notAfter.getTime(),
  }));
  const lines = [...renewals.map(formatRenewal), formatNextStep(renewals, directory)];
  await printResult(run, { lines, record: { certificates } });
}

async function rejectAccessFile(run: LocalRun, path: string): Promise<void> {
  const file = await orFailure(readCredential(run, path));
  if (file instanceof MokvError || file.access === undefined) return;
  throw new MokvError('CONFIG', `${path} is an access file, which cannot be renewed`, {
    hint: `an administrator can issue a new one: ${sh`mokv user issue ${file.access.user} --out=FILE`}`,
  });
}

function formatRenewal({ path, state, notAfter }: Renewal): string {
  const until = `until ${formatDate(notAfter)}`;
  return state === 'renewed' ? `renewed ${path}, ${until}` : `kept ${path}, ${until}: ${state}`;
}

function formatNextStep(renewals: readonly Renewal[], directory: string): string {
  if (renewals.some(({ state }) => state === 'renewed')) {
    const isHere = renewals.every(({ path }) => dirname(path) === directory);
    const what = isHere
      ? 'each new certificate and key to the host that uses them'
      : `${directory}/nodes/NAME/*.pem to each node, and send each user their certificate and key`;
    return `next: copy ${what}; nodes and clients reload them automatically`;
  }
  return renewals.some(({ state }) => state === 'ends with its CA')
    ? "a certificate cannot outlive its CA: replace the CA with 'mokv cert rotate-ca'"
    : 'nothing is due; --force renews anyway';
}
