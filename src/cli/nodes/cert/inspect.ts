import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { readPemBlocks } from '../../../pki/certificate-files.ts';
import { type CertificateDetails, readCertificateFile } from '../../../pki/inspect-certificate.ts';
import { isRevocationList } from '../../../pki/revocation-list.ts';
import { MokvError } from '../../../shared/errors.ts';
import { toFileError } from '../../../shared/files/file-error.ts';
import { count, formatDate } from '../../../shared/text/quantity.ts';
import { escapeLine } from '../../../terminal/escape-control.ts';
import { argument } from '../../arguments/flags.ts';
import { defineCommand, type LocalRun } from '../../command-context.ts';
import { wrapError } from '../../errors.ts';
import { isJson, printJsonList, write } from '../../output/output.ts';
import { dirFlag, resolveCertDir } from './directory.ts';

const flags = [dirFlag];

export const inspectCommand = defineCommand({
  sentence: 'Show the subject, usage and validity of certificates.',
  examples: ['mokv cert inspect', 'mokv cert inspect server.pem -o json'],
  exitCodes: [0, 2],
  arguments: [argument('[files...]', 'certificate files (defaults to all in the directory)')],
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
  const read = await Promise.all(paths.map((file) => readCertificateFile(file, now)));
  const certificates = read.flatMap((facts, at) =>
    facts.map((one) => ({ file: paths[at] ?? '', facts: one })),
  );
  if (isJson(run.options.output)) {
    return printJsonList(run, 'certificates', certificates.map(certificateRecord));
  }
  await write(run.stdout, `${certificates.map(formatCertificate).join('\n\n')}\n`);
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

interface InspectedCertificate {
  readonly file: string;
  readonly facts: CertificateDetails;
}

function formatCertificate({ file, facts }: InspectedCertificate): string {
  const names = facts.names.map(({ value }) => value).join(', ');
  const left = facts.daysLeft < 0 ? 'EXPIRED' : `${count(facts.daysLeft, 'day')} left`;
  const rows: readonly (readonly [name: string, text: string])[] = [
    ['kind', facts.kind],
    ['subject', facts.commonNames.join(', ') || '-'],
    ['names', names || '-'],
    ['purposes', facts.purposes.join(', ') || 'any'],
    ['issuer', facts.issuer],
    ['valid', `${formatDate(facts.notBefore)} to ${formatDate(facts.notAfter)}, ${left}`],
    ['serial', facts.serial],
    ['sha-256', facts.fingerprint],
  ];
  const lines = rows.map(([name, text]) => `  ${name.padEnd(10)}${escapeLine(text)}`);
  return [escapeLine(file), ...lines].join('\n');
}

function certificateRecord({ file, facts }: InspectedCertificate): object {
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
  };
}
