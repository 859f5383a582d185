import { stringify } from 'yaml';
import {
  newKey,
  outputFlags,
  type Scene,
  type StepWriter,
  someKey,
  somePrefix,
  writeFlags,
} from './scene.ts';
import { randomValue } from './vocabulary.ts';

// Commands whose input is a small program: transactions, batches, REPL scripts and templates.

function operation(scene: Scene): object {
  const { dice } = scene;
  return dice.pick([
    { op: 'set', key: newKey(scene), value: randomValue(dice) },
    { op: 'set', key: someKey(scene), value: randomValue(dice) },
    { op: 'set', key: `${scene.prefix}marker-${scene.store.revision}` },
    { op: 'get', key: someKey(scene) },
    { op: 'delete', key: someKey(scene) },
  ]);
}

export const txn: StepWriter = (scene) => {
  const { dice } = scene;
  const compare = (): object => ({
    key: someKey(scene),
    ...dice.pick([{ exists: true }, { rev: scene.store.revision }, { value: 'true' }]),
  });
  const document = Object.fromEntries([
    ['compares', dice.repeat(0, 1, compare)],
    ['then', dice.repeat(1, 3, () => operation(scene))],
    ['else', dice.repeat(0, 1, () => operation(scene))],
  ]);
  const stdin = dice.chance(0.5) ? stringify(document) : JSON.stringify(document);
  return { args: ['txn', ...dice.maybe(0.5, '-'), ...writeFlags(scene)], stdin };
};

/** Like most people, quotes only the words that contain whitespace, quotes, or a comment. */
function commandLine(scene: Scene, ...others: readonly (readonly string[])[]): string {
  const { dice } = scene;
  const words = dice.pick([
    ['set', newKey(scene), randomValue(dice)],
    ['set', someKey(scene), randomValue(dice)],
    ['get', someKey(scene)],
    ['delete', someKey(scene)],
    ...others,
  ]);
  return words.map((word) => (/^$|[\s"'\\#]/.test(word) ? JSON.stringify(word) : word)).join(' ');
}

export const batch: StepWriter = (scene) => {
  const { dice } = scene;
  const line = (): string =>
    dice.chance(0.6) ? commandLine(scene) : JSON.stringify(operation(scene));
  return {
    args: ['batch', ...writeFlags(scene)],
    stdin: `${dice.repeat(1, 4, line).join('\n')}\n`,
  };
};

export const repl: StepWriter = (scene) => {
  const { dice } = scene;
  const line = (): string =>
    commandLine(
      scene,
      ['set', newKey(scene), randomValue(dice), ...outputFlags(scene)],
      ['get', newKey(scene), '--default', 'none'],
      [dice.pick(['list', 'ls', 'count']), somePrefix(scene), ...outputFlags(scene)],
    );
  const lines = dice.repeat(2, 6, line);
  if (dice.chance(0.5)) return { args: ['repl', '-c', lines.join('; ')] };
  return { args: ['repl'], stdin: `${dice.pick(['', '# Deploy\n'])}${lines.join('\n')}\n` };
};

function template(scene: Scene): string {
  const { dice, store, prefix } = scene;
  const names = [...store.keys.keys()].flatMap((key) =>
    key.startsWith(prefix) ? [key.slice(prefix.length)] : [],
  );
  const line = (): string => {
    const name = dice.pick(names) ?? 'port';
    const folder = `folder["${name.split('/')[0]}"]`;
    return dice.pick([
      `${name} = {{ key["${name}"]${dice.pick(['', ' | json', ' | upcase'])} }}`,
      `{% if key["${name}"] == "true" %}on{% else %}off{% endif %}`,
      `{{ key["missing"] | default: 8080 }} {{ ${folder}.keys.size }}`,
      `{% for one in ${folder}.keys -%}\n{{ one.name }} {{ one.value }};\n{%- endfor %}`,
      '{% for one in folders %}{{ one.name }}: {{ one.keys | size }}, {% endfor %}',
      scene.release.isAtMost('0.3') ? '' : `{{ data["${name.split('/')[0]}"] | json }}`,
    ]);
  };
  return `${dice.repeat(1, 4, line).join('\n')}\n`;
}

export const run: StepWriter = (scene) => {
  const { dice, otherPrefixes } = scene;
  const prefix = /\w$/.test(scene.prefix) ? somePrefix(scene) : scene.prefix;
  const args = [
    ...['run', '--once', '--prefix', prefix],
    ...dice.maybe(0.3, ['--prefix', dice.pick(otherPrefixes)]),
    ...dice.maybe(0.2, '--allow-empty', '--keep-names'),
  ];
  return dice.pick([
    { args: [...args, '--', 'sh', '-c', 'env | grep -v ^MOKV_ | sort'] },
    { args: [...args, '--dir', 'out', '--', 'sh', '-c', 'grep -R "" out/* | sort'] },
    {
      args: [...args, '--template', 'app.in'],
      files: { 'app.in': template({ ...scene, prefix }) },
    },
  ]);
};

export const lock: StepWriter = ({ dice, prefix }) => {
  const flags = [
    ...dice.maybe(0.6, '--no-wait', ['--no-wait', '--conflict-exit-code', '0']),
    ...dice.maybe(0.5, '-q', '--keep-children'),
  ];
  return { args: ['lock', `${prefix}deploy`, ...flags, '--', 'echo', 'deployed'] };
};
