// The chart's values, as `helm template` sees them.
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it, onTestFinished } from 'vitest';
import { parse, parseAllDocuments, stringify } from 'yaml';
import { hasProgram } from '../../support/prerequisites.ts';
import { releasedChart } from './released-chart.ts';

const program = 'helm';
const chart = fileURLToPath(new URL('../../../deploy/helm/mokv', import.meta.url));
const image = { repository: 'mokv', tag: 'test' };
const plain = { tls: { enabled: false } };
const certManager = { issuedBy: 'cert-manager', issuerRef: { name: 'ca' } };

describe.runIf(hasProgram(program, "the tests of the chart's values"))('the chart', () => {
  it('changes no immutable field of the 0.6.0 StatefulSet', () => {
    const released = releasedChart(temporaryDirectory());
    for (const values of [{}, plain]) {
      const [now, before] = [chart, released].map((path) => ({
        ...render(values, path).one('StatefulSet').spec,
        template: undefined,
      }));
      expect(now).toEqual(before);
    }
  });

  it.each([
    [{}, 'kv-mokv-0.kv-mokv-nodes.default.svc.cluster.local'],
    [{ certificates: certManager }, 'kv-mokv-0.kv-mokv-nodes.default.svc.cluster.local'],
    [{ fullnameOverride: 'db', clusterDomain: 'corp' }, 'db-0.db-nodes.default.svc.corp'],
  ])('advertises a name that the server certificate covers, given %j', (values, host) => {
    const { one, objects } = render(values);
    const { metadata, spec } = one('StatefulSet');
    const { args } = spec.template.spec.containers[0];
    expect(args).toContain('--advertise-addr=$(POD_IP)');
    expect(
      flagIn(args, 'advertise-client-addr')?.replace('$(POD_NAME)', `${metadata.name}-0`),
    ).toBe(host);
    const requested = objects.find((object) => object.spec?.commonName === 'mokv server');
    const names =
      requested?.spec.dnsNames ??
      flagIn(one('Job').spec.template.spec.containers[0].args, 'host')?.split(',');
    expect(names).toContain(host.replace(/^[^.]+/, '*'));
  });

  it('lets config replace the advertised name, which a flag would override', () => {
    const { one } = render({ config: { 'advertise-client-addr': 'kv.example.com' } });
    const { args } = one('StatefulSet').spec.template.spec.containers[0];
    expect(flagIn(args, 'advertise-client-addr')).toBeUndefined();
    expect(one('ConfigMap').data['mokv.yaml']).toContain('advertise-client-addr: kv.example.com');
  });

  describe.each(['LoadBalancer', 'NodePort'])('with a %s', (type) => {
    it('opens the client port to all sources, and changes no other rule', () => {
      const [own, clients, metrics] = render({}).one('NetworkPolicy').spec.ingress;
      expect(clients.from).toEqual([{ podSelector: {} }]);
      expect(render({ service: { type } }).one('NetworkPolicy').spec.ingress).toEqual([
        own,
        { ports: [{ port: 8400, protocol: 'TCP' }] },
        metrics,
      ]);
    });

    it.each([
      [{ ipBlock: { cidr: '192.0.2.0/24' } }, false],
      [{ podSelector: { matchLabels: { app: 'shop' } } }, true],
    ])('keeps the clients %j, and warns if they exclude outside traffic', (peer, warns) => {
      const service = { type, externalTrafficPolicy: 'Local' };
      const values = { service, networkPolicy: { clients: [peer] } };
      const { one } = render(values);
      expect(one('NetworkPolicy').spec.ingress[1].from).toEqual([peer]);
      expect(one('Service').spec).toMatchObject(service);
      const { stdout } = template(values, chart, ['install', '--dry-run=client']);
      expect(stdout.includes('networkPolicy.clients admits only pods')).toBe(warns);
    });
  });

  it.each([{}, plain])(
    'changes only the Service and its test with service.port, given %j',
    (values) => {
      const before = render(values).objects.map((object) => JSON.stringify(object));
      const { objects } = render({ ...values, service: { port: 80 } });
      const changed = objects.filter((object) => !before.includes(JSON.stringify(object)));
      expect(changed.map(({ kind }) => kind)).toEqual(['Service', 'Pod']);
      expect(changed[0].spec.ports).toEqual([{ name: 'client', port: 80, targetPort: 'client' }]);
    },
  );

  it("admits clients to the pods' port without TLS, and only the release to gossip", () => {
    const clients = [{ podSelector: { matchLabels: { app: 'shop' } } }];
    const { one } = render({ ...plain, service: { port: 80 }, networkPolicy: { clients } });
    const [own, others] = one('NetworkPolicy').spec.ingress;
    expect(own.ports.map(({ port }: { port: number }) => port)).toEqual([2379, 8401, 8401]);
    expect(others).toEqual({ from: clients, ports: [{ port: 2379, protocol: 'TCP' }] });
  });

  it('monitors without TLS, and has nothing to renew', () => {
    const { objects } = render({ ...plain, monitoring: { podMonitor: true, rules: true } });
    const kinds = objects.map(({ kind }) => kind);
    expect(kinds).toEqual(expect.arrayContaining(['PodMonitor', 'PrometheusRule']));
    expect(kinds).not.toContain('CronJob');
  });

  it('lets config override the watch limit that it raises without TLS', () => {
    const { one } = render({ ...plain, config: { 'watches-per-user-max': 5 } });
    expect(parse(one('ConfigMap').data['mokv.yaml'])['watches-per-user-max']).toBe(5);
  });

  it('is a subchart with an alias and a condition, and selects no pods of another alias', () => {
    const parent = parentChart(['etcd', 'events']);
    const etcd = {
      ...plain,
      image,
      enabled: true,
      fullnameOverride: 'kv-etcd',
      service: { port: 2379 },
    };
    expect(render({ etcd, events: { enabled: false } }, parent).one('Service')).toMatchObject({
      metadata: { name: 'kv-etcd' },
      spec: { ports: [{ port: 2379 }] },
    });
    const { objects } = render({ etcd, events: { ...etcd, fullnameOverride: 'events' } }, parent);
    const selectors = objects
      .filter(({ kind }) => kind === 'Service')
      .map(({ metadata, spec }) => [metadata.name, spec.selector['app.kubernetes.io/name']]);
    expect(Object.fromEntries(selectors)).toMatchObject({ 'kv-etcd': 'etcd', events: 'events' });
  });

  it('routes no client to another store of the release that shares its CA', () => {
    const aliases = ['etcd', 'events', 'mokv'];
    const routesWith = (isEnabled: (alias: string) => boolean) => {
      const values = aliases.map((alias) => [
        alias,
        { image, certificates: certManager, enabled: isEnabled(alias), fullnameOverride: alias },
      ]);
      const { objects } = render(Object.fromEntries(values), parentChart(aliases));
      const stores = objects.filter(({ kind }) => kind === 'StatefulSet');
      return objects
        .filter(({ kind, spec }) => kind === 'Service' && spec.clusterIP !== 'None')
        .flatMap(({ metadata, spec: { ports } }) =>
          stores
            .filter(
              ({ spec }) => spec.template.spec.containers[0].ports[0].name === ports[0].targetPort,
            )
            .map((store) => [metadata.name, store.metadata.name, ports[0].targetPort]),
        )
        .toSorted();
    };
    const portName = expect.stringMatching(/^[a-z][a-z0-9-]{0,14}$/);
    expect(routesWith(() => true)).toEqual(aliases.map((alias) => [alias, alias, portName]));
    for (const only of aliases) {
      expect(routesWith((alias) => alias === only)).toEqual([[only, only, 'client']]);
    }
  });

  it.each([
    { namespaceSelector: {}, podSelector: { matchLabels: { app: 'shop' } } },
    { namespaceSelector: { matchExpressions: [{ key: 'team', operator: 'Exists' }] } },
    { ipBlock: { cidr: '10.0.0.0/20' } },
    { podSelector: {} },
  ])('accepts the clients %j without TLS', (peer) => {
    expect(template({ ...plain, networkPolicy: { clients: [peer] } }).stderr).toBe('');
  });

  it.each([
    ['networkPolicy.enabled', { networkPolicy: { enabled: false } }],
    ['networkPolicy.clients', { networkPolicy: { clients: [] } }],
    ['networkPolicy.clients', { networkPolicy: { clients: null } }],
    [
      'networkPolicy.clients',
      { networkPolicy: { clients: [{ namespaceSelector: {}, podSelector: {} }] } },
    ],
    ['networkPolicy.clients', { networkPolicy: { clients: [{ ipBlock: { cidr: '0.0.0.0/0' } }] } }],
    ['networkPolicy.clients', { networkPolicy: { clients: [{ podSelector: { app: 'shop' } }] } }],
    ['networkPolicy.clients', { networkPolicy: { clients: [{ podselector: {} }] } }],
    ['service.type', { service: { type: 'NodePort' } }],
    ['config.insecure-gossip', { config: { 'insecure-gossip': true } }],
    ['config.gossip-key-file', { config: { 'gossip-key-file': '' } }],
    ['config.tls-min-version', { config: { 'tls-min-version': '1.3' } }],
    ['certificates.users', { certificates: { users: ['shop'] } }],
    ['certificates.hosts', { certificates: { hosts: ['kv.example.com'] } }],
    ['certificates.issuedBy', { certificates: certManager }],
    ['policy', { policy: 'p, root, *, consume\np, shop, shop/*, consume\n' }],
  ])('rejects %s only without TLS: %j', (key, values) => {
    expect(template(values).stderr).toBe('');
    expect(template({ ...plain, ...values }).stderr).toMatch(new RegExp(`\\): ${key}: .+; .+`));
  });

  it.each([
    [{ config: { insecure: true } }, 'set tls.enabled instead'],
    [{ tls: { enabled: 'false' } }, 'want boolean'],
    [{ service: { port: 0 } }, 'minimum'],
    [{ extraVolumes: [{ name: 'data', emptyDir: {} }] }, 'the name data is used by the chart'],
    [{ extraContainers: [{ name: 'mokv' }] }, 'the name mokv is used by the chart'],
  ])('rejects %j', (values, reason) => {
    expect(template(values).stderr).toContain(reason);
  });
});

function flagIn(args: readonly string[], name: string): string | undefined {
  return args.find((arg) => arg.startsWith(`--${name}=`))?.split('=')[1];
}

function template(values: object, path = chart, command = ['template']) {
  const input = stringify({ image, ...values });
  return spawnSync(program, [...command, 'kv', path, '--values=-'], { encoding: 'utf8', input });
}

function render(values: object, path = chart) {
  const { stdout, stderr, status } = template(values, path);
  if (status !== 0) throw new Error(stderr);
  const objects = parseAllDocuments(stdout).map((document) => document.toJS());
  const one = (wanted: string) => objects.find(({ kind }) => kind === wanted);
  return { objects, one };
}

/** Creates a chart that depends on ours once per alias. */
function parentChart(aliases: readonly string[]): string {
  const parent = temporaryDirectory();
  cpSync(chart, join(parent, 'charts/mokv'), { recursive: true });
  const dependencies = aliases.map((alias) => ({
    name: 'mokv',
    version: '*',
    alias,
    condition: `${alias}.enabled`,
  }));
  const metadata = { apiVersion: 'v2', name: 'shop', version: '1.0.0', dependencies };
  writeFileSync(join(parent, 'Chart.yaml'), stringify(metadata));
  return parent;
}

function temporaryDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'mokv-chart-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return directory;
}
