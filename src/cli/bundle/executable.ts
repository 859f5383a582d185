// Takes the place of ../start.ts in the single executable, which carries the chunks of dist/ as assets
// (scripts/package/executable.ts). They are loaded from there and never unpacked, so the program runs on a read-only
// file system, and a node goes on when an upgrade replaces its file.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { getAsset, getRawAsset } from 'node:sea';
import { MokvError, messageOf } from '../../shared/errors.ts';
import { startChunks } from './load-chunks.ts';

const addon = 'classic-level.node';

export function start(): Promise<never> {
  // A node that could not wait for its threads has left only this to do (src/cli/nodes/serve/leave-threads.ts).
  const [, exitCode] = /^mokv-exit-(\d+)$/.exec(process.argv0) ?? [];
  if (exitCode !== undefined) process.exit(Number(exitCode));
  // classic-level.cjs calls this in place of searching node_modules.
  Object.assign(globalThis, { loadLevelDbAddon });
  return startChunks({
    // As if the executable were their directory, which no real file can have.
    directory: process.execPath,
    read: (name) => new Uint8Array(getRawAsset(name) as ArrayBuffer),
  });
}

/** The system loads native code from files only. A package installs one; an executable that is alone writes one. */
function loadLevelDbAddon(): unknown {
  const bytes = Buffer.from(getAsset(addon));
  const installed = join(dirname(process.execPath), '../lib/mokv', addon);
  if (holds(installed, bytes)) return dlopen(installed);
  try {
    return dlopenCopy(bytes);
  } catch (error) {
    throw cannotLoad(installed, error);
  }
}

function dlopenCopy(bytes: Buffer): unknown {
  const directory = mkdtempSync(join(tmpdir(), 'mokv-'));
  try {
    writeFileSync(join(directory, addon), bytes);
    return dlopen(join(directory, addon));
  } finally {
    rmSync(directory, { recursive: true });
  }
}

function cannotLoad(installed: string, cause: unknown): MokvError {
  return new MokvError('CONFIG', `cannot load LevelDB from ${tmpdir()}: ${messageOf(cause)}`, {
    hint: `set TMPDIR to a directory from which programs may run, or install ${installed} from the archive`,
    cause,
  });
}

function holds(path: string, bytes: Buffer): boolean {
  try {
    return readFileSync(path).equals(bytes);
  } catch {
    return false; // the executable was copied without it
  }
}

function dlopen(path: string): unknown {
  const module = { exports: {} };
  process.dlopen(module, path);
  return module.exports;
}
