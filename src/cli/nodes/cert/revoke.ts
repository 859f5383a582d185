import { join } from 'node:path';
import type { LoadedAuthority } from '../../../pki/authority.ts';
import { authorityPaths, readOtherAuthority } from '../../../pki/ca-directory.ts';
import { isSameAuthority } from '../../../pki/certificate-chain.ts';
import { isPresent, readAuthority } from '../../../pki/certificate-files.ts';
import { publishCrls, readCrls, signNextCrl } from '../../../pki/directory-crls.ts';
import { readChain } from '../../../pki/inspect-certificate.ts';
import { crlName } from '../../../pki/node-directories.ts';
import { normalizeSerial } from '../../../pki/revocation-list.ts';
import { anyServerName } from '../../../shared/cluster/names.ts';
import { MokvError } from '../../../shared/errors.ts';
import { notAfterOf } from '../../../shared/net/certificate-validity.ts';
import { count, formatDate } from '../../../shared/text/quantity.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { argument, flag } from '../../arguments/flags.ts';
import { defineCommand, type LocalRun } from '../../command-context.ts';
import { printResult } from '../../output/output.ts';
import { dayMs, dirFlag, parseDays, resolveCertDir } from './directory.ts';

const flags = [
  dirFlag,
  flag('--days <n>', 'days until the next CRL update is due', parseDays).default(365),
];

export const revokeCommand = defineCommand({
  sentence: 'Revoke certificates by adding them to crl.pem (see tls-crl-file).',
  examples: [
    'mokv cert revoke ~/.mokv/alice-client.pem',
    'mokv cert revoke 5C1D09A3F2... --days 30',
    'mokv cert revoke     # re-sign the CRL before its next update is due',
  ],
  exitCodes: [0, 2],
  arguments: [argument('[files...]', 'certificate files or serial numbers')],
  flags,
  connection: 'none',
  schema: ({ z }) =>
    z.object({
      file: z.string(),
      number: z.int().describe('CRL number, incremented with each update'),
      next_update: z.iso.datetime(),
      revoked: z.array(z.string()).describe('newly revoked serial numbers'),
      serials: z.array(z.string()).describe('all serial numbers in the CRL'),
    }),
  action: revokeCertificates,
});

/**
 * Writes a new CRL with the existing entries plus the given certificates. During a CA rotation, the old and new CAs
 * each sign their own CRL.
 */
async function revokeCertificates(
  run: LocalRun<typeof flags>,
  words: readonly string[],
): Promise<void> {
  const directory = resolveCertDir(run);
  const other = await readOtherAuthority(directory);
  const authorities = [await readAuthority(directory), ...(other === undefined ? [] : [other])];
  const old = await readCrls(directory);
  const named: RevocationTarget[] = [];
  for (const word of words) {
    for (const one of [word, ...(await findPredecessor(word, authorities))]) {
      named.push(await resolveRevocation(one, authorities, directory));
    }
  }
  const thisUpdate = new Date();
  const nextUpdate = new Date(thisUpdate.getTime() + run.options.days * dayMs);
  const signed = authorities.map((authority) => {
    const own = named.filter(({ issuers }) => issuers.includes(authority));
    return signNextCrl({ authority, serials: own.map(({ serial }) => serial) }, old, {
      thisUpdate,
      nextUpdate,
    });
  });
  const foreign = old.filter((list) =>
    authorities.every(({ certificate }) => !isSameAuthority(certificate, list.authority)),
  );
  await publishCrls(directory, signed, foreign);
  const path = join(directory, crlName);
  const number = signed[0]?.number;
  const revoked = new Set(signed.flatMap(({ serials }) => serials));
  const added = [...revoked].filter((serial) => !old.some((list) => list.revoked.has(serial)));
  const servers = named.filter(({ isServer }) => isServer).map(({ word }) => word);
  const due = formatDate(nextUpdate);
  await printResult(run, {
    text: [
      ...added.map((serial) => `revoked ${serial}`),
      `made ${path}: list ${number} with ${count(revoked.size, 'certificate')}, the next one is due on ${due}`,
      'next: copy the CRL to the tls-crl-file path on every node; nodes with that setting reload it automatically',
      ...servers.map(
        (file) =>
          `${file} is a server certificate; clients do not check CRLs, so they trust it until it expires or their ca.pem is replaced`,
      ),
    ].join('\n'),
    record: {
      file: path,
      number: Number(number),
      next_update: nextUpdate.toISOString(),
      revoked: added,
      serials: [...revoked],
    },
  });
}

/**
 * Finds the `.old` backup that was saved when the certificate was renewed. If the backup is still valid, it must be
 * revoked too, because its owner may still be using it.
 */
async function findPredecessor(
  word: string,
  authorities: readonly LoadedAuthority[],
): Promise<string[]> {
  const path = `${word}.old`;
  if (!(await isPresent(word)) || !(await isPresent(path))) return [];
  const [[present], [old]] = await Promise.all([readChain(word), readChain(path)]);
  const isOurs = authorities.some(({ certificate }) => old.verify(certificate.publicKey));
  return isOurs && old.subject === present.subject && notAfterOf(old) > new Date() ? [path] : [];
}

interface RevocationTarget {
  readonly word: string;
  readonly serial: string;
  readonly isServer: boolean;
  /** The CAs that may have signed the certificate. */
  readonly issuers: readonly LoadedAuthority[];
}

/** Resolves `word`, a certificate file or a serial number, to the certificate to revoke. */
async function resolveRevocation(
  word: string,
  authorities: readonly LoadedAuthority[],
  directory: string,
): Promise<RevocationTarget> {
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
    throw new MokvError('CONFIG', `${word} was not issued by the CA ${caFile}`, {
      hint: 'only the issuing CA can revoke a certificate: specify its directory with --dir',
    });
  }
  const serial = normalizeSerial(certificate?.serialNumber ?? word.replace(/^0x|:/gi, ''));
  const isServer = certificate?.checkHost(anyServerName) !== undefined;
  const isAuthority = issuers.some(
    (one) => serial === normalizeSerial(one.certificate.serialNumber),
  );
  if (!isAuthority) return { word, serial, isServer, issuers };
  throw new MokvError('CONFIG', `cannot revoke ${word}: it is the CA itself`, {
    hint: "to replace the CA, see 'mokv cert rotate-ca --help'",
  });
}
