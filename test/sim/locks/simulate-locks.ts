// Runs the production lock in a seeded simulation. See docs/internals/simulator.md, "Locks".
import { registerHooks } from 'node:module';
import { parseArgs } from 'node:util';
import { interceptBuiltins } from '../system/intercept-builtins.ts';
import { lockMutants } from './lock-mutants.ts';

const { values } = parseArgs({
  options: {
    seed: { type: 'string', default: '1' },
    seeds: { type: 'string', default: '1000' },
    faults: { type: 'string' },
    mutant: { type: 'string' },
  },
});

if (values.mutant !== undefined) inject(values.mutant);
// The simulated hosts count suspended time in their uptime.
Object.defineProperty(process, 'platform', { value: 'linux' });
await interceptBuiltins();
const { faultNames, runLocks } = await import('./run-locks.ts');
const totals = new Map<string, number>();
const first = Number(values.seed);
let seed = first;
for (; seed < first + Number(values.seeds) && !process.exitCode; seed += 1) {
  const { violation, recent, counts } = await runLocks(
    seed,
    values.faults?.split(',') ?? faultNames,
  );
  for (const [event, count] of counts) totals.set(event, (totals.get(event) ?? 0) + count);
  if (violation === undefined) continue;
  process.stdout.write(`${recent.join('\n')}\nseed ${seed} violates ${violation}\n`);
  process.exitCode = 1;
}
process.stdout.write(`${JSON.stringify({ seeds: seed - first, ...Object.fromEntries(totals) })}\n`);

function inject(name: string): void {
  const mutant = lockMutants.find((one) => one.name === name);
  if (mutant === undefined) throw new Error(`lock-mutants.ts has no mutant named ${name}`);
  registerHooks({
    load: (url, context, next) => {
      const loaded = next(url, context);
      const patches = mutant.patches.filter(({ file }) => url.endsWith(file));
      if (patches.length === 0) return loaded;
      let source = String(loaded.source);
      for (const { find, replace } of patches) {
        if (!source.includes(find)) throw new Error(`${url} no longer contains: ${find}`);
        source = source.replace(find, replace);
      }
      return { ...loaded, source };
    },
  });
}
