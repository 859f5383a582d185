// Replaces ../start.ts in dist/mokv.js.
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
