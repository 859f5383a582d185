import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { type CommandRun, commandContext } from '../../../../test/support/cli/command-run.ts';
import type { AddressOptions } from '../../../client/contexts/resolve-connection.ts';
import { ClientPool } from '../client-pool.ts';
import { type OutputOptions, withOptions } from '../command-context.ts';
import { type ConfirmOptions, confirm, requireConfirmable } from './confirm.ts';
import { withClient } from './connection-options.ts';

let home: string;

beforeAll(async () => {
  home = await mkdtemp(join(tmpdir(), 'mokv-confirm-'));
  await mkdir(join(home, '.config', 'mokv'), { recursive: true });
  const text = 'contexts:\n  prod: { production: true }\n  dev: {}\n';
  await writeFile(join(home, '.config', 'mokv', 'config.yaml'), text, { mode: 0o600 });
});

afterAll(() => rm(home, { recursive: true }));

describe('on a production cluster', () => {
  const prompt =
    'Target: context prod\nDelete 2 keys?\nThis is a production cluster. Type prod to continue: ';

  it('accepts the context name', async () => {
    expect(await ask({ typed: 'prod\n' }, { context: 'prod' })).toEqual(['yes', prompt]);
  });

  it.each(['y\n', 'yes\n', 'dev\n', 'PROD\n', '\n'])('treats %j as no', async (typed) => {
    expect(await ask({ typed }, { context: 'prod' })).toEqual(['DECLINED', prompt]);
  });

  it('prompts in red when colors are enabled', async () => {
    const [answer, shown] = await ask({ typed: 'prod\n' }, { context: 'prod', color: 'always' });
    expect(answer).toBe('yes');
    expect(shown).toBe(
      'Target: context prod\nDelete 2 keys?\n\x1b[31mThis is a production cluster. Type prod to continue: \x1b[39m',
    );
  });

  it('does not prompt with -y', async () => {
    expect(await ask({ stdin: '' }, { context: 'prod', yes: true })).toEqual(['yes', '']);
  });
});

describe('elsewhere', () => {
  it.each([
    ['y\n', 'yes'],
    [' YES \n', 'yes'],
    ['no\n', 'DECLINED'],
    ['dev\n', 'DECLINED'],
  ])('%j is %s', async (typed, answer) => {
    expect(await ask({ typed }, { context: 'dev' })).toEqual([
      answer,
      'Target: context dev\nDelete 2 keys? [y/N] ',
    ]);
  });

  it('treats EOF as no', async () => {
    expect((await ask({ stdin: '' }, {}))[0]).toBe('DECLINED');
  });
});

// The home has no certificates, so the cluster's ID cannot be looked up.
it.each([
  [{ endpoints: 'a:1,b:2' }, 'a:1,b:2'],
  [{ context: 'dev', endpoints: 'a:1' }, 'a:1'],
  [{ context: 'prod', endpoints: 'a:1' }, 'context prod at a:1'],
])('names the target of %j as %s', async (options, target) => {
  expect((await ask({ stdin: '' }, options))[1]).toContain(`Target: ${target}\nDelete`);
});

it.each([
  [{ stdin: '' }, { input: true }, 'deleting requires confirmation, but stdin is not a terminal'],
  [{ typed: 'y\n' }, { input: false }, 'deleting requires confirmation, but --no-input is set'],
] as const)('fails early if it cannot prompt: %j %j', (run, options, message) => {
  expect(() =>
    requireConfirmable(
      withOptions(commandContext([], run), { yes: false, ...options }),
      'deleting',
    ),
  ).toThrow(message);
});

describe('if another terminal switches the context', () => {
  async function use(name: string) {
    const configHome = join(home, 'switched');
    const contexts = ['a', 'b'].map(
      (one, at) => `${one}: { endpoints: ['127.0.0.1:${at + 1}'], insecure: true }`,
    );
    await mkdir(join(configHome, 'mokv'), { recursive: true });
    await writeFile(
      join(configHome, 'mokv/config.yaml'),
      `current: ${name}\ncontexts: { ${contexts} }\n`,
      { mode: 0o600 },
    );
    return commandContext([], { environment: { home, configHome } });
  }

  it('during the question, a one-shot command stops', async () => {
    const context = await use('a');
    const stdin = new PassThrough();
    const answer = confirm(withOptions({ ...context, stdin }, { yes: false }), 'Delete 2 keys?');
    await expect.poll(() => context.stderr.text).toContain('Target: context a');
    await use('b');
    stdin.end('y\n');
    await expect(answer).rejects.toThrow('the target changed to context b');
  });

  it('before the question, a REPL names the context that it is still connected to', async () => {
    const clients = new ClientPool();
    onTestFinished(() => clients.close());
    const context = { ...(await use('a')), clients, stdin: new PassThrough().end('y\n') };
    const run = withOptions(context, { yes: false, timeout: 1000 });
    await withClient(run, async () => undefined);
    await use('b');
    await confirm(run, 'Delete 2 keys?');
    expect(context.stderr.text).toContain('Target: context a');
  });
});

async function ask(
  run: CommandRun,
  options: Partial<ConfirmOptions> & AddressOptions & OutputOptions,
): Promise<readonly [answer: unknown, shown: string]> {
  const context = commandContext([], { ...run, environment: { home } });
  const asking = withOptions(context, { yes: false, input: true, ...options });
  const answer = await confirm(asking, 'Delete 2 keys?').then(
    () => 'yes',
    ({ code }) => code,
  );
  return [answer, context.stderr.text];
}
