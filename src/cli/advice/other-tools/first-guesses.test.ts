import { describe, expect, it } from 'vitest';
import { commandsForEachTest } from '../../../../test/support/cli/command-cluster.ts';
import { runCommand } from '../../../../test/support/cli/command-run.ts';
import { splitText, wordsOf } from '../../../terminal/shell-words.ts';

const cluster = commandsForEachTest();

function split(line: string): string[] {
  return wordsOf(splitText(line).commands)[0] ?? [];
}

function suggestionIn(stderr: string): string {
  return /^hint: write it as: (.*)$/m.exec(stderr)?.[1] ?? '';
}

it.each([
  ['wait "a b" --timeout 30', "mokv wait --exists 'a b' --timeout 30s"],
  ['wait leader', 'mokv wait --leader'],
  ['get --wait k', 'mokv wait --exists k -q && mokv get k'],
  [
    '-c prod get k --wait 5 --hex --timeout 1s',
    'mokv wait --exists k -q --timeout 5s --context prod && mokv get k --hex --timeout 1s --context prod',
  ],
  ['get --wait -- -k', 'mokv wait --exists -k -q && mokv get -- -k'],
  ['watch k --once --rev 7', 'mokv watch --match k --from-rev 7 --count 1'],
  ['watch k --prefix --once', 'mokv watch k --count 1'],
  ['watch --prefix=k --once', "mokv watch --count 1 '--prefix=k'"],
  ['set k v --cas --modify-index 3', 'mokv set k v --if-rev 3'],
  ['backup verify a.snap', 'mokv snapshot verify a.snap'],
  ['put k v --if-rev=0 -m --nx', 'mokv put k v --if-absent -m --nx'],
  ['set --cas 7 -- k --nx', 'mokv set --if-rev 7 -- k --nx'],
  ['copy -r a b -n --include db --delete', 'mokv copy -r a b --dry-run --match db --prune'],
  ['history --author ann', 'mokv history --by ann'],
  ['backup list', 'mokv snapshot list'],
  ['list a/ -z', 'mokv list a/ -0'],
  ['lock -n a grep -n x', 'mokv lock --no-wait a -- grep -n x'],
  ['lock a -w 5 --ttl=10 -- true', 'mokv lock a --wait 5s --ttl 10s -- true'],
  ['lock --timeout 0 a true', 'mokv lock --no-wait a true'],
  ['backup', 'mokv snapshot save backup.snap'],
  ['backup "a b"', "mokv snapshot save 'a b'"],
  ['tree a/ -L 2 -c prod', "mokv repl -c 'tree a/ -L 2' --context prod"],
  ['tree -- -a', "mokv repl -c 'tree -- -a'"],
  // No command is equivalent.
  ['delete k --if-rev 0', ''],
  ['get a/ --prefix --wait', ''],
  // The user is unlikely to mean seconds.
  ['invite --ttl 7', ''],
])('mokv %s suggests "%s"', async (line, meant) => {
  const { exit, stderr } = await runCommand(split(line));
  expect([exit, suggestionIn(stderr)]).toEqual([2, meant]);
});

describe.each(['shell', 'REPL'])('the command suggested in the %s', (place) => {
  const run = (line: string) => cluster.run(place === 'REPL' ? ['repl', '-c', line] : split(line));

  /** Makes a wrong guess, and then runs the suggestion. */
  async function follow(guess: string) {
    const lines = suggestionIn((await run(guess)).stderr).split(' && ');
    let result = { exit: 0, stdout: '' };
    for (const line of lines) if (result.exit === 0) result = await run(line.replace(/^mokv /, ''));
    return result;
  }

  it.each([
    [`wait "it's"`, 'OK\n'],
    [`get "it's" --wait`, 'v'],
  ])('for %s succeeds whether the key is created later or exists', async (guess, stdout) => {
    cluster.setKeys({ "it's not": 'x' });
    const waiting = follow(guess);
    await expect
      .poll(() => cluster.calls.filter((call) => call === 'get').length)
      .toBeGreaterThan(1);
    cluster.setKeys({ "it's": 'v' });
    expect(await waiting).toMatchObject({ exit: 0, stdout });
    expect(await follow(guess)).toMatchObject({ exit: 0, stdout });
  });

  it('for watch --once exits after one change', async () => {
    cluster.setKeys({ k: 'one' });
    cluster.setKeys({ k: 'two' });
    const { exit, stdout } = await follow('watch k --once --from-rev 1');
    expect([exit, stdout]).toEqual([0, '1\tset\tk\tone\n']);
  });

  it('for --if-rev 0 creates a key but does not replace it', async () => {
    expect((await follow('set k one --if-rev 0')).exit).toBe(0);
    expect((await follow('set k two --if-rev 0')).exit).toBe(4);
  });
});

it('the command suggested for tree prints the tree', async () => {
  cluster.setKeys({ 'a b/c': 'v' });
  const line = suggestionIn((await cluster.run(['tree', 'a b'])).stderr);
  expect((await cluster.run(split(line).slice(1))).stdout).toMatch(/^a b\/\n\S+ c\n$/);
});
