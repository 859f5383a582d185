// Entry point of the single executable, used instead of process-host.ts. The bundled code from dist/ is embedded as assets
// (scripts/package/executable.ts) and never extracted, so mokv works on a read-only file system, and a node keeps
// running when an upgrade replaces the executable.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { getAsset, getRawAsset } from 'node:sea';
import { MokvError, messageOf } from '../../shared/errors.ts';
import { startChunks } from './load-chunks.ts';

const addon = 'classic-level.node';

export function start(): Promise<never> {
  // `process.exit` hangs if a thread is stuck in file I/O or a DNS lookup. To exit anyway, mokv re-executes this
  // binary with the exit code in argv[0] (src/cli/exit-process.ts).
  const [, exitCode] = /^mokv-exit-(\d+)$/.exec(process.argv0) ?? [];
  if (exitCode !== undefined) process.exit(Number(exitCode));
  // Expose the addon loader to classic-level.cjs, which calls it instead of searching node_modules for the addon.
  Object.assign(globalThis, { loadLevelDbAddon });
  return startChunks({
    // Use the executable's path as a virtual directory, so that chunk paths can't collide with real files.
    directory: process.execPath,
    read: (name) => new Uint8Array(getRawAsset(name) as ArrayBuffer),
  });
}

/**
 * Loads the LevelDB native addon, which must be a file on disk. Uses the installed file if it is identical to the
 * embedded copy. Otherwise, extracts the embedded copy to a temporary file.
 */
function loadLevelDbAddon(): unknown {
  const bytes = Buffer.from(getAsset(addon));
  const installed = join(dirname(process.execPath), '../lib/mokv', addon);
  if (hasContent(installed, bytes)) return dlopen(installed);
  try {
    return dlopenCopy(bytes);
  } catch (error) {
    throw addonLoadError(installed, error);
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

function addonLoadError(installed: string, cause: unknown): MokvError {
  return new MokvError('CONFIG', `cannot load LevelDB from ${tmpdir()}: ${messageOf(cause)}`, {
    hint: `set TMPDIR to a directory that allows execution, or install ${installed} from the archive`,
    cause,
  });
}

function hasContent(path: string, bytes: Buffer): boolean {
  try {
    return readFileSync(path).equals(bytes);
  } catch {
    return false; // the executable was copied without the addon
  }
}

function dlopen(path: string): unknown {
  const module = { exports: {} };
  process.dlopen(module, path);
  return module.exports;
}
