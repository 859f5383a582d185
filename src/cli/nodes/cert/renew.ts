import { dirname, resolve } from 'node:path';
import { type Renewal, renewCertificates } from '../../../pki/renewal.ts';
import { formatDate } from '../../../shared/text/quantity.ts';
import { argument, flag } from '../../arguments/flags.ts';
import { defineCommand, type LocalRun } from '../../command-context.ts';
import { printResult } from '../../output/output.ts';
import { daysFlag, directoryOf, dirFlag, validityMsOf } from './directory.ts';

const flags = [
  dirFlag,
  daysFlag('by default as long as the old one'),
  flag('--force', 'also those that are not due; the old files stay beside them as .old'),
];

export const renewCommand = defineCommand({
  sentence: 'Rekey and renew certificates in the last third of their lifetime.',
  examples: [
    'mokv cert renew -q     # every day, by cron',
    'mokv cert renew --force ~/.mokv/nodes/n1/peer.pem',
  ],
  exitCodes: [0, 2],
  arguments: [
    argument('[files...]', 'certificates (by default all of the directory and of its nodes)'),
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
  const directory = directoryOf(run);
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
  const lines = [...renewals.map(renewalText), nextText(renewals, directory)];
  await printResult(run, { lines, record: { certificates } });
}

function renewalText({ path, state, notAfter }: Renewal): string {
  const until = `until ${formatDate(notAfter)}`;
  return state === 'renewed' ? `renewed ${path}, ${until}` : `kept ${path}, ${until}: ${state}`;
}

function nextText(renewals: readonly Renewal[], directory: string): string {
  if (renewals.some(({ state }) => state === 'renewed')) {
    const isHere = renewals.every(({ path }) => dirname(path) === directory);
    const what = isHere
      ? 'each new file and its key to where it is used'
      : `${directory}/nodes/NAME/*.pem to each node, and to each user their two files`;
    return `next: copy ${what}; nodes and clients take them by themselves`;
  }
  return renewals.some(({ state }) => state === 'ends with its CA')
    ? "no certificate outlives its CA: 'mokv cert rotate-ca' leads to a new one"
    : 'nothing is due; --force renews anyway';
}
