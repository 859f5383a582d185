import { execFileSync } from 'node:child_process';
import { mkdtemp, open, readFile, readlink, rm, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { readStorage } from '../../../src/node/storage/read-storage.ts';
import { canMount } from '../../support/prerequisites.ts';
import {
  CommandProcess,
  type CommandResult,
  mokv,
  NodeProcess,
} from '../../support/processes/mokv-process.ts';

const hasMounts = canMount();
let home: string;
let node: NodeProcess;

beforeAll(async () => {
  home = await mkdtemp(join(tmpdir(), 'mokv-special-'));
  node = await NodeProcess.create(home, ['--node-name', 'n1', '--data-dir', join(home, 'data')]);
  await node.start();
  execFileSync('mkdir', ['mount'], { cwd: home });
});

afterAll(async () => {
  await node.end('SIGKILL');
  await rm(home, { recursive: true });
});

/** Runs a bash script in which `mokv` is the built program. */
function shell(script: string, prefix: readonly string[] = []): Promise<CommandResult> {
  const text = `node=$0 program=$1; mokv() { "$node" "$program" "$@"; }; ${script}`;
  const env = { HOME: home, MOKV_ENDPOINTS: node.endpoint };
  return mokv([], { env, cwd: home, prefix: [...prefix, 'bash', '-ec', text] });
}

const ownMounts = ['unshare', '-rm'];
const readOnly = 'mount --bind data mount; mount -o remount,bind,ro mount';

it('writes to stdout through a link, even if stdout is a regular file', async () => {
  await symlink('/dev/fd/1', join(home, 'stdout'));
  const result = await shell(
    'mokv snapshot save stdout --force > backup; mokv snapshot restore <(cat backup) --yes',
  );
  expect(result).toMatchObject({ code: 0, stdout: expect.stringMatching(/^OK rev/) });
  expect(await readlink(join(home, 'stdout'))).toBe('/dev/fd/1');
});

it('issues an access file into a pipe, with a CA from a pipe', async () => {
  const add = 'mokv user add piped --read a/ --cacert <(cat .mokv/ca.pem) --out /dev/fd/3';
  const { stdout, stderr } = await shell(`${add} 3>&1 >/dev/null | mokv cert inspect /dev/fd/0`);
  expect(stdout, stderr).toContain('piped');
});

it('saves to no descriptor that it was not given', async () => {
  const { stdout, stderr } = await shell(
    'for fd in 4 5 6 7 8 9; do mokv snapshot save /dev/fd/$fd || echo failed; done',
  );
  expect(stdout).toBe('failed\n'.repeat(6));
  expect(stderr).toContain('no file or pipe was passed as that descriptor');
});

it('names TMPDIR if an editor has nowhere to work', async () => {
  const { stderr } = await shell('TMPDIR=missing EDITOR=true mokv edit key');
  expect(stderr).toContain('hint: set TMPDIR');
});

it('exits on a signal while it waits for a pipe', async () => {
  const pipe = join(home, 'pipe');
  execFileSync('mkfifo', [pipe]);
  const command = new CommandProcess(['snapshot', 'verify', pipe], { HOME: home });
  await using _silentWriter = await open(pipe, 'w');
  expect((await command.end('SIGTERM')).code).toBe(143);
});

describe.runIf(hasMounts)('on other file systems', () => {
  it('creates no user if the disk has no space for the access file', async () => {
    const fill = 'mount -t tmpfs -o size=4k none mount; echo > mount/other';
    const { stdout, stderr } = await shell(
      `${fill}; mokv user add late --read a/ --out mount/late.mokv || mokv user list`,
      ownMounts,
    );
    expect(stderr).toContain('no space left');
    expect(stdout).not.toContain('late');
  });

  it('writes an access file to a disk that has just enough space', async () => {
    const add = 'mokv user add tight --read a/ --out mount/tight.mokv';
    const result = await shell(`mount -t tmpfs -o size=4k none mount; ${add}`, ownMounts);
    expect(result.code, result.stderr).toBe(0);
  });

  it('explains that a mounted file cannot be replaced', async () => {
    const { stderr } = await shell(
      'echo old | tee host > file; mount --bind host file; mokv snapshot save file --force',
      ownMounts,
    );
    expect(stderr).toContain('cannot replace file: it is a mount point');
    expect(await readFile(join(home, 'host'), 'utf8')).toBe('old\n');
  });

  it('detects the running node through a read-only mount', async () => {
    const container = [...ownMounts, '-pf', '--mount-proc'];
    const { stderr } = await shell(`${readOnly}; mokv data info --data-dir mount`, container);
    expect(stderr).toContain('is in use by a running node');
  });
});

it('detects the running node in a writable directory', async () => {
  expect((await shell('mokv data info --data-dir data')).stderr).toContain(
    'is in use by a running node',
  );
});

describe('once the node has been killed', () => {
  beforeAll(() => node.end('SIGKILL').then(() => undefined));

  it.runIf(hasMounts)('saves its data from a read-only volume that is also TMPDIR', async () => {
    const save = 'TMPDIR=mount mokv data save - --data-dir mount | mokv snapshot verify -';
    expect(await shell(`${readOnly}; ${save}`, ownMounts)).toMatchObject({ code: 0, stderr: '' });
  });

  it.runIf(hasMounts)(
    'names a read-only volume as the reason that it cannot be written',
    async () => {
      const commands = ['recover -y --data-dir mount', 'restore backup --data-dir mount/new'];
      for (const command of commands) {
        const { stderr } = await shell(`${readOnly}; mokv data ${command}`, ownMounts);
        expect(stderr).toMatch(/^mokv: .*read-only/);
      }
    },
  );

  it('keeps it from starting while its data is being read', async () => {
    await readStorage(join(home, 'data'), 'n1', () =>
      expect(node.start()).rejects.toThrow('another mokv is running'),
    );
  });
});
