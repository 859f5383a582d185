import { execFileSync } from 'node:child_process';
import { copyFileSync, globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { rolldown } from 'rolldown';
import { dts } from 'rolldown-plugin-dts';
import { libraries } from './bundle-libraries.ts';

const directory = './dist/declarations';

/**
 * Writes one declaration file per entry point, depending only on Node's types. CommonJS needs a .d.cts copy, because a
 * .d.ts in this package describes an ES module.
 */
export async function declareTypes(): Promise<void> {
  const entries = { ...libraries, node: 'src/node/embed.ts' };
  emitDeclarations(Object.values(entries));
  for (const file of globSync(`${directory}/client/**/*.d.ts`)) {
    // Hide the client classes' constructors, whose parameters would pull all internal types into the public
    // declarations. Users create clients with connect() instead.
    const code = readFileSync(file, 'utf8');
    writeFileSync(
      file,
      code.replaceAll(/^ {4}constructor\([\s\S]*?\);$/gm, '    protected constructor();'),
    );
  }
  for (const [name, source] of Object.entries(entries)) {
    const input = source.replace('src', directory).replace(/\.ts$/, '.d.ts');
    const bundle = await rolldown({
      input,
      external: /^[^./]/,
      plugins: [dts({ dtsOnly: true, generator: 'oxc', tsconfig: false })],
    });
    const { output } = await bundle.generate({ format: 'es' });
    const code = pruneMessageTypes(output[0].code);
    writeFileSync(`dist/${name}.d.ts`, code);
    copyFileSync(`dist/${name}.d.ts`, `dist/${name}.d.cts`);
  }
  rmSync(directory, { recursive: true });
}

/** Emits type declarations with tsc, and copies the pregenerated declarations for the protobuf messages. */
function emitDeclarations(sources: readonly string[]): void {
  const config = 'dist/tsconfig.types.json';
  const compilerOptions = {
    noEmit: false,
    declaration: true,
    emitDeclarationOnly: true,
    stripInternal: true,
    rewriteRelativeImportExtensions: true,
    rootDir: '../src',
    outDir: 'declarations',
  };
  const files = sources.map((source) => `../${source}`);
  writeFileSync(
    config,
    JSON.stringify({ extends: '../tsconfig.json', compilerOptions, files, include: [] }),
  );
  execFileSync('node_modules/.bin/tsc', ['-p', config], { stdio: 'inherit' });
  rmSync(config);
  mkdirSync(`${directory}/api/gen`, { recursive: true });
  copyFileSync('src/api/gen/messages.d.ts', `${directory}/api/gen/messages.d.ts`);
}

/** Matches the functions that create, encode and decode a message. */
const codecs = /^ *\/\*\*(?:(?!\*\/)[\s\S])*\*\/\n *(?:constructor|static)\b.*\n/gm;
/** Matches a message or enum declaration in a namespace, including its one-line doc comment. */
const shape = /^( +)\/\*\* .* \*\/\n\1(?:interface|enum) (\w+) \{\n[\s\S]*?^\1\}\n/gm;
const emptyNamespace = /^ *(?:declare )?namespace \w+ \{\s*\}\n/gm;

/**
 * Reduces the generated message classes to plain interfaces, matching what callers receive, and removes any that are
 * unreferenced.
 */
function pruneMessageTypes(declarations: string): string {
  let rest = declarations
    .replace(/^import .* from "protobufjs";\n/m, '')
    .replaceAll(codecs, '')
    .replaceAll(/^( +)class (\w+) \{/gm, '$1interface $2 {');
  for (let last = ''; rest !== last;) {
    last = rest;
    const referenced = new Set([...rest.matchAll(/\.(\w+)/g)].map(([, name]) => name));
    rest = rest
      .replaceAll(shape, (text, _indent, name: string) => (referenced.has(name) ? text : ''))
      .replaceAll(emptyNamespace, '');
  }
  return rest;
}
