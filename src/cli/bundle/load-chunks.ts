import { writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { Script } from 'node:vm';
import { CodeCache } from './code-cache.ts';
import { flagChange } from './flag-change.ts';

/** Provides the bundled code, from either the npm package or the single executable. */
export interface Chunks {
  /** The directory shown in stack traces. */
  readonly directory: string;
  read(name: string): Uint8Array;
  /** Loads a third-party package. If undefined, packages are loaded from the chunk with the same name. */
  readonly loadPackage?: (name: string) => unknown;
}

const wrapper = {
  start: Buffer.from('(function (exports, require, module, __filename, __dirname) {'),
  end: Buffer.from('\n})'),
} as const;

/**
 * Runs the bundled CLI from its CommonJS chunks (scripts/build/bundle-program.ts). Uses a custom loader because Node's
 * loaders support neither our code cache nor assets embedded in an executable.
 */
export function startChunks({ directory, read, loadPackage }: Chunks): Promise<never> {
  nameProcess();
  const cache = openCodeCache();
  const modules = new Map<string, { readonly exports: object }>();
  const load = (specifier: string): unknown => {
    if (!specifier.startsWith('./')) {
      return (
        process.getBuiltinModule(specifier) ??
        loadPackage?.(specifier) ??
        load(`./${specifier}.cjs`)
      );
    }
    const name = basename(specifier);
    const loaded = modules.get(name);
    if (loaded !== undefined) return loaded.exports;
    const filename = join(directory, name);
    const code = Buffer.concat([wrapper.start, read(name), wrapper.end]);
    const script = cache?.compile(code, filename) ?? new Script(code.toString(), { filename });
    // Give each exports object its own prototype, so that V8 can inline its getters. Every chunk defines its exports as
    // getters with the same minified names, and V8 does not inline a getter if another object with the same prototype
    // has already used its name.
    const module = { exports: Object.create({}) };
    // Register the module before running it, to support circular requires.
    modules.set(name, module);
    try {
      script.runInThisContext()(module.exports, load, module, filename, directory);
    } catch (error) {
      modules.delete(name);
      throw error;
    }
    return module.exports;
  };
  return (load('./start.cjs') as typeof import('../process-host.ts')).start();
}

/** Sets the process name for `ps` and `pgrep mokv`. Node's default is `node-MainThread` or `node`. */
function nameProcess(): void {
  try {
    writeFileSync('/proc/self/comm', 'mokv');
  } catch {
    // Setting the process name is best-effort: /proc may not exist.
  }
}

/** Opens the per-user code cache. Avoids the shared temporary directory, where other users could plant code. */
function openCodeCache(): CodeCache | undefined {
  const { NODE_DISABLE_COMPILE_CACHE, NODE_COMPILE_CACHE, XDG_CACHE_HOME, HOME } = process.env;
  const cacheHome = NODE_COMPILE_CACHE || XDG_CACHE_HOME || (HOME && join(HOME, '.cache'));
  if (!cacheHome || NODE_DISABLE_COMPILE_CACHE) return undefined;
  const cache = new CodeCache(join(cacheHome, 'mokv'));
  process.once('exit', () => cache.save());
  flagChange.subscribe(() => cache.save());
  return cache;
}
