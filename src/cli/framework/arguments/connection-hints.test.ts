import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { commandContext, runCommand } from '../../../../test/support/cli/command-run.ts';
import { unreachableHint } from '../../../client/connection/connection-failure.ts';
import {
  type AddressOptions,
  resolveConnection,
} from '../../../client/contexts/resolve-connection.ts';
import { MokvError } from '../../../shared/errors.ts';
import { freePorts } from '../../../shared/net/listen.ts';
import { noClusterHint } from './connection-hints.ts';

let home: string;

beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'mokv-hints-'));
});

afterEach(() => rmSync(home, { recursive: true }));

async function hintFor(refused: string, flags: AddressOptions = {}): Promise<string | undefined> {
  const { environment } = commandContext([], { environment: { home } });
  const error = new MokvError('UNAVAILABLE', 'any wording', {
    metadata: { refused },
    hint: unreachableHint,
  });
  const connection = await resolveConnection(environment, flags);
  return noClusterHint(error, connection, environment)?.toString();
}

it('suggests starting a stopped local node, or using mokv dev', async () => {
  mkdirSync(join(home, '.mokv/data'), { recursive: true });
  expect(await hintFor('127.0.0.1:8400')).toBe("start your node with 'mokv serve'");
  mkdirSync(join(home, '.config/mokv'), { recursive: true });
  const dev = { pid: process.pid, endpoints: '127.0.0.1:9000', cacert: home, cert: 'c', key: 'k' };
  writeFileSync(join(home, '.config/mokv/dev.json'), JSON.stringify(dev), { mode: 0o600 });
  expect(await hintFor('127.0.0.1:8400')).toContain(
    `export MOKV_ENDPOINTS=127.0.0.1:9000 MOKV_CACERT=${home} MOKV_CERT=c MOKV_KEY=k`,
  );
  expect(await hintFor('n1:1', { endpoints: 'n1:1' })).toMatch(/--endpoints; .* at 127.0.0.1:9000/);
});

it('a member that is down is not mistaken for a missing cluster', async () => {
  expect(await hintFor('n2:8400')).toBeUndefined();
});

it('an endpoint without credentials is not reported as a missing cluster', async () => {
  const { exit, stderr } = await runCommand(['get', 'a', '-e', '127.0.0.1:1'], {
    environment: { home },
  });
  expect(exit).toBe(2);
  expect(stderr).toMatch(/^mokv: no credentials for 127.0.0.1:1.*\nhint: .*context import/);
});

it('hints name the program as the user ran it', async () => {
  const { stderr } = await runCommand(['get', 'a'], { environment: { home, program: 'bin/mokv' } });
  expect(stderr).toContain("'bin/mokv dev' (temporary) or 'bin/mokv serve'");
});

it('a usage error of a subcommand points to the help of that subcommand', async () => {
  const { stderr } = await runCommand(['context', 'import']);
  expect(stderr).toContain("hint: run 'mokv context import --help'");
});

it('repl -e blames its flag', async () => {
  const words = ['repl', '-e', '127.0.0.1:1', '--insecure', '-c', 'get a'];
  const { stderr } = await runCommand(words, { environment: { home } });
  expect(stderr).toContain(`connection refused\nhint: ${unreachableHint} in --endpoints\n`);
});

it.each([
  ['get a', 2],
  ['top --once --timeout 3s', 1],
])('%s reports where the unreachable endpoints were configured', async (line, count) => {
  const endpoints = (await freePorts(count)).map((port) => `127.0.0.1:${port}`).join();
  const words = [...line.split(' '), '-e', endpoints, '--insecure'];
  const { stderr } = await runCommand(words, { environment: { home } });
  expect(stderr).toContain(`hint: ${unreachableHint} in --endpoints\n`);
});
