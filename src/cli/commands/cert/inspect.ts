import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { isPresent, readPemBlocks } from '../../../pki/certificate-files.ts';
import { type CertificateDetails, inspectCertificate } from '../../../pki/inspect-certificate.ts';
import { isRevocationList } from '../../../pki/revocation-list.ts';
import { MokvError } from '../../../shared/errors.ts';
import { wrapError } from '../../../shared/failures.ts';
import { toFileError } from '../../../shared/files/file-error.ts';
import { parseSerial } from '../../../shared/formats/serial-number.ts';
import { sh } from '../../../shared/text/hint.ts';
import { count, formatDate } from '../../../shared/text/quantity.ts';
import { rejectSecret } from '../../../shared/text/secret-text.ts';
import { escapeLine } from '../../../terminal/escape-control.ts';
import { argument } from '../../framework/arguments/flags.ts';
import { defineCommand, type LocalRun } from '../../framework/command-context.ts';
import {
  isJson,
  printJsonList,
  printNote,
  printWarning,
  write,
} from '../../framework/output/output.ts';
import { dirFlag, resolveCertDir } from './directory.ts';
import { type CredentialFile, indexBySerial, readCredential } from './read-credential.ts';

const flags = [dirFlag];

export const inspectCommand = defineCommand({
  sentence: 'Show the subject, usage and validity of certificates.',
  examples: [
    'mokv cert inspect',
    'mokv cert inspect alice.mokv',
    'mokv cert inspect server.pem -o json',
  ],
  notes: "Works offline. To check for revocation, run 'mokv cert revocations'.",
  exitCodes: [0, 2],
  arguments: [
    argument(
      '[files...]',
      'PEM files, access files or serial numbers (defaults to all in the directory)',
    ),
  ],
  flags,
  connection: 'none',
  schema: ({ z, listSchemas }) => {
    const certificate = z.object({
      file: z.string(),
      kind: z.string(),
      common_names: z.array(z.string()),
      names: z.array(z.object({ type: z.string(), value: z.string() })),
      purposes: z.array(z.string()),
      issuer: z.string(),
      not_before: z.iso.datetime(),
      not_after: z.iso.datetime(),
      days_left: z.int(),
      serial: z.string(),
      fingerprint: z.string().describe('SHA-256'),
      cluster_id: z.string().optional().describe('only for access files'),
      endpoints: z.array(z.string()).optional().describe('only for access files'),
    });
    return listSchemas('certificates', certificate);
  },
  action: inspectCertificates,
});

async function inspectCertificates(
  run: LocalRun<typeof flags>,
  files: readonly string[],
): Promise<void> {
  const now = new Date();
  const paths = files.length > 0 ? files : await certificatesIn(resolveCertDir(run));
  const certificates: InspectedCertificate[] = [];
  const blocks: string[] = [];
  for (const word of paths) {
    const file = await resolveFile(run, word);
    const { access, tokenId, certificates: chain } = await readCredential(run, file);
    const inspected = chain.map((one) => ({ file, access, facts: inspectCertificate(one, now) }));
    certificates.push(...inspected);
    blocks.push(...inspected.map(formatCertificate));
    if (access === undefined || tokenId === undefined) continue;
    const { user } = access;
    if (isJson(run.options.output))
      await printWarning(
        run,
        `${file} holds token ${tokenId}, not a certificate`,
        `run '${sh`mokv token list ${user}`}'`,
      );
    const rows: Row[] = [
      ['kind', 'token'],
      ['user', user],
      ['id', tokenId],
      ['valid', `see '${sh`mokv token list ${user}`}'`],
    ];
    blocks.push(formatBlock(file, rows, access));
  }
  if (isJson(run.options.output)) {
    return printJsonList(run, 'certificates', certificates.map(certificateRecord));
  }
  await write(run.stdout, `${blocks.join('\n\n')}\n`);
  if (certificates.some(({ access }) => access))
    await printNote(run, "revocation was not checked; see 'mokv cert revocations'");
}

/** Looks up a serial number in the certificate directory. Anything else is a path. */
async function resolveFile(run: LocalRun<typeof flags>, word: string): Promise<string> {
  rejectSecret(word, 'the argument');
  const serial = parseSerial(word);
  if (serial === undefined || (await isPresent(word))) return word;
  const directory = resolveCertDir(run);
  const path = (await indexBySerial(directory)).get(serial);
  if (path !== undefined) return path;
  throw new MokvError(
    'CONFIG',
    `${word} is neither a file nor the serial number of a certificate in ${directory}`,
    {
      hint: "'mokv user show NAME' and 'mokv cert revocations' list the certificates that the cluster knows",
    },
  );
}

async function certificatesIn(directory: string): Promise<string[]> {
  const hint = 'pass certificate files, or specify their directory with --dir';
  const names = await readdir(directory).catch((error: unknown) => {
    throw wrapError(toFileError(error, 'read', directory), { hint });
  });
  const certificates = names.filter((name) => name.endsWith('.pem') && !name.endsWith('-key.pem'));
  const paths = certificates.sort().map((name) => join(directory, name));
  const blocks = await Promise.all(paths.map(readPemBlocks));
  const others = paths.filter((_, at) => !blocks[at]?.some(isRevocationList));
  if (others.length > 0) return others;
  throw new MokvError('NOT_FOUND', `no certificates found in ${directory}`, {
    hint,
  });
}

type Row = readonly [name: string, text: string];

interface InspectedCertificate extends Pick<CredentialFile, 'access'> {
  readonly file: string;
  readonly facts: CertificateDetails;
}

function formatCertificate({ file, facts, access }: InspectedCertificate): string {
  const names = facts.names.map(({ value }) => value).join(', ');
  const left = facts.daysLeft < 0 ? 'EXPIRED' : `${count(facts.daysLeft, 'day')} left`;
  const rows: Row[] = [
    ['kind', facts.kind],
    ['subject', facts.commonNames.join(', ') || '-'],
    ['names', names || '-'],
    ['purposes', facts.purposes.join(', ') || 'any'],
    ['issuer', facts.issuer],
    ['valid', `${formatDate(facts.notBefore)} to ${formatDate(facts.notAfter)}, ${left}`],
    ['serial', facts.serial],
    ['sha-256', facts.fingerprint],
  ];
  return formatBlock(file, rows, access);
}

function formatBlock(file: string, rows: readonly Row[], access: CredentialFile['access']): string {
  const cluster: Row[] = access
    ? [
        ['cluster', access.cluster ?? '-'],
        ['endpoints', access.endpoints.join(', ')],
      ]
    : [];
  const lines = [...rows, ...cluster].map(
    ([name, text]) => `  ${name.padEnd(10)}${escapeLine(text)}`,
  );
  return [escapeLine(file), ...lines].join('\n');
}

function certificateRecord({ file, facts, access }: InspectedCertificate): object {
  return {
    file,
    kind: facts.kind,
    common_names: facts.commonNames,
    names: facts.names.map(({ type, value }) => ({ type, value })),
    purposes: facts.purposes,
    issuer: facts.issuer,
    not_before: facts.notBefore.toISOString(),
    not_after: facts.notAfter.toISOString(),
    days_left: facts.daysLeft,
    serial: facts.serial,
    fingerprint: facts.fingerprint,
    ...(access && { cluster_id: access.cluster, endpoints: access.endpoints }),
  };
}
