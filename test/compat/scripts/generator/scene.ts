import type { Release } from '../release.ts';
import type { Step, Store } from '../step.ts';
import type { Config } from './config.ts';
import type { Dice } from './dice.ts';
import type { Format } from './files.ts';
import { randomField, unusualNames } from './vocabulary.ts';

/** What the author of a script knows when writing its next line. */
export interface Scene {
  readonly dice: Dice;
  readonly release: Release;
  readonly store: Store;
  readonly config: Config;
  readonly habits: Habits;
  /** The prefix that the script currently works on. */
  readonly prefix: string;
  readonly otherPrefixes: readonly string[];
}

/** How the script usually deploys the configuration. */
export interface Habits {
  readonly format: Format;
  readonly prunes: boolean;
}

export type StepWriter = (scene: Scene) => Step;

export function someKey(scene: Scene): string {
  return scene.dice.pick([latestKey, storedKey, storedKey, storedKey, newKey])(scene);
}

export function latestKey(scene: Scene): string {
  const { dice, store } = scene;
  const latest = [...store.keys].filter(([, { revision }]) => revision === store.revision);
  return dice.pick(latest)?.[0] ?? storedKey(scene);
}

function storedKey(scene: Scene): string {
  return scene.dice.pick([...scene.store.keys.keys()]) ?? newKey(scene);
}

export function newKey({ dice, prefix }: Scene): string {
  return dice.pick([prefix, prefix, '']) + dice.pick([dice.pick(unusualNames), randomField(dice)]);
}

/** Returns the script's prefix, or the start of a key: a folder, with or without its separator and its number. */
export function somePrefix(scene: Scene, key = someKey(scene)): string {
  const { dice, prefix } = scene;
  const folders = [...key.matchAll(/[/:]/g)].map(({ index }) => key.slice(0, index + 1));
  const folder = dice.pick([...folders, ...folders.slice(-1)]) ?? prefix;
  return dice.pick([prefix, folder, folder, folder.slice(0, -1), folder.replace(/\d*.$/, '')]);
}

export function someRevision({ dice, store }: Scene): string {
  return `${Math.max(1, store.revision - dice.pick([0, 0, 1, 1, 2, 4]))}`;
}

export function outputFlags({ dice }: Scene): string[] {
  return dice.maybe(0.6, '-q', '-j', '-j', ['-o', 'ndjson'], ['-o', 'plain']);
}

export function writeFlags(scene: Scene): string[] {
  return [...scene.dice.maybe(0.05, ['-m', 'ticket 42']), ...outputFlags(scene)];
}

/** For commands that print a plan and may ask before they carry it out. */
export function planFlags(scene: Scene): string[] {
  const { dice } = scene;
  return [...dice.maybe(0.95, '-y'), ...dice.maybe(0.05, '--dry-run'), ...writeFlags(scene)];
}
