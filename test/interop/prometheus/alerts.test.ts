import { readFileSync } from 'node:fs';
import { beforeAll, describe, expect, it } from 'vitest';
import { clusterFaults } from './cluster-faults.ts';
import { record } from './fault.ts';
import { healthyCluster, healthyHour } from './healthy-hour.ts';
import { nodeFaults } from './node-faults.ts';
import {
  checkExpectations,
  type Expectation,
  hasPromtool,
  metricsIn,
  promtool,
  rules,
  rulesFile,
} from './promtool.ts';
import { Recording, samplesOf } from './recording.ts';
import { WatchedCluster } from './watched-cluster.ts';

// All series are scraped from real nodes with real injected faults. Only the time axis is simulated.

const faults = [...clusterFaults, ...nodeFaults];
const alerts = rules.flatMap(({ alert }) => alert ?? []);

interface Dashboard {
  readonly panels: readonly { readonly targets?: readonly { readonly expr: string }[] }[];
}

const dashboard = readFileSync('deploy/grafana/mokv.json', 'utf8');
const { panels } = JSON.parse(dashboard) as Dashboard;
const panelQueries = panels.flatMap(({ targets = [] }) => targets.map(({ expr }) => expr));

describe('each alert', () => {
  it('has a fault that fires it and is then repaired', () => {
    const fired = faults.flatMap(({ stages }) => stages.flatMap(({ firing }) => firing));
    expect(new Set(fired.map((one) => one.split(' ')[0]))).toEqual(new Set(alerts));
    expect(faults.flatMap(({ stages }) => stages.at(-1)?.firing)).toEqual([]);
  });

  it('links to its section in docs/running/alerts.md, which has no extra sections', () => {
    const sections = readFileSync('docs/running/alerts.md', 'utf8').match(/(?<=^### ).*/gm);
    expect(sections).toEqual(alerts);
    expect(rules.flatMap(({ annotations }) => annotations?.runbook ?? [])).toEqual(
      alerts.map((alert) => `docs/running/alerts.md#${alert.toLowerCase()}`),
    );
  });
});

describe.skipIf(!hasPromtool())('Prometheus', () => {
  const healthy = new Recording('healthy');
  let ofHealthyHour: readonly Expectation[];
  /** The leader's /metrics output. */
  let page: string;

  beforeAll(async () => {
    await using cluster = await WatchedCluster.start(healthyCluster);
    ofHealthyHour = await record(cluster, healthyHour, healthy);
    await cluster.lead('n1');
    page = (await cluster.page('n1')) ?? '';
  });

  it('accepts the rules', async () => {
    expect(await promtool(['check', 'rules', '--lint-fatal', rulesFile])).toMatchObject({
      succeeded: true,
    });
  });

  it('accepts the metrics, except for three released prom-client names', async () => {
    const { output } = await promtool(['check', 'metrics'], page);
    expect(output.trim().split('\n')).toEqual(
      ['handles', 'requests', 'resources'].map(
        (name) => `nodejs_active_${name}_total non-counter metrics should not have "_total" suffix`,
      ),
    );
  });

  it('scrapes every metric referenced by a rule, panel or docs page', () => {
    const series = [...samplesOf(page).keys()].join(' ');
    const known = new Set(metricsIn(`${series} ${page.match(/^# TYPE .*/gm)}`));
    const texts = [
      rulesFile,
      'docs/running/monitoring.md',
      'docs/running/alerts.md',
      'docs/reference/metrics.md',
    ].map((file) => readFileSync(file, 'utf8'));
    expect(metricsIn([...texts, dashboard].join(' ')).filter((name) => !known.has(name))).toEqual(
      [],
    );
  });

  it('scrapes no mokv metric that is missing from docs/reference/metrics.md', () => {
    const listed = metricsIn(readFileSync('docs/reference/metrics.md', 'utf8'));
    const own = page.match(/(?<=^# TYPE )mokv_\w+/gm);
    expect(own?.filter((name) => !listed.includes(name))).toEqual([]);
  });

  it('has data for every dashboard query', async () => {
    const expectations = panelQueries.map((expr) => {
      const query = expr
        .replaceAll('$job', 'mokv')
        .replaceAll('$namespace', healthy.namespace)
        .replaceAll('$__rate_interval', '5m');
      return { query: `group((${query}) > -Inf)`, minute: healthy.minute, labels: ['{}'] };
    });
    expect(expectations.length).toBeGreaterThanOrEqual(panels.length / 2);
    expect(await checkExpectations([healthy], expectations)).toBe('');
  });

  it('fires no alert in a healthy hour, in which followers redirect writes', async () => {
    const redirects = 'mokv_rpc_duration_seconds_count{method="/api.KV/Set",code="UNAVAILABLE"}';
    const query = `group(increase(${redirects}[5m]) > 4)`;
    const redirected = { query, minute: healthy.minute, labels: ['{}'] };
    expect(await checkExpectations([healthy], [...ofHealthyHour, redirected])).toBe('');
  });

  // The healthy cluster shares the Prometheus instance, and must neither mask a fault nor fire alerts for it. The tests
  // mostly wait for nodes, so two run concurrently.
  describe.concurrent.each([
    ['cluster faults', clusterFaults],
    ['node faults', nodeFaults],
  ])('fires the right alerts, and no others, for %s', (_what, list) => {
    for (const { name, cluster: plan, isPossible = () => true, stages } of list) {
      it.skipIf(!isPossible())(
        name,
        { concurrent: false, timeout: 400_000 },
        async ({ expect }) => {
          await using cluster = await WatchedCluster.start(plan);
          const faulty = new Recording('faulty');
          const expectations = await record(cluster, stages, faulty);
          expect(await checkExpectations([healthy, faulty], expectations)).toBe('');
        },
      );
    }
  });
});
