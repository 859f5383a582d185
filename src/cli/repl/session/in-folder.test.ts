import { describe, expect, it } from 'vitest';
import { commandContext } from '../../../../test/support/cli/command-run.ts';
import { commandTable } from '../../command-table.ts';
import { run } from '../../dispatch.ts';
import { placeholderOf } from '../../framework/arguments/flags.ts';
import type { Declaration, GroupDeclaration } from '../../framework/command-context.ts';
import { parseCommand } from '../../framework/parse-command.ts';
import { inFolder } from './in-folder.ts';

type AnyDeclaration = Declaration | GroupDeclaration;

function leavesOf(name: string, command: AnyDeclaration): [string, Declaration][] {
  if (!('subcommands' in command)) return [[name, command]];
  return Object.entries(command.subcommands).flatMap(([word, one]) =>
    leavesOf(`${name} ${word}`, one),
  );
}

function withAction(command: AnyDeclaration, action: Declaration['action']): AnyDeclaration {
  if (!('subcommands' in command)) return { ...command, action };
  const entries = Object.entries(command.subcommands);
  const subcommands = entries.map(([word, one]) => [word, withAction(one, action)]);
  return { ...command, subcommands: Object.fromEntries(subcommands) };
}

/** Runs a line in the folder `app/` and returns the arguments passed to the command's action. */
async function receivedBy(line: string, prefix = 'app/') {
  let received: { values: unknown[]; options: object } | undefined;
  const commands = commandTable.map((entry) => ({
    ...entry,
    load: async () => ({
      command: withAction((await entry.load()).command, async ({ options }, ...values) => {
        received = { values, options };
      }),
    }),
  }));
  const context = commandContext(line.split(' '));
  const folder = { prefix, previous: '', isTyped: true, change: () => undefined };
  const exit = await run(
    { ...context, folder },
    inFolder(await parseCommand({ ...context, commands })),
  );
  return { exit, stderr: context.stderr.text, ...received };
}

const offered = commandTable.filter(({ terminal }) => terminal !== 'exclusive');
const leaves = (
  await Promise.all(offered.map(async ({ name, load }) => leavesOf(name, (await load()).command)))
).flat();

/** Placeholders that never refer to a key. Add each new placeholder either here or to `kinds` in in-folder.ts. */
const noPaths = new Set(
  `a action addr b bytes command context dir duration etcd field file files format glob how id
  index kind lease level list n name name=value names new node nodes number numbers old path
  payload percent revision role seconds shell size source statefulset step text time token-id
  user value when who words`.split(/\s+/),
);

describe('every command of the REPL', () => {
  const cases = leaves
    .filter(([name]) => !name.startsWith('gossip keys'))
    .flatMap(([name, { arguments: declared = [], flags = [] }]) => {
      const fill = (count: number): string[] =>
        declared.slice(0, count).map((one) => one.argChoices?.[0] ?? '1');
      const required = fill(declared.filter((one) => one.required).length);
      const needed = flags.filter((one) => one.mandatory).flatMap(({ long = '' }) => [long, '1']);
      const lines = [
        ...declared.flatMap((one, at) =>
          noPaths.has(one.name()) ? [] : [[...fill(at), 'PATH', ...required.slice(at + 1)]],
        ),
        ...flags.flatMap((one) =>
          placeholderOf(one) === '' || one.argChoices || noPaths.has(placeholderOf(one))
            ? []
            : [[...required, one.long, 'PATH']],
        ),
      ];
      return lines.map((words) => [name, ...words, ...needed].join(' '));
    });

  it.each(cases)('resolves the path in: %s', async (line) => {
    const { exit, stderr, values, options } = await receivedBy(line);
    expect(exit, stderr).toBe(0);
    expect(JSON.stringify([values, options])).toContain('"app/PATH"');
  });

  it('without a path, stays in the folder, fails, or is known not to use keys', async () => {
    const others: string[] = [];
    const ofKeys = offered.filter(({ group }) => group === 'Keys').map(({ name }) => name);
    for (const [name, { arguments: declared = [] }] of leaves) {
      if (!ofKeys.includes(name.replace(/ .*/, ''))) continue;
      const words = declared.filter((one) => one.required).map(() => '1');
      const { exit, values, options } = await receivedBy([name, ...words].join(' '));
      if (exit === 0 && !JSON.stringify([values, options]).includes('"app/')) others.push(name);
    }
    // The first five commands fail on their own when no key is given.
    expect(others.join(', ')).toBe(
      'get, delete, exists, ttl, revert, outcome, lease grant, lease list, lease show, lease keep-alive, lease revoke, lock',
    );
  });
});

describe('a command in a folder', () => {
  it.each<[string, object]>([
    ['delete --all', { options: { prefix: 'app/', all: undefined } }],
    ['delete --match *.json -i', { options: { prefix: 'app/', match: 'app/*.json' } }],
    ['list --match ../web/*', { options: { match: 'web/*' } }],
    ['history', { options: { prefix: 'app/' } }],
    ['revert --undo 7', { options: { prefix: 'app/' } }],
    ['get --prefix a', { options: { prefix: 'app/a' } }],
    ['get a --prefix', { values: [['app/a']], options: { prefix: true } }],
    ['diff -r a ~/b', { values: ['app/a', 'b'] }],
    ['diff a.yaml', { values: ['a.yaml', undefined], options: { prefix: 'app/' } }],
    ['import a --prefix ~', { options: { prefix: '' } }],
    ['gossip keys use a', { values: ['a'] }],
    ['set a b', { values: ['app/a', 'b'], stderr: 'key "app/a"\n' }],
    ['set /a b', { values: ['/a', 'b'], stderr: 'key "/a"\n' }],
    ['get a', { stderr: '' }],
  ])('%s', async (line, expected) => {
    expect(await receivedBy(line)).toMatchObject(expected);
  });

  it('rejects the full key of a sibling folder', async () => {
    expect((await receivedBy('set app/db/a 1', 'app/api/')).stderr).toContain("use '~/app/db/a'");
  });

  it('treats wildcards in a folder name literally', async () => {
    expect((await receivedBy('list --match *', 'a*/')).options).toMatchObject({ match: 'a\\*/*' });
  });

  it.each([
    ['txn a.yaml', 'cd; txn FILE; cd -'],
    ['batch', 'cd; batch FILE; cd -'],
    ['import a', "'--prefix .'"],
    ['delete --prefix=', 'the prefix is empty'],
    ['set app/a 1', 'use a, or ./app/a if you mean "app/app/a"'],
  ])('rejects %s', async (line, text) => {
    const { exit, stderr, values } = await receivedBy(line);
    expect({ exit, values }).toEqual({ exit: 2, values: undefined });
    expect(stderr).toContain(text);
  });
});
