// Entry point of the npm package (dist/mokv.js). The build uses this file instead of process-host.ts.
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { startChunks } from './load-chunks.ts';

export function start(): Promise<never> {
  const directory = join(import.meta.dirname, 'chunks');
  return startChunks({
    directory,
    read: (name) => readFileSync(join(directory, name)),
    loadPackage: (name) => createRequire(import.meta.url)(name),
  });
}
