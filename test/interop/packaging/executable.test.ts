import { execFileSync, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  cpSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { shippedNode } from '../../../scripts/package/shipped-node.ts';
import { freePorts } from '../../support/free-port.ts';
import { until } from '../../support/poll.ts';
import { NetworkLab } from '../../support/processes/network-lab.ts';
import { packagedRelease, runsPackages } from '../../support/processes/packaged-release.ts';
import { ProgramProcess } from '../../support/processes/program-process.ts';

const what = 'the tests of the executable';
const isPossible = runsPackages(what) && (await NetworkLab.isAvailable(what));

describe.skipIf(!isPossible)('the executable in a root file system with only its libraries', () => {
  let root: string;
  let installed: string;
  const running: ProgramProcess[] = [];

  beforeAll(async () => {
    const { archive, directory } = await packagedRelease();
    root = mkdtempSync(join(tmpdir(), 'mokv-root-'));
    execFileSync('tar', ['-xzf', archive, '-C', root, '--no-same-owner']);
    installed = `/${basename(directory)}/bin/mokv`;
    cpSync(join(root, installed), join(root, 'alone/mokv'));
    const libraries = execFileSync('ldd', [join(root, installed)], { encoding: 'utf8' });
    for (const [library] of libraries.matchAll(/\/\S+(?= \(0x)/g)) {
      cpSync(realpathSync(library), join(root, library));
    }
    // The loader needs its cache to find libraries outside the default directories.
    cpSync('/etc/ld.so.cache', join(root, 'etc/ld.so.cache'));
    for (const name of ['dev', 'proc', 'scratch']) mkdirSync(join(root, name));
    // An empty file stands in for the device.
    writeFileSync(join(root, 'dev/null'), '');
  }, 180_000);

  afterEach(() => Promise.all(running.splice(0).map((one) => one.kill())));
  afterAll(() => rmSync(root, { recursive: true }));

  /**
   * Builds the `unshare` arguments to run a program in the chroot. Node.js needs /proc to locate its own executable.
   */
  function inRoot(program: string, env: readonly string[]): string[] {
    const chroot = 'mount --rbind /proc "$0/proc" && exec env -i "$@"';
    const command = [...env, execFileSync('sh', ['-c', 'command -v unshare']).toString().trim()];
    return [
      '--map-root-user',
      '--mount',
      'sh',
      '-c',
      chroot,
      root,
      ...command,
      '--root',
      root,
      program,
    ];
  }

  function run(program: string, env: readonly string[], ...args: readonly string[]) {
    const options = { encoding: 'utf8' } as const;
    const { status, stdout, stderr } = spawnSync(
      'unshare',
      [...inRoot(program, env), ...args],
      options,
    );
    return { status, stdout, stderr };
  }

  async function serveFlags(): Promise<{ flags: string[]; endpoint: string }> {
    const [rpc, gossip] = await freePorts(2);
    const ports = ['--rpc-port', `${rpc}`, '--bind-addr', `127.0.0.1:${gossip}`];
    return { flags: ['serve', ...ports, '--metrics-port', '0'], endpoint: `127.0.0.1:${rpc}` };
  }

  function start(program: string, env: readonly string[], args: readonly string[]) {
    const started = new ProgramProcess({ command: 'unshare', args: inRoot(program, env) });
    running.push(started);
    return { started, child: started.spawn(args) };
  }

  async function serve(program: string, env: readonly string[], flags: readonly string[]) {
    const { started, child } = start(program, env, flags);
    await until('the node to lead', () => {
      if (child.exitCode !== null) throw new Error(started.log);
      return started.log.includes('"leader changed"') || undefined;
    });
    return child;
  }

  it('lists its native parts in the SBOM and the license file, with their versions', () => {
    const read = (name: string) =>
      readFileSync(join(root, installed, '../../share/doc/mokv', name), 'utf8');
    const { components } = JSON.parse(read('sbom.cdx.json'));
    const licenses = read('THIRD-PARTY-LICENSES.txt');
    const header = readFileSync(
      globSync('node_modules/classic-level/deps/leveldb/*/include/leveldb/db.h')[0] ?? '',
      'utf8',
    );
    const versions = {
      'Node.js': shippedNode.version,
      OpenSSL: components.find(({ name }: { name: string }) => name === 'OpenSSL').version,
      LevelDB: header.match(/(?<=kM..orVersion = )\d+/g)?.join('.'),
      'yoga-layout': JSON.parse(readFileSync('node_modules/yoga-layout/package.json', 'utf8'))
        .version,
    };
    for (const [name, version] of Object.entries(versions)) {
      expect(components).toContainEqual(expect.objectContaining({ name, version }));
      expect(licenses).toContain(`${name} ${version} (`);
    }
    expect(readFileSync(join(root, installed)).includes(`OpenSSL ${versions.OpenSSL} `)).toBe(true);
    expect(licenses).toContain('OpenSSL, located at deps/openssl, is licensed as follows');
    expect(licenses).toMatch(/yoga-layout .*\s+MIT License\s+Copyright \(c\) Meta/);
  });

  it('lists no component twice in either SBOM, as CycloneDX requires', () => {
    for (const directory of ['dist', join(root, installed, '../../share/doc/mokv')]) {
      const { components } = JSON.parse(readFileSync(join(directory, 'sbom.cdx.json'), 'utf8'));
      const references = components.map((one: { 'bom-ref': string }) => one['bom-ref']);
      expect(references).toEqual([...new Set(references)]);
    }
  });

  it('contains the pinned Node.js', () => {
    expect(JSON.parse(run(installed, [], 'version', '-j').stdout).node).toBe(shippedNode.version);
  });

  it.each(['--require ./missing.cjs', '--no-such-option', '--inspect-brk=127.0.0.1:0'])(
    'ignores NODE_OPTIONS=%s, and forwards it to the program of mokv run',
    async (options) => {
      const { flags, endpoint } = await serveFlags();
      await serve(installed, ['HOME=/options', `NODE_OPTIONS=${options}`], flags);
      const env = {
        HOME: join(root, 'options'),
        MOKV_ENDPOINTS: endpoint,
        PATH: process.env.PATH,
        NODE_OPTIONS: options,
      };
      const mokv = (...args: string[]) =>
        spawnSync(join(root, installed), args, { env, encoding: 'utf8' });
      mokv('set', 'app/greeting', 'hello');
      const program = ['sh', '-c', 'echo "$NODE_OPTIONS" "$0"', '--node-options=--jitless'];
      expect(mokv('run', '--prefix=app/', '--', ...program)).toMatchObject({
        status: 0,
        stdout: `${options} --node-options=--jitless\n`,
        stderr: '',
      });
    },
  );

  it('does not budget for a heap size in NODE_OPTIONS, which it ignores', async () => {
    const flags = [...(await serveFlags()).flags, '--check-config'];
    const check = (...env: string[]) => run(installed, ['HOME=/heap', ...env], ...flags);
    expect(check('NODE_OPTIONS=--max-old-space-size=64')).toEqual({ ...check(), status: 0 });
  });

  it('has grpc-js built in', async () => {
    const { flags, endpoint } = await serveFlags();
    const env = ['HOME=/bench', `MOKV_ENDPOINTS=${endpoint}`];
    await serve(installed, env, flags);
    const bench = 'bench --driver grpc-js --keys 1 --duration 200ms'.split(' ');
    expect(run(installed, env, ...bench)).toMatchObject({
      status: 0,
      stdout: expect.stringContaining('errors: none'),
    });
  });

  it('gives V8 one helper thread per additional core', async () => {
    const { pid } = await serve(installed, ['HOME=/threads'], (await serveFlags()).flags);
    const names = globSync(`/proc/${pid}/task/*/comm`).map((path) => readFileSync(path, 'utf8'));
    const helpers = names.filter((name) => name === 'node-V8Worker\n');
    expect(helpers).toHaveLength(Math.max(1, availableParallelism() - 1));
  });

  it('serves without a temporary directory, and keeps a key across kill -9', async () => {
    const { flags, endpoint } = await serveFlags();
    const env = ['HOME=/first', `MOKV_ENDPOINTS=${endpoint}`];
    // Reflection reads the .proto files when the node starts.
    const node = await serve(installed, env, [...flags, '--reflection']);
    expect(readFileSync(`/proc/${node.pid}/comm`, 'utf8')).toBe('mokv\n');
    expect(run(installed, env, 'set', 'a', '1')).toMatchObject({ status: 0, stderr: '' });
    node.kill('SIGKILL');
    await once(node, 'close');
    await serve(installed, env, flags);
    expect(run(installed, env, 'get', 'a')).toMatchObject({ status: 0, stdout: '1' });
  });

  it('exits with the failure code even if a thread is busy', async () => {
    const node = await serve(installed, ['HOME=/failing'], (await serveFlags()).flags);
    rmSync(join(root, 'failing/.mokv/data/high-water'));
    expect(await once(node, 'close')).toEqual([74, null]);
  });

  it('serves as a standalone copy and leaves no files behind', async () => {
    await serve('/alone/mokv', ['HOME=/second', 'TMPDIR=/scratch'], (await serveFlags()).flags);
    expect(readdirSync(join(root, 'scratch'))).toEqual([]);
  });

  it('prints a hint when a standalone copy has no temporary directory', async () => {
    const flags = [...(await serveFlags()).flags, '--log-level', 'error'];
    expect(run('/alone/mokv', ['HOME=/third'], ...flags)).toMatchObject({
      status: 78,
      stderr: expect.stringMatching(/^mokv: cannot load LevelDB from \/tmp: .*set TMPDIR/s),
    });
  });

  it('starts the mokv dev nodes from its own executable', async () => {
    const env = ['HOME=/fourth', 'TMPDIR=/scratch'];
    const { child, started } = start(installed, env, ['dev', '--nodes', '1']);
    let printed = '';
    child.stdout?.on('data', (chunk: Buffer) => {
      printed += chunk;
    });
    await until('the variables of the cluster', () => {
      if (child.exitCode !== null) throw new Error(started.log);
      return printed.includes('MOKV_ENDPOINTS') || undefined;
    });
    child.kill('SIGTERM');
    await once(child, 'close');
    expect(readdirSync(join(root, 'scratch'))).toEqual([]);
  });
});
