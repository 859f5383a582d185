import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { rolldown } from 'rolldown';
import { compileCache } from './mokv-process.ts';

/**
 * Makes one file of a program that tests start many times, and returns its path. From its hundreds of source files it
 * takes several times as long to start.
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
  // Another test may be starting it.
  const unfinished = `${path}.${process.pid}`;
  mkdirSync(compileCache, { recursive: true });
  writeFileSync(unfinished, output[0].code);
  renameSync(unfinished, path);
  return path;
}
