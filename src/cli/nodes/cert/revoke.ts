import type { X509Certificate } from 'node:crypto';
import { join } from 'node:path';
import { type Command, Option } from 'commander';
import {
  authorityBase,
  certificatePaths,
  isPresent,
  readAuthority,
} from '../../../pki/certificate-files.ts';
import { readCertificates } from '../../../pki/inspect-certificate.ts';
import { crlName } from '../../../pki/node-folders.ts';
import { writeNewFile } from '../../../pki/private-file.ts';
import {
  normalSerial,
  type RevocationList,
  readRevocationFile,
} from '../../../pki/revocation-list.ts';
import { revocation, signRevocationList } from '../../../pki/sign-revocation-list.ts';
import { MokvError } from '../../../shared/errors.ts';
import { anyServerName } from '../../../shared/names.ts';
import { quoted } from '../../../shared/quoted.ts';
import type { CommandContext, SchemasOf } from '../../command-context.ts';
import { count } from '../../output/format-quantity.ts';
import { printResult } from '../../output/output.ts';
import { addOutputOptions } from '../../output/output-options.ts';
import {
  addDirectoryCommand,
  type DirectoryOptions,
  dayMs,
  directoryOf,
  parseDays,
} from './directory.ts';

export function registerRevoke(cert: Command, context: CommandContext): void {
  const command = addDirectoryCommand(cert, 'revoke', {
    sentence: 'Take certificates back: list them in crl.pem, for the tls-crl-file of the nodes.',
    examples: [
      'mokv cert revoke ~/.mokv/alice-client.pem',
      'mokv cert revoke 5C1D09A3F2... --days 30',
      'mokv cert revoke     # the same list anew, before the next one is due',
    ],
    exitCodes: [0, 2],
  });
  command.argument('[files...]', 'files of certificates, or serial numbers');
  command.addOption(
    new Option('--days <n>', 'until the next list is due').argParser(parseDays).default(365),
  );
  addOutputOptions(command);
  command.action((words: string[], options: RevokeOptions) =>
    revokeCertificates(context, words, options),
  );
}

export const revokeSchemas: SchemasOf = ({ z }) => ({
  'cert revoke': {
    json: z.object({
      file: z.string(),
      number: z.int().describe('counts up from list to list'),
      next_update: z.iso.datetime(),
      revoked: z.array(z.string()).describe('serial numbers that are new on the list'),
      serials: z.array(z.string()).describe('all that are on it'),
    }),
  },
});

interface RevokeOptions extends DirectoryOptions {
  readonly days: number;
}

/** Writes a new revocation list of the CA: the old entries and these certificates. */
async function revokeCertificates(
  context: CommandContext,
  words: readonly string[],
  options: RevokeOptions,
): Promise<void> {
  const directory = directoryOf(context, options);
  const authority = await readAuthority(directory);
  const { certificate: caFile } = certificatePaths({ directory, base: authorityBase });
  const [ca] = await readCertificates(caFile);
  const path = join(directory, crlName);
  const old = (await isPresent(path)) ? await readRevocationFile(path, [ca]) : [];
  const madeAt = new Date();
  const revoked = new Map(old.flatMap((list) => [...list.revoked]));
  const before = new Set(revoked.keys());
  const servers: string[] = [];
  for (const word of words) {
    const { serial, isOfServer } = await revokedBy(word, ca, caFile);
    if (isOfServer) servers.push(word);
    if (!revoked.has(serial)) revoked.set(serial, revocation(serial, madeAt));
  }
  const number = numberAfter(old);
  const nextAt = new Date(madeAt.getTime() + options.days * dayMs);
  const content = { number, madeAt, nextAt, revoked: [...revoked.values()] };
  const text = signRevocationList(authority, content);
  await writeNewFile({ path, text, access: 'public', ifPresent: 'replace' });
  const added = [...revoked.keys()].filter((serial) => !before.has(serial));
  const due = nextAt.toISOString().slice(0, 10);
  await printResult(context, options, {
    text: [
      ...added.map((serial) => `revoked ${serial}`),
      `made ${path}: list ${number} with ${count(revoked.size, 'certificate')}, the next one is due on ${due}`,
      'next: copy it to every node, to where tls-crl-file says; one that runs with that takes note by itself',
      ...servers.map(
        (file) =>
          `${file} is a server's, and clients read no lists: they trust it until it ends, or until they have another ca.pem`,
      ),
    ].join('\n'),
    record: {
      file: path,
      number: Number(number),
      next_update: nextAt.toISOString(),
      revoked: added,
      serials: [...revoked.keys()],
    },
  });
}

/** Finds the serial number; `word` is the file of a certificate, or the number itself. */
async function revokedBy(
  word: string,
  ca: X509Certificate,
  caFile: string,
): Promise<{ readonly serial: string; readonly isOfServer: boolean }> {
  const isFile = await isPresent(word);
  if (!isFile && !/^(0x)?[0-9a-f]+(:[0-9a-f]+)*$/i.test(word)) {
    throw new MokvError('USAGE', `${quoted(word)} is neither a file nor a serial number`, {
      hint: "'mokv cert inspect' shows the serial numbers of certificates",
    });
  }
  const [certificate] = isFile ? await readCertificates(word) : [];
  if (certificate !== undefined && !certificate.verify(ca.publicKey)) {
    throw new MokvError('CONFIG', `${word} does not come from the CA ${caFile}`, {
      hint: 'only the CA that has signed a certificate can revoke it: give its directory with --dir',
    });
  }
  const serial = normalSerial(certificate?.serialNumber ?? word.replace(/^0x|:/gi, ''));
  const isOfServer = certificate?.checkHost(anyServerName) !== undefined;
  if (serial !== normalSerial(ca.serialNumber)) return { serial, isOfServer };
  throw new MokvError('CONFIG', `${word} is the CA itself, which no list can revoke`, {
    hint: "replace it: make a new one with 'mokv cert ca --dir', and issue all certificates again",
  });
}

function numberAfter(lists: readonly RevocationList[]): bigint {
  let highest = 0n;
  for (const { number = 0n } of lists) if (number > highest) highest = number;
  return highest + 1n;
}
