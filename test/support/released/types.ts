import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../../..', import.meta.url));

/** The entries that export something, by the names of their files. */
export const typedEntries = ['client', 'node', 'grpc-js'] as const;

/**
 * The declarations of an entry of a build, without comments. A class with private members is assignable to no other, so
 * they go too, and a function that takes a client takes one of the present build.
 */
export function frozenTypes(checkout: string, entry: string): string {
  return readFileSync(join(checkout, 'dist', `${entry}.d.ts`), 'utf8')
    .replaceAll(/^ *(\/\*\*[\s\S]*?\*\/|\/\/.*|#private;|private .*)\n/gm, '')
    .replaceAll('client: KvClient', "client: import('mokv').KvClient");
}

/** A program that compiles if everything that one file of declarations exports fits its namesake in another. */
export function comparison(oldFile: string, newFile: string): string {
  const declarations = readFileSync(oldFile, 'utf8');
  const named = (kinds: string): string[] =>
    declarations.match(new RegExp(`(?<=^export (?:declare )?(?:${kinds}) )\\w+`, 'gm')) ?? [];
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

/** Types that 0.2.0 extended with required fields, which its own programs rely on, or that contain a MokvError. */
const extendedAfterFirstRelease = [
  'AttemptTrace',
  'EmbeddedNode',
  'OperationResult',
  'Outcome',
  'TxnResult',
];

/** A program that compiles if no exported type has gained a required field, which hand-written values would lack. */
export function handWrittenValues(oldFile: string, newFile: string): string {
  const declarations = readFileSync(oldFile, 'utf8');
  const names = listedTypes(declarations)
    // It holds generated messages, which grow with the protocol.
    .filter((name) => name !== 'MembersView')
    .filter(
      (name) =>
        !new RegExp(`class ${name}\\b`).test(declarations) && !needsArgument(declarations, name),
    )
    .filter((name) => !(oldFile.includes('321f01d') && extendedAfterFirstRelease.includes(name)));
  return [
    `import type * as Old from ${imported(oldFile)};`,
    `import type * as New from ${imported(newFile)};`,
    ...names.map((name) => `(value: Old.${name}): New.${name} => value;`),
  ].join('\n');
}

function listedTypes(declarations: string): string[] {
  return /^export type \{ (.*) \};$/m.exec(declarations)?.[1]?.split(', ') ?? [];
}

function needsArgument(declarations: string, name: string): boolean {
  return new RegExp(`(?:type|class|interface) ${name}<[^=>]*>`).test(declarations);
}

function imported(file: string): string {
  return JSON.stringify(file.replace(/\.d\.ts$/, '.js'));
}

/**
 * The errors that a user with the strictest settings gets for these files and for these texts. `mokv` is the build of
 * this checkout.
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
