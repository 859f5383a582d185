import { join } from 'node:path';
import type { TlsFiles } from '../load/plan.ts';

/** Returns root's certificate files in a directory set up by prepareDevCluster. */
export function clientFilesIn(directory: string): TlsFiles {
  return {
    ca: join(directory, 'ca.pem'),
    cert: join(directory, 'root-client.pem'),
    key: join(directory, 'root-client-key.pem'),
  };
}
