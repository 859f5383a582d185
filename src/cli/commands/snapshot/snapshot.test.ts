import { execFileSync } from 'node:child_process';
import { mkdtemp, readdir, readFile, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from 'vitest';
import {
  afterTarget,
  type CommandResult,
  type CommandRun,
  runCommand,
} from '../../../../test/support/cli/command-run.ts';
import { snapshotParts } from '../../../../test/support/cli/snapshot-parts.ts';
import { createIdentities, FakeServer } from '../../../../test/support/server/fake-server.ts';

let home: string;
let dir: string;
let server: FakeServer;

beforeAll(async () => {
  home = await createIdentities();
});

beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'mokv-backup-'));
  server = await new FakeServer({ home }).start();
  server.snapshot = snapshotParts({ a: '1', b: '2' });
  server.status = { nodeId: 'n1', role: 'leader', leaderId: 'n1', keys: 5, revision: 40 };
  server.answers.restoreSnapshot = () => ({
    revision: 41,
    keys: 2,
    keysBefore: 5,
    keepsVersions: true,
  });
});

afterEach(async () => {
  server.stop();
  await rm(dir, { recursive: true });
});

afterAll(() => rm(home, { recursive: true }));

const date = '2023-11-14T22:13:20.000Z';

it('saves a file that verify and inspect understand without a server', async () => {
  const file = join(dir, 'x');
  const { exit, stdout, stderr } = await mokv(`snapshot save ${file}`);
  expect({ exit, stderr }).toEqual({ exit: 0, stderr: '' });
  expect(stdout).toMatch(/^saved 2 keys of revision 7 from n1 to .*x, \d+ B\n$/);
  server.stop();
  expect(await mokv(`snapshot verify ${file}`)).toEqual({
    exit: 0,
    stdout: `OK: ${file} has 2 keys of revision 7, taken from n1 on ${date}\n`,
    stderr: '',
  });
  const { time_ms, ...facts } = JSON.parse((await mokv(`snapshot inspect ${file} -j`)).stdout);
  expect(facts).toEqual({
    index: 9,
    term: 2,
    rev: 7,
    keys: 2,
    node: 'n1',
    version: '1.2.3',
    key_bytes: 2,
    value_bytes: 2,
    expiring_keys: 0,
    file_bytes: expect.any(Number),
  });
  expect((await mokv(`snapshot inspect ${file}`)).stdout).toContain(`taken:    ${date}\n`);
  expect(await readdir(dir)).toEqual(['x']);
});

it('overwrites a file only with --force', async () => {
  const file = join(dir, 'x');
  await writeFile(file, 'dear');
  expect(await mokv(`snapshot save ${file}`)).toMatchObject({ exit: 4 });
  expect(await readFile(file, 'utf8')).toBe('dear');
  expect(await mokv(`snapshot save ${file} --force -q`)).toEqual({
    exit: 0,
    stdout: '',
    stderr: '',
  });
  expect((await readFile(file, 'utf8')).startsWith('mokv snapshot 1\n')).toBe(true);
});

it('saves under a long name', async () => {
  const file = join(dir, 'x'.repeat(250));
  expect(await mokv(`snapshot save ${file}`)).toMatchObject({ exit: 0 });
  expect(await mokv(`snapshot verify ${file}`)).toMatchObject({ exit: 0 });
});

it('replaces a dangling link as earlier releases do, but warns', async () => {
  const link = join(dir, 'link');
  await symlink(join(dir, 'unmounted', 'x'), link);
  expect(await mokv(`snapshot save ${link}`)).toMatchObject({
    exit: 0,
    stderr: expect.stringMatching(/was a link to .*unmounted/),
  });
  expect(await mokv(`snapshot verify ${link}`)).toMatchObject({ exit: 0 });
});

it('supports pipes, but does not write to a terminal', async () => {
  const saved = await mokv('snapshot save -');
  const stdin = Buffer.from(saved.stdout, 'latin1');
  expect(await mokv('snapshot verify -', { stdin })).toMatchObject({ exit: 0 });
  expect(await mokv('snapshot restore - -y', { stdin })).toMatchObject({ exit: 0 });
  expect(await mokv('snapshot save -', { isTerminal: true })).toMatchObject({ exit: 2 });
  expect(await mokv('snapshot verify -', { stdin: 'terminal' })).toMatchObject({ exit: 2 });
});

it('detects a flipped byte and restores nothing', async () => {
  const file = join(dir, 'x');
  await mokv(`snapshot save ${file}`);
  const bytes = await readFile(file);
  bytes[bytes.length - 40] = (bytes.at(-40) ?? 0) ^ 1;
  await writeFile(file, bytes);
  for (const words of ['verify', 'inspect', 'restore -y', 'restore --dry-run']) {
    const { exit, stdout, stderr } = await mokv(`snapshot ${words} ${file}`);
    expect({ exit, stdout }).toEqual({ exit: 8, stdout: '' });
    expect(stderr).toContain(`mokv: ${file} is corrupt: `);
  }
  await writeFile(file, 'something else');
  expect(await mokv(`snapshot verify ${file}`)).toMatchObject({ exit: 2 });
  expect(await mokv(`snapshot verify ${join(dir, 'none')}`)).toMatchObject({ exit: 2 });
  expect(server.calls).not.toContain('restoreSnapshot');
});

it('explains a truncated or compressed backup on stdin', async () => {
  const file = join(dir, 'x');
  await mokv(`snapshot save ${file}`);
  const bytes = await readFile(file);
  const truncated = await mokv('snapshot verify -', { stdin: bytes.subarray(0, -10) });
  expect(truncated.exit).toBe(8);
  expect(truncated.stderr).toMatch(/^mokv: stdin is corrupt: .*\nhint: .*truncated/);
  const compressed = await mokv('snapshot verify -', { stdin: gzipSync(bytes) });
  expect(compressed.exit).toBe(2);
  expect(compressed.stderr).toMatch(/^mokv: stdin is compressed with gzip\nhint: .*gunzip -c/);
  const encrypted = await mokv('snapshot verify -', { stdin: 'age-encryption.org/v1\n' });
  expect(encrypted.stderr).toMatch(/^mokv: stdin is encrypted with age\nhint: .*age -d/);
});

it('restores after confirming the number of keys to replace', async () => {
  const file = join(dir, 'x');
  await mokv(`snapshot save ${file}`);
  expect(await mokv(`snapshot restore ${file}`)).toMatchObject({ exit: 2 });
  const question = `Replace all 5 keys at revision 40 with 2 keys of revision 7, taken from n1 on ${date}? [y/N] `;
  const declined = await mokv(`snapshot restore ${file}`, { typed: 'n\n' });
  expect(declined).toEqual({
    exit: 9,
    stdout: '',
    stderr: afterTarget(`${question}mokv: nothing was changed\n`),
  });
  expect(server.calls).not.toContain('restoreSnapshot');
  expect(await mokv(`snapshot restore ${file}`, { typed: 'y\n' })).toEqual({
    exit: 0,
    stdout: 'OK rev 41: 2 keys in place of 5\n',
    stderr: afterTarget(question),
  });
  expect(server.changes).toMatchObject([['restoreSnapshot', { dryRun: false }]]);
});

it('restore --dry-run validates on the server', async () => {
  const file = join(dir, 'x');
  await mokv(`snapshot save ${file}`);
  expect((await mokv(`snapshot restore ${file} --dry-run`)).stdout).toBe(
    'would replace 5 keys by 2 keys of revision 7\n',
  );
  expect((await mokv(`snapshot restore ${file} --dry-run -j`)).stdout).toBe(
    '{"rev":41,"keys":2,"keys_before":5,"dry_run":true}\n',
  );
  expect(server.changes).toMatchObject([
    ['restoreSnapshot', { dryRun: true }],
    ['restoreSnapshot', { dryRun: true }],
  ]);
});

it("reports whether the backup's users are restored", async () => {
  const file = join(dir, 'x');
  await mokv(`snapshot save ${file}`);
  expect(await mokv(`snapshot restore ${file} -y --with-users`)).toMatchObject({
    exit: 2,
    stderr: expect.stringContaining('has no users or roles'),
  });
  server.snapshot = snapshotParts(
    { a: '1' },
    { subjects: [{ name: 'ann' }, { name: 'bob' }, { name: 'ops', isRole: true }] },
  );
  await mokv(`snapshot save ${file} --force`);
  expect((await mokv(`snapshot inspect ${file}`)).stdout).toContain('2 users and 1 role');
  expect((await mokv(`snapshot restore ${file} -y`)).stderr).toContain('pass --with-users');
  for (const flags of ['--with-users', '--with-users --dry-run']) {
    const { stderr } = await mokv(`snapshot restore ${file} ${flags}`, { typed: 'n\n' });
    expect(stderr).toContain('removed users and permissions come back');
    expect(stderr).toContain('revoked since the backup');
  }
  expect(await mokv(`snapshot restore ${file} -y --with-revoked`)).toMatchObject({ exit: 2 });
});

it.each([
  ['-j', undefined],
  ['--with-users', 1],
])('data restore %s leaves users: %s', async (flag, users) => {
  const [file, place] = [join(dir, 'x'), `--data-dir ${join(dir, 'data')} --node-name n1`];
  server.snapshot = snapshotParts({}, { subjects: [{ name: 'ann' }] });
  await mokv(`snapshot save ${file}`);
  const { stderr } = await mokv(`data restore ${file} ${place} ${flag}`);
  expect(stderr).toContain('revoked since the backup');
  await mokv(`data save ${file}2 ${place}`);
  expect(JSON.parse((await mokv(`snapshot inspect ${file}2 -j`)).stdout).users).toBe(users);
});

it('restarts a save to a file after losing the server, but not a save to stdout', async () => {
  server.streamMessagesMax = 2;
  server.behavior = () => {
    if (server.calls.filter((call) => call === 'saveSnapshot').length === 3) {
      server.snapshot = snapshotParts({ later: '1' });
      server.streamMessagesMax = Number.POSITIVE_INFINITY;
    }
    return 'respond';
  };
  expect(await mokv('snapshot save -')).toMatchObject({
    exit: 6,
    stderr: expect.stringContaining('the snapshot is incomplete'),
  });
  const file = join(dir, 'x');
  expect((await mokv(`snapshot save ${file}`)).stdout).toContain('saved 1 key of');
  expect((await mokv(`snapshot verify ${file}`)).stdout).toContain('has 1 key of');
  expect(await readdir(dir)).toEqual(['x']);
});

it('leaves no file if the server aborts', async () => {
  server.snapshot = server.snapshot.slice(0, -1);
  const { exit, stderr } = await mokv(`snapshot save ${join(dir, 'x')}`);
  expect({ exit, stderr }).toEqual({
    exit: 1,
    stderr:
      'mokv: snapshot download failed: unexpected end of data\nhint: nothing was saved; try again\n',
  });
  expect(await readdir(dir)).toEqual([]);
});

it.each(['', ' --force'])('saves%s to a pipe, and restores from one', async (force) => {
  const pipe = join(dir, 'pipe');
  execFileSync('mkfifo', [pipe]);
  const [saved, bytes] = await Promise.all([mokv(`snapshot save ${pipe}${force}`), readFile(pipe)]);
  expect(saved.stdout).toContain(`to ${pipe}, ${bytes.length} B`);
  const [restored] = await Promise.all([
    mokv(`snapshot restore ${pipe} -y`),
    writeFile(pipe, bytes),
  ]);
  expect(restored).toMatchObject({ exit: 0, stderr: '' });
  const [truncated] = await Promise.all([
    mokv(`snapshot verify ${pipe}`),
    writeFile(pipe, bytes.subarray(0, -1)),
  ]);
  expect(truncated.stderr).toContain(`${pipe} is corrupt`);
  expect((await stat(pipe)).isFIFO()).toBe(true);
});

function mokv(line: string, options: CommandRun = {}): Promise<CommandResult> {
  const environment = { home, endpoints: server.endpoint };
  return runCommand(line.split(' '), { environment, ...options });
}
