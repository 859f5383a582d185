import { chmodSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { type OutputChunk, type Plugin, rolldown } from 'rolldown';
import { withoutUnused } from './without-unused.ts';

const entry = 'src/cli/main.ts';

/**
 * The modules that every command loads, with all that they import, are in three files: to find, open and compile a
 * file costs Node about half a millisecond. What else is loaded lazily has files of its own.
 */
const groups = [
  { name: 'base', test: /\/src\/cli\/start\.ts$/, priority: 3 },
  { name: 'command', test: /\/src\/cli\/(run-command|keys\/get)\.ts$/, priority: 2 },
  {
    name: 'client',
    test: /\/src\/client\/(kv-client|option-names|connection\/credentials)\.ts$/,
    priority: 1,
  },
] as const;

/** dist/mokv.js and dist/node.js, with the files that they load in dist/chunks. */
export async function bundleProgram(): Promise<OutputChunk[]> {
  const bundle = await rolldown({
    input: { mokv: entry, node: 'src/node/embed.ts' },
    platform: 'node',
    // A native module, which it looks for beside its own code, where npm put it; and the library, as this package has it.
    external: ['classic-level', 'mokv'],
    transform: { target: 'node22', define: { 'process.env.NODE_ENV': '"production"' } },
    plugins: [withoutUnused, builtinsOnDemand],
  });
  const { output } = await bundle.write({
    dir: 'dist',
    format: 'es',
    // Node prints the line of an error that a program with an embedded node does not catch, so lines stay short.
    minify: { mangle: { keepNames: true }, codegen: { removeWhitespace: false } },
    comments: false,
    chunkFileNames: 'chunks/[name]-[hash].js',
    codeSplitting: { groups: [...groups] },
  });
  chmodSync('dist/mokv.js', 0o755);
  return output.filter((file) => file.type === 'chunk');
}

const builtinPrefix = '\0builtin:';

/**
 * An `import` of a module of Node's has Node read everything that the module exports, and so load all that
 * those would load only when used: undici for `node:http`, workers and more for `node:process`. What
 * getBuiltinModule gives is loaded piece by piece, as long as nobody looks at the descriptors of its
 * properties: the bundler would, to copy them, but it leaves alone what an object inherits. Not in the entry, which
 * old versions of Node must run too.
 */
const builtinsOnDemand: Plugin = {
  name: 'builtins-on-demand',
  resolveId: (source, importer = '') => {
    const isOurs = !importer.startsWith('\0') && !importer.endsWith(`/${entry}`);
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
