/** The subset of the `node --cpu-prof` format (V8's Profiler.Profile) used here. */
export interface CpuProfile {
  readonly nodes: readonly ProfileNode[];
  /** The ID of the profile node that was running at each sample. */
  readonly samples: readonly number[];
  /** Microseconds since the previous sample. */
  readonly timeDeltas: readonly number[];
}

export interface ProfileNode {
  readonly id: number;
  readonly callFrame: {
    readonly functionName: string;
    readonly url: string;
    /** Zero-based. */
    readonly lineNumber: number;
  };
}

export interface ProfileSummary {
  /** Total time excluding idle samples. */
  readonly busySeconds: number;
  /** Fraction of busy time spent in garbage collection. */
  readonly collectorShare: number;
  /** Sorted by self time, descending. */
  readonly functions: readonly FunctionCost[];
}

export interface FunctionCost {
  readonly name: string;
  /** File and line, or empty for V8 and Node.js internals. */
  readonly place: string;
  /** Self time as a fraction of busy time. */
  readonly selfShare: number;
}

const idle = '(idle)';
const collector = '(garbage collector)';

/** Breaks down a process's busy time by function. */
export function summaryOf(profile: CpuProfile): ProfileSummary {
  const self = selfMicros(profile);
  let busy = 0;
  let collected = 0;
  const byFunction = new Map<string, { name: string; place: string; micros: number }>();
  for (const { id, callFrame } of profile.nodes) {
    const micros = self.get(id) ?? 0;
    const { functionName } = callFrame;
    if (functionName === idle) continue;
    busy += micros;
    if (functionName === collector) {
      collected += micros;
      continue;
    }
    const name = functionName || '(anonymous)';
    const place = placeOf(callFrame);
    const found = byFunction.get(`${name} ${place}`) ?? { name, place, micros: 0 };
    byFunction.set(`${name} ${place}`, { ...found, micros: found.micros + micros });
  }
  const share = (micros: number): number => (busy === 0 ? 0 : micros / busy);
  return {
    busySeconds: busy / 1e6,
    collectorShare: share(collected),
    functions: [...byFunction.values()]
      .sort((a, b) => b.micros - a.micros)
      .map(({ name, place, micros }) => ({ name, place, selfShare: share(micros) })),
  };
}

/** Attributes the time between two samples to the earlier one. */
function selfMicros({ samples, timeDeltas }: CpuProfile): Map<number, number> {
  const self = new Map<number, number>();
  for (const [at, id] of samples.entries()) {
    self.set(id, (self.get(id) ?? 0) + (timeDeltas[at + 1] ?? 0));
  }
  return self;
}

function placeOf({ url, lineNumber }: ProfileNode['callFrame']): string {
  if (url === '') return '';
  const file = url.replace(/^.*\/(?=(src|node_modules)\/)/, '');
  return `${file}:${lineNumber + 1}`;
}
