import { spawnSync } from 'node:child_process';
import { mkdtemp, readFile, rename, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { connect } from '../../../src/client/connect.ts';
import { createAuthority } from '../../../src/pki/authority.ts';
import { builtInProfiles } from '../../../src/pki/profiles.ts';
import { type CommandRun, runCommand } from '../../support/cli/command-run.ts';
import { until } from '../../support/poll.ts';
import type { NodeProcess } from '../../support/processes/mokv-process.ts';
import {
  createThreeNodes,
  formCluster,
  untilReady,
} from '../../support/processes/node-clusters.ts';

// The tests run in order and reuse the users created by earlier tests.
let home: string;
let nodes: readonly [NodeProcess, NodeProcess, NodeProcess];
const secrets: string[] = [];
let earlierLogs = '';

beforeAll(async () => {
  home = await mkdtemp(join(tmpdir(), 'mokv-users-'));
  const [a, b, c] = await createThreeNodes(home);
  const on = (node: NodeProcess) =>
    node.with('--client-auth', 'certificate,token', '--audit-file', auditOf(node));
  nodes = [on(a), on(b), on(c)];
  await formCluster(home, nodes);
});

afterAll(async () => {
  await Promise.all(nodes.map((node) => node.end('SIGKILL')));
  await rm(home, { recursive: true });
});

const auditOf = ({ ports }: NodeProcess): string => join(home, `${ports.rpc}.audit`);
const ca = (): string => join(home, '.mokv', 'ca.pem');

function run(line: string, { environment, ...options }: CommandRun = {}) {
  const words = line.split(' ').map((word) => word.replace('~', home));
  return runCommand(words, {
    ...options,
    environment: { timeout: '20s', ...(environment ?? { home, endpoints: nodes[0].endpoint }) },
  });
}

async function must(line: string, options?: CommandRun): Promise<string> {
  const { exit, stdout, stderr } = await run(line, options);
  expect(exit, stderr).toBe(0);
  return stdout;
}

/** Uses a separate home directory without the cluster's certificates. */
const asBob = (): CommandRun => ({ environment: { home: join(home, 'bob') } });

async function newToken(user: string): Promise<string> {
  const line = await must(`token create ${user}`);
  expect(line).toMatch(/^mokv_\w+\n$/);
  secrets.push(line.trim().slice(-32));
  return line.trim();
}

async function follower(): Promise<string> {
  const { servers } = JSON.parse(await must('servers -j'));
  return servers.find(({ leader }: { leader: boolean }) => !leader).addr;
}

/** Resolves when a follower serves the watch. */
async function watching(options: CommandRun) {
  const address = await follower();
  let trace = { text: '' };
  const started: CommandRun['started'] = ({ stderr }) => {
    trace = stderr;
  };
  const ended = run(`watch config/prod/ -v -e ${address}`, { ...options, started });
  await until('the watch to begin', () => trace.text.includes(`${address}: OK`) || undefined);
  return { ended };
}

it('an access file grants access to the given prefixes only', async () => {
  await must('set config/prod/a 1');
  expect((await run('user add bob --out ~/missing/bob.mokv')).exit).toBe(2);
  await must('user add bob --read config/prod/ --write jobs/ --out ~/bob.mokv -j');
  expect((await stat(join(home, 'bob.mokv'))).mode & 0o777).toBe(0o600);
  expect((await run('user add eve --out ~/bob.mokv')).exit).toBe(4);
  expect(await must('user list')).toBe('bob\t1 certificate\tread config/prod/*, write jobs/*\n');
  await must('context import ~/bob.mokv', asBob());
  await must('context test', asBob());
  expect(await must('get config/prod/a', asBob())).toBe('1');
  const denied = await run('set motd x', asBob());
  expect(denied.exit).toBe(5);
  await must(/mokv (user grant .*)/.exec(denied.stderr)?.[1] ?? '');
  await must('set motd x', asBob());
  await must('user revoke bob --write motd -j');
  expect(await must('acl who-can write motd')).toBe('root\n');
  expect(await must('acl explain bob read config/prod/a')).toContain('(cluster)');
});

it('an access file in an environment variable works until its token is revoked', async () => {
  await must('role add readers --read config/ -j');
  const access = await must('user add ci --role readers --credential token --out -');
  const job = { environment: { access } };
  const { token_id } = JSON.parse(await must('acl whoami -j', job));
  const { ended } = await watching(job);
  await must(`token revoke ${token_id} -j`);
  expect(await ended).toMatchObject({ exit: 5, stderr: expect.stringContaining('revoked') });
});

it('the library keeps its watch when its token file is replaced', async () => {
  const [first, second] = [await newToken('bob'), await newToken('bob')];
  const tokenFile = join(home, 'token');
  await writeFile(tokenFile, `\uFEFF${first}\r\n`);
  await using client = await connect(await follower(), { ca: ca(), tokenFile });
  await Promise.all(['a', 'b', 'c'].map((name) => client.set(`jobs/${name}`, 'x')));
  expect(inspect(client, { depth: null, showHidden: true })).not.toContain(first);
  const keys = await client.text('config/prod/').follow();
  await writeFile(tokenFile, second);
  await must(`token revoke ${first}`);
  await client.get('config/prod/a');
  await must('set config/prod/b 2');
  await until('the change', () => keys.get('b'));
});

it('the library sends a token only to a verified server, and never with a certificate', async () => {
  const [token, target] = [await newToken('ci'), nodes[0].endpoint];
  const other = Buffer.from((await createAuthority(builtInProfiles.ca, new Date())).certificatePem);
  vi.stubEnv('NODE_TLS_REJECT_UNAUTHORIZED', '0');
  onTestFinished(() => void vi.unstubAllEnvs());
  for (const authority of [other, 'system']) {
    await using client = await connect(target, { ca: authority, token });
    await expect(client.access.whoAmI()).rejects.toThrow('cannot connect');
  }
  for (const wrong of [
    { token, tls: false },
    { token, ca: ca(), cert: 'c', key: 'k' },
    { token: undefined },
  ] as object[]) {
    await expect(connect(target, wrong)).rejects.toMatchObject({ code: 'USAGE' });
  }
});

it("--cacert system trusts Node's CAs, and OpenSSL's only on request", async () => {
  const MOKV_TOKEN = await newToken('ci');
  const launcher = join(import.meta.dirname, '../../../bin/mokv');
  const words = ['acl', 'whoami', '--cacert', 'system', '--timeout', '3s'];
  const endpoint = nodes[0].endpoint;
  const isTrusted = (variables: object): boolean => {
    const env = { PATH: process.env.PATH, HOME: join(home, 'none'), MOKV_TOKEN, ...variables };
    return spawnSync(launcher, [...words, '-e', endpoint], { env }).status === 0;
  };
  expect(isTrusted({ NODE_EXTRA_CA_CERTS: ca() })).toBe(true);
  expect(isTrusted({ SSL_CERT_FILE: ca() })).toBe(false);
  expect(isTrusted({ SSL_CERT_FILE: ca(), NODE_USE_SYSTEM_CA: '1' })).toBe(true);
  expect(isTrusted({ SSL_CERT_FILE: ca(), NODE_OPTIONS: '--use-openssl-ca' })).toBe(true);
});

it('a password is typed twice, or piped', async () => {
  secrets.push('correct horse');
  expect((await run('user passwd bob', { typed: 'one\rtwo\r' })).exit).toBe(2);
  expect((await run('user passwd bob', { stdin: '\n' })).exit).toBe(2);
  const typed = await run('user passwd bob', { typed: 'correct horse\rcorrect horse\r' });
  expect(typed).toEqual({
    exit: 0,
    stdout: 'OK\n',
    stderr: 'New password for bob: \nRetype password: \n',
  });
  expect(await must('user passwd ci -j', { stdin: 'correct horse\r\n' })).toContain(
    '"password":true',
  );
});

it('users and tokens survive a restart, and a node with tokens disabled is reported', async () => {
  const token = await newToken('ci');
  await must('token create ci --ttl never --out ~/ci.mokv -j');
  const before = await must('user list -j');
  await Promise.all(nodes.map((node) => node.end('SIGTERM')));
  earlierLogs = nodes[2].log;
  nodes = [nodes[0], nodes[1], nodes[2].with('--client-auth', 'certificate')];
  for (const node of nodes) node.spawn();
  await untilReady(nodes);
  expect(await must('user list -j')).toBe(before);
  const [on, , off] = nodes.map(({ endpoint }) => endpoint);
  // This home directory also contains root's certificate.
  const environment = { home, token };
  expect(await must(`get config/prod/a -e ${off},${on}`, { environment })).toBe('1');
  expect((await run(`acl whoami -e ${off}`, { environment })).stderr).toContain('token enable');
  expect(await must('token enable')).toContain('enabled, except on n3');
  await until(
    'the finding',
    async () => (await run('doctor')).stdout.includes('disabled on n3') || undefined,
  );
  await rename(join(home, '.mokv', 'ca-key.pem'), join(home, 'hidden'));
  expect((await run(`user add eve --out ~/eve.mokv -e ${off}`)).stderr).toContain(
    'n3 does not accept tokens, and its CA key',
  );
  expect(await must('user add eve --out ~/eve.mokv')).toContain('with token');
});

it('removing a user closes its watch, and no node has logged a secret', async () => {
  const { ended } = await watching(asBob());
  expect(await must('user remove bob')).toBe('OK removed bob\n');
  expect((await ended).exit).toBe(5);
  const audits = (await Promise.all(nodes.map((node) => readFile(auditOf(node), 'utf8')))).join();
  expect(audits).toContain('CreateToken');
  const written = audits + earlierLogs + nodes.map(({ log }) => log).join();
  expect(secrets.filter((secret) => written.includes(secret))).toEqual([]);
});
