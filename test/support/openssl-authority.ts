import { execFile } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';

const run = promisify(execFile);

/** A revoked certificate in the `openssl ca` database. `reason` uses OpenSSL's names. */
export interface IndexEntry {
  readonly serial: string;
  readonly reason?: string;
}

interface CrlOptions {
  /** A CRL extension, as a line of OpenSSL config. */
  readonly extension?: string;
  readonly days?: number;
  /** Extra arguments for `openssl ca`. */
  readonly signing?: readonly string[];
}

/** A CA in a temporary directory that generates CRLs with openssl. */
export class OpensslAuthority {
  readonly directory: string;

  private constructor(directory: string) {
    this.directory = directory;
  }

  /** @param key Arguments for `openssl req -newkey`. */
  static async create(...key: readonly string[]): Promise<OpensslAuthority> {
    const authority = new OpensslAuthority(await mkdtemp(join(tmpdir(), 'mokv-openssl-')));
    await authority.#openssl(
      ...['req', '-x509', '-nodes', '-keyout', 'ca-key.pem', '-out', 'ca.pem', '-newkey', ...key],
      ...['-subj', '/CN=openssl CA', '-addext', 'keyUsage=critical,keyCertSign,cRLSign'],
    );
    return authority;
  }

  async certificate(name = 'ca'): Promise<X509Certificate> {
    return new X509Certificate(await readFile(join(this.directory, `${name}.pem`)));
  }

  /** Creates NAME.pem and NAME-key.pem, signed by the certificate named `issuer`. */
  async issue(name: string, issuer: string, extension: string): Promise<X509Certificate> {
    await this.#write('extension', `${extension}\n`);
    await this.#openssl(
      ...['req', '-newkey', 'rsa:2048', '-nodes', '-keyout', `${name}-key.pem`],
      ...['-out', 'request', '-subj', `/CN=${name}`],
    );
    await this.#openssl(
      ...['x509', '-req', '-in', 'request', '-out', `${name}.pem`, '-extfile', 'extension'],
      ...['-CA', `${issuer}.pem`, '-CAkey', `${issuer}-key.pem`, '-CAcreateserial'],
    );
    return this.certificate(name);
  }

  /** Generates a PEM-encoded CRL with `openssl ca -gencrl`. */
  async crl(
    revoked: readonly IndexEntry[],
    { extension = 'authorityKeyIdentifier = keyid', days = 30, signing = [] }: CrlOptions = {},
  ): Promise<string> {
    const lines = revoked.map(({ serial, reason }) => {
      const revokedAt = `260101000000Z${reason === undefined ? '' : `,${reason}`}`;
      return `R\t360101000000Z\t${revokedAt}\t${serial}\tunknown\t/CN=x\n`;
    });
    await this.#write('index.txt', lines.join(''));
    await this.#write('number', '0A\n');
    const config = [
      ...['[ca]', 'default_ca = own', '[own]', 'database = index.txt', 'crlnumber = number'],
      ...['default_md = sha256', 'crl_extensions = list', '[list]', extension, ''],
    ];
    await this.#write('ca.cnf', config.join('\n'));
    await this.#openssl(
      ...['ca', '-config', 'ca.cnf', '-gencrl', '-cert', 'ca.pem', '-keyfile', 'ca-key.pem'],
      ...['-crldays', `${days}`, '-out', 'crl.pem', ...signing],
    );
    return readFile(join(this.directory, 'crl.pem'), 'utf8');
  }

  remove(): Promise<void> {
    return rm(this.directory, { recursive: true });
  }

  #write(name: string, text: string): Promise<void> {
    return writeFile(join(this.directory, name), text);
  }

  async #openssl(...parameters: readonly string[]): Promise<void> {
    await run('openssl', parameters, { cwd: this.directory });
  }
}
