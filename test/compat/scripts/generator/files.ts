import { stringify } from 'yaml';
import type { Input } from '../step.ts';
import { flatten, isSection, type Section, type Tree } from './config.ts';
import type { Dice } from './dice.ts';

export type Format = (tree: Section, dice: Dice) => Input;

function file(path: string, text: string): Input {
  return { path, files: { [path]: text } };
}

function lines(texts: readonly string[]): string {
  return texts.map((text) => `${text}\n`).join('');
}

/** Turns text such as 80 and true into numbers and booleans, so that it is written without quotes. */
function typed(_name: unknown, value: unknown): unknown {
  const isTyped = typeof value === 'string' && /^(true|false|[1-9]\d*|0\.25)$/.test(value);
  return isTyped ? JSON.parse(value) : value;
}

export const yaml: Format = (tree, dice) => {
  const collectionStyle = dice.pick(['block', 'block', 'flow'] as const);
  const comment = dice.pick(['', '', '# Managed by CI\n', '---\n']);
  return file('app.yaml', comment + stringify(tree, typed, { collectionStyle }));
};

export const json: Format = (tree, dice) =>
  file('app.json', JSON.stringify(tree, typed, dice.pick([0, 2])));

/** Releases 0.2 and earlier read only maps without nesting. */
export const flatMap: Format = (tree, dice) =>
  dice.pick([yaml, json])(Object.fromEntries(flatten(tree)), dice);

export const directory: Format = (tree) => ({
  path: 'config',
  files: Object.fromEntries([
    ['config/.gitkeep', ''],
    ...flatten(tree).map(([key, value]) => [`config/${key.replace(/\/$/, '')}`, value]),
  ]),
});

export const env: Format = (tree, dice) => {
  const start = dice.pick(['', '', 'export ']);
  const assignments = flatten(tree).map(([key, value]) => {
    const name = key.toUpperCase().replace(/\W/g, '_');
    return `${start}${name}=${quoteSometimes(value, dice)}${dice.maybe(0.1, ' # default').join()}`;
  });
  return file('.env', lines(assignments));
};

export const properties: Format = (tree, dice) => {
  const separator = dice.pick(['=', ' = ', ': ', ': ']);
  const assignments = flatten(tree).map(([key, value]) => {
    const comment = dice.maybe(0.05, ' # default').join();
    return `${key.replaceAll('/', '.')}${separator}${quoteSometimes(value, dice)}${comment}`;
  });
  return file('app.properties', lines(assignments));
};

function quoteSometimes(value: string, dice: Dice): string {
  if (!/[\s#"']/.test(value) && dice.chance(0.9)) return value;
  return /['\n]/.test(value) || dice.chance(0.5) ? JSON.stringify(value) : `'${value}'`;
}

export const toml: Format = (tree) => {
  const assign = ([name, value]: [string, Tree]): string =>
    `${/^\w+$/.test(name) ? name : JSON.stringify(name)} = ${inline(value)}`;
  const inline = (value: Tree): string => {
    if (Array.isArray(value)) return `[${value.map(inline).join(', ')}]`;
    if (isSection(value)) return `{ ${Object.entries(value).map(assign).join(', ')} }`;
    return JSON.stringify(value, typed);
  };
  const entries = Object.entries(tree);
  const tables = entries.flatMap(([name, value]) =>
    isSection(value) ? [`[${name}]`, ...Object.entries(value).map(assign)] : [],
  );
  const rest = entries.filter(([, value]) => !isSection(value)).map(assign);
  return file('app.toml', lines([...rest, ...tables]));
};

function base64(text: string): string {
  return Buffer.from(text).toString('base64');
}

export const mokvExport: Format = (tree, dice) => {
  const extra = dice.pick([{}, {}, { rev: 7, create_rev: 3, version: 2 }, { flags: 0 }]);
  const records = flatten(tree).map(([key, value]) => JSON.stringify({ key, value, ...extra }));
  return file('export.ndjson', lines(records));
};

/** As `consul kv export` prints it, or after `jq -c '.[]'`, which may also have reordered the fields. */
export const consulExport: Format = (tree, dice) => {
  const records = flatten(tree).map(([key, value]) => ({ key, flags: 0, value: base64(value) }));
  if (dice.chance(0.5)) return file('consul.json', JSON.stringify(records, undefined, '\t'));
  const order = dice.pick(['key flags value', 'flags key value', 'key value flags']).split(' ');
  return file('consul.ndjson', lines(records.map((record) => JSON.stringify(record, order))));
};

export const etcdExport: Format = (tree) => {
  const kvs = flatten(tree).map(([key, value]) => ({
    ...{ key: base64(key), create_revision: 2, mod_revision: 2, version: 1 },
    ...(value !== '' && { value: base64(value) }),
  }));
  return file('etcd.json', JSON.stringify({ header: { revision: 2 }, kvs, count: kvs.length }));
};
