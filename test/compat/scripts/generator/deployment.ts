import type { Release } from '../release.ts';
import type { Script, Step, Store, Write } from '../step.ts';
import { Config } from './config.ts';
import { Dice } from './dice.ts';
import * as keys from './key-steps.ts';
import * as programs from './program-steps.ts';
import { type Habits, newKey, type Scene, type StepWriter } from './scene.ts';
import * as trees from './tree-steps.ts';
import { prefixFamilies, randomValue, secretFields } from './vocabulary.ts';

/** Each step costs two processes, so most go to the commands that interpret their input. */
const stepWriters: readonly (readonly [weight: number, writer: StepWriter])[] = [
  [18, trees.apply],
  [2, trees.revert],
  [3, trees.moveTree],
  [2, trees.diff],
  [2, trees.importKeys],
  [2, trees.exportKeys],
  [3, programs.repl],
  [3, programs.run],
  [1, programs.txn],
  [1, programs.batch],
  [3, keys.set],
  [2, keys.remove],
  ...[keys.get, keys.list, keys.count, keys.exists, keys.incr, keys.moveKey, keys.history].map(
    (writer) => [1, writer] as const,
  ),
];

/** Flags that came with 0.5 or later. They have their own dice, so that a new one leaves the known seeds valid. */
const laterFlags: Readonly<Record<string, readonly string[]>> = {
  apply: ['--allow-empty', '--merge-lists'],
  diff: ['--allow-empty', '--merge-lists'],
  copy: ['--merge-lists'],
  rename: ['--merge-lists'],
  export: ['--literal-keys', '--unquote-numbers'],
  run: ['--keep-children', '--share-dir'],
  set: ['--allow-empty'],
};

/** A random script that deploys a configuration with one release. It depends only on the seed and on the stored keys. */
export class DeploymentScript implements Script {
  readonly #release: Release;
  readonly #dice: Dice;
  readonly #laterDice: Dice;
  readonly #writers: typeof stepWriters;
  readonly #config: Config;
  readonly #habits: Habits;
  readonly #prefixes: readonly string[];
  #prefix: string;
  /** A deployment is often followed immediately by its rollback. */
  #isRollback = false;

  constructor(release: Release, seed: number, isAtTerminal: boolean) {
    this.#release = release;
    // Each release and place gets another script, so that a seed covers more of the build under test.
    const ownSeed = (isAtTerminal ? -seed : seed) + Number.parseInt(release.commit, 16);
    this.#dice = new Dice(ownSeed);
    this.#laterDice = new Dice(~ownSeed);
    this.#writers = [
      ...stepWriters,
      [release.isAtMost('0.4') ? 0 : 2, programs.lock],
      [isAtTerminal ? 50 : 0, keys.suspiciousWrite],
    ];
    this.#config = new Config(this.#dice);
    this.#habits = trees.randomHabits(this.#dice, release);
    this.#prefixes = this.#dice.pick(prefixFamilies);
    this.#prefix = this.#dice.pick(this.#prefixes);
  }

  nextStep(store: Store): Step {
    const dice = this.#dice;
    if (!this.#isRollback && dice.chance(0.1)) this.#prefix = dice.pick(this.#prefixes);
    const scene = this.#scene(store);
    const hasKeys = [...store.keys.keys()].some((key) => key.startsWith(scene.prefix));
    for (;;) {
      const step = (hasKeys ? this.#nextWriter() : trees.apply)(scene);
      if (!this.#release.supports(step.args)) continue;
      this.#isRollback = step.args[0] === 'apply' && dice.chance(0.4);
      if (step.args[0] === 'apply')
        dice.repeat(1, dice.pick([1, 1, 1, 3]), () => this.#config.edit());
      return this.#withLaterFlag(step);
    }
  }

  /** What other clients write between two steps: a secret for each list item or for one section, or their own key. */
  nextWrites(store: Store): Write[] {
    const dice = this.#dice;
    if (this.#isRollback || !dice.chance(0.3)) return [];
    const keys = [...store.keys.keys()].filter((key) => key.startsWith(this.#prefix));
    const folders = [...new Set(keys.flatMap((key) => key.match(/^.*\/(?=.)/) ?? []))];
    const items = folders.filter((folder) => /\/\d+\/$/.test(folder));
    const owners = dice.pick([items, items, items, folders.slice(-1), []]);
    const field = dice.pick(secretFields);
    const written =
      owners.length > 0 ? owners.map((folder) => folder + field) : [newKey(this.#scene(store))];
    const expiry = dice.chance(0.1) ? { ttl: '1h' as const } : {};
    return written.map((key) => ({ op: 'set', key, value: randomValue(dice), ...expiry }));
  }

  #withLaterFlag(step: Step): Step {
    const [command = ''] = step.args;
    const flag = this.#laterDice.maybe(0.4, ...(laterFlags[command] ?? []), '--strict');
    const end = step.args.includes('--') ? step.args.indexOf('--') : step.args.length;
    const args = step.args.toSpliced(end, 0, ...flag);
    return this.#release.supports(args) ? { ...step, args } : step;
  }

  #nextWriter(): StepWriter {
    const isRollback = this.#isRollback && this.#release.supports(['revert']);
    return isRollback ? trees.revert : this.#dice.weighted(this.#writers);
  }

  #scene(store: Store): Scene {
    const prefix = this.#prefix;
    const otherPrefixes = this.#prefixes.filter((other) => other !== prefix);
    const [dice, release, config] = [this.#dice, this.#release, this.#config];
    return { dice, release, config, habits: this.#habits, store, prefix, otherPrefixes };
  }
}
