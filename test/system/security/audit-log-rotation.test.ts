import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, readFile, rm, utimes, writeFile } from 'node:fs/promises';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { gunzipSync, gzipSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { rootFilesIn } from '../../../src/cli/commands/shared/nodes/root-files.ts';
import { readCredentials } from '../../../src/client/connection/credentials.ts';
import { KvClient } from '../../../src/client/kv-client.ts';
import { parseEndpoint } from '../../../src/shared/net/host-port.ts';
import { until } from '../../support/poll.ts';
import { canRun } from '../../support/prerequisites.ts';
import { NodeProcess } from '../../support/processes/mokv-process.ts';

const logrotate = '/usr/sbin/logrotate';
const hasLogrotate = canRun('logrotate', 'tests of audit log rotation', [logrotate, '--version']);

/** Settings that the example could inherit from /etc/logrotate.conf. Each would lose records. */
const inherited = 'rotate 1\nmaxage 1\ncopytruncate\n';

const oldName = 'audit.log-20200101-000000.gz';

let home: string;
let dataDir: string;

beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'mokv-logrotate-'));
  dataDir = join(home, '.mokv', 'data');
  await mkdir(dataDir, { recursive: true, mode: 0o700 });
  await writeFile(join(dataDir, oldName), gzipSync(''));
  await utimes(join(dataDir, oldName), new Date('2020-01-01'), new Date('2020-01-01'));
});

afterEach(() => rm(home, { recursive: true }));

/** Forces a rotation with the shipped example, adapted to this test's directory and user. */
async function rotate(maxAgeDays?: number): Promise<void> {
  const { uid, gid } = userInfo();
  const example = (await readFile('deploy/logrotate/mokv.conf', 'utf8'))
    .replace('/var/lib/mokv', dataDir)
    .replace('su mokv mokv', `su ${uid} ${gid}`)
    .replace('maxage 0', `maxage ${maxAgeDays ?? 0}`);
  const config = join(home, 'logrotate.conf');
  await writeFile(config, inherited + example, { mode: 0o600 });
  const words = ['--force', '--state', join(home, 'state'), config];
  expect(await promisify(execFile)(logrotate, words)).toMatchObject({ stderr: '' });
}

async function auditFiles(): Promise<string[]> {
  return (await readdir(dataDir)).filter((name) => name.startsWith('audit.log')).sort();
}

async function writtenKeysIn(name: string): Promise<string[]> {
  const bytes = await readFile(join(dataDir, name));
  const lines = (name.endsWith('.gz') ? gunzipSync(bytes) : bytes).toString().split('\n');
  expect(lines.pop()).toBe('');
  return lines
    .map((line): { kind: string; object: { key: string } } => JSON.parse(line))
    .flatMap(({ kind, object }) => (kind === 'write' ? [object.key] : []));
}

describe.skipIf(!hasLogrotate)('the logrotate example', () => {
  it('keeps each record exactly once under write load', async ({ onTestFinished }) => {
    const node = await NodeProcess.create(home, ['--audit-writes', '*']);
    onTestFinished(async () => void (await node.end('SIGKILL')));
    await node.start();
    const credentials = await readCredentials(rootFilesIn(join(home, '.mokv')));
    await using client = new KvClient([parseEndpoint(node.endpoint)], credentials);
    const keys: string[] = [];
    let isWriting = true;
    const writers = Array.from({ length: 16 }, async () => {
      while (isWriting) {
        const key = `k${keys.length}`;
        keys.push(key);
        await client.set(key, 'value');
      }
    });
    const current = join(dataDir, 'audit.log');
    const untilRecorded = () =>
      until(
        'a write in the current file',
        async () =>
          (existsSync(current) && (await readFile(current, 'utf8')).includes('"kind":"write"')) ||
          undefined,
      );
    for (let rotation = 0; rotation < 3; rotation += 1) {
      await untilRecorded();
      await rotate();
      const second = Math.floor(Date.now() / 1000);
      await until('the next file name', () => Date.now() >= (second + 1) * 1000 || undefined);
    }
    await untilRecorded();
    isWriting = false;
    await Promise.all(writers);
    expect(await node.end('SIGTERM')).toBe(0);

    const names = await auditFiles();
    const compressed = expect.stringMatching(/\d\.gz$/);
    expect(names).toEqual([
      'audit.log',
      oldName,
      compressed,
      compressed,
      expect.stringMatching(/\d$/),
    ]);
    const recorded = (await Promise.all(names.map(writtenKeysIn))).flat();
    expect(recorded.sort()).toEqual(keys.sort());
  });

  it('deletes old records once the operator sets maxage', async () => {
    const recentName = 'audit.log-20200102-000000.gz';
    await writeFile(join(dataDir, recentName), gzipSync(''));
    await writeFile(join(dataDir, 'audit.log'), '{}\n');
    await rotate(365);
    expect(await auditFiles()).toEqual([recentName, expect.stringMatching(/\d$/)]);
  });
});
