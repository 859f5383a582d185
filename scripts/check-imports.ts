// Fails if a file in src/ violates the layer rules or if directories form an import cycle. Tests are exempt.
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { importFaults } from './imports/import-faults.ts';

const src = join(import.meta.dirname, '../src');
const files = globSync('**/*.{ts,tsx}', {
  cwd: src,
  exclude: ['**/*.test.*', 'api/gen/**'],
}).toSorted();
const faults = importFaults(
  new Map(files.map((file) => [file, readFileSync(join(src, file), 'utf8')])),
);
for (const fault of faults) process.stderr.write(`${fault}\n`);
if (faults.length > 0) process.exitCode = 1;
