import { describe, expect, it, vi } from 'vitest';
import { commandContext, runCommand } from '../../../test/support/cli/command-run.ts';
import { commandPaths, loadProgram } from './commander-tree.ts';
import { parseCommand } from './parse-command.ts';

function parse(line: string, output?: string) {
  return parseCommand(commandContext(line.split(' '), { environment: { output } }));
}

describe('traits', () => {
  it.each([
    ['get a', true],
    ['ls', true],
    ['set a 1', false],
    ['member list -j', true],
    ['member remove n1', false],
    ['member', false],
    ['gossip keys list', true],
    ['gossip keys use KEY', false],
    ['ttl a', true],
    ['ttl a --set never', false],
    ['ttl -- --set', true],
    ['ttl --match --clear', true],
    ['invite -q list', false],
    ['frobnicate', false],
  ])('%s is read-only: %s', async (line, expected) => {
    expect((await parse(line)).traits.changesData === false).toBe(expected);
  });

  it('all subcommands declared read-only exist', async () => {
    const context = commandContext();
    const paths = commandPaths(await loadProgram(context, context.commands)).map(([path]) => path);
    for (const { name, readOnly = [] } of context.commands) {
      if (readOnly !== true)
        for (const path of readOnly) expect(paths).toContain(`${name} ${path}`);
    }
  });

  it.each([
    ['serve', true],
    ['-o json serve --rpc-port 1', true],
    ['serve --node-name --top', true],
    ['serve --repl', false],
    ['serve --top', false],
    ['dev', false],
    ['get serve', false],
  ])('%s reloads on SIGHUP: %s', async (line, expected) => {
    expect((await parse(line)).traits.isDaemon ?? false).toBe(expected);
  });

  it.each([
    ['dev --repl', true],
    ['dev --keep --repl', false],
  ])('%s handles a closed pipe: %s', async (line, expected) => {
    expect((await parse(line)).traits.onClosedPipe !== undefined).toBe(expected);
  });

  it.each([
    ['events', true],
    ['events -qf', false],
    ['events --node -f', true],
    ['get -- --raw', true],
    ['get a --raw', false],
  ])('%s is paged: %s', async (line, expected) => {
    const { traits, isRaw } = await parse(line);
    expect(traits.isPaged && !isRaw).toBe(expected);
  });
});

describe('errors', () => {
  it.each([
    ['get -j', true],
    ['get --json', true],
    ['get -o json', true],
    ['get --output ndjson', true],
    ['get -ojson', true],
    ['get --output=json', true],
    ['get -qj', true],
    ['get --rev x -j', true],
    ['get --frobnicate -j', true],
    ['get -j --rev', true],
    ['member -j', true],
    ['repl -o json', true],
    ['frobnicate -j', true],
    ['get -o plain', false],
    ['get json', false],
    ['get -o', false],
    ['get -- -j', false],
    ['get --default -j', false],
    ['get --rev x --default --json', false],
    ['frobnicate -- -j', false],
    ['run --signal NOPE -- make -j', false],
    ['lock a --frobnicate -- kubectl -o json', false],
  ])('of %s are JSON: %s', async (line, expected) => {
    expect((await parse(line)).isJson).toBe(expected);
  });

  it.each([
    ['get a', true],
    ['get a --hex', false],
    ['lock a -- cc -o a.out --raw', true],
  ])('of %s are JSON with MOKV_OUTPUT=json: %s', async (line, expected) => {
    expect((await parse(line, 'json')).isJson).toBe(expected);
  });

  it.each([
    ['lock a --frobnicate -- ls -h', "unknown option '--frobnicate'"],
    ['member --frobnicate -- --help', "unknown option '--frobnicate'"],
    ['get --default --tls --frobnicate', "unknown option '--frobnicate'"],
    [
      'set a 1 -m --if-absent',
      '-m takes the flag --if-absent as its value, so that flag has no effect [ignored-condition]',
    ],
  ])('of %s', async (line, message) => {
    expect(await runCommand(line.split(' '))).toMatchObject({
      exit: 2,
      stdout: '',
      stderr: expect.stringContaining(`mokv: ${message}\n`),
    });
  });
});

it.each([
  'get --default -h localhost',
  'get --default -e http://a',
  'get --default --prefix --meta',
  'set a 1 --note=--prev',
])('a value is not a flag in %s', async (line) => {
  const { usageError, error, isHelp } = await parse(line);
  expect(usageError ?? error ?? isHelp).toBeUndefined();
});

it.each([
  ['set a @b', undefined],
  ['set -- a @b', ['a', '@b']],
  ['set -m -- a @b', undefined],
  ['set -m -- a -- @b', ['@b']],
  ['elect a -- b -- c', ['b', '--', 'c']],
])('the literal words of %s are %j', async (line, literals) => {
  expect((await parse(line)).literals).toEqual(literals);
});

it('keeps the flags before the command when a later value is --', async () => {
  const parsed = await parse('-j set -m -- k -- -v');
  expect(parsed).toMatchObject({ isJson: true, operands: ['k', '-v'] });
  expect(parsed.command?.opts().note).toBe('--');
});

it.each([
  ['lock l java -jar x.jar', false],
  ['run --prefix a/ make -j4', false],
  ['run --prefix a/ pytest -qj', false],
  ['get a -json', false],
  ['get a -qj', true],
  ['get a -jar -j', true],
])('%s asks for JSON errors: %s', async (line, expected) => {
  expect((await parse(line)).isJson).toBe(expected);
});

it.each(['-e h:1 member lst', 'member lst -q'])('%s blames the subcommand', async (line) => {
  expect((await parse(line)).usageError?.message).toBe('unknown command "member lst"');
});

it('emits no process warning for a flag before a command with many subcommands', async () => {
  using emitWarning = vi.spyOn(process, 'emitWarning');
  await parse('-q cert expiry');
  expect(emitWarning).not.toHaveBeenCalled();
});

it('does not let a last flag without a value consume the endpoints before the command', async () => {
  const parsed = await parse('-e prod:1 set k -m');
  expect(parsed.usageError?.message).toBe("option '-m, --note <text>' argument missing");
  expect((await parse('-o json set k v -m')).isJson).toBe(true);
  expect((await parse('-e prod:1 set k v --note=')).usageError).toBeUndefined();
});
