import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { commandsForEachTest } from '../../../../../test/support/cli/command-cluster.ts';
import { commandContext } from '../../../../../test/support/cli/command-run.ts';
import type { CommandShell, LineTerminal } from '../../../../terminal/command-shell.ts';
import { textOf } from '../../../../terminal/styled-text.ts';
import { openCommandShell } from '../../../repl/dashboard-shell.ts';

const cluster = commandsForEachTest({ sharesClient: true });
let shell: CommandShell;

beforeEach(async () => {
  cluster.setKeys({
    'app/a': '1',
    'app/db/host': 'h',
    'app/db/port': '5',
    'my dir/x': '',
    top: '',
  });
  shell = await openCommandShell(commandContext([], { environment: cluster.environment }));
});

afterEach(() => shell.close());

async function type(line: string, terminal: Partial<LineTerminal> = {}): Promise<string> {
  const lines: string[] = [];
  await shell.run(line, {
    columns: 80,
    signal: new AbortController().signal,
    readOnlyHint: undefined,
    onLine: (one) => lines.push(textOf(one)),
    ...terminal,
  });
  return lines.join('\n');
}

describe('cd', () => {
  it.each([
    ['cd app/db', 'app/db/'],
    ['cd app/db; CD ..', 'app/'],
    ['cd app; cd db; cd -', 'app/'],
    ['cd app; cd', '~'],
    ['cd app; cd -f /', '/'],
    ['cd app; cd "../my dir"', 'my dir/'],
    ['cd app; cd ~/app/db', 'app/db/'],
    ['cd -f new/deep; cd ..', 'new/'],
  ])('%s leads to %s', async (line, folder) => {
    expect(await type(`${line}; pwd`)).toBe(folder);
  });

  it('enters keys that start with a slash', async () => {
    cluster.setKeys({ '/registry/pods/a': '' });
    expect(await type('cd /; pwd; cd registry/pods; pwd; cd /; pwd')).toBe('/\n/registry/pods/\n/');
  });

  it('stays where it is if the folder has no keys', async () => {
    expect(await type('cd ap; delete --all -y')).toMatch(/folder "ap\/" not found\n.*cd -f ap$/);
    expect(await type('cd top')).toContain('"top" is a key');
    expect(shell.folder()).toBe('');
  });

  it('applies to a transaction as each command is queued', async () => {
    await type('cd app; multi; set b 2; cd db; mset c 3 ../d 4; exec');
    expect([...cluster.store.items.keys()]).toEqual(
      expect.arrayContaining(['app/b', 'app/db/c', 'app/d']),
    );
  });

  it('does not apply to a line that the dashboard generated', async () => {
    await type('cd app');
    await type('set ./a 2; delete top', { hasFullKeys: true });
    expect(cluster.store.items.has('./a')).toBe(true);
    expect(cluster.store.items.has('top')).toBe(false);
    expect(await type('get a')).toBe('1');
  });
});

describe('ls and tree', () => {
  it.each([
    ['ls', 'app/       "my dir/"  top'],
    ['ls app', 'a    db/'],
    ['cd app; ls -l', 'KEY  VALUE\na    1\ndb/  2 keys'],
    ['cd app; ls db/p*', 'port'],
    ['ls -la app', 'KEY  VALUE\na    1\ndb/  2 keys'],
    [
      'ls app/a',
      'mokv: folder "app/a/" not found\nhint: "app/a" is a key, not a folder; to read it: get app/a',
    ],
    ['cd app; ls -j', '{"key":"app/a"}\n{"prefix":"app/db/","keys":2}'],
    ['ls ap', `mokv: folder "ap/" not found\nhint: to list names with this prefix: ls 'ap*'`],
    ['tree app', 'app/\n├── a\n└── db/\n    ├── host\n    └── port'],
    ['tree app -L 1', 'app/\n├── a\n└── db/ (2 keys)'],
  ])('%s', async (line, output) => {
    expect(await type(line)).toBe(output);
  });

  it('are bounded in a large folder', async () => {
    for (let at = 1000; at < 2100; at += 1) cluster.store.put(`big/${at}`, '');
    expect(await type('cd big; ls')).toMatch(/first 1000 entries are shown\n.*--after 1999$/);
    expect(await type('ls --after 2098')).toBe('2099');
    const tree = await type('tree ~');
    expect(tree).toContain('└── … (1100 keys in total)');
    expect(tree).toContain('port');
    expect(tree.split('\n').length).toBeLessThan(70);
  });

  it('escape control characters', async () => {
    cluster.setKeys({ 'odd/\x1b[2J': '' });
    expect(await type('ls odd; tree odd')).toBe('\\x1b[2J\nodd/\n└── \\x1b[2J');
  });
});

it.each([
  ['get ', ['a ', 'db/']],
  ['get db/h', ['db/host ']],
  ['cd ', ['db/']],
  ['cd ..', ['../']],
  ['ls ../m', ['"../my dir/']],
  ['copy a ~/t', ['~/top ']],
])('completes %j in a folder', async (line, candidates) => {
  await type('cd app');
  expect((await shell.complete(line, [])).candidates.map(({ text }) => text)).toEqual(candidates);
});

it.each(['get ~/hosts/', 'cd ~/hosts/', 'list --prefix=~/hosts/'])(
  'inserts nothing from the cut-off list of %j',
  async (line) => {
    for (let host = 100; host < 160; host += 1) cluster.store.put(`hosts/db-${host}`, 'up');
    for (const key of ['hosts/cache/a', 'hosts/web/a']) cluster.store.put(key, 'up');
    await type('cd app');
    const { stdout } = await cluster.run(['__complete', '--', 'get', 'hosts/']);
    expect(stdout).toMatch(/\nhosts\/\tmore names than are listed\n$/);
    const { typed, common, isCutOff } = await shell.complete(line, []);
    expect({ common, isCutOff }).toEqual({ common: typed, isCutOff: true });
  },
);

describe('a script', () => {
  const script = async (text: string) => (await cluster.run(['repl', '-c', text])).stdout;

  it('lists all levels with ls, and takes keys literally', async () => {
    expect(await script('ls app/')).toBe('app/a\napp/db/host\napp/db/port\n');
    await script('set ~/a 1; set ../b 2');
    expect(['~/a', '../b'].every((key) => cluster.store.items.has(key))).toBe(true);
  });

  it('may enter a folder that has no keys yet', async () => {
    expect(await script('cd new; set -q a 1; ls; get ~/app/a')).toBe('new/a\n1');
  });
});

it('ls with a flag that only list has runs list, in the current folder', async () => {
  expect(await type("cd app; ls --match 'db/*'")).toBe('app/db/host\napp/db/port');
});

describe('a leading slash', () => {
  it.each([
    ['cd /app', 'app'],
    ['ls /app/db', 'app/db'],
    ['tree /app', 'app'],
    ['get /app/a', 'app/a'],
    ['delete -r /app', 'app/'],
    ['cd app; cd /app/db', "'~/app/db'"],
    ['cd app; get /top', "'~/top'"],
    ['cd registry', '/registry'],
    ['cd app; ls registry', '/registry'],
  ])('is part of the key in: %s', async (line, path) => {
    cluster.setKeys({ '/registry/a': '' });
    expect(await type(line)).toMatch(new RegExp(`hint: a leading / .*, write ${path}$`));
    expect(cluster.store.items.has('app/a')).toBe(true);
  });

  it('alone selects the same keys in every folder', async () => {
    cluster.setKeys({ '/registry/a': '' });
    expect(await type('cd app; ls /; tree / -L 1')).toBe('registry/\n/\n└── registry/ (1 key)');
    expect(await type('cd /; pwd')).toBe('/');
  });

  it.each(['cd /; pwd', 'ls /', 'tree /'])(
    'means the root in %s if no key has it',
    async (line) => {
      expect(await type(`cd app; ${line}`)).toMatch(/^mokv: .*using the root.*\n(~|app\/)/);
    },
  );

  it('is ambiguous for cd in a script', async () => {
    const result = await cluster.run(['repl', '-c', 'cd /; delete --all -y']);
    expect(result).toMatchObject({ exit: 2, stderr: expect.stringContaining("'cd -f /'") });
    expect(cluster.store.items.has('top')).toBe(true);
  });
});

describe('a script that has run cd', () => {
  const continued = (...lines: string[]) =>
    cluster.run(['repl', '--continue', '-c', lines.join('\n')]);

  it.each(['cd "a" b', 'CD -', 'get gone; cd app', 'cd app && pwd'])(
    'rejects relative paths after: %s',
    async (line) => {
      const before = [...cluster.store.items.keys()];
      const relative = ['set x 1', 'delete --all -y', 'list', 'mset x 1', 'cd app', 'cd -', 'pwd'];
      const { stderr } = await continued(line, ...relative, 'set ~/y 1', 'cd ~/app', 'set z 1');
      expect(stderr.match(/the current folder is unknown/g)).toHaveLength(relative.length);
      expect([...cluster.store.items.keys()].sort()).toEqual([...before, 'app/z', 'y'].sort());
    },
  );

  it('keeps its folder after another failure', async () => {
    expect((await continued('cd app; get gone', 'pwd')).stdout).toBe('app/\n');
  });

  it.each(['set app/db/port 9', 'cd app/db', 'tree app/db'])('rejects %s', async (line) => {
    expect((await continued('cd app/db', line)).stderr).toContain('looks like a full key');
  });
});

describe('a message in a folder', () => {
  it.each([
    ['delete *', "mokv delete --match '*'"],
    ['list d*', "mokv list --match 'd*'; for a literal prefix: --prefix 'd*'"],
    ['get d*', "mokv get --match 'd*'"],
    ['get ~/t*', "mokv get --match '~/t*'"],
    ['list --match host', "--match '*host*'"],
    ['export db -o yaml', 'use db/ for the folder, or --prefix db for the literal prefix'],
    ['set k=v', "mokv set k v; for an empty value: mokv set 'k=v' ''"],
    ['cd my service', "in quotes: cd 'my service'"],
    ['FLUSHALL', 'write it as: cd; delete --all; cd -'],
    ['delete -r ..', '".." is the root; nothing was deleted\nhint: to delete every key'],
    ['delete -r ~/', 'cd; delete --all; cd -'],
    ['delete --prefix ~', 'cd; delete --all; cd -'],
    ['delete -r db --dry-run', 'prefix "app/db/"\n'],
    ['copy -r db db2 --dry-run', 'prefix "app/db/", prefix "app/db2/"\n'],
  ])('is relative to that folder: %s', async (line, text) => {
    expect(await type(`cd app; ${line}`)).toContain(text);
  });
});
