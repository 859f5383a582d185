import { execFileSync } from 'node:child_process';
import { copyFileSync, globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { rolldown } from 'rolldown';
import { dts } from 'rolldown-plugin-dts';
import { libraries } from './bundle-libraries.ts';

const directory = './dist/declarations';

/**
 * Writes one file of declarations for each entry, which needs only Node's own types. CommonJS gets a copy, because a
 * .d.ts here describes an ES module.
 */
export async function declareTypes(): Promise<void> {
  const entries = { ...libraries, node: 'src/node/embed.ts' };
  emitDeclarations(Object.values(entries));
  for (const file of globSync(`${directory}/client/**/*.d.ts`)) {
    // Clients come from connect(). Their constructors would bring along the types of everything inside.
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
    const code = usedShapes(output[0].code);
    writeFileSync(`dist/${name}.d.ts`, code);
    copyFileSync(`dist/${name}.d.ts`, `dist/${name}.d.cts`);
  }
  rmSync(directory, { recursive: true });
}

/** The generated messages have their declarations already. */
function emitDeclarations(sources: readonly string[]): void {
  const config = 'dist/tsconfig.types.json';
  const compilerOptions = {
    noEmit: false,
    declaration: true,
    emitDeclarationOnly: true,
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
const codecs = /^ *\/\*\*(?:(?!\*\/)[\s\S])*\*\/\n *(?:constructor|public static)\b.*\n/gm;
/** A message or an enumeration in its namespace, with the line of comment before it. */
const shape = /^( +)\/\*\* .* \*\/\n\1(?:interface|enum) (\w+) \{\n[\s\S]*?^\1\}\n/gm;
const emptyNamespace = /^ *(?:declare )?namespace \w+ \{\s*\}\n/gm;

/**
 * Declares the generated messages as plain data, which is what a caller gets of them, and only those that
 * something names.
 */
function usedShapes(declarations: string): string {
  let rest = declarations
    .replace(/^import .* from "protobufjs";\n/m, '')
    .replaceAll(codecs, '')
    .replaceAll(/^( +)class (\w+) implements \w+ \{/gm, '$1interface $2 {')
    .replaceAll(/^( +)public /gm, '$1');
  for (let last = ''; rest !== last; ) {
    last = rest;
    const named = new Set([...rest.matchAll(/\.(\w+)/g)].map(([, name]) => name));
    rest = rest
      .replaceAll(shape, (text, _indent, name: string) => (named.has(name) ? text : ''))
      .replaceAll(emptyNamespace, '');
  }
  return rest;
}
