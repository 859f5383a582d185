import { describe, expect, it } from 'vitest';
import { commandContext, runCommand } from '../../../../test/support/cli/command-run.ts';
import { MokvError } from '../../../shared/errors.ts';
import { splitText, wordsOf } from '../../../terminal/shell-words.ts';
import { findCommand, visibleCommands } from '../../framework/command-context.ts';
import { commandPaths, loadProgram } from '../../framework/commander-tree.ts';
import { foreignCommands, formatReplLine, parseOperands, translate } from './translate.ts';

const context = commandContext();

function split(line: string): string[] {
  return wordsOf(splitText(line).commands)[0] ?? [];
}

/** Returns the translated REPL command, prefixed with `!` if it is only suggested rather than run. */
function shown(line: string): string | undefined {
  const translation = translate(split(line));
  return translation && `${translation.caveat ? '! ' : ''}${formatReplLine(translation)}`;
}

const translations = [
  ['keys a* --limit 5', "list --match 'a*' --limit 5"],
  ['keys a -0', 'list --match a -0'],
  ['mget -o json a b', 'get a b -o json'],
  ['set k v px 1500 GET', 'set k v --ttl 1500ms --prev'],
  ['set k v IFEQ nx KEEPTTL', 'set k v --if-value nx --keep-ttl'],
  ['setex k 10 -5 -q', 'set --ttl 10s -q -- k -5'],
  ['setnx k @x', 'set --if-absent -- k @x'],
  ['expire k 0', '! delete k'],
  ['copy a b REPLACE', 'copy a b --overwrite'],
  ['get --prefix a --keys-only --limit=3', 'list --prefix a --limit 3'],
  ['get a --prefix --count-only', 'count --prefix a'],
  ['get a b --count-only', '! list --from a --to b'],
  ['get "" --from-key --order DESCEND', 'list --values --reverse'],
  ['get a --print-value-only', 'get a'],
  ['del "" --prefix', '! delete --all'],
  ['put k v --prev-kv', 'set k v --prev'],
  ['endpoint health --cluster -w json', 'health --all -w json'],
  ['user add system:node --no-password', 'user add -- system:node'],
  ['kv get -keys -stale a/', 'list a/ --delimiter / --consistency stale'],
  ['kv put -cas k @file', 'set k @file --if-absent'],
  ['kv put k', "set k ''"],
  ['kv delete -cas -modify-index=7 k', '! delete k --if-rev 7'],
  ['cat port', 'get port'],
  ['undo port', 'revert port'],
  ['undo --prefix cfg/ --to 10m', 'revert --prefix cfg/ --to 10m'],
  ['whoami', 'acl whoami'],
  ['rm -rf spring', '! delete -r spring'],
  ['rm -f a', '! delete a'],
  ['apply -f keys.yaml', '! apply keys.yaml'],
] as const;

/** The translations of each command with up to three operands and any two of its flags. */
function everyTranslation(): (readonly string[])[] {
  const lines = [...foreignCommands].flatMap(([name, { flags = [] }]) => {
    const given = ['', ...flags.map((flag) => flag.replace(/=$/, '=1'))];
    const pairs = given.flatMap((one, at) => given.slice(0, at || 1).map((two) => `${one} ${two}`));
    return ['', '1', '1 2', '1 2 3'].flatMap((keys) =>
      pairs.map((two) => `${name} ${keys} ${two}`),
    );
  });
  return lines.flatMap((line) => {
    try {
      const translation = translate(split(line));
      return translation ? [translation.words, ...(translation.operations ?? [])] : [];
    } catch (error) {
      if (error instanceof MokvError) return [];
      throw error;
    }
  });
}

describe('translate', () => {
  it('produces only commands that mokv can parse', async () => {
    const meant = new Map(everyTranslation().map((words) => [words.join(' '), words]));
    const errors: string[] = [];
    for (const [line, words] of meant) {
      const program = await loadProgram(
        context,
        visibleCommands(context).filter(({ name }) => name === words[0]),
      );
      for (const [, command] of commandPaths(program)) command.action(() => undefined);
      await program.parseAsync(words, { from: 'user' }).catch((error) => {
        // Ignore operand count errors, which come from the user's input rather than the translation.
        if (!/missingArgument|excessArguments/.test(error.code))
          errors.push(`${line}: ${error.message}`);
      });
    }
    expect(meant.size).toBeGreaterThan(100);
    expect(errors).toEqual([]);
  });

  it.each(translations)('%s is %s', (line, meant) => {
    expect(shown(line)).toBe(meant);
  });

  it.each([
    'get nodes',
    'get a --prefix',
    'set nx ex',
    'set k v --if-value NX',
    'set --request-id x k NX',
    'del a b',
    'rm -r a',
    'del --prefix a',
    'copy a replace',
    'watch a --from-rev 7',
  ])('does not translate %s', (line) => {
    expect(shown(line)).toBeUndefined();
  });

  it.each([
    ['setex k 10', 'setex takes <key> <seconds> <value>'],
    ['expire k 10 NX', 'expire takes <key> <seconds>'],
    ['setex k 1.5 v', 'invalid TTL: expected a positive number of seconds'],
    ['set k v EX', 'invalid TTL: expected a positive number of seconds'],
    ['set k v EX 10 XX', 'set does not support this option'],
    ['mset a 1 b', 'missing value for the last key'],
    ['MOVE session/7 1', 'cannot move a key to another database'],
    ['mkdir -p a', 'a folder exists as long as it contains keys'],
    ['hset h f v', 'hashes, lists and sets are not supported'],
  ])('rejects %s', (line, message) => {
    expect(() => shown(line)).toThrow(message);
  });

  it('maps only to existing commands and flags, and shadows no mokv command', async () => {
    const withUsage = [...foreignCommands].filter(([, { usage }]) => usage !== undefined);
    const samples = withUsage.map(([name, { usage = '' }]) => {
      const required = parseOperands(usage).filter((operand) => operand.startsWith('<'));
      return [name, ...required.map(() => '1')].join(' ');
    });
    const lines = [...samples, ...translations.map(([line]) => line)];
    const meant = lines.map((line) => translate(split(line))?.words ?? []);
    const entries = visibleCommands(context).filter(({ name }) =>
      meant.some(([one]) => one === name),
    );
    const commands = commandPaths(await loadProgram(context, entries));
    const errors = meant.filter((words) => {
      const named = commands.findLast(([path]) => `${words.join(' ')} `.startsWith(`${path} `));
      const known = named?.[1].options.map(({ long }) => long);
      return !known || words.some((word) => /^--./.test(word) && !known.includes(word));
    });
    expect(errors).toEqual([]);
    const hidden = withUsage.filter(([name]) => !name.includes(' ') && findCommand(context, name));
    expect(hidden).toEqual([]);
  });
});

describe('outside the REPL', () => {
  it.each([
    ['GET K', 'get K'],
    ['MEMBER LIST', 'member list'],
    ['-q keys a*', "list --match 'a*' -q"],
    ['SET k v EX 10 NX', 'set k v --ttl 10s --if-absent'],
    ['mset a 1 b 2', "repl -c 'multi; set a 1; set b 2; exec'"],
    ['del a --prefix', 'delete --prefix a'],
    ['--host x get k', 'get k -e x:8400'],
    ['-h x -p 1 -a secret --tls GET k', 'get k -e x:1'],
    ['get k -h localhost', 'get k -e localhost:8400'],
    ['set --host ::1 -- k -p', "set -e '[::1]:8400' -- k -p"],
    ['-p 1', 'repl -e 127.0.0.1:1'],
    ['--limit 5 list a', 'list a --limit 5'],
    ['--endpoints=https://a:1,https://b:2 get k', 'get k --endpoints a:1,b:2'],
    ['get k --consistency=s', 'get k --consistency stale'],
    ['consul kv get -http-addr=https://u:secret@x:1/ -ca-file ca k', 'get k -e x:1 --cacert ca'],
    ['redis-cli --scan --pattern a', 'list --match a'],
    ['etcdctl del a b', 'delete a b --range'],
    ['etcdctl member list', 'member list'],
  ])('mokv %s shows mokv %s', async (line, meant) => {
    const { exit, stdout, stderr } = await runCommand(split(line));
    expect({ exit, stdout, hint: stderr.split('\n')[1] }).toEqual({
      exit: 2,
      stdout: '',
      hint: `hint: write it as: mokv ${meant}`,
    });
    expect(stderr).not.toContain('secret');
  });

  it.each([
    'kubectl delete pod x',
    'list -n 5',
    'list -p a/',
    'set k --scan',
    'set k --user',
    'raft log tail -n x',
    'dev --port x',
    '-q gte list',
  ])('mokv %s is not rewritten', async (line) => {
    const { exit, stderr } = await runCommand(split(line));
    expect(exit).toBe(2);
    expect(stderr).not.toContain('write it as');
  });
});
