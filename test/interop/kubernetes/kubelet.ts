import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { anyServerName } from '../../../src/shared/cluster/names.ts';
import { type Container, type Podman, respondsOk } from '../../support/containers/podman.ts';
import type { ApiServer } from './api-server.ts';
import type { ContainerSpec, DataObject, Metadata, Pod, Probe, Service } from './objects.ts';
import { type Contents, prepareClaim, project } from './pod-volumes.ts';
import { type Endpoint, ServiceProxy } from './service-proxy.ts';

const limits = { syncMs: 300 } as const;

export interface KubeletOptions {
  readonly api: ApiServer;
  /** The port at which containers reach the API server, on the gateway of their network. */
  readonly apiPort: number;
  readonly podman: Podman;
  readonly namespace: string;
}

/** The local runtime state of a pod. */
export interface RunningPod {
  readonly pod: Pod;
  readonly token: string;
  container?: Container;
  /** Unlike in Kubernetes, these do not share the first container's address. */
  sidecars: readonly Container[];
  isReady: boolean;
  isStopping: boolean;
}

/**
 * Simulates the scheduler, kubelet, kube-proxy and DNS for one namespace. Runs each pod as a container with a new
 * address and the arguments, environment, mounts, limits and probes from its spec. Where a real kubelet would restart
 * or kill a container, this one records a problem instead.
 */
export class Kubelet {
  readonly problems: string[] = [];
  /** All current and past pods, by UID. */
  readonly pods = new Map<string, RunningPod>();
  /** Pods with these names are not started, as if their host were down. */
  readonly #down = new Set<string>();
  readonly #options: KubeletOptions;
  readonly #path: string;
  readonly #proxy: ServiceProxy;
  readonly #done: Promise<void>;
  #services: readonly Service[] = [];
  #hosts = '';
  #isClosed = false;

  constructor(options: KubeletOptions) {
    this.#options = options;
    this.#path = `/api/v1/namespaces/${options.namespace}`;
    this.#proxy = new ServiceProxy(options.podman.gateway);
    this.#done = this.#run();
  }

  /** The running pods of the StatefulSet. */
  nodes(): RunningPod[] {
    return [...this.pods.values()].filter(
      ({ pod, container }) => pod.spec.restartPolicy === 'Always' && isRunning(container),
    );
  }

  /** The file that containers use in place of DNS. */
  get hostsFile(): string {
    return join(this.#options.podman.directory, 'hosts');
  }

  /** Kills a pod's container, and keeps pods with this name down until `repair` is called. */
  async fail(name: string): Promise<void> {
    this.#down.add(name);
    const { container } = this.nodes().find(({ pod }) => pod.metadata.name === name) ?? {};
    await container?.signal('SIGKILL');
    await container?.ended;
  }

  repair(name: string): void {
    this.#down.delete(name);
    for (const running of this.pods.values()) {
      if (running.pod.metadata.name === name && !running.isStopping) delete running.container;
    }
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#done;
    this.#proxy.close();
  }

  async #run(): Promise<void> {
    while (!this.#isClosed) {
      await this.#sync().catch((error: unknown) => this.problems.push(String(error)));
      await delay(limits.syncMs);
    }
  }

  async #sync(): Promise<void> {
    const [pods, services, claims, secrets, configMaps] = await Promise.all([
      this.#list<Pod>('pods'),
      this.#list<Service>('services'),
      this.#list<{ readonly metadata: Metadata }>('persistentvolumeclaims'),
      this.#list<DataObject>('secrets?fieldSelector=type!=helm.sh/release.v1'),
      this.#list<DataObject>('configmaps'),
    ]);
    this.#services = services;
    const claimed = claims.map(({ metadata }) => metadata);
    for (const pod of pods) {
      const running = this.pods.get(pod.metadata.uid) ?? (await this.#admit(pod, claimed));
      if (running === undefined) continue;
      const mounts = this.#mount(pod, claimed, { secrets, configMaps, token: running.token });
      const mayStart = running.container === undefined && !this.#down.has(pod.metadata.name);
      if (pod.metadata.deletionTimestamp !== undefined) await this.#stop(running, pod);
      else if (mayStart && mounts !== undefined) this.#start(running, mounts);
      else await this.#report(running, pod);
    }
    this.#writeHosts();
    await this.#proxy.update(services, (name) => this.#podsOf(name));
  }

  async #list<Item>(resource: string): Promise<readonly Item[]> {
    return (await this.#options.api.json<{ items: Item[] }>('GET', `${this.#path}/${resource}`))
      .items;
  }

  /** Returns undefined if the pod was deleted, or cannot be scheduled yet because its claims are missing. */
  async #admit(pod: Pod, claims: readonly Metadata[]): Promise<RunningPod | undefined> {
    const usable = claims.filter((one) => one.deletionTimestamp === undefined);
    const lacksClaim = pod.spec.volumes?.some(
      ({ persistentVolumeClaim: wanted }) =>
        wanted !== undefined && !usable.some((one) => one.name === wanted.claimName),
    );
    if (lacksClaim) return undefined;
    const { api } = this.#options;
    const { name, uid } = pod.metadata;
    const binding = { metadata: { name }, target: { name: 'machine' } };
    if ((await api.call('POST', `${this.#path}/pods/${name}/binding`, binding)).status >= 300)
      return undefined;
    const answer = await api.call(
      'POST',
      `${this.#path}/serviceaccounts/${pod.spec.serviceAccountName}/token`,
      { spec: { boundObjectRef: { apiVersion: 'v1', kind: 'Pod', name, uid } } },
    );
    // The pod or its service account was deleted or replaced during this pass.
    if (answer.status === 404 || answer.status === 409) return undefined;
    if (answer.status >= 300) throw new Error(`no token for ${name}: ${answer.text}`);
    const token: string = JSON.parse(answer.text).status.token;
    const running = { pod, token, sidecars: [], isReady: false, isStopping: false };
    this.pods.set(uid, running);
    return running;
  }

  /** Returns each container's flags for podman; undefined while a volume cannot be mounted. */
  #mount(pod: Pod, claims: readonly Metadata[], contents: Contents): string[][] | undefined {
    const { directory } = this.#options.podman;
    const flags = pod.spec.containers.map(({ volumeMounts = [] }) =>
      volumeMounts.map(({ name, mountPath, readOnly }) => {
        const volume = pod.spec.volumes?.find((one) => one.name === name) ?? { name };
        const claim = claims.find((one) => one.name === volume.persistentVolumeClaim?.claimName);
        const source = join(directory, claim?.uid ?? `${pod.metadata.uid}-${name}`);
        if (claim !== undefined) prepareClaim(source, pod);
        else if (volume.persistentVolumeClaim || !project(source, volume, pod, contents)) return '';
        return `--volume=${source}:${mountPath}:${readOnly ? 'ro' : 'rw'}`;
      }),
    );
    return flags.flat().includes('') ? undefined : flags;
  }

  #start(running: RunningPod, mounts: readonly string[][]): void {
    const { pod } = running;
    const [first, ...others] = pod.spec.containers;
    running.container = this.#runContainer(pod, first, mounts[0]);
    if (running.sidecars.length === 0)
      running.sidecars = others.map((one, at) => this.#runContainer(pod, one, mounts[at + 1]));
    void this.#follow(running, running.container);
  }

  #runContainer({ metadata, spec }: Pod, own: ContainerSpec, mounts: string[] = []): Container {
    const { podman, apiPort } = this.#options;
    const { image, command, args, env = [], resources, securityContext } = own;
    const address = podman.nextAddress();
    const fields: Record<string, string> = {
      'metadata.name': metadata.name,
      'status.podIP': address,
    };
    const variables = new Map([
      // Makes glibc return all of a name's addresses from the hosts file, as DNS would.
      ['RESOLV_MULTI', 'on'],
      ['KUBERNETES_SERVICE_HOST', anyServerName],
      ['KUBERNETES_SERVICE_PORT', String(apiPort)],
      ...env.map(
        ({ name, value, valueFrom }) =>
          [name, value ?? fields[valueFrom?.fieldRef.fieldPath ?? '']] as const,
      ),
    ]);
    this.#writeHosts();
    const words = [
      ...[`--hostname=${metadata.name}`, `--volume=${this.hostsFile}:/etc/hosts:ro`, ...mounts],
      `--user=${spec.securityContext.runAsUser}:${spec.securityContext.runAsGroup}`,
      `--memory=${resources.limits.memory.replace('i', '')}`,
      `--read-only=${securityContext.readOnlyRootFilesystem}`,
      `--cap-drop=${securityContext.capabilities.drop}`,
      // Kubernetes ignores these parts of an image.
      ...['--no-healthcheck', '--image-volume=ignore'],
      ...[...variables].map(([name, value]) => `--env=${name}=${value}`),
      ...(command ? [`--entrypoint=${JSON.stringify(command)}`] : []),
      image,
      ...args.map((arg) => arg.replace(/\$\((\w+)\)/g, (all, name) => variables.get(name) ?? all)),
    ];
    return podman.run(words, address);
  }

  async #follow(running: RunningPod, container: Container): Promise<void> {
    const { metadata, spec } = running.pod;
    const [{ startupProbe, livenessProbe, readinessProbe }] = spec.containers;
    const results = (probe: Probe | undefined) =>
      probeResults(probe, spec.containers[0], container);
    const watchLiveness = async (): Promise<void> => {
      for await (const isLive of results(livenessProbe)) {
        if (!isLive) this.problems.push(`${metadata.name} is not live`);
      }
    };
    for await (const hasStarted of results(startupProbe)) if (hasStarted) break;
    void watchLiveness();
    for await (const isReady of results(readinessProbe)) running.isReady = isReady;
    running.isReady = false;
    const code = await container.ended;
    const wasToEnd = running.isStopping || spec.restartPolicy === 'Never';
    if ((code !== 0 || !wasToEnd) && !this.#down.has(metadata.name) && !this.#isClosed) {
      this.problems.push(`${metadata.name} exited with ${code}: ${container.log.slice(-2000)}`);
    }
  }

  async #stop(running: RunningPod, { metadata: { name, uid } }: Pod): Promise<void> {
    const containers = [running.container, ...running.sidecars].filter(isRunning);
    if (containers.length === 0) {
      const now = { gracePeriodSeconds: 0, preconditions: { uid } };
      await this.#options.api.call('DELETE', `${this.#path}/pods/${name}`, now);
      running.isStopping = true;
    } else if (!running.isStopping) {
      running.isStopping = true;
      // Signaling fails while podman is still creating the container, so retry on the next pass.
      Promise.all(containers.map((one) => one.signal('SIGTERM'))).catch(() => {
        running.isStopping = false;
      });
    }
  }

  /** Updates the pod's status. A conflicting write is retried on the next pass. */
  async #report({ container, isReady }: RunningPod, pod: Pod): Promise<void> {
    if (container === undefined) return;
    const hasEnded = pod.spec.restartPolicy === 'Never' && container.exitCode !== undefined;
    const ending = container.exitCode === 0 ? 'Succeeded' : 'Failed';
    const phase = hasEnded ? ending : 'Running';
    const ready = isReady ? 'True' : 'False';
    const reported = pod.status.conditions?.find(({ type }) => type === 'Ready')?.status;
    if (pod.status.phase === phase && reported === ready) return;
    const conditions = [{ type: 'Ready', status: ready, lastTransitionTime: new Date() }];
    const status = { phase, podIP: container.address, conditions };
    await this.#options.api.call('PUT', `${this.#path}/pods/${pod.metadata.name}/status`, {
      ...pod,
      status,
    });
  }

  #podsOf(service: string): Endpoint[] {
    const spec = this.#services.find(({ metadata }) => metadata.name === service)?.spec;
    if (spec === undefined) return [];
    return [...this.pods.values()].flatMap(({ pod, container, isReady, isStopping }) => {
      const selects = Object.entries(spec.selector).every(
        ([key, value]) => pod.metadata.labels?.[key] === value,
      );
      const isListed = spec.publishNotReadyAddresses === true || (isReady && !isStopping);
      return selects && isListed && isRunning(container)
        ? [{ pod, address: container.address }]
        : [];
    });
  }

  /** The API server uses a mokv certificate, so it is listed under the server name shared by all mokv nodes. */
  #writeHosts(): void {
    const lines = this.#services.flatMap(({ metadata: { name, namespace }, spec }) => {
      const fullName = `${name}.${namespace}.svc.cluster.local`;
      if (spec.clusterIP !== 'None') return `${this.#options.podman.gateway} ${fullName} ${name}\n`;
      return this.#podsOf(name).map(
        ({ pod: { metadata }, address }) =>
          `${address} ${fullName}\n${address} ${metadata.name}.${fullName} ${metadata.name}.${name}\n`,
      );
    });
    const hosts = `${this.#options.podman.gateway} ${anyServerName}\n${lines.join('')}`;
    // Overwrite in place: the file is bind-mounted, so it cannot be replaced, and truncating it could race with a
    // reading pod.
    const flag = this.#hosts === '' ? 'w' : 'r+';
    if (hosts !== this.#hosts) writeFileSync(this.hostsFile, hosts.padEnd(4096, '\n'), { flag });
    this.#hosts = hosts;
  }
}

function isRunning(container: Container | undefined): container is Container {
  return container !== undefined && container.exitCode === undefined;
}

/** While the container runs, yields true for each success, and false for each failure once the threshold is reached. */
async function* probeResults(
  probe: Probe | undefined,
  { ports }: ContainerSpec,
  container: Container,
): AsyncGenerator<boolean> {
  if (probe === undefined) return;
  const port = ports?.find(({ name }) => name === probe.httpGet.port)?.containerPort;
  const url = `http://${container.address}:${port}${probe.httpGet.path}`;
  for (let failures = 0; container.exitCode === undefined;) {
    failures = (await respondsOk(url, probe.timeoutSeconds * 1000)) ? 0 : failures + 1;
    if (failures === 0 || failures >= probe.failureThreshold) yield failures === 0;
    await Promise.race([
      delay(probe.periodSeconds * 1000, undefined, { ref: false }),
      container.ended,
    ]);
  }
}
