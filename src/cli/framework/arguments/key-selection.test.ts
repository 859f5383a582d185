import { beforeEach, describe, expect, it } from 'vitest';
import { commandsForEachTest } from '../../../../test/support/cli/command-cluster.ts';
import type { CommandRun } from '../../../../test/support/cli/command-run.ts';

const cluster = commandsForEachTest({ sharesClient: true });

beforeEach(() => cluster.setKeys({ 'a/1': 'x', 'a/2': 'y', 'b/1': 'z', 'c*': 'star', cd: '' }));

/** Runs each command line and expects the same result. */
async function expectOfEach(
  lines: readonly string[],
  result: object,
  options?: CommandRun,
): Promise<void> {
  for (const line of lines) expect(await cluster.run(line, options), line).toMatchObject(result);
}

describe('--prefix and --match', () => {
  it('select the same keys in every command', async () => {
    const printed = {
      'list --prefix a/': 'a/1\na/2\n',
      'list a/ --prefix': 'a/1\na/2\n',
      'list --match */1': 'a/1\nb/1\n',
      'list a/ --match */1': 'a/1\n',
      'list --match A/? -i -r --limit 1': 'a/2\n',
      'list -r --after c --to b': 'a/2\na/1\n',
      'count --match */1': '2\n',
      'get --prefix a/': 'a/1\tx\na/2\ty\n',
      'get a/ --prefix --rev 1': 'a/1\tx\n',
      'get --match b/* -j': '{"key":"b/1","value":"z","rev":3}\n',
      'exists --prefix a/ -j': '{"exists":true}\n',
      'ttl --match */1': 'a/1\tnever\nb/1\tnever\n',
      'export --match b*': '{"key":"b/1","value":"z","rev":3,"create_rev":3,"version":1}\n',
      'watch --match */1 --from-rev 1 --count 2 -q': '1\tset\ta/1\tx\n3\tset\tb/1\tz\n',
      'history --match a/[2-3]': '2\tset\ta/2\ty\n',
    };
    for (const [line, stdout] of Object.entries(printed)) {
      expect(await cluster.run(line), line).toEqual({ exit: 0, stdout, stderr: '' });
    }
  });

  it('accept a ! that is escaped or does not start a character class', async () => {
    cluster.setKeys({ 'e!': '', 'e[!]': '' });
    await expectOfEach(['list --match e[\\!]', 'list --match e[a!]'], { stdout: 'e!\n' });
    await expectOfEach(['list --match e\\[!]'], { stdout: 'e[!]\n' });
  });

  it('exit with 3 on no match in commands that do so for a missing key', async () => {
    const lines = [
      'get --prefix z',
      'exists --match z*',
      'ttl --prefix z',
      'ttl --prefix z --clear -y',
    ];
    await expectOfEach(lines, { exit: 3, stdout: '' });
  });

  it('are validated before contacting the cluster', async () => {
    const lines = [
      'get',
      'get --prefix',
      'get a --prefix b',
      'get a b --prefix',
      'get a --match b',
      'get a -i',
      'list a --prefix b',
      'get --prefix a --default x',
      'ttl --prefix a --set 1h',
      'ttl --prefix= --clear -y',
      'delete --match a?',
      'delete --match= -y',
      'delete --match a/[!1]* -y',
    ];
    await expectOfEach(lines, { exit: 2, stdout: '' });
    expect(cluster.calls).toEqual([]);
  });
});

describe('a pattern in place of a key or a prefix', () => {
  const stderr = expect.stringMatching(/^mokv: .*\nhint: .*to match a pattern: mokv \w+ --match '/);

  it('is rejected where an empty result would be misleading', async () => {
    await expectOfEach(['list *', 'count a*'], { exit: 2, stdout: '', stderr });
    await expectOfEach(['export a*'], { exit: 2, stderr });
  });

  it('is rejected by delete and watch if no key has that literal name', async () => {
    const lines = ['watch z* --idle 1ms', 'delete *', 'delete cd a/*', 'delete --prefix a* -y'];
    await expectOfEach(lines, { exit: 2, stdout: '', stderr });
    expect(cluster.store.items.size).toBe(5);
  });

  it('is reported as not found, with a hint', async () => {
    await expectOfEach(['get a*', 'exists a/?', 'ttl a*', 'ttl a* --clear'], { exit: 3, stderr });
  });

  it('is treated literally where that may be intended', async () => {
    const lines = ['delete a/?', 'list z*', 'list --prefix a*', 'count --prefix a*', 'history a*'];
    await expectOfEach(lines, { exit: 0, stderr });
    await expectOfEach(['delete a* --if-exists', 'watch --prefix z* --idle 1ms'], { exit: 0 });
    expect(cluster.store.items.size).toBe(5);
  });

  it('selects a key that contains a literal *', async () => {
    expect((await cluster.run('get c*')).stdout).toBe('star');
    expect((await cluster.run('list c*')).stdout).toBe('c*\n');
    expect((await cluster.run('watch c* --initial --count 1')).stdout).toBe('4\tset\tc*\tstar\n');
    await cluster.run('delete c*');
    expect((await cluster.run('list c')).stdout).toBe('cd\n');
  });
});

it('an empty list is explained on a terminal, and in scripts only for likely mistakes', async () => {
  expect((await cluster.run('list z')).stderr).toBe('');
  expect((await cluster.run('list z', { isTerminal: true })).stderr).toBe(
    'mokv: no keys found under "z"\n',
  );
  expect((await cluster.run('list --match a')).stderr).toContain("--match '*a*'");
  expect((await cluster.run('export z')).stderr).toContain('the export is empty');
});
