import { join } from 'node:path';

export type RootFiles = Readonly<Record<'cacert' | 'cert' | 'key', string>>;

/** The paths of root's credentials in a certificate directory. */
export function rootFilesIn(directory: string): RootFiles {
  return {
    cacert: join(directory, 'ca.pem'),
    cert: join(directory, 'root-client.pem'),
    key: join(directory, 'root-client-key.pem'),
  };
}
