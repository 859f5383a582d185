import type { Expectation } from './promtool.ts';
import type { Recording } from './recording.ts';
import type { ClusterPlan, WatchedCluster } from './watched-cluster.ts';

type Step = (cluster: WatchedCluster) => Promise<unknown> | unknown;

/** An action on the cluster, followed by a number of simulated minutes. */
export interface Stage {
  readonly act?: Step;
  readonly minutes: number;
  /** The client load for each minute. Defaults to one write and one read. */
  readonly load?: Step;
  /** The alerts firing at the end of the stage. Per-node alerts include the node name: `MokvNodeDown n3`. */
  readonly firing: readonly string[];
}

export interface Fault {
  readonly name: string;
  readonly cluster: ClusterPlan;
  /** Whether the fault can be injected on this machine. Prints the reason if not. */
  readonly isPossible?: () => boolean;
  /** The last stage repairs the fault. */
  readonly stages: readonly Stage[];
}

export async function writeAndRead({ client }: WatchedCluster): Promise<void> {
  await client.set('key', 'value');
  await client.get('key');
}

export function noLoad(): void {}

/** Runs the stages and returns the expectations: the alerts firing after each stage, and that no others ever fired. */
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
