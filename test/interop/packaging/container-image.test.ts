import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { connect } from '../../../src/client/index.ts';
import { version } from '../../../src/shared/version.ts';
import { ContainerHost } from '../../support/containers/container-host.ts';
import { Podman, respondsOk, runsContainers } from '../../support/containers/podman.ts';
import { MarkedSamples } from '../../support/manual/samples.ts';
import { until } from '../../support/poll.ts';
import { PortForward } from '../../support/processes/port-forward.ts';
import { SteadyWriter } from '../../support/processes/steady-writer.ts';

const names = ['n1', 'n2', 'n3'];
const waitTimeoutMs = 90_000;

const samples = new MarkedSamples('podman');
const blocks = (heading: string): string[] => samples.take('docs/running/containers.md', heading);

// Only a build on an Arm machine would show a missing flag.
it('pins every stage of the Containerfile to the platform of the files that it copies', () => {
  const stages = readFileSync('Containerfile', 'utf8').match(/^FROM \S+/gm);
  expect(new Set(stages)).toEqual(new Set(['FROM --platform=linux/amd64']));
});

describe.skipIf(!runsContainers('the tests of the container image'))('the image', () => {
  let podman: Podman;

  beforeAll(async () => {
    podman = await Podman.start(samples);
  });

  afterAll(() => podman.close());

  it('contains one executable, the licenses and a version label, and runs as non-root', async () => {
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

  it('runs a node on one volume that reloads, shuts down gracefully and keeps its keys', async () => {
    const host = await startHost();
    const [start, useOutside] = blocks('Run one node');
    expect(await host.shell(start)).toMatch(/^OK rev 1$/m);
    // The port forward simulates the published port.
    const port = await PortForward.to(await host.addressOf('mokv'));
    onTestFinished(() => port.close());
    expect(await host.shell(useOutside?.replace('127.0.0.1:8400', port.endpoint))).toMatch(
      /^hello$/m,
    );

    await podman.call('healthcheck', 'run', 'mokv');
    await podman.call('kill', '--signal=SIGHUP', 'mokv');
    await logs('mokv', '"msg":"reloaded"');
    await host.shell('podman exec mokv mokv cert renew --force');
    await logs('mokv', 'server certificate reloaded');
    await host.shell('podman exec mokv mokv node drain n1');
    await expect(podman.call('healthcheck', 'run', 'mokv')).rejects.toMatchObject({ code: 1 });
    await podman.call('kill', '--signal=SIGTERM', 'mokv');
    expect(await podman.call('wait', 'mokv')).toBe('0\n');
    await logs('mokv', '"msg":"stopped"');

    // A new container finds the key in the volume, so this is the second write.
    await podman.call('rm', 'mokv');
    expect(await host.shell(start)).toMatch(/^OK rev 2$/m);
    expect(await host.shell('podman exec mokv mokv get greeting --rev 1')).toBe('hello');
  });

  it('detects its memory limit and sizes the heap to three quarters of it', async () => {
    const node = podman.run(['--read-only', '--memory=2000m', Podman.image, 'serve']);
    await ready(node.address);
    const metrics = await (await fetch(`http://${node.address}:4000/metrics`)).text();
    await node.signal('SIGKILL');
    expect(metrics).toContain(`mokv_memory_max_bytes ${2000 * 2 ** 20}\n`);
    // The metric also includes V8's new space. By default, V8 would use half of the memory limit.
    const heapMebibytes = Number(/^mokv_heap_max_bytes (\d+)/m.exec(metrics)?.[1]) / 2 ** 20;
    expect(heapMebibytes).toBeGreaterThanOrEqual(1500);
    expect(heapMebibytes).toBeLessThan(1800);
  });

  it('forms a cluster from invitations that survives new addresses, host names and volumes', async () => {
    const host = await startHost();
    await host.shell(blocks('Run three nodes')[0]);
    await host.shell('podman exec n3 mokv set greeting hello');
    const before = await host.addressOf('n2');
    await host.shell('podman kill n1 n2 n3; podman wait n1 n2 n3; podman start n1 n2 n3');
    expect(await host.addressOf('n2')).not.toEqual(before);
    await host.shell(`
      podman exec n2 mokv wait --nodes 3
      podman rm --force n3
      podman run -d --name n3 --network mokv --read-only -v n3:/var/lib/mokv mokv
      podman exec n3 mokv wait --nodes 3`);
    await host.shell(blocks('Replace a lost volume')[0]);
    expect(await host.shell('podman exec n1 mokv get greeting')).toBe('hello');
    expect(await host.shell('podman exec n1 mokv member list -o name | sort')).toBe('n1\nn2\nn3\n');
    expect(await podman.logOf('n2')).not.toContain('mokv-join-');
  });

  it('loses no write in a cluster of three whose addresses change at every start', async () => {
    const host = await startHost();
    const [certify, variables = '', start, check, renew, replace] = blocks('Use your own CA');
    await host.shell(certify);
    writeFileSync(join(host.directory, 'mokv.env'), variables);
    await host.shell(start);
    await host.shell(check);

    const pem = (name: string): string => join(host.directory, 'pki', `${name}.pem`);
    const seed = await PortForward.to(await host.addressOf('n1'));
    const client = await connect(seed.endpoint, {
      ca: pem('ca'),
      cert: pem('root-client'),
      key: pem('root-client-key'),
    });
    const writer = new SteadyWriter(
      'w',
      (key) => client.set(key, Buffer.from(key), { timeoutMs: 2000 }),
      50,
    );
    onTestFinished(() => {
      void writer.end();
      client.close();
      seed.close();
    });
    const restart = async (some: readonly string[], how: 'stop' | 'kill'): Promise<void> => {
      const before = await Promise.all(some.map((name) => host.addressOf(name)));
      const words = some.join(' ');
      await host.shell(`podman ${how} ${words}; podman wait ${words}; podman start ${words}`);
      seed.target = await host.addressOf('n1');
      for (const name of some) {
        const address = await host.addressOf(name);
        expect(before).not.toContainEqual(address);
        await ready(address.host);
      }
      await writer.waitForWrites(20);
    };
    await writer.waitForWrites(20);
    await host.shell(renew);
    await Promise.all(names.map((name) => logs(name, 'server certificate reloaded')));
    for (const name of names) await restart([name], 'stop');

    await host.shell(replace);
    await ready((await host.addressOf('n2')).host);
    await areVoters();
    await restart(names, 'kill');
    await writer.end();

    const kept = new Set<string>();
    for await (const { key } of client.list()) kept.add(key);
    expect(writer.acknowledged.filter((key) => !kept.has(key))).toEqual([]);
    await areVoters();

    async function areVoters(): Promise<void> {
      const addresses = await Promise.all(names.map((name) => host.addressOf(name)));
      const wanted = addresses.map(({ host, port }) => `${host}:${port}`).toSorted();
      const look = async () => {
        const status = await client.cluster.leaderStatus({}).catch(() => undefined);
        const voters = status?.servers.map(({ addr, voter }) => (voter ? addr : 'non-voter'));
        return voters?.toSorted().join() === wanted.join() || undefined;
      };
      await until('all nodes to vote, at their new addresses', look, waitTimeoutMs);
    }
  });

  it('runs every code block on the docs page', () => {
    expect(samples.left).toEqual([]);
  });

  async function startHost(): Promise<ContainerHost> {
    const host = await ContainerHost.start(podman);
    onTestFinished(() => host.close(), waitTimeoutMs);
    return host;
  }

  async function ready(address: string): Promise<void> {
    const look = async () => (await respondsOk(`http://${address}:4000/readyz`, 500)) || undefined;
    await until(`${address} to be ready`, look, waitTimeoutMs);
  }

  async function logs(container: string, text: string): Promise<void> {
    const look = async () => (await podman.logOf(container)).includes(text) || undefined;
    await until(`${container} to log ${text}`, look, waitTimeoutMs);
  }
});
