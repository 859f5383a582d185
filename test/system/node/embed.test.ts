import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';

const program = fileURLToPath(
  new URL('../../support/processes/embedding-program.ts', import.meta.url),
);

let home: string;
let temporary: string;

beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'mokv-home-'));
  temporary = await mkdtemp(join(tmpdir(), 'mokv-tmp-'));
});

afterEach(async () => {
  await rm(home, { recursive: true });
  await rm(temporary, { recursive: true });
});

describe('embedded nodes', () => {
  it('run concurrently in several processes, which exit cleanly and leave no files', async () => {
    const ended = { code: 0, stdout: '', stderr: '' };
    expect(await Promise.all([run(), run(), run()])).toEqual([ended, ended, ended]);
    expect(await readdir(home)).toEqual([]);
    expect(await readdir(temporary)).toEqual([]);
  });

  it('crash the process with an uncaught error if there is no failure handler', async () => {
    const data = join(home, 'data');
    await mkdir(data);
    const { code, stderr } = await run(data);
    expect(code).toBe(1);
    expect(stderr).toContain("code: 'DISK'");
  });
});

async function run(
  ...args: readonly string[]
): Promise<{ code: number | null; stdout: string; stderr: string }> {
  const env = { PATH: process.env.PATH, HOME: home, TMPDIR: temporary };
  const child = spawn(process.execPath, ['--no-warnings', program, ...args], { env });
  const [stdout, stderr, [code]] = await Promise.all([
    text(child.stdout),
    text(child.stderr),
    once(child, 'close') as Promise<[number | null]>,
  ]);
  return { code, stdout, stderr };
}
