import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { rolldown } from 'rolldown';
import { compileCache } from './mokv-process.ts';

/**
 * Bundles a frequently started program into one file and returns its path. The bundle starts several times faster than
 * its hundreds of source files.
 */
export async function bundledProgram(source: URL): Promise<string> {
  const input = fileURLToPath(source);
  await using bundle = await rolldown({
    input,
    platform: 'node',
    external: ['classic-level'],
    treeshake: { moduleSideEffects: false },
  });
  const { output } = await bundle.generate({ codeSplitting: false });
  const path = join(compileCache, `${basename(input, '.ts')}.mjs`);
  // Replace the file atomically, since another test may be loading it.
  const unfinished = `${path}.${process.pid}`;
  mkdirSync(compileCache, { recursive: true });
  writeFileSync(unfinished, output[0].code);
  renameSync(unfinished, path);
  return path;
}
