// The entry of the single executable, which Node runs as CommonJS. The program itself is the files of dist/, which the
// executable carries as assets (scripts/package/executable.ts). They are loaded from there and never unpacked, so the
// program runs on a read-only file system, and a node goes on when an upgrade replaces its file.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire, registerHooks } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { getAsset } from 'node:sea';
import { pathToFileURL } from 'node:url';
import { MokvError, messageOf } from '../shared/errors.ts';

/** The assets have URLs as if the executable were their directory, which no real file can have. */
const root = `${pathToFileURL(process.execPath)}/`;

const addon = 'classic-level.node';

registerHooks({
  resolve(specifier, context, next) {
    if (specifier === 'classic-level')
      return { url: `${root}classic-level.cjs`, shortCircuit: true };
    if (!specifier.startsWith('.')) return next(specifier, context);
    return { url: new URL(specifier, context.parentURL).href, shortCircuit: true };
  },
  load(url, context, next) {
    if (!url.startsWith(root)) return next(url, context);
    const name = url.slice(root.length);
    const format = name.endsWith('.js') ? 'module' : 'commonjs';
    return { format, source: getAsset(name, 'utf8'), shortCircuit: true };
  },
});

nameProcess();
// classic-level.cjs calls this in place of searching node_modules.
Object.assign(globalThis, { loadLevelDbAddon });
// This script may import only Node's own modules, and `require` refuses mokv.js for its top-level await.
createRequire(root)('./import-mokv.cjs');

/** Node calls its process MainThread, which `top` would show and `pgrep mokv` would not find. */
function nameProcess(): void {
  try {
    writeFileSync('/proc/self/comm', 'mokv');
  } catch {
    // Without /proc nobody sees the name.
  }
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
