import { join } from 'node:path';
import type { CredentialFiles } from '../../../../client/connection/credentials.ts';

/** The paths of root's credentials in a certificate directory. */
export function rootFilesIn(directory: string): CredentialFiles {
  return {
    cacert: join(directory, 'ca.pem'),
    cert: join(directory, 'root-client.pem'),
    key: join(directory, 'root-client-key.pem'),
  };
}
