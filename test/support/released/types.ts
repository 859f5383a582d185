import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../../..', import.meta.url));

/** The package entry points that have exports, by file name. */
export const typedEntries = ['client', 'node', 'grpc-js'] as const;

/**
 * Returns an entry point's type declarations without comments or private members, which would make classes incompatible
 * across builds. For the same reason, `KvClient` parameters refer to the current build.
 */
export function frozenTypes(checkout: string, entry: string): string {
  return readFileSync(join(checkout, 'dist', `${entry}.d.ts`), 'utf8')
    .replaceAll(/^ *(\/\*\*[\s\S]*?\*\/|\/\/.*|#private;|private .*)\n/gm, '')
    .replaceAll('client: KvClient', "client: import('mokv').KvClient");
}

/** Generates a program that compiles only if every export of `oldFile` has a compatible export in `newFile`. */
export function comparison(oldFile: string, newFile: string): string {
  const declarations = readFileSync(oldFile, 'utf8');
  const named = (kinds: string): string[] => exportedNames(declarations, kinds);
  return [
    `import type { Corrected, Lost, Nothing } from ${JSON.stringify(join(import.meta.dirname, 'lost.ts'))};`,
    `import type * as Old from ${imported(oldFile)};`,
    `import * as New from ${imported(newFile)};`,
    ...new Set(
      named('function|class|const').map((name) => `New.${name} satisfies typeof Old.${name};`),
    ),
    ...[...listedTypes(declarations), ...named('class|interface|type')].map((name) => {
      const type = needsArgument(declarations, name) ? `${name}<object>` : name;
      return `type ${name} = Nothing<Exclude<Lost<Old.${type}, New.${type}, '${name}'>, Corrected>>;`;
    }),
  ].join('\n');
}

/** Exempt types: they contain a MokvError, or 0.2.0 added required fields that its users now depend on. */
const extendedAfterFirstRelease = [
  'AttemptTrace',
  'EmbeddedNode',
  'OperationResult',
  'Outcome',
  'TxnResult',
];

/** Generates a program that fails to compile if an exported type gained a required field, breaking object literals. */
export function handWrittenValues(oldFile: string, newFile: string): string {
  const declarations = readFileSync(oldFile, 'utf8');
  const names = listedTypes(declarations)
    // MembersView contains generated messages, which gain fields as the protocol evolves. See `suppliedResults`.
    .filter((name) => name !== 'MembersView')
    .filter((name) => !isClass(declarations, name) && !needsArgument(declarations, name))
    .filter((name) => !(oldFile.includes('321f01d') && extendedAfterFirstRelease.includes(name)));
  return [
    `import type * as Old from ${imported(oldFile)};`,
    `import type * as New from ${imported(newFile)};`,
    ...names.map((name) => `(value: Old.${name}): New.${name} => value;`),
  ].join('\n');
}

/**
 * Generates a program that compiles only if what the old functions and methods returned is still accepted as their
 * result, as it is in a mock or in a variable whose type is inferred from a call.
 */
export function suppliedResults(oldFile: string, newFile: string): string {
  const declarations = readFileSync(oldFile, 'utf8');
  const check = (name: string, prefix: string, type = name): string =>
    `type ${name} = Nothing<Exclude<Narrowed<${prefix}Old.${type}, ${prefix}New.${type}, '${name}'>, Extended>>;`;
  return [
    `import type { Extended, Narrowed, Nothing } from ${JSON.stringify(join(import.meta.dirname, 'lost.ts'))};`,
    `import type * as Old from ${imported(oldFile)};`,
    `import type * as New from ${imported(newFile)};`,
    ...new Set(exportedNames(declarations, 'function').map((name) => check(name, 'typeof '))),
    ...[...listedTypes(declarations), ...exportedNames(declarations, 'class')]
      .filter((name) => isClass(declarations, name))
      .map((name) => check(name, '', needsArgument(declarations, name) ? `${name}<object>` : name)),
  ].join('\n');
}

/** Releases disagree on whether a member must have these fields, so they are now optional and untyped. */
export function withLooseMembers(declarations: string): string {
  return declarations.replaceAll(/^interface (MemberRecord|ReportedMember)\b[^}]*/gm, (fields) =>
    fields.replaceAll(/ (behind|commit|state): .*/g, ' $1?: any;'),
  );
}

/** Ignores generated messages. Up to 0.4.0, each release added required fields to them, which its programs rely on. */
export function withoutMessages(declarations: string): string {
  return declarations.replaceAll(/\bmokv\.v1\.[\w.]+/g, 'never');
}

/** Writes an edited copy of frozen declarations to a new folder in `directory`, and returns its path. */
export function editedCopy(
  directory: string,
  file: string,
  edit: (text: string) => string,
): string {
  const copy = join(mkdtempSync(join(directory, 'copy-')), basename(file));
  const resolved = readFileSync(file, 'utf8').replaceAll(
    /(?<=from |import\()['"](mokv|@grpc\/grpc-js)['"]/g,
    (_, name) =>
      JSON.stringify(
        name === 'mokv'
          ? join(root, 'dist/client.js')
          : createRequire(import.meta.url).resolve(name),
      ),
  );
  writeFileSync(copy, edit(resolved));
  return copy;
}

function exportedNames(declarations: string, kinds: string): string[] {
  return declarations.match(new RegExp(`(?<=^export (?:declare )?(?:${kinds}) )\\w+`, 'gm')) ?? [];
}

function isClass(declarations: string, name: string): boolean {
  return new RegExp(`class ${name}\\b`).test(declarations);
}

/** The bundler declares a type as `Item$1` if its name is taken, and exports it as `Item`. */
function listedTypes(declarations: string): string[] {
  const list = /^export type \{ (.*) \};$/m.exec(declarations)?.[1];
  return list?.replaceAll(/\S+ as /g, '').split(', ') ?? [];
}

function needsArgument(declarations: string, name: string): boolean {
  return new RegExp(`(?:type|class|interface) ${name}(\\$\\d)?<[^=>]*>`).test(declarations);
}

function imported(file: string): string {
  return JSON.stringify(file.replace(/\.d\.ts$/, '.js'));
}

/**
 * Type-checks the files and source texts with the strictest settings and returns the errors. `mokv` resolves to this
 * checkout's build.
 */
export function typeErrors(files: readonly string[], texts: readonly string[]): string {
  const directory = mkdtempSync(join(tmpdir(), 'mokv-types-'));
  try {
    const written = texts.map((text, index) => {
      const file = join(directory, `${index}.mts`);
      writeFileSync(file, text);
      return file;
    });
    const settings = [
      ...['--ignoreConfig', '--noEmit', '--noErrorTruncation', '--allowImportingTsExtensions'],
      ...['--strict', '--exactOptionalPropertyTypes', '--noUncheckedIndexedAccess'],
      ...['--target', 'es2024', '--lib', 'es2024,esnext.disposable', '--module', 'nodenext'],
      ...['--types', 'node', '--skipLibCheck'],
    ];
    const tsc = join(root, 'node_modules/typescript/bin/tsc');
    const args = [tsc, ...settings, ...files, ...written];
    const { status, stdout, stderr } = spawnSync(process.execPath, args, {
      cwd: root,
      encoding: 'utf8',
    });
    return status === 0 ? '' : `${stdout}${stderr}` || `tsc ended with ${status}`;
  } finally {
    rmSync(directory, { recursive: true });
  }
}
