import { parseArgs } from 'node:util';
import { type Cell, cells } from '../measure/cells.ts';
import { parseChoices, parseCount } from '../settings.ts';
import { guardSetups } from './guards.ts';

export const workload = { nodes: 3, security: 'TLS', valueBytes: 128 } as const;

const inFlightMax = 128;
const defaultLoads = 'set,get,pipeline,lone-set';
const full = {
  clusters: 5,
  rounds: 4,
  warmUpRounds: 4,
  warmUpMs: 200,
  measuredMs: 1500,
  keys: 100_000,
};
const quick = {
  clusters: 1,
  rounds: 1,
  warmUpRounds: 0,
  warmUpMs: 200,
  measuredMs: 500,
  keys: 2000,
};

/** Each scenario of `npm run bench`, at its highest concurrency up to `inFlightMax`. */
const batchedLoads: readonly Cell[] = cells
  .filter(({ nodes, security }) => nodes === workload.nodes && security === workload.security)
  .filter(
    ({ valueBytes, inFlight }) => valueBytes === workload.valueBytes && inFlight <= inFlightMax,
  )
  .filter((cell, _, all) =>
    all.every(({ scenario, inFlight }) => scenario !== cell.scenario || inFlight <= cell.inFlight),
  );

const loads: ReadonlyMap<string, Cell> = new Map([
  ...batchedLoads.map((cell) => [cell.scenario, cell] as const),
  // One write per log entry, which shows the cost of the entry itself.
  ['lone-set', { ...workload, scenario: 'set', inFlight: 1 }],
]);
const loadNames = [...loads.keys()];

export interface CompareSettings extends Readonly<typeof full> {
  readonly revision: string;
  readonly loads: readonly Cell[];
  readonly observesClients: boolean;
  readonly guards: readonly string[];
}

export const usage = `Usage: npm run bench:compare -- COMMIT [OPTIONS]
Reports the working tree's server CPU per operation relative to COMMIT, loading both clusters simultaneously. Linux only.
  COMMIT        any git revision, such as HEAD~1 or main; HEAD on a clean tree shows the noise
  --only NAMES  comma-separated loads (${defaultLoads}), out of:
                ${loadNames.join(', ')}
  --clusters N  clusters per build, one after the other (${full.clusters})
  --rounds N    measured rounds per load and cluster (${full.rounds})
  --clients     keep the Clients view of mokv top open on the working tree's cluster
  --guards SETS comma-separated guards for the working tree's cluster, out of: ${Object.keys(guardSetups).join(', ')}
  --quick       one short round with few keys, as a smoke test
`;

/** Returns undefined for `--help`. */
export function parseSettings(args: readonly string[]): CompareSettings | undefined {
  const text = { type: 'string' } as const;
  const flag = { type: 'boolean' } as const;
  const { values, positionals } = parseArgs({
    args: [...args],
    options: {
      only: text,
      clusters: text,
      rounds: text,
      guards: text,
      clients: flag,
      quick: flag,
      help: flag,
    },
    allowPositionals: true,
  });
  if (values.help) return undefined;
  const [revision, extra] = positionals;
  if (!revision) throw new Error('missing argument: COMMIT');
  if (extra !== undefined) throw new Error(`unexpected argument "${extra}" after COMMIT`);
  const base = values.quick ? quick : full;
  const names = parseChoices('--only', values.only ?? defaultLoads, loadNames);
  return {
    ...base,
    revision,
    observesClients: values.clients === true,
    guards: parseChoices('--guards', values.guards ?? 'none', Object.keys(guardSetups)),
    clusters: parseCount('--clusters', values.clusters ?? `${base.clusters}`),
    rounds: parseCount('--rounds', values.rounds ?? `${base.rounds}`),
    loads: names.flatMap((name) => loads.get(name) ?? []),
  };
}
