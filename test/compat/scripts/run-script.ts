import { releasedProgram } from '../../support/processes/released-build.ts';
import { compareOutcomes, compareStores } from './compare.ts';
import type { Divergence, PastStep } from './divergence.ts';
import { isExcused } from './exceptions.ts';
import { AdministrationScript } from './generator/administration.ts';
import { DeploymentScript } from './generator/deployment.ts';
import { Installation } from './installation.ts';
import type { Release } from './release.ts';
import { type Script, type Step, type Store, type Write, writesBetween } from './step.ts';
import { formatStep, formatWrites } from './transcript.ts';

export interface ScriptOptions {
  readonly release: Release;
  /** Path to the mokv.js under test. */
  readonly program: string;
  readonly seed: number;
  readonly kind: 'deployment' | 'administration';
  readonly isAtTerminal: boolean;
  /** Ends the script early. A deployment has no other end. */
  readonly steps?: number;
}

/** Exit codes other than 0 that are a command's answer rather than a failure. */
const answers: Readonly<Record<string, number>> = { diff: 4, exists: 3, get: 3, set: 4, txn: 4 };

const emptyStore: Store = { revision: 0, keys: new Map() };

/** Runs a random script with a release and the build under test. Returns the differences that no exception explains. */
export async function findBreaks(options: ScriptOptions): Promise<Divergence[]> {
  const { release, program, seed, kind, isAtTerminal, steps = Number.POSITIVE_INFINITY } = options;
  const isDeployment = kind === 'deployment';
  const script: Script = isDeployment
    ? new DeploymentScript(release, seed, isAtTerminal)
    : new AdministrationScript(release, seed);
  const hasBackups = !isDeployment && release.supports(['serve', '--backup-dir']);
  const setting = { hasTls: !isDeployment, hasBackups, isAtTerminal };
  const breaks: Divergence[] = [];
  let store = emptyStore;
  // Once the stores differ, continue on new nodes that both have the release's data.
  for (let done = 0; done < steps;) {
    await using released = await Installation.start(await releasedProgram(release.commit), setting);
    await using current = await Installation.start(program, setting);
    const pair = new Pair(release, released, current);
    await pair.write(writesBetween(emptyStore, store));
    for (; done < steps && pair.isAligned; done += 1) {
      await pair.write(script.nextWrites(pair.store));
      const step = script.nextStep(pair.store);
      if (step === undefined) return breaks;
      const divergence = await pair.run(step);
      if (divergence && !isExcused(divergence)) breaks.push(divergence);
    }
    store = pair.store;
  }
  return breaks;
}

/** Two installations that have run the same commands. */
class Pair {
  /** The release's store. */
  store = emptyStore;
  /** Whether both stores are the same, down to their revisions. */
  isAligned = true;
  readonly #release: Release;
  readonly #released: Installation;
  readonly #current: Installation;
  /** Shell commands that bring a new node of either build to the present state. */
  readonly #transcript: string[] = [];
  readonly #past: PastStep[] = [];

  constructor(release: Release, released: Installation, current: Installation) {
    this.#release = release;
    this.#released = released;
    this.#current = current;
  }

  async write(writes: readonly Write[]): Promise<void> {
    if (writes.length === 0) return;
    await Promise.all([this.#released.write(writes), this.#current.write(writes)]);
    this.#transcript.push(formatWrites(writes));
    this.store = await this.#released.read();
  }

  /** Returns how the outcomes differ, if the step worked with the release. */
  async run(step: Step): Promise<Divergence | undefined> {
    const before = this.store;
    const released = await this.#released.run(step);
    const hasWorked = released.code === 0 || released.code === answers[step.args[0] ?? ''];
    const hasWritten = released.store.revision > before.revision;
    if (!hasWorked && !hasWritten) return undefined;

    const current = await this.#current.run(step);
    const difference = hasWorked ? compareOutcomes(step, released, current) : undefined;
    const divergence = difference && {
      ...{ ...difference, release: this.#release, step, before, released, current },
      past: [...this.#past],
      transcript: [...this.#transcript, formatStep(step)].join('\n'),
    };
    this.store = released.store;
    this.isAligned = compareStores(released.store, current.store) === undefined;
    if (hasWritten) this.#past.push({ step, before, after: released.store });
    // A report may come from a command that changes users or files.
    if (hasWritten || step.isReport) this.#transcript.push(formatStep(step));
    return divergence;
  }
}
