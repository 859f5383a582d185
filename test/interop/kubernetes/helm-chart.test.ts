import { execFileSync, spawnSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { cpSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { connect, type KvClient } from '../../../src/client/index.ts';
import { modelText, policyText } from '../../../src/pki/default-acl.ts';
import { version } from '../../../src/shared/version.ts';
import { Podman } from '../../support/containers/podman.ts';
import { MarkedSamples } from '../../support/manual/samples.ts';
import { until } from '../../support/poll.ts';
import { hasProgram } from '../../support/prerequisites.ts';
import { SteadyWriter } from '../../support/processes/steady-writer.ts';
import { runsTestCluster, startTestCluster, type TestCluster } from './test-cluster.ts';

const what = 'the tests of the Helm chart';
const program = 'helm';
const hasHelm = hasProgram(program, what);
const isPossible = hasHelm && runsTestCluster(what);

const chart = fileURLToPath(new URL('../../../deploy/helm/mokv', import.meta.url));
const image = `--set=image.repository=${Podman.image}`;
const waitTimeoutMs = 100_000;

const samples = new MarkedSamples('helm');
const blocks = (heading: string): string[] => samples.take('docs/running/kubernetes.md', heading);

describe.skipIf(!hasHelm)('the chart', () => {
  const helm = (words: string, input = '') =>
    spawnSync(program, words.split(' '), { encoding: 'utf8', input });
  const everything = [
    'antiAffinity=required',
    'monitoring.podMonitor=true',
    'monitoring.rules=true',
    'service.type=LoadBalancer',
    'backup.enabled=true',
    'backup.volume.nfs.server=nas',
  ];

  it("passes helm lint with all features enabled, and matches mokv's version and ACL model", () => {
    const [certManager] = blocks('Use cert-manager');
    const values = `${image} --values=- --set=${everything}`;
    expect(helm(`lint --strict ${chart} ${values}`, certManager)).toMatchObject({ status: 0 });
    const { stdout } = helm(`template kv ${chart} ${values}`, certManager);
    const objects = parseAllDocuments(stdout).map((document) => document.toJS());
    const ofKind = (wanted: string) => objects.filter(({ kind }) => kind === wanted);
    expect(stdout).toContain(`image: "${Podman.image}:${version}"`);
    expect(ofKind('ConfigMap')[0].data).toMatchObject({
      'model.conf': modelText,
      'policy.csv': policyText,
    });
    expect(ofKind('PrometheusRule')[0].spec.groups).not.toEqual([]);
    const issued = ofKind('Certificate').map(({ spec }) => spec.secretName);
    const mounted = new Set(stdout.match(/kv-mokv-(server|peer-\d|user-root)$/gm));
    expect(issued.toSorted()).toEqual([...mounted].toSorted());
  });

  it.each([
    ['nodeSelector.disk=ssd', '{"disk":"ssd","kubernetes.io/arch":"amd64"}'],
    ['nodeSelector.kubernetes\\.io/arch=arm64', '{"kubernetes.io/arch":"arm64"}'],
  ])('keeps %s for every pod', (value, selector) => {
    const { stdout } = helm(`template kv ${chart} ${image} --set=${value}`);
    expect([...new Set(stdout.match(/(?<=nodeSelector: ).*/g))]).toEqual([selector]);
  });

  it.each(['=null', '.kubernetes\\.io/arch=', '.kubernetes\\.io/arch=null'])(
    'selects no architecture with nodeSelector%s',
    (value) => {
      const { stdout, status } = helm(`template kv ${chart} ${image} --set=nodeSelector${value}`);
      expect([status, stdout.includes('nodeSelector')]).toEqual([0, false]);
    },
  );

  // --reuse-values replaces the defaults of the new chart with those of the installed one.
  it.for(['1af3074', 'c18bc58', '20fae4b', '7bb0012', '81bf489'])(
    'renders the same with the defaults of %s',
    (commit, { onTestFinished }) => {
      const copy = mkdtempSync(join(tmpdir(), 'mokv-chart-'));
      onTestFinished(() => rmSync(copy, { recursive: true }));
      cpSync(chart, copy, { recursive: true });
      writeFileSync(
        join(copy, 'values.yaml'),
        execFileSync('git', ['show', `${commit}:./values.yaml`], { cwd: chart }),
      );
      const render = (path: string) => helm(`template kv ${path} ${image} --set=${everything}`);
      expect(render(copy)).toMatchObject({ status: 0, stdout: render(chart).stdout });
    },
  );

  it.each([
    ['memory=512Mi', ['HISTORY_BYTES_MAX, value: 16MiB', 'SESSIONS_BYTES_MAX, value: 16MiB']],
    ['config.history-bytes-max=64MiB', ['SESSIONS_BYTES_MAX, value: 32MiB']],
    ['memory=2Gi', []],
  ])('sizes history and sessions for %s', (value, variables) => {
    const { stdout, status } = helm(`template kv ${chart} ${image} --set=${value}`);
    expect([status, [...(stdout.match(/(?<=MOKV_)\w+_MAX[^}]*/g) ?? [])]]).toEqual([0, variables]);
  });

  it.each([
    [true, ['- {name: MOKV_HOLD_VERSION, value: "true"}']],
    [false, []],
    // As with --reuse-values from a chart that lacked it.
    [null, []],
  ])('passes holdVersion=%s only as a variable', (value, lines) => {
    const { stdout, status } = helm(`template kv ${chart} ${image} --set=holdVersion=${value}`);
    expect([status, [...(stdout.match(/\S.*hold.version.*/gi) ?? [])]]).toEqual([0, lines]);
  });

  it.each([
    [30, ['backup-keep-daily: 30']],
    [0, []],
  ])('sets backup.keepDaily=%i only if needed, for older images', (days, lines) => {
    const values = `--set=backup.enabled=true,backup.keepDaily=${days}`;
    const { stdout, status } = helm(`template kv ${chart} ${image} ${values}`);
    expect([status, [...(stdout.match(/backup-keep-daily.*/g) ?? [])]]).toEqual([0, lines]);
  });

  it('has no symbolic link, which Flux would drop', () => {
    const entries = readdirSync(chart, { recursive: true, withFileTypes: true });
    expect(entries.filter((entry) => entry.isSymbolicLink())).toEqual([]);
  });

  it.each([
    ['image.repository=', 'image.repository: a value is required'],
    ['replica=3', "'replica' not allowed"],
    ['replicas=8', 'maximum: got 8, want 7'],
    ['memory=128Mi', 'a node needs at least 512Mi'],
    ['config.hold-version=true', 'set holdVersion instead'],
    ['config.bootstrap=true', 'config.bootstrap: this setting is managed by the chart'],
    [
      'certificates.issuedBy=cert-manager',
      'certificates.issuerRef.name: a cert-manager issuer is required',
    ],
  ])('rejects %s', (value, reason) => {
    expect(helm(`template kv ${chart} ${image} --set=${value}`)).toMatchObject({
      status: 1,
      stderr: expect.stringContaining(reason),
    });
  });
});

// The tests follow the lifecycle of one Helm release, so none can run in isolation.
describe.skipIf(!isPossible)('a release of the chart', () => {
  const cleanups: (() => unknown)[] = [];
  let cluster: TestCluster;
  let client: KvClient;
  let writer: SteadyWriter;
  let clusterId: string;

  beforeAll(async () => {
    cluster = await startTestCluster(cleanups);
  });

  afterEach(({ task }) => {
    if (task.result?.state !== 'fail') return;
    for (const { pod, container } of cluster.kubelet.pods.values()) {
      const lines = container?.log.split('\n').filter((line) => !line.includes('gossip member'));
      process.stderr.write(`--- ${pod.metadata.name}\n${lines?.slice(-20).join('\n')}\n`);
    }
  });

  afterAll(async () => {
    for (const end of cleanups.toReversed()) await end();
  });

  it('installs with only the image name set, and passes helm test', async () => {
    const [install, check] = blocks('Install');
    const notes = await cluster.shell(install);
    expect(notes).toContain('kubectl -n store exec mokv-0 -- mokv set greeting hello');
    expect(await cluster.shell(check)).toMatch(/^OK.*Phase: +Succeeded/s);
    await startWriter();
    await hasVoters(3);
    expect(cluster.kubelet.problems).toEqual([]);
  });

  it("lists members at names that the pods' certificate covers", async () => {
    const certificate = new X509Certificate((await secret('server'))['tls.crt'] ?? '');
    const { servers } = await client.cluster.leaderStatus({});
    const hosts = servers.map(({ clientAddr }) => clientAddr?.replace(/:8400$/, '') ?? '');
    expect(hosts.map((host) => certificate.checkHost(host))).toEqual(
      Array(3).fill('*.mokv-nodes.store.svc.cluster.local'),
    );
  });

  it('adds a user that can write only its own keys', async () => {
    const [values = '', apply] = blocks('Connect a program');
    writeFileSync(join(cluster.directory, 'users.yaml'), values);
    await cluster.shell(apply);
    await until(
      'the Secret of the user',
      () => secret('user-shop').catch(() => undefined),
      waitTimeoutMs,
    );
    const shop = await connectAs('shop');
    const write = (key: string) => shop.set(key, Buffer.from(key));
    await until('the new rules', () => write('shop/a').catch(() => undefined), waitTimeoutMs);
    await expect(write('other')).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
    shop.close();
  });

  it('grows to five without a restart', async () => {
    await cluster.shell(blocks('Scale')[0]);
    await hasVoters(5);
    expect(countNodeStarts()).toBe(5);
  });

  it('scales down to three while one of the removed pods is down', async () => {
    await cluster.kubelet.fail('mokv-4');
    await cluster.kubectl('scale statefulset/mokv --replicas=3');
    await hasVoters(3);
    await writer.waitForWrites(10);
    cluster.kubelet.repair('mokv-4');
    expect(cluster.kubelet.problems).toEqual([]);
  });

  it('renews certificates without a restart, and keeps the CA and the gossip key', async () => {
    const before = await Promise.all(['ca', 'gossip', 'server'].map(secret));
    await cluster.helm(
      `upgrade mokv ${chart} --reuse-values --set=replicas=3,certificates.hosts={kv.example.com}`,
    );
    const hasReloaded = () =>
      cluster.kubelet
        .nodes()
        .every(({ container }) => container?.log.includes('server certificate reloaded'));
    await until(
      'the nodes to take the new certificate',
      () => hasReloaded() || undefined,
      waitTimeoutMs,
    );
    const [ca, gossip, server] = await Promise.all(['ca', 'gossip', 'server'].map(secret));
    expect([ca, gossip]).toEqual(before.slice(0, 2));
    expect(
      new X509Certificate(server?.['tls.crt'] ?? '').checkHost('kv.example.com'),
    ).toBeDefined();
    expect(countNodeStarts()).toBe(5);
  });

  it('renews a certificate on demand by running the CronJob', async () => {
    const before = await secret('user-shop');
    await cluster.shell(blocks('Renew a certificate')[0]);
    const after = await secret('user-shop');
    expect(after['tls.key']).not.toBe(before['tls.key']);
    expect(after['ca.crt']).toBe(before['ca.crt']);
  });

  it('pauses an upgrade while a member is down, then restarts one pod at a time', async () => {
    const [upgrade, rollout] = blocks('Upgrade');
    await cluster.kubelet.fail('mokv-0');
    const running = new Set<number>();
    const counting = setInterval(() => running.add(cluster.kubelet.nodes().length), 20).unref();
    await until('the budget to allow no eviction', async () => {
      const allowed = await cluster.kubectl(
        'get pdb/mokv -o=jsonpath={.status.disruptionsAllowed}',
      );
      return allowed === '0' || undefined;
    });
    await cluster.shell(upgrade);
    await until(
      'mokv-2 to wait',
      () => logOf('mokv-2').includes('1 of 3 voters would be up') || undefined,
      waitTimeoutMs,
    );
    await writer.waitForWrites(10);
    cluster.kubelet.repair('mokv-0');
    // Simulate an impatient operator, so that two pods try to stop at the same time.
    await cluster.kubectl('delete pod/mokv-1 --wait=false');
    await cluster.shell(rollout);
    clearInterval(counting);
    expect(Math.min(...running)).toBe(2);
    await hasVoters(3);
    expect(
      cluster.kubelet.nodes().map(({ pod }) => pod.spec.containers[0].resources.limits.memory),
    ).toEqual(['512Mi', '512Mi', '512Mi']);
    expect(cluster.kubelet.problems).toEqual([]);
  });

  it('replaces a volume', async () => {
    const claim = () => cluster.kubectl('get pvc/data-mokv-1 -o=jsonpath={.metadata.uid}');
    const before = await claim();
    await cluster.shell(blocks('Replace a lost volume')[0]);
    await hasVoters(3);
    expect(await claim()).not.toBe(before);
    expect(await execute('mokv-1', 'get greeting --consistency=stale')).toBe('hello');
    expect(cluster.kubelet.problems).toEqual([]);
  });

  it('scales down to one, and does not bootstrap a second cluster while that pod is down', async () => {
    await cluster.kubectl('scale statefulset/mokv --replicas=1');
    await hasVoters(1);
    await writer.waitForWrites(10);
    await writer.end();
    expect(writer.failures).toEqual([]);

    await cluster.kubectl('delete pvc data-mokv-1 data-mokv-2');
    await cluster.kubelet.fail('mokv-0');
    // After `kubectl scale`, Helm is no longer the only field manager of the replica count.
    const grow = `upgrade mokv ${chart} --reuse-values --set=replicas=5`;
    await expect(cluster.helm(grow)).rejects.toThrow(/conflict.*\.spec\.replicas/s);
    await cluster.helm(`${grow} --force-conflicts`);
    await until(
      'the empty pods to meet',
      () => /"member":"mokv-2".*gossip member joined/.test(logOf('mokv-1')) || undefined,
      waitTimeoutMs,
    );
    cluster.kubelet.repair('mokv-0');
    // Of the four joining pods, two have empty volumes, one has recorded its removal, and one was down when removed.
    await hasVoters(5);
    for (const { container } of cluster.kubelet.nodes()) {
      expect(container?.log).not.toContain('cluster founded');
    }
    expect(cluster.kubelet.problems).toEqual([]);
  });

  it('has lost no acknowledged write, on any node', async () => {
    const kept = new Set<string>();
    for await (const { key } of client.list()) kept.add(key);
    expect(writer.acknowledged.filter((key) => !kept.has(key))).toEqual([]);
    await execute('mokv-4', 'hash --all --timeout=20s');
  });

  it('restores a backup saved outside the cluster', async () => {
    const [save, restore] = blocks('Back up and restore');
    await cluster.shell(save);
    await client.set('greeting', Buffer.from('changed'));
    await cluster.shell(restore);
    expect(await execute('mokv-0', 'get greeting')).toBe('hello');
  });

  it('stops immediately on uninstall, and keeps its volumes until they are deleted', async () => {
    const [uninstall, purge] = blocks('Uninstall');
    await cluster.shell(uninstall);
    await until(
      'all pods to end',
      () => cluster.kubelet.nodes().length === 0 || undefined,
      waitTimeoutMs,
    );
    expect(cluster.kubelet.problems).toEqual([]);
    const kept = () => cluster.kubectl('get pvc,secret -o=name');
    expect(await kept()).toMatch(/data-mokv-0.*mokv-ca/s);
    await cluster.shell(purge);
    expect(await kept()).toBe('');
  });

  it('runs every code block on the docs page', () => {
    expect(samples.left).toEqual([]);
  });

  /** Connects like an in-cluster application: through the Service, with the user's Secret. */
  async function connectAs(name: string): Promise<KvClient> {
    const user = await secret(`user-${name}`);
    const pem = (key: string) => Buffer.from(user[key] ?? '');
    return connect(`${cluster.podman.gateway}:8400`, {
      ca: pem('ca.crt'),
      cert: pem('tls.crt'),
      key: pem('tls.key'),
    });
  }

  async function startWriter(): Promise<void> {
    client = await connectAs('root');
    clusterId = (await client.cluster.leaderStatus({})).clusterId;
    writer = new SteadyWriter(
      'w',
      (name) => client.set(name, Buffer.from(name), { timeoutMs: 20_000 }),
      50,
    );
    cleanups.push(
      () => writer.end(),
      () => client.close(),
    );
  }

  /** Waits until the first `count` pods are ready voters and the only members. */
  async function hasVoters(count: number): Promise<void> {
    const wanted = Array.from({ length: count }, (_, ordinal) => `mokv-${ordinal}`).join();
    const look = async () => {
      await delay(200);
      const nodes = cluster.kubelet.nodes();
      if (nodes.length !== count || !nodes.every(({ isReady }) => isReady)) return undefined;
      const status = await client.cluster.leaderStatus({ timeoutMs: 2000 }).catch(() => undefined);
      const voters = status?.servers.map(({ id, voter }) => (voter ? id : 'non-voter'));
      return voters?.toSorted().join() === wanted ? status : undefined;
    };
    expect((await until(`the voters ${wanted}`, look, waitTimeoutMs)).clusterId).toBe(clusterId);
  }

  async function secret(suffix: string): Promise<Record<string, string>> {
    const { data } = JSON.parse(await cluster.kubectl(`get secret mokv-${suffix} -o=json`));
    return Object.fromEntries(Object.entries<string>(data).map(([key, text]) => [key, atob(text)]));
  }

  function containerOf(name: string) {
    return cluster.kubelet.nodes().find(({ pod }) => pod.metadata.name === name)?.container;
  }

  function logOf(name: string): string {
    return containerOf(name)?.log ?? '';
  }

  /** Runs mokv in a pod, like `kubectl exec`. */
  function execute(name: string, words: string): Promise<string> {
    return cluster.podman.call(
      'exec',
      containerOf(name)?.name ?? name,
      'mokv',
      ...words.split(' '),
    );
  }

  function countNodeStarts(): number {
    return [...cluster.kubelet.pods.values()].filter(
      ({ pod }) => pod.spec.restartPolicy === 'Always',
    ).length;
  }
});
