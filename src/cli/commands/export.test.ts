import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { runCommand } from '../../../test/support/cli/command-run.ts';
import { FakeServer } from '../../../test/support/server/fake-server.ts';

describe('mokv export from a mökv server', () => {
  let home: string;
  let server: FakeServer;

  beforeEach(async () => {
    home = await mkdtemp(join(tmpdir(), 'mokv-export-'));
    server = await new FakeServer().start();
    server.isMoekv = true;
    server.listsKeys = false;
    server.store.put('a', '1');
    server.store.put('b', '2');
  });

  afterEach(async () => {
    server.stop();
    await rm(home, { recursive: true });
  });

  it.each(['export', 'list'])('is suggested by %s', async (command) => {
    const stderr = expect.stringContaining('--keys-from');
    expect(await run(command)).toEqual({
      exit: 1,
      items: command === 'export' ? ['failed'] : [],
      stderr,
    });
  });

  it('reads each named key that exists, once', async () => {
    expect(await exportOf('b\r\ngone\na\nb\n')).toMatchObject({ exit: 0, items: ['a=1', 'b=2'] });
    expect(await exportOf('a\nb', 'b')).toMatchObject({ exit: 0, items: ['b=2'] });
  });

  it('prints the keys it found and fails if any are missing', async () => {
    const stderr = expect.stringContaining('found 1 of 2 keys');
    expect(await exportOf('a')).toEqual({ exit: 4, items: ['a=1', 'failed'], stderr });
  });

  it('fails if a value changes during the export', async () => {
    server.behavior = (method) => {
      if (method === 'list') server.store.put('a', '3');
      return 'respond';
    };
    const stderr = expect.stringContaining('keys changed');
    expect(await exportOf('a\nb')).toMatchObject({ exit: 4, stderr });
  });

  it('finds sets and batches among corrupt entries in a data directory', async () => {
    const set = '\xa4\0\x0a\x01a';
    const batch = '\xae\x01\0\0\0\0\x01\0\0\0b\0\0\0\0';
    const log = ['', '\xc0', '\xa3\0\x0a\x7f', set, '\xdb\xff\xff\xff\xff', batch, ''].join(
      '\xa4Data',
    );
    await mkdir(join(home, 'raft'));
    await writeFile(join(home, 'raft', 'log'), log, 'latin1');
    expect(await run('export', '--keys-from', home)).toMatchObject({
      exit: 0,
      items: ['a=1', 'b=2'],
    });
  });

  async function exportOf(names: string, prefix = '') {
    await writeFile(join(home, 'keys'), names);
    return run('export', prefix, '--keys-from', join(home, 'keys'));
  }

  async function run(...words: readonly string[]) {
    const environment = { home, endpoints: server.endpoint };
    const { stdout, ...result } = await runCommand([...words, '--insecure'], { environment });
    const records = stdout
      .split('\n')
      .slice(0, -1)
      .map((line) => JSON.parse(line));
    return {
      ...result,
      items: records.map(({ key, value, error }) => (error ? 'failed' : `${key}=${value}`)),
    };
  }
});
