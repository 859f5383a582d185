import { cpSync, globSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, relative, resolve } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { bundleCommands } from '../../../scripts/build/bundle-program.ts';
import { currentProgram, NodeProcess } from '../../support/processes/mokv-process.ts';

/** Code that would slow down the start of every script's commands, by the start of its path. */
const heavyCode = {
  server: ['src/node/', 'src/pki/', 'node_modules/casbin/', 'node_modules/@grpc/'],
  dashboard: ['src/tui/', 'src/cli/repl/', 'node_modules/ink/', 'node_modules/react/'],
  parser: ['src/trees/', 'node_modules/yaml/', 'node_modules/zod/', 'node_modules/liquidjs/'],
};

const home = mkdtempSync(join(tmpdir(), 'mokv-loaded-'));
const program = join(home, 'dist/mokv.mjs');
const modulesByChunk = new Map<string, readonly string[]>();
let node: NodeProcess;

beforeAll(async () => {
  // Only the bundler knows which modules a chunk contains, so bundle again and run that copy.
  for (const chunk of (await bundleCommands(join(home, 'dist'))).output) {
    if (chunk.type === 'chunk') modulesByChunk.set(basename(chunk.fileName), chunk.moduleIds);
  }
  cpSync(currentProgram, program);
  symlinkSync(resolve('node_modules'), join(home, 'node_modules'));
  node = await NodeProcess.create(home);
  await node.start();
  await node.run(['set', 'app/color', 'blue']);
});

afterAll(async () => {
  await node.end('SIGKILL');
  rmSync(home, { recursive: true });
});

it('loads no server, dashboard or parser code for `mokv get`', async () => {
  const modules = await loadedBy(['get', 'app/color']);
  expect(modules).toContain('src/client/kv-client.ts');
  expect(startingWith(Object.values(heavyCode).flat(), modules)).toEqual([]);
  // An allow list, so that a new dependency is noticed too.
  expect(packagesOf(modules)).toEqual(['commander', 'fastest-levenshtein', 'protobufjs']);
});

it.each([
  ['server', ['serve', '--check-config']],
  ['dashboard', ['top', '--once']],
  ['parser', ['export', 'app/', '-o', 'yaml']],
] as const)('finds %s code in a command that needs it', async (kind, args) => {
  expect(startingWith(heavyCode[kind], await loadedBy(args))).not.toEqual([]);
});

/** Runs a command with an empty code cache, which then has one file for each chunk that was loaded. */
async function loadedBy(args: readonly string[]): Promise<string[]> {
  const cache = mkdtempSync(join(home, 'cache-'));
  const { code, stderr } = await node.run(args, { program, env: { NODE_COMPILE_CACHE: cache } });
  expect(code, stderr).toBe(0);
  return globSync('**/*.cjs', { cwd: cache }).flatMap((file) => {
    const modules = modulesByChunk.get(basename(file).replace(/^[\da-f]+-/, ''));
    return (modules ?? expect.fail(`unknown chunk ${file}`)).map((id) => relative('.', id));
  });
}

function startingWith(prefixes: readonly string[], paths: readonly string[]): string[] {
  return paths.filter((path) => prefixes.some((prefix) => path.startsWith(prefix)));
}

function packagesOf(paths: readonly string[]): string[] {
  const names = paths.flatMap((path) => /.*node_modules\/([^/]+)/.exec(path)?.[1] ?? []);
  return [...new Set(names)].sort();
}
