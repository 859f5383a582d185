import type { X509Certificate } from 'node:crypto';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { type Access, parseAccess } from '../../../client/contexts/access-file.ts';
import { readChain } from '../../../pki/inspect-certificate.ts';
import { listNodeDirectories } from '../../../pki/node-directories.ts';
import { MokvError } from '../../../shared/errors.ts';
import { orFailure } from '../../../shared/failures.ts';
import { readPemFile } from '../../../shared/files/small-file.ts';
import { isStream } from '../../../shared/files/stream-file.ts';
import { parseCertificates } from '../../../shared/formats/pem.ts';
import { accessPrefix } from '../../../shared/text/secret-text.ts';
import { readDocument } from '../../framework/arguments/read-input.ts';
import type { LocalRun } from '../../framework/command-context.ts';

export interface CredentialFile {
  /** In file order. Empty for an access file with a token. */
  readonly certificates: readonly X509Certificate[];
  /** Undefined for a PEM file. */
  readonly access: Pick<Access, 'user' | 'cluster' | 'endpoints'> | undefined;
  readonly tokenId: string | undefined;
}

/** Reads a PEM file or an access file, or stdin for `-`. */
export async function readCredential(run: LocalRun, path: string): Promise<CredentialFile> {
  const { name, content } =
    path === '-' || (await isStream(path))
      ? { name: path === '-' ? 'stdin' : path, content: await readDocument(run, path) }
      : await readPemFile(path);
  // Both formats are ASCII, so dropping NUL bytes decodes the UTF-16 that PowerShell writes.
  const text = content.toString().replaceAll('\0', '');
  const isAccess =
    !text.includes('-----BEGIN CERTIFICATE') && text.replace(/[\s>]/g, '').includes(accessPrefix);
  const access = isAccess ? parseAccess(text, name) : undefined;
  if (access?.token !== undefined)
    return {
      certificates: [],
      access,
      tokenId: /^mokv_([0-9a-f]{12})_/.exec(access.token)?.[1] ?? '',
    };
  const parsed = parseCertificates({ name, content: access?.cert ?? content });
  return { certificates: parsed.map(({ certificate }) => certificate), access, tokenId: undefined };
}

/** Maps the serial numbers of a directory's certificates to their files, skipping anything unreadable. */
export async function indexBySerial(directory: string): Promise<Map<string, string>> {
  const paths = new Map<string, string>();
  for (const folder of [...(await listNodeDirectories(directory).catch(() => [])), directory]) {
    for (const name of await readdir(folder).catch(() => [])) {
      if (!/(?<!-key)\.pem(\.old)?$/.test(name)) continue;
      const chain = await orFailure(readChain(join(folder, name)));
      if (!(chain instanceof MokvError)) paths.set(chain[0].serialNumber, join(folder, name));
    }
  }
  return paths;
}
