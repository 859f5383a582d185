// The chart in place of an etcd chart. etcdctl runs in a container, so that it resolves names as a pod does.
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, realpathSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { type Container, Podman } from '../../support/containers/podman.ts';
import { MarkedSamples } from '../../support/manual/samples.ts';
import { until } from '../../support/poll.ts';
import { hasProgram } from '../../support/prerequisites.ts';
import { ProgramProcess } from '../../support/processes/program-process.ts';
import { SteadyWriter } from '../../support/processes/steady-writer.ts';
import { buildMs, etcdProgram, hasEtcdPrograms } from '../etcd/programs.ts';
import { releasedChart } from './released-chart.ts';
import { runsTestCluster, startTestCluster, type TestCluster } from './test-cluster.ts';

const what = 'the tests of the Helm chart without TLS';
const isPossible =
  hasProgram('helm', what) &&
  hasProgram('rclone', what) &&
  hasEtcdPrograms(what) &&
  runsTestCluster(what);

const chart = fileURLToPath(new URL('../../../deploy/helm/mokv', import.meta.url));
const repository = 'registry.example.com/mokv';
const nodesDomain = 'etcd-nodes.store.svc.cluster.local';
const waitMs = 100_000;
const refusal = 'tls.enabled: cannot be changed on an installed release';

const samples = new MarkedSamples('helm-etcd');
const blocks = (heading: string): string[] => samples.take('docs/running/kubernetes.md', heading);

// Each test continues with the release that the previous one left.
describe.skipIf(!isPossible)('a release in place of etcd', { timeout: 300_000 }, () => {
  const cleanups: (() => unknown)[] = [];
  let cluster: TestCluster;
  let etcdctlPath: string;
  let writer: SteadyWriter;

  beforeAll(async () => {
    etcdctlPath = await etcdProgram('etcdctl');
    cluster = await startTestCluster(cleanups);
    const tag = /(?<=^appVersion: ).*/m.exec(await cluster.helm(`show chart ${chart}`))?.[0];
    await cluster.podman.call('tag', Podman.image, `${repository}:${tag}`);
  }, buildMs);

  afterEach(({ task }) => {
    if (task.result?.state !== 'fail') return;
    for (const { pod, container, sidecars } of cluster.kubelet.pods.values()) {
      const logs = [container, ...sidecars].map((one) => one?.log.slice(-2000));
      process.stderr.write(`--- ${pod.metadata.name}\n${logs.join('\n')}\n`);
    }
  });

  afterAll(async () => {
    for (const end of cleanups.toReversed()) await end();
  });

  it('installs without certificates, warns in its notes, and passes helm test', async () => {
    const [values = '', install] = blocks("Replace a chart's etcd");
    writeFileSync(join(cluster.directory, 'etcd.yaml'), values);
    const output = await cluster.shell(install);
    expect(output).toContain('http://etcd.store.svc:2379');
    expect(output).toMatch(/is an administrator\. Gossip is still encrypted.*name: apisix/s);
    expect(output).toMatch(/Phase: +Succeeded/);
    const secrets = await cluster.kubectl('get secret -o=name -l=mokv/secret-of=etcd');
    expect(secrets).toBe('secret/etcd-gossip\n');
    await hasMembers(3);
  });

  it('serves etcdctl at the Service, at each pod and at the URLs in the member list', async () => {
    expect(await etcdctl('put greeting hello')).toBe('OK\n');
    for (const pod of ['etcd-0', 'etcd-1', 'etcd-2']) {
      const value = await etcdctl('get greeting --print-value-only', `${pod}.etcd-nodes:2379`);
      expect(value).toBe('hello\n');
    }
    const health = await etcdctl('endpoint health --cluster');
    expect(health.match(/http:\/\/etcd-\d\.etcd-nodes\S+ is healthy/g)).toHaveLength(3);
  });

  it('lets no node into the gossip pool without the key', async () => {
    const stranger = runInNetwork([
      ...[Podman.image, 'serve', '--insecure', '--node-name=stranger'],
      '--start-join-addrs=etcd-0.etcd-nodes:8401',
    ]);
    await expect
      .poll(() => stranger.log, { timeout: waitMs })
      .toContain('Remote state is encrypted');
    await stranger.signal('SIGKILL');
    expect(await cluster.shell('kubectl exec etcd-0 -- mokv status')).not.toContain('stranger');
  });

  it('refuses to turn TLS on, and so does Kubernetes without Helm', async () => {
    await expect(upgrade('--set=tls.enabled=true')).rejects.toThrow(refusal);
    // Without --reuse-values, the default applies.
    const forgetful = `upgrade etcd ${chart} --set=image.repository=${repository},fullnameOverride=etcd`;
    await expect(cluster.helm(forgetful)).rejects.toThrow('set tls.enabled=false');
    await expect(applyStatefulSet(true)).rejects.toThrow('updates to statefulset spec');
    await applyStatefulSet(false);
  });

  it('scales up and down under writes through the JSON gateway, with a pod deleted halfway', async () => {
    writer = new SteadyWriter('w', (key) => until('a write', () => put(key), waitMs), 50);
    cleanups.push(() => writer.end());
    await upgrade('--set=replicas=4');
    await cluster.kubectl('delete pod/etcd-1');
    await hasMembers(4);
    await upgrade('--set=replicas=3');
    await hasMembers(3);
  });

  it('uploads backups from a sidecar', async () => {
    const [values = ''] = blocks('Upload backups from a sidecar');
    const file = join(cluster.directory, 'sidecar.yaml');
    writeFileSync(file, values);
    const uploads = join(await startRemote(), 'mokv');
    await importRcloneImage();
    await upgrade(`--values=${file}`);
    await cluster.kubectl('delete pod/etcd-0 --wait=false');
    await cluster.kubectl('rollout status statefulset/etcd');
    await hasMembers(3);
    // The server shows a file before all of it has arrived.
    const verify = async () => {
      const [name] = existsSync(uploads) ? readdirSync(uploads) : [];
      const command = `kubectl exec -i etcd-0 -- mokv snapshot verify - < ${uploads}/${name}`;
      return name && cluster.shell(command).catch(() => undefined);
    };
    expect(await until('an intact backup', verify, waitMs)).toMatch(/^OK/);
  });

  it('has lost no acknowledged write', async () => {
    await writer.waitForWrites(10);
    await writer.end();
    expect(writer.failures).toEqual([]);
    const kept = (await etcdctl('get w --prefix --keys-only')).split('\n');
    expect(writer.acknowledged.filter((key) => !kept.includes(key))).toEqual([]);
  });

  it('keeps its data when reinstalled with TLS', async () => {
    expect(await cluster.shell(blocks('Turn TLS on or off')[0])).toContain('etcd-user-root');
    expect(await cluster.shell('kubectl exec etcd-1 -- mokv get greeting')).toBe('hello');
    expect(await put('plain')).toBeUndefined();
    await expect(upgrade('--set=tls.enabled=false')).rejects.toThrow(refusal);
    expect(cluster.kubelet.problems).toEqual([]);
  });

  it('upgrades a release of the 0.6.0 chart, after which etcdctl can use the member list over TLS', async () => {
    await uninstall();
    const released = releasedChart(cluster.directory);
    const image = `image.repository=${Podman.image},image.tag=latest`;
    await cluster.helm(`install etcd ${released} --set=${image},fullnameOverride=etcd --wait`);
    await expect(upgrade('--set=tls.enabled=false')).rejects.toThrow(refusal);
    await expect(applyStatefulSet(false)).rejects.toThrow('updates to statefulset spec');
    await upgrade('--wait');
    await cluster.kubectl('rollout status statefulset/etcd');
    const { data } = JSON.parse(await cluster.kubectl('get secret etcd-user-root -o=json'));
    const files = { cacert: 'ca.crt', cert: 'tls.crt', key: 'tls.key' };
    const flags = Object.entries(files).map(([flag, name]) => {
      writeFileSync(join(credentials(), name), atob(data[name]));
      return `--${flag}=/credentials/${name}`;
    });
    const health = await etcdctl(
      `${flags.join(' ')} endpoint health --cluster`,
      'https://etcd:8400',
    );
    expect(health.match(/https:\/\/etcd-\d\.etcd-nodes\S+ is healthy/g)).toHaveLength(3);
    expect(cluster.kubelet.problems).toEqual([]);
  });

  it('changes its port without a restart', async () => {
    const pods = () => cluster.kubelet.nodes().map(({ pod }) => pod.metadata.uid);
    const before = pods();
    await upgrade('--wait --set=service.port=2379');
    expect(await cluster.helm('test etcd')).toMatch(/Phase: +Succeeded/);
    expect(await cluster.kubectl('get service/etcd -o=jsonpath={..port}')).toBe('2379');
    expect(await cluster.kubectl('get sts/etcd -o=jsonpath={.metadata.generation}')).toBe('2');
    expect(pods()).toEqual(before);
  });

  it('keeps its data when reinstalled without TLS', async () => {
    await cluster.shell('kubectl exec etcd-0 -- mokv set greeting again');
    // A stored user must not make the nodes ask for a login.
    await cluster.shell('kubectl exec etcd-0 -- mokv token enable');
    await cluster.shell('kubectl exec etcd-0 -- mokv user add shop --read shop/');
    await uninstall();
    await cluster.shell(blocks("Replace a chart's etcd")[1]);
    await hasMembers(3);
    expect(await etcdctl('get greeting --print-value-only')).toBe('again\n');
  });

  it('runs every code block on the docs page', () => {
    expect(samples.left).toEqual([]);
  });

  /** The directory that etcdctl sees as /credentials. */
  function credentials(): string {
    const directory = join(cluster.directory, 'credentials');
    mkdirSync(directory, { recursive: true });
    return directory;
  }

  function upgrade(flags: string): Promise<string> {
    return cluster.helm(`upgrade etcd ${chart} --reuse-values ${flags}`);
  }

  async function uninstall(): Promise<void> {
    await cluster.helm('uninstall etcd --cascade=foreground');
    await cluster.kubectl('wait --for=delete --timeout=5m statefulset/etcd');
    expect(cluster.kubelet.nodes()).toEqual([]);
  }

  /** Submits the rendered StatefulSet as a GitOps tool would, but as a dry run. */
  function applyStatefulSet(tls: boolean): Promise<string> {
    return cluster.shell(
      `helm template etcd ${chart} -f etcd.yaml --set=image.repository=${repository},tls.enabled=${tls} \
        --show-only=templates/statefulset.yaml | kubectl apply --server-side --force-conflicts --dry-run=server -f -`,
    );
  }

  function runInNetwork(words: readonly string[]): Container {
    const hosts = `--volume=${cluster.kubelet.hostsFile}:/etc/hosts:ro`;
    return cluster.podman.run([hosts, '--no-healthcheck', ...words]);
  }

  async function etcdctl(words: string, endpoint = 'http://etcd:2379'): Promise<string> {
    // Go's resolver links this library, which mokv's image does not have.
    const resolver = '/lib/x86_64-linux-gnu/libresolv.so.2';
    const container = runInNetwork([
      ...[`--volume=${resolver}:${resolver}:ro`, `--volume=${credentials()}:/credentials:ro`],
      ...[`--volume=${etcdctlPath}:/etcdctl:ro`, '--entrypoint=/etcdctl', Podman.image],
      ...[`--endpoints=${endpoint}`, '--dial-timeout=30s', '--command-timeout=30s'],
      ...words.split(' '),
    ]);
    await container.ended;
    return container.log.replaceAll(/^\{"level".*\n/gm, '');
  }

  /** Calls the JSON gateway through the Service. Resolves with undefined on failure. */
  async function post(path: string, request: object): Promise<string | undefined> {
    const options = { method: 'POST', body: JSON.stringify(request) };
    return fetch(`http://${cluster.podman.gateway}:2379/v3/${path}`, options)
      .then(async (response) => {
        const text = await response.text();
        return response.ok ? text : undefined;
      })
      .catch(() => undefined);
  }

  function put(key: string): Promise<string | undefined> {
    return post('kv/put', { key: btoa(key), value: btoa(key) });
  }

  /** Waits until `count` pods are ready, and the member list has exactly their names as voters. */
  async function hasMembers(count: number): Promise<void> {
    const look = async () => {
      const nodes = cluster.kubelet.nodes();
      if (nodes.length !== count || !nodes.every(({ isReady }) => isReady)) return undefined;
      const list: { members?: { clientURLs: string[]; isLearner?: boolean }[] } = JSON.parse(
        (await post('cluster/member/list', {})) ?? '{}',
      );
      const listed = list.members?.map((one) => (one.isLearner ? '' : one.clientURLs.join()));
      const urls = nodes.map(({ pod }) => `http://${pod.metadata.name}.${nodesDomain}:2379`);
      return listed?.toSorted().join() === urls.toSorted().join() || undefined;
    };
    await until(`${count} members`, look, waitMs);
    expect(cluster.kubelet.problems).toEqual([]);
  }

  /** Starts a WebDAV server, and creates the Secret that names it `remote`. Returns the served directory. */
  async function startRemote(): Promise<string> {
    const directory = join(cluster.directory, 'remote');
    mkdirSync(directory);
    const address = `${cluster.podman.gateway}:8080`;
    const server = new ProgramProcess({ command: 'rclone', args: ['--config='] });
    cleanups.push(() => server.kill());
    server.spawn(['serve', 'webdav', `--addr=${address}`, directory]);
    const file = join(cluster.directory, 'rclone.conf');
    writeFileSync(file, `[remote]\ntype = webdav\nurl = http://${address}\n`);
    await cluster.kubectl(`create secret generic rclone --from-file=${file}`);
    return directory;
  }

  /** Builds the sidecar's image from this machine's programs, to avoid a pull. */
  async function importRcloneImage(): Promise<void> {
    const archive = join(cluster.directory, 'rclone.tar');
    const root = join(cluster.directory, 'rclone-image');
    mkdirSync(join(root, 'bin'), { recursive: true });
    for (const name of ['sh', 'sleep', 'rclone']) {
      const path = realpathSync((await cluster.shell(`type -P ${name}`)).trim());
      await cluster.shell(`
        cp ${path} ${root}/bin/${name}
        for library in $(ldd ${path} | grep -o '/[^ ]*'); do cp --parents "$library" ${root}; done`);
    }
    execFileSync('tar', ['-C', root, '-cf', archive, '.']);
    await cluster.podman.call('import', archive, 'registry.example.com/rclone');
  }
});
