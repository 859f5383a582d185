import { chmod, mkdir, readFile, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import {
  type CommandResult,
  type CommandRun,
  runCommand,
} from '../../../../test/support/cli/command-run.ts';
import { createIdentities, FakeServer } from '../../../../test/support/server/fake-server.ts';
import { MokvError } from '../../../shared/errors.ts';
import type { Environment } from '../../framework/environment.ts';

let home: string;
let file: string;
let server: FakeServer;

beforeAll(async () => {
  home = await createIdentities();
  file = join(home, '.config', 'mokv', 'config.yaml');
});

beforeEach(async () => {
  server = await new FakeServer({ home }).start();
  server.store.put('a', '1');
});

afterEach(async () => {
  server.stop();
  await rm(join(home, '.config'), { recursive: true, force: true });
});

afterAll(() => rm(home, { recursive: true }));

describe('context add, use, rename and remove', () => {
  it('keep the file readable only by its owner', async () => {
    const ok = { exit: 0, stdout: 'OK\n', stderr: '' };
    expect(await mokv('context add dev -e 127.0.0.1:1')).toEqual(ok);
    expect(
      await mokv('context add prod -e 10.0.0.1:8400,n2:8400 --cert c.pem --production'),
    ).toEqual(ok);
    expect(await readFile(file, 'utf8')).toBe(
      [
        'contexts:',
        '  dev:',
        '    endpoints:',
        '      - 127.0.0.1:1',
        '  prod:',
        '    endpoints:',
        '      - 10.0.0.1:8400',
        '      - n2:8400',
        `    cert: ${join(process.cwd(), 'c.pem')}`,
        '    production: true',
        'current: dev',
        '',
      ].join('\n'),
    );
    expect((await stat(file)).mode & 0o777).toBe(0o600);
    expect(await mokv('context rename dev old')).toEqual(ok);
    expect(await mokv('context use prod')).toEqual(ok);
    expect((await mokv('context list')).stdout).toBe(
      `prod*\t10.0.0.1:8400,n2:8400\t${join(process.cwd(), 'c.pem')}\tproduction\nold\t127.0.0.1:1\t-\t\n`,
    );
    expect(await mokv('context remove prod')).toEqual(ok);
    expect(await readFile(file, 'utf8')).toBe(
      'contexts:\n  old:\n    endpoints:\n      - 127.0.0.1:1\n',
    );
  });

  it('preserve comments and a symlink to the file', async () => {
    const real = join(home, '.config', 'dotfile.yaml');
    await mkdir(join(home, '.config', 'mokv'), { recursive: true });
    await writeFile(real, '# mine\ncontexts:\n  dev: {} # the defaults\n', { mode: 0o600 });
    await symlink(real, file);
    await mokv('context use dev');
    expect(await readFile(real, 'utf8')).toBe(
      '# mine\ncontexts:\n  dev: {} # the defaults\ncurrent: dev\n',
    );
  });

  it.each([
    ['add dev', 4, 'context "dev" already exists'],
    ['add a/b', 2, 'invalid context name "a/b": must be 1 to 63 letters, digits, dots, - or _'],
    ['set none --production', 3, 'context "none" not found'],
    ['set dev', 2, 'nothing to change'],
    ['set dev --cert=', 2, '--cert is empty'],
    ['use none', 3, 'context "none" not found'],
    ['remove none', 3, 'context "none" not found'],
    ['rename none x', 3, 'context "none" not found'],
    [
      'rename dev a/b',
      2,
      'invalid context name "a/b": must be 1 to 63 letters, digits, dots, - or _',
    ],
    ['rename dev other', 4, 'context "other" already exists'],
    ['frobnicate', 2, 'unknown command "context frobnicate"'],
  ])('%s changes nothing', async (words, exit, message) => {
    const text = 'contexts:\n  dev: {}\n  other: {}\n';
    await save(text);
    const result = await mokv(`context ${words}`);
    expect({ exit: result.exit, line: result.stderr.split('\n')[0] }).toEqual({
      exit,
      line: `mokv: ${message}`,
    });
    expect(await readFile(file, 'utf8')).toBe(text);
  });
});

describe('context set', () => {
  const cluster = '0123456789abcdef';
  const tls = { endpoints: ['a:1'], cacert: '/ca', cert: '/c', key: '/k', cluster };
  const token = { cacert: 'system', cert: '/bob.token' };

  it.each<[string, object, object]>([
    ['--production', tls, { ...tls, production: true }],
    ['--no-production', { ...tls, production: true }, tls],
    [
      '-e b:1,c:1',
      { ...tls, production: true },
      { ...tls, production: true, endpoints: ['b:1', 'c:1'] },
    ],
    ['--cert /new', tls, { ...tls, cert: '/new' }],
    ['--no-pin --no-server-name', { ...tls, serverName: 'kv' }, { ...tls, cluster: undefined }],
    ['--token-file /t', tls, { ...tls, cert: undefined, key: undefined, tokenFile: '/t' }],
    ['--cert /c --key /k', token, { cert: '/c', key: '/k' }],
    ['--cacert system', { ...token, cacert: '/ca' }, token],
    ['--insecure', { cacert: '/ca', serverName: 'kv' }, { insecure: true }],
    ['--cacert /ca', { insecure: true }, { cacert: '/ca' }],
    ['--no-insecure', { insecure: true }, {}],
  ])('%s changes only that', async (flags, before, after) => {
    await save(`# mine\ncontexts:\n  dev: ${JSON.stringify(before)}\n`);
    expect(await mokv(`context set dev ${flags}`)).toEqual({ exit: 0, stdout: 'OK\n', stderr: '' });
    const text = await readFile(file, 'utf8');
    expect(parse(text)).toEqual({ contexts: { dev: after } });
    expect(text).toContain('# mine');
  });

  it.each<[string, object, string]>([
    ['add dev --production --force', tls, 'endpoints and credentials'],
    ['add dev --production --force', { endpoints: ['a:1'] }, 'endpoints'],
    ['add dev -e b:1 --cert /new --force', tls, 'credentials'],
    ['add dev --force', token, 'credentials'],
    ['set dev --insecure', tls, 'credentials'],
    ['set dev --cert /c', token, 'credentials'],
  ])('is suggested instead of %s on %j', async (line, before, lost) => {
    const text = JSON.stringify({ contexts: { dev: before } });
    await save(text);
    const { exit, stderr } = await mokv(`context ${line}`);
    expect(stderr).toMatch(new RegExp(`would lose its ${lost}\nhint: 'mokv context set dev'`));
    expect([exit, await readFile(file, 'utf8')]).toEqual([2, text]);
  });

  it('is not needed to replace a whole context', async () => {
    await save(JSON.stringify({ contexts: { dev: tls } }));
    expect((await mokv('context add dev')).stderr).toContain('context set dev');
    expect((await mokv('context add dev -e b:1 --token-file /t --force')).exit).toBe(0);
    const { contexts } = parse(await readFile(file, 'utf8'));
    expect(contexts.dev).toEqual({ endpoints: ['b:1'], tokenFile: '/t' });
  });
});

describe('the contexts file', () => {
  it.each([
    [
      'contexts: [',
      'Flow sequence in block collection must be sufficiently indented and end with a ]',
    ],
    ['contexts: 1', 'contexts must be a mapping of names to contexts, got 1'],
    ['contexts: {a: {endpoint: x}}', 'contexts.a: unknown field "endpoint" in a context'],
    ['[]', 'the file must be an object, got an array'],
    ['contexts: {a: }', 'contexts.a: a context must be an object, got null'],
    ['contexts: {__proto__: {}}', 'contexts.__proto__: the name must be 1 to 63 letters'],
    ['contexts: {a: {endpoints: []}}', 'contexts.a: endpoints must be a list of at least one'],
    ['contexts: {a: {cert: ""}}', 'contexts.a: cert must be a non-empty string'],
    ['contexts: {a: {insecure: no}}', 'contexts.a: insecure must be true or false'],
    ['contexts: {a: {cluster: x}}', 'contexts.a: cluster must be a cluster ID'],
    [
      'contexts: {a: {endpoints: ["x:y"]}}',
      'contexts.a: endpoint 1 is not an address of the form host:port',
    ],
    ['current: a', 'current context "a" is not defined'],
  ])('is named in the error if invalid: %s', async (text, what) => {
    await save(text);
    const { exit, stderr } = await mokv('get a');
    expect({ exit, stderr: stderr.split('\n')[0] }).toEqual({
      exit: 2,
      stderr: expect.stringContaining(`mokv: ${file}: ${what}`),
    });
  });

  it('is rejected if other users can read it', async () => {
    await save('contexts: {}');
    await chmod(file, 0o644);
    expect(await mokv('get a')).toEqual({
      exit: 2,
      stdout: '',
      stderr: `mokv: ${file} is accessible by other users (mode 0644)\nhint: chmod 600 ${file}; if its file system has no permissions, pass --allow-readable-files\n`,
    });
  });
});

describe('the resolved connection', () => {
  beforeEach(() =>
    save(
      `current: dev\ncontexts:\n  dev: { endpoints: ['${server.endpoint}'] }\n  dead: { endpoints: ['127.0.0.1:1'], cert: ~/c.pem, key: k.pem }\n`,
    ),
  );

  it.each<[string, Partial<Environment>, string]>([
    ['', {}, 'dev'],
    ['-c dead', {}, 'dead'],
    ['', { context: 'dead' }, 'dead'],
    ['-c dev', { context: 'dead' }, 'dev'],
    ['-c dev', { endpoints: '127.0.0.1:1' }, 'dev'],
    ['', { endpoints: '127.0.0.1:1' }, 'dead'],
    ['-c dead -e SERVER', {}, 'dev'],
    ['-c dead', { endpoints: 'SERVER' }, 'dead'],
  ])('%s with %j is %s', async (flags, environment, expected) => {
    const { endpoints } = environment;
    const own =
      endpoints === 'SERVER' ? { ...environment, endpoints: server.endpoint } : environment;
    const line = `${flags} context show --resolved -j`.trim().replace('SERVER', server.endpoint);
    const resolved = JSON.parse((await mokv(line, { environment: own })).stdout);
    expect(resolved.endpoints.value).toEqual([
      expected === 'dev' ? server.endpoint : '127.0.0.1:1',
    ]);
  });

  it('is shown with the source of each setting', async () => {
    const environment = { serverName: 'kv', timeout: '2s' };
    const line = 'context show --resolved -c dead --key other.pem';
    expect((await mokv(line, { environment })).stdout).toBe(
      [
        'context\tdead\tflag --context',
        'production\tfalse\tcontext dead',
        'endpoints\t127.0.0.1:1\tcontext dead',
        `cacert\t${join(home, '.mokv', 'ca.pem')}\tdefault`,
        `cert\t${join(home, 'c.pem')}\tcontext dead`,
        'key\tother.pem\tflag --key',
        'server_name\tkv\tenv MOKV_SERVER_NAME',
        'timeout_ms\t2000\tenv MOKV_TIMEOUT',
        '',
      ].join('\n'),
    );
  });

  it.each<[string, Partial<Environment>, boolean]>([
    ['', {}, true],
    ['', { endpoints: 'h:1' }, true],
    ['', { endpoints: 'h:1', cacert: 'a', cert: 'b', key: 'c' }, false],
    ['-c prod', { endpoints: 'h:1', cacert: 'a', cert: 'b', key: 'c' }, true],
    ['-c dev', {}, false],
  ])('%s with %j is production: %s', async (flags, environment, production) => {
    await save(
      "current: prod\ncontexts:\n  prod: { endpoints: ['h:1'], production: true }\n  dev: {}\n",
    );
    const line = `${flags} context show --resolved -j`.trim();
    const { stdout } = await mokv(line, { environment });
    expect(JSON.parse(stdout).production.value).toBe(production);
  });

  it('is what get and context test use', async () => {
    server.status = { nodeId: 'n1', role: 'leader', leaderId: 'n1', version: '1.0.0' };
    expect(await mokv('get a')).toEqual({ exit: 0, stdout: '1', stderr: '' });
    expect((await mokv('context test')).stdout).toBe('OK n1 answers, n1 leads\n');
    expect(JSON.parse((await mokv('context test dev -j')).stdout)).toEqual({
      context: 'dev',
      production: false,
      node: 'n1',
      leader: 'n1',
      version: '1.0.0',
      cluster: null,
    });
    expect((await mokv('context test none')).exit).toBe(3);
  });

  it('is pinned to one cluster after context test --pin', async () => {
    const [own, other] = ['0123456789abcdef', 'fedcba9876543210'] as const;
    server.status = { nodeId: 'n1', leaderId: 'n1', clusterId: own };
    expect((await mokv('context test --pin')).stdout).toBe(
      `OK n1 answers, n1 leads; dev stays with cluster ${own}\n`,
    );
    expect(JSON.parse((await mokv('context show dev -j')).stdout)).toMatchObject({
      cluster: own,
    });
    const message = `n1 belongs to cluster ${other}, but the client expects cluster ${own}`;
    const metadata = { reason: 'other-cluster' } as const;
    server.behavior = () => new MokvError('UNAVAILABLE', message, { hint: 'start', metadata });
    expect(await mokv('get a')).toEqual({
      exit: 6,
      stdout: '',
      stderr: `mokv: ${message}\nhint: fix the context's endpoints, or pin it to this cluster: mokv context test dev --pin\n`,
    });
    expect((await mokv(`get a -e ${server.endpoint}`)).stderr).toContain('hint: start');
  });

  it('cannot be pinned to a cluster without an ID', async () => {
    expect(await mokv('context test --pin')).toMatchObject({
      exit: 4,
      stderr: expect.stringContaining('cannot pin the context: the cluster has no ID yet'),
    });
  });

  it('is shown by name', async () => {
    expect(JSON.parse((await mokv('context show dead -j')).stdout)).toEqual({
      name: 'dead',
      current: false,
      endpoints: ['127.0.0.1:1'],
      cacert: null,
      cert: join(home, 'c.pem'),
      key: join(home, '.config', 'mokv', 'k.pem'),
      server_name: null,
      insecure: false,
      cluster: null,
      production: false,
    });
    expect((await mokv('context list -o name')).stdout).toBe('dev\ndead\n');
    expect(JSON.parse((await mokv('context list -j')).stdout).contexts).toHaveLength(2);
  });
});

describe('a contexts file with aliases', () => {
  const start = 'contexts:\n  dev: &base\n    endpoints: [ a:1 ]\n';
  const dev = { endpoints: ['a:1'] };
  const changed = { ...dev, production: true };

  it('may have many', async () => {
    await save(start + Array.from({ length: 120 }, (_, at) => `  c${at}: *base\n`).join(''));
    expect(JSON.parse((await mokv('context list -j')).stdout).contexts).toHaveLength(121);
  });

  it.each([
    [`${start}  qa: *bsae`, 'undefined alias at line 4, column 7'],
    ['%YAML 1.1\n---\ncontexts:\n  dev: &a { <<: *a }', 'contexts.dev: '],
  ])('is rejected by name: %j', async (text, message) => {
    await save(text);
    const { stderr } = await mokv('context list');
    expect(stderr).toContain(message);
    expect(stderr).not.toContain('internal error');
  });

  it.each([
    ['set qa --production', { dev, qa: changed }],
    ['set dev --production', { dev: changed, qa: dev }],
    ['remove dev', { qa: dev }],
    ['rename dev old', { old: dev, qa: dev }],
  ])('changes only one context for %j', async (line, contexts) => {
    await save(`${start}  qa: *base\n`);
    expect(await mokv(`context ${line}`)).toMatchObject({ exit: 0 });
    expect(parse(await readFile(file, 'utf8'))).toEqual({ contexts });
  });

  it('keeps those that a change does not affect', async () => {
    await save(`${start}  qa: *base # same\n`);
    await mokv('context use qa');
    expect(await readFile(file, 'utf8')).toBe(`${start}  qa: *base # same\ncurrent: qa\n`);
  });
});

async function save(text: string): Promise<void> {
  await mkdir(join(home, '.config', 'mokv'), { recursive: true });
  await writeFile(file, text, { mode: 0o600 });
}

function mokv(line: string, options: CommandRun = {}): Promise<CommandResult> {
  return runCommand(line.split(' '), {
    ...options,
    environment: { home, ...options.environment },
  });
}
