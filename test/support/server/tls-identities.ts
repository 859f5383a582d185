import { X509Certificate } from 'node:crypto';
import { createUserSigner } from '../../../src/node/security/tls/user-signer.ts';
import type { TlsCredentials } from '../../../src/node/server/access/tls-credentials.ts';
import type { UserSigner } from '../../../src/node/server/administration/user-certificates.ts';
import {
  type CertificateWithKey,
  createAuthority,
  issueCertificate,
  type NewAuthority,
} from '../../../src/pki/authority.ts';
import type { NamePart } from '../../../src/pki/profiles.ts';
import type { KeyPurpose } from '../../../src/pki/sign-certificate.ts';
import { reissueCertificate } from './reissue-certificate.ts';

const hourMs = 60 * 60 * 1000;
/** As `issueCertificate` backdates a short-lived certificate. */
const backdateMs = 5 * 60_000;

export interface ClientIdentity {
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
}

interface Leaf {
  readonly subject: readonly NamePart[];
  readonly purposes?: readonly KeyPurpose[];
  readonly now?: Date;
}

/** A test CA that issues server and client certificates. */
export class TestAuthority {
  readonly #made: NewAuthority;
  readonly #firstOfUser = new Map<string, ClientIdentity>();

  private constructor(made: NewAuthority) {
    this.#made = made;
  }

  static async create(
    name = 'test CA',
    now = new Date(Date.now() - 24 * hourMs),
  ): Promise<TestAuthority> {
    const subject: NamePart[] = [{ field: 'CN', value: name }];
    return new TestAuthority(
      await createAuthority({ subject, hosts: [], validityMs: 240 * hourMs }, now),
    );
  }

  get certificatePem(): string {
    return this.#made.certificatePem;
  }

  get userSigner(): UserSigner {
    const { authority, certificatePem } = this.#made;
    return createUserSigner({
      requireAuthority: async () => ({
        ...authority,
        certificate: new X509Certificate(certificatePem),
      }),
      caBundle: () => certificatePem,
    });
  }

  /** The CA's own certificate and key, misused by a client. */
  get self(): ClientIdentity {
    return { ca: this.certificatePem, cert: this.#made.certificatePem, key: this.#made.keyPem };
  }

  async server(): Promise<TlsCredentials> {
    const pair = await this.#issue({
      subject: commonName('test server'),
      purposes: ['serverAuth'],
    });
    return {
      cert: Buffer.from(pair.certificatePem),
      key: Buffer.from(pair.keyPem),
      ca: Buffer.from(this.certificatePem),
      ...{ minVersion: 'TLSv1.2', ciphers: undefined },
    };
  }

  /** Issues a new certificate and key that are valid for one hour. */
  async client(user: string): Promise<ClientIdentity> {
    const first = this.#firstOfUser.get(user);
    const validity = [Date.now() - backdateMs, Date.now() + hourMs] as const;
    if (first && validity[1] < this.#made.authority.notAfter.getTime())
      return { ...first, ...reissueCertificate(first.cert, this.#made.keyPem, validity) };
    const identity = await this.leaf({ subject: commonName(user) });
    this.#firstOfUser.set(user, identity);
    return identity;
  }

  /** Issues a leaf certificate that is valid for one hour from `now`. */
  async leaf(leaf: Leaf): Promise<ClientIdentity> {
    const pair = await this.#issue(leaf);
    return { ca: this.certificatePem, cert: pair.certificatePem, key: pair.keyPem };
  }

  #issue({
    subject,
    purposes = ['clientAuth'],
    now = new Date(),
  }: Leaf): Promise<CertificateWithKey> {
    const names = [
      { type: 'dns', value: 'localhost' },
      { type: 'ip', value: '127.0.0.1' },
    ] as const;
    return issueCertificate(this.#made.authority, {
      subject,
      role: { type: 'leaf', purposes, names },
      validityMs: hourMs,
      now,
    });
  }
}

/** Less than a server certificate is backdated by, and far less than it is valid for. */
const reusableMs = 4 * 60_000;

/** A CA and a server certificate from it. Issuing them takes longer than most tests, so servers take turns with them. */
export class ServerIdentity {
  static readonly #unused: ServerIdentity[] = [];
  readonly authority: TestAuthority;
  readonly credentials: TlsCredentials;
  readonly #createdMs = Date.now();

  private constructor(authority: TestAuthority, credentials: TlsCredentials) {
    this.authority = authority;
    this.credentials = credentials;
  }

  /** Returns an identity that no running server has, and that is valid even if the test has set the clock. */
  static async take(): Promise<ServerIdentity> {
    const unused = ServerIdentity.#unused.pop();
    if (unused && Math.abs(Date.now() - unused.#createdMs) < reusableMs) return unused;
    const authority = await TestAuthority.create();
    return new ServerIdentity(authority, await authority.server());
  }

  release(): void {
    ServerIdentity.#unused.push(this);
  }
}

function commonName(value: string): NamePart[] {
  return [{ field: 'CN', value }];
}
