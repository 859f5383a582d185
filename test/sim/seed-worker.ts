import { profileOf } from './profile.ts';
import { run } from './run.ts';
import { withoutStacks } from './run-seeds.ts';

/** Runs the seeds, and sends each result to the parent process. */
const [minutes = 1, ...seeds] = process.argv.slice(2).map(Number);

withoutStacks();
for (const seed of seeds) process.send?.(await run(profileOf(seed, minutes)));
process.disconnect?.();
