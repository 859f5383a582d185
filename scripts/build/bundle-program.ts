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
import { transform } from './transform.ts';
import { withoutUnused } from './without-unused.ts';

/**
 * The modules that every command loads, with all that they import, are in three files: to find, open and compile a
 * file costs about half a millisecond. What else is loaded lazily has files of its own.
 */
const groups = [
  { name: 'base', test: /\/src\/cli\/start\.ts$/, priority: 3 },
  {
    name: 'command',
    test: /\/src\/(cli\/(program|keys\/read\/get)|shared\/formats\/check-fields)\.ts$/,
    priority: 2,
  },
  {
    name: 'client',
    test: /\/src\/client\/(kv-client|option-names|connection\/credentials)\.ts$/,
    priority: 1,
  },
] as const;

/** dist/mokv.js and dist/node.js, with the files that they load in dist/chunks and dist/node. */
export async function bundleProgram(): Promise<OutputChunk[]> {
  const built = await Promise.all([bundleCommands(), bundleEmbeddedNode(), bundleEntry()]);
  return built.flatMap(({ output }) => output.filter((file) => file.type === 'chunk'));
}

const input = {
  platform: 'node',
  // classic-level looks for its native module beside its own code. The client library is a file of this package.
  external: ['classic-level', 'mokv'],
  transform,
} satisfies InputOptions;

/** CommonJS, because V8 gives the code of a module only before it has run (src/cli/bundle/code-cache.ts). */
async function bundleCommands(): Promise<RolldownOutput> {
  const plugins = [withoutUnused, builtinsOnDemand, inkWithoutAwait];
  const bundle = await rolldown({ ...input, input: 'src/cli/start.ts', plugins });
  return bundle.write({
    dir: 'dist',
    minify: { mangle: { keepNames: true } },
    comments: false,
    format: 'cjs',
    strict: true,
    dynamicImportInCjs: false,
    entryFileNames: 'chunks/start.cjs',
    chunkFileNames: 'chunks/[name]-[hash].cjs',
    codeSplitting: { groups: [...groups] },
  });
}

async function bundleEmbeddedNode(): Promise<RolldownOutput> {
  const plugins = [withoutUnused, builtinsOnDemand];
  const bundle = await rolldown({
    ...input,
    input: { node: 'src/node/embed.ts' },
    plugins,
    // What it imports lazily is lazy for the command line.
    checks: { ineffectiveDynamicImport: false },
  });
  return bundle.write({
    dir: 'dist',
    format: 'es',
    // Node prints the line of an error that a program with an embedded node does not catch, so lines stay short.
    minify: { mangle: { keepNames: true }, codegen: { removeWhitespace: false } },
    comments: false,
    chunkFileNames: 'node/[name]-[hash].js',
  });
}

async function bundleEntry(): Promise<RolldownOutput> {
  const bundle = await entryWith('src/cli/bundle/package.ts');
  const built = await bundle.write({ file: 'dist/mokv.js', comments: false, codeSplitting: false });
  chmodSync('dist/mokv.js', 0o755);
  return built;
}

/** The entry of the command line, with this file in the place of src/cli/start.ts. */
export function entryWith(start: string): Promise<RolldownBuild> {
  return rolldown({
    input: 'src/cli/main.ts',
    platform: 'node',
    // Old versions of Node must reach the check of the version.
    transform: { target: 'node14' },
    plugins: [
      { name: 'start', resolveId: (id) => (id === './start.ts' ? resolve(start) : undefined) },
      builtinsOnDemand,
    ],
  });
}

const builtinPrefix = '\0builtin:';

/**
 * An `import` of a module of Node's has Node read everything that the module exports, and so load all that
 * those would load only when used: undici for `node:http`, workers and more for `node:process`. What
 * getBuiltinModule gives is loaded piece by piece, as long as nobody looks at the descriptors of its
 * properties: the bundler would, to copy them, but it leaves alone what an object inherits.
 */
const builtinsOnDemand: Plugin = {
  name: 'builtins-on-demand',
  resolveId: (source, importer = '') => {
    const isOurs = !importer.startsWith('\0');
    return isOurs && isBuiltin(source) ? builtinPrefix + source.replace(/^node:/, '') : undefined;
  },
  load: (id) =>
    id.startsWith(builtinPrefix) ? contentsOf(id.slice(builtinPrefix.length)) : undefined,
};

function contentsOf(name: string): string {
  if (name === 'process') return 'module.exports = process;';
  const builtin = `process.getBuiltinModule('node:${name}')`;
  // Some are functions or classes, and must stay what they are.
  const isObject = typeof process.getBuiltinModule(name) === 'object';
  return `module.exports = ${isObject ? `Object.create(${builtin})` : builtin};`;
}
