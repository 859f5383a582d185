import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { version } from '../../src/cli/version.ts';
import { connect } from '../../src/client/index.ts';
import { answers, type Container, Podman, runsContainers } from '../support/containers/podman.ts';
import { until } from '../support/poll.ts';
import { packagedRelease } from '../support/processes/packaged-release.ts';
import { PortForward } from '../support/processes/port-forward.ts';
import { SteadyWriter } from '../support/processes/steady-writer.ts';

const confined = ['--read-only', '--cap-drop=all', '--security-opt=no-new-privileges'];
const patienceMs = 90_000;

describe.skipIf(!runsContainers('the tests of the container image'))('the image', () => {
  let podman: Podman;

  beforeAll(async () => {
    podman = await Podman.start();
  });

  afterAll(() => podman.close());

  it('has one program, the licences and the version, and is not run by root', async () => {
    const [{ Config }] = JSON.parse(await podman.call('inspect', Podman.image));
    expect(Config).toMatchObject({
      User: '65532:65532',
      Labels: { 'org.opencontainers.image.version': version },
    });
    const root = (await podman.call('image', 'mount', Podman.image)).trim();
    const files = execFileSync('find', ['.', '-type', 'f'], { cwd: root }).toString().split('\n');
    await podman.call('image', 'unmount', Podman.image);
    expect(files.filter((file) => file.includes('bin/'))).toEqual(['./usr/bin/mokv']);
    expect(files).toContain('./usr/share/doc/mokv/THIRD-PARTY-LICENSES.txt');
  });

  it('is a node with one volume, which reloads, stops in order and keeps its keys', async () => {
    const words = [...confined, '--hostname=n1', '--volume=single:/var/lib/mokv', Podman.image];
    const first = await ready(podman.run(words));
    await podman.call('healthcheck', 'run', first.name);
    expect(await mokv(first, 'set greeting hello')).toBe('OK rev 1\n');
    await first.signal('SIGHUP');
    await until('the reload', () => first.log.includes('reloaded') || undefined);
    await mokv(first, 'node drain n1');
    await expect(podman.call('healthcheck', 'run', first.name)).rejects.toMatchObject({ code: 1 });
    await first.signal('SIGTERM');
    expect(await first.ended).toBe(0);
    expect(first.log).toContain('"msg":"stopped"');

    const second = await ready(podman.run(words));
    expect((await mokv(second, 'get greeting')).trim()).toBe('hello');
    await second.signal('SIGKILL');
    await second.ended;
  });

  it('gives the heap three quarters of the memory limit', async () => {
    const tooMuch = ['serve', '--store-bytes-max=4000000000'];
    const node = await ready(podman.run([...confined, '--memory=2000m', Podman.image, ...tooMuch]));
    await node.signal('SIGKILL');
    // V8 adds the space for new objects. By itself it would take half of the limit.
    const heapMebibytes = Number(/this process has (\d+)/.exec(node.log)?.[1]);
    expect(heapMebibytes).toBeGreaterThanOrEqual(1500);
    expect(heapMebibytes).toBeLessThan(1800);
  });

  it('loses no write in a cluster of three whose addresses change at every start', async () => {
    const nodes = await startCluster();
    const pem = (name: string): string => join(podman.directory, 'pki', `${name}.pem`);
    const seed = await PortForward.to(nodes.addressOf('n1'));
    const client = await connect(seed.endpoint, {
      ca: pem('ca'),
      cert: pem('root-client'),
      key: pem('root-client-key'),
    });
    const writer = new SteadyWriter(
      'w',
      async (key) => {
        seed.target = nodes.addressOf('n1');
        await client.set(key, Buffer.from(key), { timeoutMs: 2000 });
      },
      50,
    );
    onTestFinished(() => {
      void writer.end();
      client.close();
      seed.close();
    });
    await writer.goOn(20);
    for (const name of names) {
      await nodes.restart([name], 'SIGTERM');
      await writer.goOn(20);
    }
    await nodes.restart(names, 'SIGKILL');
    await writer.goOn(20);
    await writer.end();

    const kept = new Set<string>();
    for await (const { key } of client.list()) kept.add(key);
    expect(writer.acknowledged.filter((key) => !kept.has(key))).toEqual([]);
    const wanted = names.map((name) => `${nodes.addressOf(name).host}:8400`).join();
    await until('the configuration to have the new addresses', async () => {
      const { servers } = await client.cluster.leaderStatus({});
      return servers.map(({ addr }) => addr).join() === wanted || undefined;
    });
  });

  const names = ['n1', 'n2', 'n3'];

  /** As docs/running/containers.md starts it. A file of hosts stands in for the DNS of the network. */
  async function startCluster() {
    const file = (name: string): string => join(podman.directory, name);
    const program = join((await packagedRelease()).directory, 'bin/mokv');
    execFileSync(program, ['cert', 'node', ...names, '--dir', file('pki')]);
    execFileSync('chown', ['-R', '65532:65532', file('pki/nodes')]);
    const page = readFileSync(new URL('../../docs/running/containers.md', import.meta.url), 'utf8');
    writeFileSync(file('mokv.env'), /^MOKV_CERT_DIR=[^`]*/m.exec(page)?.[0] ?? '');
    const running = new Map<string, Container>();
    const addresses = new Map<string, string>();
    const start = async (some: readonly string[]): Promise<void> => {
      for (const name of some) addresses.set(name, podman.nextAddress());
      writeFileSync(
        file('hosts'),
        [...addresses].map(([name, address]) => `${address} ${name}\n`).join(''),
      );
      const started = some.map((name) => {
        const volumes = [
          `${name}:/var/lib/mokv`,
          `${file('pki')}/nodes/${name}:/etc/mokv:ro`,
          `${file('hosts')}:/etc/hosts:ro`,
        ];
        const own = [
          `--hostname=${name}`,
          `--env-file=${file('mokv.env')}`,
          ...volumes.map((volume) => `--volume=${volume}`),
        ];
        const container = podman.run([...confined, ...own, Podman.image], addresses.get(name));
        running.set(name, container);
        return ready(container);
      });
      await Promise.all(started);
    };
    await start(names);
    return {
      addressOf: (name: string) => ({ host: addresses.get(name) ?? '', port: 8400 }),
      restart: async (some: readonly string[], signal: NodeJS.Signals): Promise<void> => {
        await Promise.all(some.map((name) => running.get(name)?.signal(signal)));
        await Promise.all(some.map((name) => running.get(name)?.ended));
        await start(some);
      },
    };
  }

  async function ready(container: Container): Promise<Container> {
    const look = async () => {
      if (container.exitCode !== undefined) throw new Error(`it has ended: ${container.log}`);
      return (await answers(`http://${container.address}:4000/readyz`, 500)) || undefined;
    };
    await until(`${container.name} to be ready`, look, patienceMs);
    return container;
  }

  function mokv({ name }: Container, words: string): Promise<string> {
    return podman.call('exec', name, 'mokv', ...words.split(' '));
  }
});
