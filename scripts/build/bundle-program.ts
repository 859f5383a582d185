import { chmodSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { resolve } from 'node:path';
import {
  type InputOptions,
  type OutputChunk,
  type Plugin,
  type RolldownBuild,
  type RolldownOutput,
  rolldown,
} from 'rolldown';
import { inkWithoutAwait } from './ink-without-await.ts';
import { libraryIntro, libraryTransform, programIntro, transform } from './transform.ts';
import { withoutPrivateNames } from './without-private-names.ts';
import { withoutUnused } from './without-unused.ts';

/**
 * Groups the modules that every command loads, and their dependencies, into three chunks, because each file takes about
 * 0.5 ms to resolve, open and compile. Other lazily loaded modules get their own chunks.
 */
const groups = [
  { name: 'base', test: /\/src\/cli\/process-host\.ts$/, priority: 3 },
  {
    name: 'command',
    test: /\/src\/(cli\/commands\/get|shared\/formats\/check-fields)\.ts$/,
    priority: 2,
  },
  {
    name: 'client',
    test: /\/src\/client\/(kv-client|option-names|connection\/credentials)\.ts$/,
    priority: 1,
  },
] as const;

/** Builds dist/mokv.js, dist/node.js and dist/node.cjs, along with their chunks in dist/chunks and dist/node. */
export async function bundleProgram(): Promise<OutputChunk[]> {
  const built = await Promise.all([
    bundleCommands('dist'),
    bundleEmbeddedNode('js'),
    bundleEmbeddedNode('cjs'),
    bundleEntry(),
  ]);
  return built.flatMap(({ output }) => output.filter((file) => file.type === 'chunk'));
}

const input = {
  platform: 'node',
  // Do not bundle classic-level, which locates its native addon relative to its own files, or the mokv client library,
  // which has its own bundle.
  external: ['classic-level', 'mokv'],
  // Its default entry is UMD, whose `require` calls a bundler cannot follow.
  resolve: { alias: { 'jsonc-parser': 'jsonc-parser/lib/esm/main.js' } },
  transform,
} satisfies InputOptions;

/**
 * Bundles the CLI as CommonJS so that its V8 code cache can be created after it has run. For an ES module, V8 can
 * create the cache only before the module runs (see src/cli/bundle/code-cache.ts).
 */
export async function bundleCommands(dir: string): Promise<RolldownOutput> {
  const plugins = [withoutUnused, withoutPrivateNames, builtinsOnDemand, inkWithoutAwait];
  const bundle = await rolldown({ ...input, input: 'src/cli/process-host.ts', plugins });
  return bundle.write({
    dir,
    // V8 keeps the source in memory, at two bytes per character if any character is beyond Latin-1.
    minify: { mangle: { keepNames: true }, codegen: { asciiOnly: true } },
    comments: false,
    format: 'cjs',
    strict: true,
    dynamicImportInCjs: false,
    entryFileNames: 'chunks/start.cjs',
    chunkFileNames: 'chunks/[name]-[hash].cjs',
    codeSplitting: { groups: [...groups] },
  });
}

/** Node.js can `require` the ES module, but Jest needs CommonJS, without `import()`. */
async function bundleEmbeddedNode(extension: 'js' | 'cjs'): Promise<RolldownOutput> {
  const plugins = [withoutUnused, builtinsOnDemand];
  const bundle = await rolldown({
    ...input,
    input: { node: 'src/node/embed.ts' },
    transform: libraryTransform,
    plugins,
    // Code shared with the CLI uses dynamic imports for lazy loading. Suppress the warning that some of those imports
    // have no effect in the embedded node's bundle.
    checks: { ineffectiveDynamicImport: false },
  });
  return bundle.write({
    dir: 'dist',
    format: extension === 'js' ? 'es' : 'cjs',
    strict: true,
    dynamicImportInCjs: false,
    // Each chunk has the check, because imports run before their importer.
    intro: libraryIntro,
    // Keep line breaks when minifying. Node prints the entire source line of an uncaught error, so a single-line bundle
    // would flood the host application's output.
    minify: { mangle: { keepNames: true }, codegen: { removeWhitespace: false } },
    comments: false,
    entryFileNames: `[name].${extension}`,
    chunkFileNames: `node/[name]-[hash].${extension}`,
  });
}

async function bundleEntry(): Promise<RolldownOutput> {
  const bundle = await createEntryBundle('src/cli/bundle/package.ts');
  const built = await bundle.write({
    file: 'dist/mokv.js',
    intro: programIntro,
    comments: false,
    codeSplitting: false,
  });
  chmodSync('dist/mokv.js', 0o755);
  return built;
}

/** Bundles the CLI entry point, substituting `start` for src/cli/process-host.ts. */
export function createEntryBundle(start: string): Promise<RolldownBuild> {
  return rolldown({
    input: 'src/cli/main.ts',
    platform: 'node',
    // Older versions of Node.js must be able to parse this file to reach the version check.
    transform: { target: 'es2019' },
    plugins: [
      {
        name: 'start',
        resolveId: (id) => (id === './process-host.ts' ? resolve(start) : undefined),
      },
      builtinsOnDemand,
    ],
  });
}

const builtinPrefix = '\0builtin:';

/**
 * Replaces each import of a Node built-in with a shim that calls getBuiltinModule. An `import` reads every export,
 * which triggers lazy getters and loads their dependencies: undici for `node:http`, workers and more for
 * `node:process`.
 *
 * With getBuiltinModule, exports stay lazy unless their property descriptors are inspected, as the bundler does when it
 * copies a module's own properties. To avoid that, the shim exports an empty object whose prototype is the built-in
 * module.
 */
const builtinsOnDemand: Plugin = {
  name: 'builtins-on-demand',
  resolveId: (source, importer = '') => {
    const isOurs = !importer.startsWith('\0');
    return isOurs && isBuiltin(source) ? builtinPrefix + source.replace(/^node:/, '') : undefined;
  },
  load: (id) =>
    id.startsWith(builtinPrefix) ? buildShimSource(id.slice(builtinPrefix.length)) : undefined,
};

function buildShimSource(name: string): string {
  if (name === 'process') return 'module.exports = process;';
  const builtin = `process.getBuiltinModule('node:${name}')`;
  // Some built-ins are functions or classes, which must stay callable and cannot be wrapped.
  const isObject = typeof process.getBuiltinModule(name) === 'object';
  return `module.exports = ${isObject ? `Object.create(${builtin})` : builtin};`;
}
