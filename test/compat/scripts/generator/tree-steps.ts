import type { Release } from '../release.ts';
import type { Step } from '../step.ts';
import type { Dice } from './dice.ts';
import * as formats from './files.ts';
import {
  type Habits,
  latestKey,
  outputFlags,
  planFlags,
  type Scene,
  type StepWriter,
  someKey,
  somePrefix,
  someRevision,
  writeFlags,
} from './scene.ts';
import { sectionNames } from './vocabulary.ts';

const exportFormats = [formats.mokvExport, formats.consulExport, formats.etcdExport];

export function randomHabits(dice: Dice, release: Release): Habits {
  return { format: randomFormat(dice, release), prunes: dice.chance(0.6) };
}

/** Mostly sticks to a habit, so that a file is usually a small edit of what is stored. */
function habitsOf({ dice, release, habits }: Scene): Habits {
  return dice.chance(0.85) ? habits : randomHabits(dice, release);
}

function randomFormat(dice: Dice, release: Release): formats.Format {
  if (release.isAtMost('0.2')) return dice.pick([formats.flatMap, formats.directory]);
  return dice.weighted([
    [10, formats.yaml],
    [4, formats.json],
    [2, formats.env],
    [2, formats.properties],
    [release.isAtMost('0.3') ? 0 : 2, formats.toml],
    [1, formats.flatMap],
    [1, formats.directory],
    [1, dice.pick(exportFormats)],
  ]);
}

/** Passes the configuration to a command as a path or through stdin. */
function withConfig(
  scene: Scene,
  command: string,
  format: formats.Format,
  flags: readonly string[],
): Step {
  const { dice, config, prefix } = scene;
  const tree = !flags.includes('--prune') && dice.chance(0.2) ? config.overlay() : config.tree;
  const input = format(tree, dice);
  const { path, files } = input;
  const options = [...(prefix === '' ? [] : ['--prefix', prefix]), ...flags];
  const facts = { prefix, input, items: config.itemsOf(tree, prefix) };
  const stdin = files[path];
  if (stdin !== undefined && !/\.(toml|properties)$/.test(path) && dice.chance(0.3))
    return { args: [command, '-', ...options], stdin, ...facts };
  return { args: [command, path, ...options], files, ...facts };
}

function deployment(scene: Scene, command: string, flags: readonly string[]): Step {
  const { format, prunes } = habitsOf(scene);
  return withConfig(scene, command, format, [
    ...(prunes && scene.prefix !== '' ? ['--prune'] : []),
    ...scene.dice.maybe(0.1, '--replace-lists', '--include-siblings', '--no-interpolate'),
    ...flags,
  ]);
}

export const apply: StepWriter = (scene) => deployment(scene, 'apply', planFlags(scene));

export const diff: StepWriter = (scene) => deployment(scene, 'diff', outputFlags(scene));

export const importKeys: StepWriter = (scene) => {
  const { dice } = scene;
  const flags = [...dice.maybe(0.3, '--if-absent', '--dry-run'), ...writeFlags(scene)];
  const format = scene.release.isAtMost('0.2') ? formats.mokvExport : dice.pick(exportFormats);
  return withConfig(scene, 'import', format, flags);
};

export const exportKeys: StepWriter = (scene) => {
  const { dice, release } = scene;
  const format = dice.maybe(release.isAtMost('0.2') ? 0 : 0.8, ['-o', 'yaml'], ['-o', 'env']);
  return { args: ['export', dice.pick([scene.prefix, somePrefix(scene)]), ...format] };
};

export const moveTree: StepWriter = (scene) => {
  const { dice, prefix, otherPrefixes } = scene;
  const command = dice.pick(['copy', 'rename', 'diff']);
  const trees = dice.pick([
    [prefix, dice.pick(otherPrefixes)],
    [
      `${prefix}${dice.pick(Object.keys(scene.config.tree))}/`,
      `${prefix}${dice.pick(sectionNames)}/`,
    ],
    [somePrefix(scene), dice.pick(['backup/', 'backup'])],
  ]);
  const flags = [
    ...dice.maybe(0.6, '--overwrite'),
    ...dice.maybe(0.3, '--prune', '--replace-lists', '--keep-ttl'),
    ...planFlags(scene),
  ];
  return { args: [command, '-r', ...trees, ...(command === 'diff' ? outputFlags(scene) : flags)] };
};

export const revert: StepWriter = (scene) => {
  const { dice } = scene;
  const revision = someRevision(scene);
  const key = dice.pick([latestKey, latestKey, latestKey, someKey])(scene);
  const selection = dice.weighted([
    [
      9,
      [
        '--prefix',
        somePrefix(scene, key),
        ...dice.maybe(0.2, ['--to', revision], ['--undo', revision]),
      ],
    ],
    [2, [key, ...dice.maybe(0.3, ['--to', revision])]],
    [1, ['--undo', revision, ...dice.maybe(0.4, '--force', '--whole')]],
  ]);
  return {
    args: [
      'revert',
      ...selection,
      ...new Set([...dice.maybe(0.4, '--dry-run'), ...planFlags(scene)]),
    ],
  };
};
