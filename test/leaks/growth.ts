import { median } from '../bench/measure/results.ts';

/** Growth per batch that counts as noise. Batches are sized so that a small leak exceeds it. */
export const noise = {
  heapBytes: 32 * 1024,
  nativeBytes: 64 * 1024,
  files: 0,
  listeners: 0,
  /** Time series in a node's metrics. */
  series: 0,
} as const;

/** Nodes and the dashboard keep a record of each of the last 15 minutes' seconds. */
export const recentSeconds = 15 * 60;

/** A node keeps its last 10,000 events, and often also a copy and a log line for each. */
const journalEventBytes = 900;

export type Resource = keyof typeof noise;

export interface Usage extends Readonly<Record<Resource, number>> {
  readonly uptimeSeconds: number;
  /** The number of events that a node has added to its journal. */
  readonly journalEvents: number;
}

/** Measures one process. */
export interface Probe {
  readonly name: string;
  /** Memory that the process adds each second until it has run for `recentSeconds`. */
  readonly recentBytesPerSecond: number;
  measure(): Promise<Usage>;
}

export interface Batches {
  readonly probes: readonly Probe[];
  run(): Promise<unknown>;
  /** How many consecutive batches are judged together, by their median. */
  readonly window: number;
  /** After this many batches, a resource that has never been flat is leaking. */
  readonly max: number;
  /** Memory that each batch may add to a buffer with a documented cap. */
  readonly cappedBytes: number;
}

export interface Growth {
  readonly process: string;
  readonly resource: Resource;
  readonly perBatch: number;
  readonly isFlat: boolean;
}

/**
 * Runs batches until each resource of each process has been flat once. Warming up also takes memory, but only a leak
 * takes more in every batch. The first batch is not measured.
 */
export async function measureGrowth(batches: Batches): Promise<Growth[]> {
  const series = batches.probes.map((probe) => ({ probe, samples: [] as Usage[] }));
  const latest = new Map<string, Growth>();
  for (let done = 0; done <= batches.max; done += 1) {
    await batches.run();
    await Promise.all(
      series.map(async ({ probe, samples }) => samples.push(await probe.measure())),
    );
    if (done < batches.window) continue;
    for (const growth of series.flatMap(({ probe, samples }) => judge(probe, samples, batches))) {
      const name = `${growth.process} ${growth.resource}`;
      if (!latest.get(name)?.isFlat) latest.set(name, growth);
    }
    if ([...latest.values()].every(({ isFlat }) => isFlat)) break;
  }
  return [...latest.values()];
}

function judge(probe: Probe, all: readonly Usage[], { window, cappedBytes }: Batches): Growth[] {
  const samples = all.slice(-window - 1);
  const medianStep = (read: (usage: Usage) => number): number =>
    median(samples.slice(1).map((usage, at) => read(usage) - read(samples[at] ?? usage)));
  const seconds = medianStep(({ uptimeSeconds }) => Math.min(uptimeSeconds, recentSeconds));
  const journalBytes = medianStep(({ journalEvents }) => journalEvents) * journalEventBytes;
  const expectedBytes = cappedBytes + journalBytes + seconds * probe.recentBytesPerSecond;
  return (Object.keys(noise) as Resource[]).map((resource) => {
    const perBatch = medianStep((usage) => usage[resource]);
    const allowed = noise[resource] + (isMemory(resource) ? expectedBytes : 0);
    return { process: probe.name, resource, perBatch, isFlat: perBatch <= allowed };
  });
}

export function isMemory(resource: Resource): boolean {
  return resource.endsWith('Bytes');
}
