import { join } from 'node:path';
import type { LoadedAuthority } from '../../../pki/authority.ts';
import { authorityPaths, readOtherAuthority } from '../../../pki/ca-directory.ts';
import { isSameAuthority } from '../../../pki/certificate-chain.ts';
import { readAuthority } from '../../../pki/certificate-files.ts';
import { publishCrls, type SignedCrl, signNextCrl } from '../../../pki/directory-crls.ts';
import type { RevocationList } from '../../../pki/revocation-list.ts';
import { crlName } from '../../../pki/revocation-list.ts';
import { MokvError } from '../../../shared/errors.ts';
import { normalizeSerial } from '../../../shared/formats/serial-number.ts';
import { dayMs } from './directory.ts';
import type { Target } from './revoke-targets.ts';

export interface CrlRecord {
  readonly file: string;
  readonly number: number;
  readonly next_update: string;
  readonly revoked: readonly string[];
  readonly serials: readonly string[];
}

/** The `crl.pem` next to a CA key. During a CA rotation, the old and new CAs each sign their own CRL. */
export class LocalCrl {
  readonly #directory: string;
  readonly #authorities: readonly LoadedAuthority[];

  private constructor(directory: string, authorities: readonly LoadedAuthority[]) {
    this.#directory = directory;
    this.#authorities = authorities;
  }

  static async open(directory: string): Promise<LocalCrl> {
    const other = await readOtherAuthority(directory);
    return new LocalCrl(directory, [await readAuthority(directory), ...(other ? [other] : [])]);
  }

  /** Returns why the CRL cannot list the certificate, if so. @throws CONFIG for the CA itself */
  check(target: Target): MokvError | undefined {
    const { word, serial } = target;
    const issuers = this.#authorities.filter((one) => mayHaveIssued(one, target));
    if (issuers.some((one) => serial === normalizeSerial(one.certificate.serialNumber))) {
      throw new MokvError('CONFIG', `cannot revoke ${word}: it is the CA itself`, {
        hint: "to replace the CA, see 'mokv cert rotate-ca --help'",
      });
    }
    if (issuers.length > 0) return undefined;
    return new MokvError(
      'CONFIG',
      `${word} was not issued by the CA ${authorityPaths(this.#directory).certificate}`,
      {
        hint: "specify the issuing CA's directory with --dir",
      },
    );
  }

  /** Writes a new CRL with the existing entries plus the targets that this CA may have issued. */
  async add(targets: readonly Target[], days: number): Promise<CrlRecord> {
    const thisUpdate = new Date();
    const nextUpdate = new Date(thisUpdate.getTime() + days * dayMs);
    const isForeign = (list: RevocationList): boolean =>
      this.#authorities.every(({ certificate }) => !isSameAuthority(certificate, list.authority));
    let old: readonly RevocationList[] = [];
    let signed: readonly SignedCrl[] = [];
    await publishCrls(this.#directory, (lists) => {
      old = lists;
      signed = this.#authorities.map((authority) => {
        const serials = targets
          .filter((one) => mayHaveIssued(authority, one))
          .map(({ serial }) => serial);
        return signNextCrl({ authority, serials }, old, { thisUpdate, nextUpdate });
      });
      return [...signed, ...old.filter(isForeign)];
    });
    const serials = [...new Set(signed.flatMap((list) => list.serials))];
    return {
      file: join(this.#directory, crlName),
      number: Number(signed[0]?.number),
      next_update: nextUpdate.toISOString(),
      revoked: serials.filter((serial) => !old.some((list) => list.revoked.has(serial))),
      serials,
    };
  }
}

function mayHaveIssued(authority: LoadedAuthority, { certificate }: Target): boolean {
  return certificate?.verify(authority.certificate.publicKey) ?? true;
}
