// Builds the CLI (mokv.js), the embeddable node (node.js) and the client library (client.js) into dist/.
//   node scripts/build.ts --types    also generate the package's type declarations, man pages and checksums
//   node scripts/build.ts --types --pack    for `npm pack`; the `postpack` script restores package.json
import { execFileSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { bundleLibraries } from './build/bundle-libraries.ts';
import { bundleProgram } from './build/bundle-program.ts';
import { declareTypes } from './build/declare-types.ts';
import { writeManPages } from './build/man-pages.ts';
import { writeChecksums, writePackageLists } from './build/package-contents.ts';

rmSync('dist', { recursive: true, force: true });
writePackageLists([...(await bundleProgram()), ...(await bundleLibraries())]);
if (process.argv.includes('--types')) {
  await declareTypes();
  await writeManPages();
  // Remove the `prepare` script: the tarball is prebuilt, and npm would warn about a script it never runs.
  if (process.argv.includes('--pack')) execFileSync('npm', ['pkg', 'delete', 'scripts.prepare']);
  writeChecksums();
}
