import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { type CommandResult, runCommand } from '../../../../test/support/cli/command-run.ts';
import { FakeServer } from '../../../../test/support/server/fake-server.ts';
import { KvClient } from '../../../client/kv-client.ts';
import type { Environment } from '../environment.ts';

let home: string;
let server: FakeServer;

beforeAll(async () => {
  home = await mkdtemp(join(tmpdir(), 'mokv-insecure-'));
  await mkdir(join(home, '.config', 'mokv'), { recursive: true });
});

beforeEach(async () => {
  server = await new FakeServer().start();
  server.store.put('a', '1');
  await save('contexts: {}\n');
});

afterEach(() => server.stop());

afterAll(() => rm(home, { recursive: true }));

describe('a command without TLS', () => {
  it.each([
    ['by a flag', 'get a -e SERVER --insecure', {}],
    ['by a flag before the command', '--insecure -e SERVER get a', {}],
    ['by a variable', 'get a -e SERVER', { insecure: 'true' }],
    ['by a context', 'get a -c lab', {}],
    ['by a flag that overrides a variable', 'get a -e SERVER --insecure', { cert: 'c.pem' }],
    ['by the REPL', 'repl -e SERVER --insecure --commands get\ta', { cert: 'c.pem' }],
  ])('is enabled %s, and needs no certificates', async (_, line, environment) => {
    await save(`contexts:\n  lab: { endpoints: ['${server.endpoint}'], insecure: true }\n`);
    expect(await mokv(line, environment)).toMatchObject({ exit: 0, stderr: '' });
  });

  it.each([
    ['get a --insecure --cert c.pem', {}, 'flag --insecure and flag --cert'],
    ['get a --insecure --server-name kv', {}, 'flag --insecure and flag --server-name'],
    ['get a', { insecure: 'true', cacert: 'ca.pem' }, 'env MOKV_INSECURE and env MOKV_CACERT'],
  ])('is rejected: %s with %j', async (line, environment, both) => {
    expect(await mokv(line, environment)).toEqual({
      exit: 2,
      stdout: '',
      stderr: `mokv: ${both} are mutually exclusive\nhint: certificates require TLS; remove one of the two settings\n`,
    });
  });

  it.each(['cacert: ca.pem', 'cert: c.pem, key: k.pem', 'tokenFile: t', 'serverName: kv'])(
    'needs the flag if the context has %s',
    async (setting) => {
      await save(
        `current: prod\ncontexts:\n  prod: { endpoints: ['${server.endpoint}'], ${setting} }\n`,
      );
      const inherited = { insecure: 'true' };
      for (const line of ['get a', 'get a -e SERVER', 'repl --commands get\ta']) {
        expect(await mokv(line, inherited)).toMatchObject({
          exit: 2,
          stderr: expect.stringContaining('env MOKV_INSECURE would disable TLS for context prod'),
        });
        expect(await mokv(`${line} --insecure`, inherited)).toMatchObject({ exit: 0, stderr: '' });
      }
    },
  );

  it('is not enabled by an ambiguous variable', async () => {
    expect(await mokv('get a', { insecure: 'yes' })).toMatchObject({
      exit: 2,
      stderr: 'mokv: MOKV_INSECURE: expected true or false, got "yes"\n',
    });
  });
});

describe('TLS selection', () => {
  it.each<[string, Partial<Environment>, boolean, string]>([
    ['', {}, false, 'default'],
    ['--insecure', {}, true, 'flag --insecure'],
    ['', { insecure: 'true' }, true, 'env MOKV_INSECURE'],
    ['', { insecure: 'false' }, false, 'default'],
    ['--cert c.pem', { insecure: 'true' }, false, 'flag --cert'],
    ['--insecure', { cert: 'c.pem' }, true, 'flag --insecure'],
    ['-c lab', {}, true, 'context lab'],
    ['-c lab --cert c.pem', {}, false, 'flag --cert'],
    ['-c prod', { insecure: 'true' }, false, 'default'],
    ['', { insecure: 'true', context: 'prod' }, true, 'env MOKV_INSECURE'],
  ])(
    'with %s and %j resolves to insecure: %s, source: %s',
    async (flags, environment, insecure, source) => {
      await save("contexts:\n  lab: { insecure: true }\n  prod: { endpoints: ['h:1'] }\n");
      const line = `context show --resolved -j ${flags}`.trim();
      const shown = JSON.parse((await mokv(line, environment)).stdout);
      expect([shown.insecure?.value ?? false, shown.cert.source]).toEqual([insecure, source]);
    },
  );
});

describe('a context without TLS', () => {
  it('is added, shown and listed', async () => {
    expect((await mokv('context add lab -e h:1 --insecure')).exit).toBe(0);
    expect(JSON.parse((await mokv('context show lab -j')).stdout)).toMatchObject({
      insecure: true,
      cert: null,
    });
    expect((await mokv('context list')).stdout).toBe('lab*\th:1\tinsecure\t\n');
  });

  it('has no certificates', async () => {
    expect(await mokv('context add lab --insecure --key k.pem')).toMatchObject({
      exit: 2,
      stderr: expect.stringContaining('mokv: --insecure and --key are mutually exclusive\n'),
    });
    await save('contexts:\n  lab: { insecure: true, cacert: ca.pem }\n');
    expect(await mokv('get a -c lab')).toMatchObject({
      stderr: expect.stringContaining(
        'contexts.lab: insecure cannot be combined with cacert, cert, key or serverName',
      ),
    });
  });
});

describe("the REPL's connection flags", () => {
  const repl = (commands: string, flags = '-e SERVER --insecure') =>
    mokv(`repl ${flags} --commands ${commands.replaceAll(' ', '\t')}`, { endpoints: 'other:1' });

  it('are reported as flags, and override variables', async () => {
    const { stdout } = await repl('context show');
    expect(stdout).toMatch(new RegExp(`${server.endpoint}\\s+flag --endpoints`));
    expect(stdout).not.toContain('MOKV_');
  });

  it("are overridden by a command's flags, and dropped for its context", async () => {
    await save(`contexts:\n  lab: { endpoints: ['${server.endpoint}'], insecure: true }\n`);
    const flags = '-e 127.0.0.1:1 --insecure';
    for (const commands of ['get a -e SERVER', 'get a -c lab', '.context lab; get a'])
      expect(await repl(commands, flags), commands).toMatchObject({
        exit: 0,
        stdout: expect.stringMatching(/^1$/m),
      });
  });

  it('include the timeout, which also applies to exec', async () => {
    using txn = vi.spyOn(KvClient.prototype, 'txn');
    await repl('multi; get a; exec', '-e SERVER --insecure --timeout 1h');
    expect(txn.mock.calls[0]?.[1]).toMatchObject({ patienceMs: 3_600_000 });
  });
});

async function save(text: string): Promise<void> {
  await writeFile(join(home, '.config', 'mokv', 'config.yaml'), text, { mode: 0o600 });
}

function mokv(line: string, environment: Partial<Environment> = {}): Promise<CommandResult> {
  const words = line
    .replace('SERVER', server.endpoint)
    .split(' ')
    .map((word) => word.replace('\t', ' '));
  return runCommand(words, { environment: { home, ...environment } });
}
