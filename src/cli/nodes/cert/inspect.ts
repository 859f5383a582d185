import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Command } from 'commander';
import { blocksOfFile } from '../../../pki/certificate-files.ts';
import { type CertificateFacts, readCertificateFile } from '../../../pki/inspect-certificate.ts';
import { isRevocationList } from '../../../pki/revocation-list.ts';
import { MokvError } from '../../../shared/errors.ts';
import { fileErrorOf } from '../../../shared/file-error.ts';
import { jsonText } from '../../../shared/quoted.ts';
import { escapeLine } from '../../../terminal/escape-control.ts';
import type { CommandContext, SchemasOf } from '../../command-context.ts';
import { isJson, write } from '../../output/output.ts';
import { addOutputOptions } from '../../output/output-options.ts';
import { addDirectoryCommand, type DirectoryOptions, directoryOf } from './directory.ts';

export function registerInspect(cert: Command, context: CommandContext): void {
  const command = addDirectoryCommand(cert, 'inspect', {
    sentence: 'Show what certificates are for and how long they are valid.',
    examples: ['mokv cert inspect', 'mokv cert inspect server.pem -o json'],
    exitCodes: [0, 2],
  });
  command.argument('[files...]', 'files of certificates (by default all of the directory)');
  addOutputOptions(command);
  command.action((files: string[], options: DirectoryOptions) =>
    inspectCertificates(context, files, options),
  );
}

export const inspectSchemas: SchemasOf = ({ z }) => {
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

  return {
    'cert inspect': {
      json: z.object({ certificates: z.array(certificate) }),
      ndjson: certificate,
    },
  };
};

async function inspectCertificates(
  context: CommandContext,
  files: readonly string[],
  options: DirectoryOptions,
): Promise<void> {
  const now = new Date();
  const paths = files.length > 0 ? files : await certificatesIn(directoryOf(context, options));
  const read = await Promise.all(paths.map((file) => readCertificateFile(file, now)));
  const certificates = read.flatMap((facts, at) =>
    facts.map((one) => ({ file: paths[at] ?? '', facts: one })),
  );
  if (!isJson(options.output)) {
    await write(context.stdout, `${certificates.map(certificateText).join('\n\n')}\n`);
    return;
  }
  const records = certificates.map(certificateRecord);
  const lines = options.output === 'json' ? [{ certificates: records }] : records;
  await write(context.stdout, lines.map((line) => `${jsonText(line)}\n`).join(''));
}

async function certificatesIn(directory: string): Promise<string[]> {
  const names = await readdir(directory).catch((error: unknown) => {
    throw fileErrorOf(error, 'read', directory);
  });
  const certificates = names.filter((name) => name.endsWith('.pem') && !name.endsWith('-key.pem'));
  const paths = certificates.sort().map((name) => join(directory, name));
  const blocks = await Promise.all(paths.map(blocksOfFile));
  const others = paths.filter((_, at) => !blocks[at]?.some(isRevocationList));
  if (others.length > 0) return others;
  throw new MokvError('NOT_FOUND', `there are no certificates in ${directory}`, {
    hint: "make them with 'mokv cert init'",
  });
}

interface InspectedCertificate {
  readonly file: string;
  readonly facts: CertificateFacts;
}

/** A paragraph about a certificate. */
function certificateText({ file, facts }: InspectedCertificate): string {
  const names = facts.names.map(({ value }) => value).join(', ');
  const rows: readonly (readonly [name: string, text: string])[] = [
    ['kind', facts.kind],
    ['subject', facts.commonNames.join(', ') || '-'],
    ['names', names || '-'],
    ['purposes', facts.purposes.join(', ') || 'any'],
    ['issuer', facts.issuer],
    ['valid', `${day(facts.notBefore)} to ${day(facts.notAfter)}, ${remaining(facts.daysLeft)}`],
    ['serial', facts.serial],
    ['sha-256', facts.fingerprint],
  ];
  const lines = rows.map(([name, text]) => `  ${name.padEnd(10)}${escapeLine(text)}`);
  return [escapeLine(file), ...lines].join('\n');
}

/** The certificate as JSON. */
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

function remaining(daysLeft: number): string {
  if (daysLeft < 0) return 'EXPIRED';
  return daysLeft === 1 ? '1 day left' : `${daysLeft} days left`;
}

function day(date: Date): string {
  return date.toISOString().slice(0, 10);
}
