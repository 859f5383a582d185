import { execFileSync, spawnSync } from 'node:child_process';
import { cp, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { RunResult } from '../run.ts';
import { runInWorkers, type SeedRange } from '../run-seeds.ts';
import type { Mutant, Patch } from './mutant.ts';
import { mutants } from './mutants.ts';

export interface MutantOptions extends SeedRange {
  readonly only: string;
  print(line: string): void;
}

const root = fileURLToPath(new URL('../../../', import.meta.url));

/** The seed that last found each mutant. Trying it first saves a search through hundreds of others. */
const knownSeedsFile = new URL('./known-seeds.json', import.meta.url);

/**
 * Applies each mutant to a copy of the source and searches for a seed that detects it. Returns the exit code: 1 if a
 * mutant survives, or if one marked harmless is detected.
 */
export async function runMutants(options: MutantOptions): Promise<number> {
  const chosen = mutants.filter(({ name }) => name.includes(options.only));
  if (chosen.length === 0) {
    options.print(`no mutant has "${options.only}" in its name; see test/sim/mutants`);
    return 2;
  }
  const copy = await mkdtemp(join(tmpdir(), 'mokv-mutants-'));
  const seedSearch = { copy, range: options, passingSeeds: new Set<number>() };
  let wrong = 0;
  try {
    await copySources(copy);
    for (const mutant of chosen) {
      const found = await detect(mutant, seedSearch);
      if (!report(mutant, found, options)) wrong += 1;
    }
  } finally {
    await rm(copy, { recursive: true });
  }
  options.print(`${chosen.length - wrong} of ${chosen.length} mutants had the expected result`);
  return wrong === 0 ? 0 : 1;
}

async function copySources(copy: string): Promise<void> {
  await cp(join(root, 'src'), join(copy, 'src'), { recursive: true });
  await cp(join(root, 'test'), join(copy, 'test'), { recursive: true });
  await symlink(join(root, 'node_modules'), join(copy, 'node_modules'));
  await writeFile(join(copy, 'package.json'), '{ "type": "module" }');
}

interface SeedSearch {
  readonly copy: string;
  readonly range: SeedRange;
  /** Seeds known to pass on the unmodified source. */
  readonly passingSeeds: Set<number>;
}

function detect(mutant: Mutant, search: SeedSearch): Promise<string | undefined> {
  if (mutant.scenario) return findByScenario(mutant, search.copy);
  return mutant.unitTest ? findByUnitTest(mutant, search.copy) : findBySeed(mutant, search);
}

/** Searches for a seed that detects the mutant. Throws if the seed also fails without it, which means a real bug. */
async function findBySeed(
  { name, patches }: Mutant,
  { copy, range, passingSeeds }: SeedSearch,
): Promise<string | undefined> {
  const knownSeeds: Record<string, number> = JSON.parse(await readFile(knownSeedsFile, 'utf8'));
  const knownSeed = knownSeeds[name];
  const seeds = knownSeed === undefined ? [] : [knownSeed];
  const restore = await apply(patches, copy);
  const found = (await search(copy, { ...range, seeds })) ?? (await search(copy, range));
  await restore();
  if (found === undefined) return undefined;
  if (!passingSeeds.has(found.seed)) {
    const failure = await search(copy, { ...range, seeds: [found.seed] });
    if (failure !== undefined)
      throw new Error(`failure on the unmodified source: ${describe(failure)}`);
    passingSeeds.add(found.seed);
  }
  knownSeeds[name] = found.seed;
  await writeFile(knownSeedsFile, `${JSON.stringify(knownSeeds, undefined, 2)}\n`);
  return describe(found);
}

async function findByScenario(
  { patches, scenario }: Mutant,
  copy: string,
): Promise<string | undefined> {
  const input = await readFile(join(copy, `test/scenarios/raft/transcripts/${scenario}`), 'utf8');
  const worker = join(copy, 'test/sim/mutants/scenario-worker.ts');
  const replay = (): string =>
    execFileSync(process.execPath, [worker], { input, encoding: 'utf8' });
  const original = replay();
  const restore = await apply(patches, copy);
  const mutated = replay();
  await restore();
  return mutated === original ? undefined : `scenario ${scenario}`;
}

async function findByUnitTest(
  { patches, unitTest = '' }: Mutant,
  copy: string,
): Promise<string | undefined> {
  const command = [join(root, 'node_modules/vitest/vitest.mjs'), 'run', unitTest];
  const passes = (): boolean => spawnSync(process.execPath, command, { cwd: copy }).status === 0;
  if (!passes()) throw new Error(`failure on the unmodified source: ${unitTest}`);
  const restore = await apply(patches, copy);
  const isDetected = !passes();
  await restore();
  return isDetected ? `unit test ${unitTest}` : undefined;
}

/** Prints the result, and returns whether it is the expected one. */
function report(mutant: Mutant, found: string | undefined, { print }: MutantOptions): boolean {
  const isExpected = (found === undefined) === (mutant.harmless !== undefined);
  const remark = mutant.harmless === undefined ? '' : ` (considered harmless: ${mutant.harmless})`;
  print(`${isExpected ? 'ok  ' : 'FAIL'} ${mutant.name}: ${found ?? 'not found'}${remark}`);
  return isExpected;
}

async function search(copy: string, range: SeedRange): Promise<RunResult | undefined> {
  const worker = pathToFileURL(join(copy, 'test/sim/seed-worker.ts'));
  let found: RunResult | undefined;
  await runInWorkers(worker, range, (result) => {
    if (result.violation === undefined) return 'continue';
    found ??= result;
    return 'enough';
  });
  return found;
}

function describe({ seed, violation }: RunResult): string {
  return `seed ${seed}, ${violation?.message}`;
}

/** Applies the patches and returns a function that reverts them. */
async function apply(patches: readonly Patch[], copy: string): Promise<() => Promise<void>> {
  const originals: { readonly path: string; readonly text: string }[] = [];
  for (const { file, find, replace } of patches) {
    const path = join(copy, file);
    const text = await readFile(path, 'utf8');
    if (text.split(find).length !== 2) {
      throw new Error(`expected exactly one match in ${file} for patch text: ${find}`);
    }
    originals.push({ path, text });
    await writeFile(
      path,
      text.replace(find, () => replace),
    );
  }
  return async () => {
    for (const { path, text } of originals.reverse()) await writeFile(path, text);
  };
}
