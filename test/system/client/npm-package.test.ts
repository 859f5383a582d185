import { execFileSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { writeChecksums } from '../../../scripts/build/package-contents.ts';
import { freePorts } from '../../support/free-port.ts';

const root = fileURLToPath(new URL('../../..', import.meta.url));

interface Ended {
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** The directory of a project whose only dependency is this package. */
let directory: string;

beforeAll(() => {
  // Run twice to verify that the checksum file from the first run is not itself listed.
  writeChecksums();
  writeChecksums();
  directory = mkdtempSync(join(tmpdir(), 'mokv-package-'));
  const pack = ['pack', '--ignore-scripts', '--json', '--pack-destination', directory];
  const [tarball] = JSON.parse(npm(root, pack)) as [{ readonly filename: string }];
  writeFileSync(join(directory, 'package.json'), '{ "private": true }');
  npm(directory, ['install', '--offline', `./${tarball.filename}`]);
});

afterAll(() => rmSync(directory, { recursive: true }));

it('leaves out private keys that were created in the checkout', () => {
  const checkout = join(directory, 'checkout');
  for (const name of ['package.json', 'LICENSE', 'README.md', 'certs'])
    cpSync(join(root, name), join(checkout, name), { recursive: true });
  mkdirSync(join(checkout, 'dist'));
  writeFileSync(join(checkout, 'certs/ca-key.pem'), '');
  writeChecksums(checkout);
  const packed = npm(checkout, ['pack', '--ignore-scripts', '--json', '--dry-run']);
  for (const list of [packed, readFileSync(join(checkout, 'dist/SHA256SUMS'), 'utf8')]) {
    expect(list).toContain('certs/ca-csr.json');
    expect(list).not.toContain('ca-key.pem');
  }
});

describe('the installed package', () => {
  it('is one package', () => {
    const names = readdirSync(join(directory, 'node_modules'));
    expect(names.filter((name) => !name.startsWith('.'))).toEqual(['mokv']);
  });

  it('lists every bundled package and a checksum for each file', () => {
    const installed = join(directory, 'node_modules/mokv');
    const bill = JSON.parse(readFileSync(join(installed, 'dist/sbom.cdx.json'), 'utf8'));
    const names = bill.components.map(({ name }: { readonly name: string }) => name);
    expect(names).toEqual(expect.arrayContaining(['@grpc/grpc-js', 'casbin', 'ink', 'protobufjs']));
    expect(names).not.toContain('vitest');
    const sums = readFileSync(join(installed, 'dist/SHA256SUMS'), 'utf8').trim().split('\n');
    const files = readdirSync(installed, { recursive: true, withFileTypes: true });
    // The extra file is SHA256SUMS itself. The checksums of LevelDB's packages are in the SBOM.
    const bundled = join(installed, 'node_modules');
    expect(
      files.filter((entry) => entry.isFile() && !entry.parentPath.startsWith(bundled)).length,
    ).toBe(sums.length + 1);
    for (const line of sums) {
      const [digest, path = ''] = line.split('  ');
      const content = readFileSync(join(installed, path));
      expect(createHash('sha256').update(content).digest('hex')).toBe(digest);
    }
  });

  it('runs grpc-js without the optional peer', async () => {
    const [port] = await freePorts(1);
    const args = ['node_modules/mokv/dist/mokv.js', 'from-etcd', `127.0.0.1:${port}`];
    const options = { cwd: directory, encoding: 'utf8', env: { HOME: directory } } as const;
    expect(spawnSync(process.execPath, args, options)).toMatchObject({
      status: 6,
      stderr: expect.stringContaining(`connect ECONNREFUSED 127.0.0.1:${port}\n`),
    });
  });

  it('ships the client as one unminified file', () => {
    for (const file of ['client.js', 'client.cjs']) {
      const code = readFileSync(join(directory, 'node_modules/mokv/dist', file), 'utf8');
      expect(code.length / code.split('\n').length, 'mean line length').toBeLessThan(100);
    }
  });

  it('lets a bundler include only the client', async () => {
    const { metafile } = await build({
      stdin: { contents: "export { connect } from 'mokv';", resolveDir: directory },
      bundle: true,
      write: false,
      metafile: true,
      platform: 'node',
      format: 'esm',
      absWorkingDir: directory,
    });
    expect(Object.keys(metafile.inputs).sort()).toEqual([
      '<stdin>',
      'node_modules/mokv/dist/client-contexts.js',
      'node_modules/mokv/dist/client.js',
    ]);
  });

  it('supports import and require, with instanceof working across both', () => {
    const program = `
      const required = require('mokv');
      const { startNode } = require('mokv/node');
      import('mokv').then(async (imported) => {
        const ofImport = await imported.connect('no address', { tls: false }).catch((error) => error);
        const ofRequire = await required.connect('no address', { tls: false }).catch((error) => error);
        const ofNode = await startNode({ config: { rpcPort: '1' } }).catch((error) => error);
        const errors = [ofImport, ofRequire, ofNode];
        console.log(
          imported.MokvError === required.MokvError,
          errors.map((error) => error instanceof imported.MokvError && error instanceof required.MokvError),
        );
      });`;
    expect(run('both.cjs', program)).toEqual({
      status: 0,
      stdout: 'false [ true, true, true ]\n',
      stderr: '',
    });
  });

  it('shows the source line of an uncaught error', async () => {
    const [port] = await freePorts(1);
    const program = `
      import { connect } from 'mokv';
      const client = await connect('mokv:///127.0.0.1:${port}', { tls: false, failFast: true });
      await client.get('a');`;
    const { status, stderr } = run('uncaught.mjs', program);
    expect({ status, stderr }).toEqual({
      status: 1,
      stderr: expect.stringMatching(/client\.js:\d+\n.{1,200}\n\s*\^+\n\nMokvError: cannot/),
    });
    expect(stderr.length).toBeLessThan(4_000);
  });

  it('also shows a short source line for an invalid startNode option', () => {
    const program = "import { startNode } from 'mokv/node'; await startNode({ prot: 1 });";
    expect(run('misshapen.mjs', program).stderr).toMatch(
      /^.*dist\/node\b.*\.js:\d+\n.{1,200}\n\s*\^+\n\nMokvError: startNode has no option "prot"/,
    );
  });

  it.each([
    [
      'classic-level/prebuilds',
      /^mokv: LevelDB is not built for this platform.*\nhint: .*node-gyp rebuild/,
    ],
    [
      'classic-level',
      /^mokv: running a node requires the classic-level package: npm install classic-level\n$/,
    ],
  ])('prints a hint when %s is missing', (part, said) => {
    rmSync(join(directory, 'node_modules/mokv/node_modules', part), { recursive: true });
    const program = 'node_modules/mokv/dist/mokv.js';
    const flags = ['--insecure', '--data-dir', 'data', '--log-level', 'error'];
    const { status, stderr } = spawnSync(process.execPath, [program, 'serve', ...flags], {
      cwd: directory,
      encoding: 'utf8',
      env: { HOME: directory },
      timeout: 60_000,
    });
    expect({ status, stderr }).toEqual({
      status: 78,
      stderr: expect.stringMatching(said),
    });
  });
});

describe('the installed package with grpc-js', () => {
  beforeAll(() => provide('@grpc/grpc-js'));

  it("registers with the application's copy through both import and require", () => {
    const program = `
    const { Client, credentials } = require('@grpc/grpc-js');
    const target = () => {
      const client = new Client('mokv:///127.0.0.1:1', credentials.createInsecure());
      client.close();
      return client.getChannel().getTarget();
    };
    const before = target();
    require('mokv/grpc-js');
    const after = target();
    import('mokv/grpc-js').then(() => console.log(before, after, target()));`;
    expect(run('grpc.cjs', program)).toEqual({
      status: 0,
      stdout: 'dns:mokv:///127.0.0.1:1 mokv:///127.0.0.1:1 mokv:///127.0.0.1:1\n',
      stderr: '',
    });
  });
});

describe('the types of the installed package', () => {
  beforeAll(() => {
    provide('@types/node');
    const program = `
      import { connect, type KvClient, lock, MokvError } from 'mokv';
      import { startNode } from 'mokv/node';
      import 'mokv/grpc-js';
      export async function use(client: KvClient): Promise<number> {
        const { revision } = await client.set('a', Buffer.from('1'), { ttlMs: 1_000 });
        const status = await client.cluster.status();
        return revision + status.term + status.servers.length;
      }
      export async function start(): Promise<string | undefined> {
        await using node = await startNode({ config: {}, onFailure: () => undefined });
        await using inside = await node.connect();
        await using held = await lock(inside, 'a');
        await use(inside);
        try {
          await use(await connect(\`mokv:///a:\${node.address.port}\`, { tls: false }));
        } catch (error) {
          return error instanceof MokvError && error.code === 'NO_LEADER' ? error.hint : undefined;
        }
        return undefined;
      }`;
    for (const file of ['types.mts', 'types.cts']) writeFileSync(join(directory, file), program);
  });

  it.each([
    ['nodenext', 'nodenext'],
    ['node16', 'node16'],
    ['esnext', 'bundler'],
  ])('are clean under the strictest settings: module %s, resolution %s', (module, resolution) => {
    const settings = [
      ...['--noEmit', '--strict', '--exactOptionalPropertyTypes', '--noUncheckedIndexedAccess'],
      ...[
        '--noPropertyAccessFromIndexSignature',
        '--noImplicitOverride',
        '--skipLibCheck',
        'false',
      ],
      ...['--target', 'es2022', '--lib', 'es2022,esnext.disposable', '--types', 'node'],
      ...['--module', module, '--moduleResolution', resolution],
    ];
    const tsc = join(root, 'node_modules/typescript/bin/tsc');
    const { stdout } = spawnSync(process.execPath, [tsc, ...settings, 'types.mts', 'types.cts'], {
      cwd: directory,
      encoding: 'utf8',
    });
    expect(stdout).toBe('');
  });
});

/** Links a dependency from this checkout into the test project. */
function provide(name: string): void {
  const path = join(directory, 'node_modules', name);
  mkdirSync(dirname(path), { recursive: true });
  symlinkSync(join(root, 'node_modules', name), path);
}

function npm(cwd: string, args: readonly string[]): string {
  return execFileSync('npm', args, { cwd, encoding: 'utf8' });
}

function run(file: string, program: string): Ended {
  writeFileSync(join(directory, file), program);
  const options = { cwd: directory, encoding: 'utf8' } as const;
  const { status, stdout, stderr } = spawnSync(process.execPath, [file], options);
  return { status, stdout, stderr };
}
