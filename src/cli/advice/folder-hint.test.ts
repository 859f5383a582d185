import { beforeEach, describe, expect, it } from 'vitest';
import { commandsForEachTest } from '../../../test/support/cli/command-cluster.ts';
import { nodeForEachTest } from '../../../test/support/cli/command-node.ts';

describe('a folder in place of a key', () => {
  const node = nodeForEachTest({ sharesClient: true });
  beforeEach(() => node.kv.set('cfg/api/port', '80'));

  it.each([
    ['get cfg/api', 3, '', 'get --prefix cfg/api/'],
    ['get cfg/api/', 3, '', 'get --prefix cfg/api/'],
    ['exists cfg/api/', 3, '', 'exists --prefix cfg/api/'],
    ['delete cfg/api --must-exist', 3, '', 'delete -r cfg/api/'],
    ['history cfg/api', 0, '', 'history --prefix cfg/api/'],
    ['ttl cfg/api', 3, '', 'ttl --prefix cfg/api/'],
    ['ttl cfg/api --set 1m', 3, '', 'ttl --prefix cfg/api/ --set 60s'],
    ['rename cfg/api web', 3, '', 'rename -r cfg/api/ web'],
    ['revert cfg/api -y', 3, '', 'revert --prefix cfg/api/'],
  ])('%s suggests a command that works', async (line, exit, stdout, suggested) => {
    const hint = `"cfg/api/" is a folder; try: mokv ${suggested}\n`;
    const result = await node.run(line);
    expect(result).toEqual({ exit, stdout, stderr: expect.stringContaining(hint) });
    expect(await node.run(suggested, { typed: 'y\n' })).toMatchObject({ exit: 0 });
  });

  it('does not open an editor', async () => {
    const terminal = { stdin: 'terminal', isTerminal: true, isStderrTty: true } as const;
    const stderr = expect.stringContaining('is a folder');
    const declined = { ...terminal, typed: 'n\n' };
    expect(await node.run('edit cfg/api/', declined)).toEqual({ exit: 9, stdout: '', stderr });
  });

  it('is not inferred from a partial name', async () => {
    expect((await node.run('get cfg/ap')).stderr).toBe('mokv: key "cfg/ap" not found\n');
  });
});

describe('a script', () => {
  const cluster = commandsForEachTest();

  it.each(['get a', 'get b --default 1', 'exists b', 'delete a', 'delete b --if-exists', 'ttl a'])(
    'makes no extra request for %s',
    async (line) => {
      cluster.setKeys({ a: '1', 'b/c': '2' });
      await cluster.run(line);
      expect(cluster.calls.filter((method) => /range/i.test(method))).toEqual([]);
    },
  );
});
