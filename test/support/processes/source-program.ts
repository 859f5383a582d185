import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Readable, Writable } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { compileCache } from './mokv-process.ts';

const root = fileURLToPath(new URL('../../..', import.meta.url));

interface ProgramOptions {
  readonly env?: Readonly<Record<string, string>>;
  readonly stdin?: string;
}

/** Starts a program from this checkout that imports the built package by name. */
export function startProgram(
  path: string,
  args: readonly string[],
  { env }: ProgramOptions = {},
): ChildProcessByStdio<Writable, Readable, null> {
  return spawn(process.execPath, ['--no-warnings', path, ...args], {
    cwd: root,
    stdio: ['pipe', 'pipe', 'inherit'],
    env: { PATH: process.env.PATH, NODE_COMPILE_CACHE: compileCache, ...env },
  });
}

export async function runProgram(
  path: string,
  args: readonly string[],
  options: ProgramOptions = {},
): Promise<{ code: number | null; stdout: string }> {
  const child = startProgram(path, args, options);
  child.stdin.end(options.stdin ?? '');
  let stdout = '';
  child.stdout.on('data', (chunk: Buffer) => {
    stdout += chunk.toString();
  });
  const [code] = (await once(child, 'close')) as [number | null];
  return { code, stdout };
}
