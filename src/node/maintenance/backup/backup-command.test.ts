import { existsSync, readFileSync } from 'node:fs';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { until } from '../../../../test/support/poll.ts';
import { runBackupCommand, splitCommand } from './backup-command.ts';

const never = new AbortController().signal;
let dir: string;
let file: string;

beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'mokv-command-'));
  file = join(dir, 'a $b;c');
});

afterEach(() => rm(dir, { recursive: true }));

it('gives the command the path in a variable', async () => {
  await runBackupCommand('echo up > "$MOKV_BACKUP_FILE"', file, never);
  expect(await readFile(file, 'utf8')).toBe('up\n');
});

it('reports the exit code and the tail of long output on one line', async () => {
  const running = runBackupCommand('seq 100000; printf "no\\nspace"; exit 3', file, never);
  await expect(running).rejects.toThrow(
    /^backup-command exited with code 3: [\d ]{300,400} 100000 no space$/,
  );
});

it('kills the whole process tree', async () => {
  const step = new AbortController();
  const running = runBackupCommand(
    'sleep 600 & echo $! > "$MOKV_BACKUP_FILE"; wait',
    file,
    step.signal,
  );
  const pid = await until(
    'its child',
    () => (existsSync(file) && readFileSync(file, 'utf8').trim()) || undefined,
  );
  step.abort(new Error('it took too long'));
  await expect(running).rejects.toThrow('backup-command was killed because it took too long');
  await until('the end of its child', async () => {
    const stat = await readFile(`/proc/${pid}/stat`, 'utf8').catch(() => ') Z');
    return stat.includes(') Z') || undefined;
  });
});

it('accepts a program and its arguments when there is no shell', () => {
  // biome-ignore lint/suspicious/noTemplateCurlyInString: this is a shell variable
  const command = ' /bin/up "$MOKV_BACKUP_FILE"  --from=${MOKV_BACKUP_FILE} s3://b/';
  expect(splitCommand(command, '/a $&')).toEqual(['/bin/up', '/a $&', '--from=/a $&', 's3://b/']);
  expect(() => splitCommand('gzip < $MOKV_BACKUP_FILE', '/a')).toThrow(
    'backup-command contains shell syntax (<), but /bin/sh does not exist',
  );
});
