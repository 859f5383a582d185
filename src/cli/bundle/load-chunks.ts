import { writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { Script } from 'node:vm';
import { CodeCache } from './code-cache.ts';
import { flagChange } from './flag-change.ts';

/** Where the built program is: in the package or in the executable. */
export interface Chunks {
  /** The directory that stack traces name. */
  readonly directory: string;
  read(name: string): Uint8Array;
  /** Loads a package that is not built in. Without it, the package is a chunk of its name. */
  readonly loadPackage?: (name: string) => unknown;
}

const wrapper = {
  start: Buffer.from('(function (exports, require, module, __filename, __dirname) {'),
  end: Buffer.from('\n})'),
} as const;

/**
 * Runs the built command line, whose chunks are CommonJS (scripts/build/bundle-program.ts). Node's own loaders have
 * no place for the code cache, and none for the assets of an executable.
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
    // Exports are getters, with the same short names in every chunk. V8 inlines them only if no other object of the
    // same prototype has had those names.
    const module = { exports: Object.create({}) };
    // Chunks may require each other.
    modules.set(name, module);
    try {
      script.runInThisContext()(module.exports, load, module, filename, directory);
    } catch (error) {
      modules.delete(name);
      throw error;
    }
    return module.exports;
  };
  return (load('./start.cjs') as typeof import('../start.ts')).start();
}

/** Node calls its process `MainThread` or `node`, which `ps` would show and `pgrep mokv` would not find. */
function nameProcess(): void {
  try {
    writeFileSync('/proc/self/comm', 'mokv');
  } catch {
    // Without /proc nobody sees the name.
  }
}

/** It is not in the shared temporary directory, where other users could plant code. */
function openCodeCache(): CodeCache | undefined {
  const { NODE_DISABLE_COMPILE_CACHE, NODE_COMPILE_CACHE, XDG_CACHE_HOME, HOME } = process.env;
  const cacheHome = NODE_COMPILE_CACHE || XDG_CACHE_HOME || (HOME && join(HOME, '.cache'));
  if (!cacheHome || NODE_DISABLE_COMPILE_CACHE) return undefined;
  const cache = new CodeCache(join(cacheHome, 'mokv'));
  process.once('exit', () => cache.save());
  flagChange.subscribe(() => cache.save());
  return cache;
}
