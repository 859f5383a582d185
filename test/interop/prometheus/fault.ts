import type { Expectation } from './promtool.ts';
import type { Recording } from './recording.ts';
import type { ClusterPlan, WatchedCluster } from './watched-cluster.ts';

type Step = (cluster: WatchedCluster) => Promise<unknown> | unknown;

/** Something happens to a cluster, and then time passes. */
export interface Stage {
  readonly act?: Step;
  readonly minutes: number;
  /** What clients do in each of these minutes; by default a write and a read. */
  readonly load?: Step;
  /** All alerts that fire at the end. One that is about a node has its name behind it: `MokvNodeDown n3`. */
  readonly firing: readonly string[];
}

export interface Fault {
  readonly name: string;
  readonly cluster: ClusterPlan;
  /** Whether this machine can make the fault. It says why not. */
  readonly isPossible?: () => boolean;
  /** The last one has mended it. */
  readonly stages: readonly Stage[];
}

export async function writeAndRead({ client }: WatchedCluster): Promise<void> {
  await client.set('key', 'value');
  await client.get('key');
}

export function noLoad(): void {}

/** Goes through the stages. Gives what must hold: the alerts at the end of each, and that no other one ever fired. */
export async function record(
  cluster: WatchedCluster,
  stages: readonly Stage[],
  recording: Recording,
): Promise<Expectation[]> {
  const { namespace } = recording;
  const firing = 'ALERTS{alertstate="firing"}';
  const expectation = (alerts: string, expected: readonly string[]): Expectation => ({
    query: `group by (alertname, namespace, instance) (${alerts})`,
    minute: recording.minute,
    labels: [...new Set(expected)].map((one) => {
      const [alert, node] = one.split(' ');
      return `{alertname="${alert}",namespace="${namespace}"${node ? `,instance="${node}"` : ''}}`;
    }),
  });
  const expectations: Expectation[] = [];
  const before: Stage = { minutes: 2, firing: [] };
  for (const { act, minutes, load = writeAndRead, firing: expected } of [before, ...stages]) {
    await act?.(cluster);
    for (let minute = 0; minute < minutes; minute += 1) {
      await load(cluster);
      recording.add(await cluster.scrapeAll());
    }
    expectations.push(expectation(firing, expected));
  }
  const ever = stages.flatMap((stage) => stage.firing);
  return [...expectations, expectation(`max_over_time(${firing}[1d])`, ever)];
}
