// Builds into dist/ the command line (mokv.js), the node for embedding (node.js) and the client library (client.js).
//   node scripts/build.ts --types    also what the package needs: types, manual pages and checksums
//   node scripts/build.ts --types --pack    for `npm pack`, whose `postpack` puts package.json back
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
  // A tarball is built already, and npm would warn of a script that it never runs.
  if (process.argv.includes('--pack')) execFileSync('npm', ['pkg', 'delete', 'scripts.prepare']);
  writeChecksums();
}
