import { rm } from 'node:fs/promises';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type CommandRun, runCommand } from '../../../test/support/cli/command-run.ts';
import { createIdentities, FakeServer } from '../../../test/support/server/fake-server.ts';
import { stallProofClockForFile } from '../../../test/support/stall-proof-clock.ts';

stallProofClockForFile();

let home: string;
let server: FakeServer;

beforeAll(async () => {
  home = await createIdentities();
  server = await new FakeServer({ home }).start();
  server.store.put('a', '1');
});

afterAll(async () => {
  server.stop();
  await rm(home, { recursive: true });
});

const json = '{"key":"a","value":"1","rev":1}\n';

it.each<[string, CommandRun['environment'], string]>([
  ['get a', { output: 'json' }, json],
  ['get a -o raw', { output: 'json' }, '1'],
  ['get a --raw', { output: 'json' }, '1'],
  ['get a --hex', { output: 'json' }, '31\n'],
  ['get a -j', { output: 'plain' }, json],
  ['get a', { output: 'table' }, '1'],
  ['get a', { output: 'simple' }, '1'],
  ['get a -w json', {}, json],
  ['get a --write-out=simple', {}, '1'],
  ['get a -o simple', { output: 'json' }, '1'],
  ['-w json get a', {}, json],
])('%s with %j', async (line, environment, stdout) => {
  expect(await mokv(line, environment)).toEqual({ exit: 0, stdout, stderr: '' });
});

it.each<[string, CommandRun['environment'], string]>([
  ['get a', { output: 'xml' }, 'invalid MOKV_OUTPUT "xml"'],
  ['get a', { timeout: 'soon' }, 'invalid MOKV_TIMEOUT "soon"'],
  ['get a -w fields', {}, "option '-w, --write-out <format>' argument 'fields' is invalid."],
  ['get a -w json -o json', {}, "option '-w, --write-out <format>' cannot be used with option"],
])('%s with %j is rejected', async (line, environment, message) => {
  const { exit, stdout, stderr } = await mokv(line, environment);
  expect({ exit, stdout }).toEqual({ exit: 2, stdout: '' });
  expect(stderr).toContain(message.replaceAll('"', stderr.startsWith('{') ? '\\"' : '"'));
});

it('--timeout overrides MOKV_TIMEOUT', async () => {
  server.behavior = () => 'hang';
  const { exit, stderr } = await mokv('get a --timeout 200ms', { timeout: '24h' });
  // On a busy machine, the timeout can expire during the handshake.
  expect({ exit, stderr }).toEqual({
    exit: 6,
    stderr: expect.stringMatching(/(no response before the deadline|timed out)\n/),
  });
  expect((await mokv('get a', { timeout: '200ms' })).exit).toBe(6);
});

function mokv(line: string, environment: CommandRun['environment']) {
  return runCommand(line.split(' '), {
    environment: { home, endpoints: server.endpoint, ...environment },
  });
}
