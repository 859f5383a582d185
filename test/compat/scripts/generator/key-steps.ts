import type { Step } from '../step.ts';
import {
  newKey,
  outputFlags,
  planFlags,
  type StepWriter,
  someKey,
  somePrefix,
  someRevision,
  writeFlags,
} from './scene.ts';
import { randomValue } from './vocabulary.ts';

export const set: StepWriter = (scene) => {
  const { dice, store } = scene;
  const key = dice.pick([someKey, newKey])(scene);
  const { value = '', revision = 0 } = store.keys.get(key) ?? {};
  const flags = [
    ...dice.maybe(0.3, '--if-absent', ['--if-rev', `${revision}`], ['--if-value', value]),
    ...dice.maybe(0.2, ['--ttl', '1h'], '--keep-ttl', '--prev'),
    ...writeFlags(scene),
  ];
  if (dice.chance(0.6)) return { args: ['set', key, randomValue(dice), ...flags] };
  const stdin = dice.pick(['', randomValue(dice), `${randomValue(dice)}\n`]);
  return { args: ['set', key, ...dice.maybe(0.5, '-'), ...flags], stdin };
};

/** A write that is meant as typed, but looks like a mistake to a safety check. */
export const suspiciousWrite: StepWriter = (scene) => {
  const { dice, prefix } = scene;
  const key = someKey(scene);
  return dice.pick<Step>([
    { args: ['set', key, '@empty.txt', ...writeFlags(scene)], files: { 'empty.txt': '' } },
    { args: ['set', key, '{user:42}', ...writeFlags(scene)] },
    { args: ['set', `${prefix}env=prod`, 'tier=web', ...writeFlags(scene)] },
    { args: [dice.pick(['copy', 'rename']), key, `${prefix}old/`, '--overwrite'] },
    { args: ['repl', '-c', `set ${prefix}job& 1`] },
  ]);
};

export const get: StepWriter = (scene) => {
  const { dice } = scene;
  const keys = dice.repeat(1, dice.pick([1, 1, 3]), () => someKey(scene));
  const flags = [
    ...dice.maybe(0.5, '--meta', ['--default', 'none'], ['--rev', someRevision(scene)]),
    ...dice.pick([outputFlags(scene), dice.maybe(0.5, '--raw', '--base64')]),
  ];
  return { args: ['get', ...keys, ...flags] };
};

export const list: StepWriter = (scene) => {
  const { dice } = scene;
  const flags = [
    ...dice.maybe(0.6, '--values', '--keys-only', '--meta', ['--delimiter', '/']),
    ...dice.maybe(0.3, '--reverse', ['--limit', '2'], ['--after', someKey(scene)], '-0'),
  ];
  return { args: ['list', somePrefix(scene), ...flags, ...outputFlags(scene)] };
};

export const count: StepWriter = (scene) => {
  const selection = scene.dice.pick([[somePrefix(scene)], ['--match', `${scene.prefix}*e*`]]);
  return { args: ['count', ...selection, ...outputFlags(scene)] };
};

export const exists: StepWriter = (scene) => ({
  args: ['exists', someKey(scene), ...outputFlags(scene)],
});

export const remove: StepWriter = (scene) => {
  const { dice } = scene;
  const selection = dice.pick([
    [someKey(scene), ...dice.maybe(0.3, '--must-exist', '--if-exists')],
    [someKey(scene), someKey(scene)],
    ['--prefix', somePrefix(scene)],
    ['-r', somePrefix(scene)],
    ['--match', `${scene.prefix}*/enabled`],
  ]);
  return { args: ['delete', ...selection, ...planFlags(scene)] };
};

export const incr: StepWriter = (scene) => {
  const key = scene.dice.pick([someKey(scene), `${scene.prefix}builds`]);
  return { args: ['incr', key, ...scene.dice.maybe(0.5, '5', '-3'), ...writeFlags(scene)] };
};

export const moveKey: StepWriter = (scene) => {
  const { dice } = scene;
  const keys = [someKey(scene), dice.pick([someKey, newKey])(scene)];
  const flags = [...dice.maybe(0.6, '--overwrite'), ...writeFlags(scene)];
  return { args: [dice.pick(['copy', 'rename']), ...keys, ...flags] };
};

export const history: StepWriter = (scene) => {
  const { dice } = scene;
  const selection = dice.pick([[someKey(scene)], ['--prefix', somePrefix(scene)]]);
  const flags = [...dice.maybe(0.2, '--diff', ['--limit', '2']), ...outputFlags(scene)];
  return { args: ['history', ...selection, ...flags] };
};
