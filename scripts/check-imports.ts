// Fails if a file in src/ violates the layer rules or if directories form an import cycle. Tests are exempt.
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { findImportViolations } from './imports/import-violations.ts';

const src = join(import.meta.dirname, '../src');
const files = globSync('**/*.{ts,tsx}', {
  cwd: src,
  exclude: ['**/*.test.*', 'api/gen/**'],
}).toSorted();
const violations = findImportViolations(
  new Map(files.map((file) => [file, readFileSync(join(src, file), 'utf8')])),
);
for (const violation of violations) process.stderr.write(`${violation}\n`);
if (violations.length > 0) process.exitCode = 1;
