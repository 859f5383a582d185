import { join } from 'node:path';
import type { LoadedAuthority } from '../../../pki/authority.ts';
import { isSameAuthority } from '../../../pki/certificate-chain.ts';
import { isPresent, readAuthority } from '../../../pki/certificate-files.ts';
import { authorityPaths, readOtherAuthority } from '../../../pki/directory-authority.ts';
import { publishLists, readLists, signNextList } from '../../../pki/directory-lists.ts';
import { readChain } from '../../../pki/inspect-certificate.ts';
import { crlName } from '../../../pki/node-folders.ts';
import { normalSerial } from '../../../pki/revocation-list.ts';
import { anyServerName } from '../../../shared/cluster/names.ts';
import { MokvError } from '../../../shared/errors.ts';
import { notAfterOf } from '../../../shared/net/certificate-validity.ts';
import { count, formatDate } from '../../../shared/text/quantity.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { argument, flag } from '../../arguments/flags.ts';
import { defineCommand, type LocalRun } from '../../command-context.ts';
import { printResult } from '../../output/output.ts';
import { dayMs, directoryOf, dirFlag, parseDays } from './directory.ts';

const flags = [dirFlag, flag('--days <n>', 'until the next list is due', parseDays).default(365)];

export const revokeCommand = defineCommand({
  sentence: 'Revoke certificates: list them in crl.pem, for tls-crl-file.',
  examples: [
    'mokv cert revoke ~/.mokv/alice-client.pem',
    'mokv cert revoke 5C1D09A3F2... --days 30',
    'mokv cert revoke     # the same list anew, before the next one is due',
  ],
  exitCodes: [0, 2],
  arguments: [argument('[files...]', 'files of certificates, or serial numbers')],
  flags,
  connection: 'none',
  schema: ({ z }) =>
    z.object({
      file: z.string(),
      number: z.int().describe('counts up from list to list'),
      next_update: z.iso.datetime(),
      revoked: z.array(z.string()).describe('serial numbers that are new on the list'),
      serials: z.array(z.string()).describe('all that are on it'),
    }),
  action: revokeCertificates,
});

/** Writes a new revocation list of the CA, and of both while it is changed: the old entries and these certificates. */
async function revokeCertificates(
  run: LocalRun<typeof flags>,
  words: readonly string[],
): Promise<void> {
  const directory = directoryOf(run);
  const other = await readOtherAuthority(directory);
  const authorities = [await readAuthority(directory), ...(other === undefined ? [] : [other])];
  const old = await readLists(directory);
  const named: Revoked[] = [];
  for (const word of words) {
    for (const one of [word, ...(await predecessorOf(word, authorities))]) {
      named.push(await revokedBy(one, authorities, directory));
    }
  }
  const madeAt = new Date();
  const nextAt = new Date(madeAt.getTime() + run.options.days * dayMs);
  const signed = authorities.map((authority) => {
    const own = named.filter(({ issuers }) => issuers.includes(authority));
    return signNextList({ authority, serials: own.map(({ serial }) => serial) }, old, {
      madeAt,
      nextAt,
    });
  });
  const foreign = old.filter((list) =>
    authorities.every(({ certificate }) => !isSameAuthority(certificate, list.authority)),
  );
  await publishLists(directory, signed, foreign);
  const path = join(directory, crlName);
  const number = signed[0]?.number;
  const revoked = new Set(signed.flatMap(({ serials }) => serials));
  const added = [...revoked].filter((serial) => !old.some((list) => list.revoked.has(serial)));
  const servers = named.filter(({ isOfServer }) => isOfServer).map(({ word }) => word);
  const due = formatDate(nextAt);
  await printResult(run, {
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
      serials: [...revoked],
    },
  });
}

/** The file that a renewal has left beside this one, if it is still valid: its owner may have no other yet. */
async function predecessorOf(
  word: string,
  authorities: readonly LoadedAuthority[],
): Promise<string[]> {
  const path = `${word}.old`;
  if (!(await isPresent(word)) || !(await isPresent(path))) return [];
  const [[present], [old]] = await Promise.all([readChain(word), readChain(path)]);
  const isOurs = authorities.some(({ certificate }) => old.verify(certificate.publicKey));
  return isOurs && old.subject === present.subject && notAfterOf(old) > new Date() ? [path] : [];
}

interface Revoked {
  readonly word: string;
  readonly serial: string;
  readonly isOfServer: boolean;
  /** The CAs that may have signed it. */
  readonly issuers: readonly LoadedAuthority[];
}

/** Finds the serial number; `word` is the file of a certificate, or the number itself. */
async function revokedBy(
  word: string,
  authorities: readonly LoadedAuthority[],
  directory: string,
): Promise<Revoked> {
  const isFile = await isPresent(word);
  if (!isFile && !/^(0x)?[0-9a-f]+(:[0-9a-f]+)*$/i.test(word)) {
    throw new MokvError('USAGE', `${quoted(word)} is neither a file nor a serial number`, {
      hint: "'mokv cert inspect' shows the serial numbers of certificates",
    });
  }
  const [certificate] = isFile ? await readChain(word) : [];
  const issuers = authorities.filter(
    (one) => certificate?.verify(one.certificate.publicKey) ?? true,
  );
  if (issuers.length === 0) {
    const { certificate: caFile } = authorityPaths(directory);
    throw new MokvError('CONFIG', `${word} does not come from the CA ${caFile}`, {
      hint: 'only the CA that has signed a certificate can revoke it: give its directory with --dir',
    });
  }
  const serial = normalSerial(certificate?.serialNumber ?? word.replace(/^0x|:/gi, ''));
  const isOfServer = certificate?.checkHost(anyServerName) !== undefined;
  const isAuthority = issuers.some((one) => serial === normalSerial(one.certificate.serialNumber));
  if (!isAuthority) return { word, serial, isOfServer, issuers };
  throw new MokvError('CONFIG', `${word} is the CA itself, which no list can revoke`, {
    hint: "replace it: see 'mokv cert rotate-ca --help'",
  });
}
