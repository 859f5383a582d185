import { randomUUID } from 'node:crypto';
import type { Histogram } from 'node:perf_hooks';
import { InvalidArgumentError } from 'commander';
import { resolveConnection } from '../../../client/contexts/resolve-connection.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { MokvError } from '../../../shared/errors.ts';
import { orFailure } from '../../../shared/failures.ts';
import { sh } from '../../../shared/text/hint.ts';
import { formatBytes } from '../../../shared/text/quantity.ts';
import { confirm, confirmFlags, requireConfirmable } from '../../framework/arguments/confirm.ts';
import { withClient } from '../../framework/arguments/connection-options.ts';
import {
  durationOption,
  flag,
  numberUpTo,
  type OptionsOf,
} from '../../framework/arguments/flags.ts';
import { defineCommand, type Run } from '../../framework/command-context.ts';
import { formatTable } from '../../framework/output/format-table.ts';
import { printResult, writeLines } from '../../framework/output/output.ts';
import { createProgress } from '../../framework/output/progress.ts';
import { type Driver, keyOf, type Load, type LoadResult, prepareKeys, runLoad } from './load.ts';

const limits = {
  clientsMax: 10_000,
  keysMax: 1_000_000,
  valueBytesMax: 1024 * 1024,
  cleanUpMs: 30_000,
} as const;

const drivers = ['mokv', 'grpc-js'] as const;

const flags = [
  durationOption('--duration', 'how long to run the benchmark', '10s'),
  flag('--clients <n>', 'number of concurrent clients', numberUpTo(limits.clientsMax)).default(16),
  flag('--value-size <bytes>', 'size of each value', numberUpTo(limits.valueBytesMax)).default(128),
  flag('--read <percent>', 'percentage of operations that are reads', parsePercent).default(
    0.8,
    '80%',
  ),
  flag('--keys <n>', 'number of keys', numberUpTo(limits.keysMax)).default(1000),
  flag('--prefix <prefix>', 'prefix for the benchmark keys').default('mokv-bench/'),
  flag('--driver <name>', "mokv's own client, or grpc-js with the mokv:/// resolver")
    .choices(drivers)
    .default('mokv'),
  ...confirmFlags,
];

export const command = defineCommand({
  sentence: 'Benchmark a live cluster using temporary keys.',
  examples: [
    'mokv bench',
    'mokv bench --duration 30s --clients 64 --read 50%',
    'mokv bench --driver grpc-js',
    'mokv bench --value-size 4096 --keys 10000 -j',
  ],
  exitCodes: [0, 2, 5, 6, 7, 9],
  flags,
  schema: ({ z }) => {
    const operations = z.object({
      kind: z.enum(['get', 'set']),
      count: z.number(),
      per_second: z.number(),
      p50_us: z.number(),
      p90_us: z.number(),
      p99_us: z.number(),
      p999_us: z.number(),
      max_us: z.number(),
    });
    return z.object({
      driver: z.enum(drivers),
      clients: z.number(),
      keys: z.number(),
      value_bytes: z.number(),
      read_share: z.number().describe('0 to 1'),
      elapsed_ms: z.number(),
      operations: z.array(operations),
      errors: z.record(z.string(), z.number()).describe('error counts by code'),
    });
  },
  action: bench,
});

/** Parses "80%" or "80". */
function parsePercent(text: string): number {
  const [, digits] = /^(\d{1,3})%?$/.exec(text) ?? [];
  const percent = Number(digits ?? Number.NaN);
  if (percent <= 100) return percent / 100;
  throw new InvalidArgumentError('Expected a percentage from 0% to 100%.');
}

/** Benchmarks a live cluster. Deletes the benchmark keys afterwards, even if interrupted. */
async function bench(run: Run<typeof flags>): Promise<void> {
  const { options } = run;
  const { production } = await resolveConnection(run.environment, options);
  if (production) {
    requireConfirmable(run, 'benchmarking a production cluster');
    const seconds = options.duration / 1000;
    await confirm(run, `Benchmark this cluster for ${seconds}s?`);
  }
  const load = buildLoad(options);
  const result = await withClient(run, async (client) => {
    // Send the first write before the try block, so that cleanup is skipped if the cluster rejects the write.
    await orFailure(client.set(keyOf(load, 0), '', { signal: run.signal }), ['OUTCOME_UNKNOWN']);
    try {
      return await measure(run, client, load);
    } finally {
      await cleanUp(run, client, load);
    }
  });
  if (run.signal.aborted) throw new MokvError('CANCELLED', 'interrupted');
  const { reads, writes, errors } = result;
  if (reads.count + writes.count === 0) {
    const codes = [...errors.keys()];
    throw new MokvError(codes[0] ?? 'UNAVAILABLE', `all operations failed: ${codes.join(', ')}`, {
      hint: "run 'mokv status' to check connectivity and 'mokv acl whoami' to check your permissions",
    });
  }
  await printResult(run, {
    text:
      (options.driver === 'mokv' ? '' : `${options.driver}, `) + formatBenchReport(load, result),
    record: { driver: options.driver, ...benchRecord(load, result) },
  });
}

async function measure(run: Run<typeof flags>, client: KvClient, load: Load): Promise<LoadResult> {
  const { signal } = run;
  const task = { label: 'preparing', unit: 'keys', total: load.keys } as const;
  const preparing = createProgress(run, task);
  await prepareKeys(client, load, signal, () => preparing.add(1)).finally(() => preparing.end());
  using channel = run.options.driver === 'grpc-js' ? await openGrpcJs(run, load) : undefined;
  const running = createProgress(run, { label: 'measuring', unit: 'requests' });
  return await runLoad(channel ?? client, load, signal, () => running.add(1)).finally(() =>
    running.end(),
  );
}

async function openGrpcJs(run: Run, load: Load): Promise<Driver & Disposable> {
  const { GrpcJsDriver } = await import('./grpc-js-driver.ts');
  const connection = await resolveConnection(run.environment, run.options);
  const limit = { timeoutMs: run.options.timeout, signal: run.signal };
  return GrpcJsDriver.open(connection, keyOf(load, 0), limit);
}

/** Deletes the benchmark keys. Ignores interrupts, but times out if the cluster has no leader. */
async function cleanUp(run: Run, client: KvClient, { prefix }: Load): Promise<void> {
  const call = {
    perfDeadline: performance.now() + limits.cleanUpMs,
    patienceMs: run.options.timeout,
  };
  const result = await orFailure(client.deleteRange({ prefix }, call));
  if (!(result instanceof MokvError)) return;
  const deleteCommand = sh`mokv delete --prefix=${prefix}`.toString(run.environment.program);
  await writeLines(run.stderr, [
    `failed to delete the benchmark keys: ${result.message}; run: ${deleteCommand}`,
  ]);
}

function buildLoad({
  prefix,
  keys,
  valueSize,
  read,
  clients,
  duration,
}: OptionsOf<typeof flags>): Load {
  return {
    prefix: `${prefix}${randomUUID()}/`,
    keys,
    valueBytes: valueSize,
    readShare: read,
    clients,
    durationMs: duration,
  };
}

const quantiles = [
  ['p50', 0.5],
  ['p90', 0.9],
  ['p99', 0.99],
  ['p99.9', 0.999],
] as const;

/** Formats the throughput and latency report. */
export function formatBenchReport(load: Load, result: LoadResult): string {
  const { clients, keys, valueBytes, readShare } = load;
  const rows = rowsOf(result).map(([name, histogram]) => [
    name,
    `${histogram.count}`,
    `${perSecond(histogram, result)}`,
    ...quantiles.map(([, share]) => millisecondsText(histogram.percentile(100 * share))),
    millisecondsText(histogram.max),
  ]);
  const head = ['', 'COUNT', 'PER SECOND', ...quantiles.map(([name]) => name), 'MAX'];
  const share = `${Math.round(readShare * 100)} % reads`;
  const title = `${clients} clients, ${keys} keys, values of ${formatBytes(valueBytes)}, ${share}, ${(result.elapsedMs / 1000).toFixed(1)}s`;
  const errors = [...result.errors].map(([code, number]) => `${number} ${code}`).join(', ');
  return `${title}\n${formatTable(head, rows)}errors: ${errors === '' ? 'none' : errors}`;
}

function benchRecord(load: Load, result: LoadResult): object {
  return {
    clients: load.clients,
    keys: load.keys,
    value_bytes: load.valueBytes,
    read_share: load.readShare,
    elapsed_ms: Math.round(result.elapsedMs),
    operations: rowsOf(result).map(([kind, histogram]) => ({
      kind,
      count: histogram.count,
      per_second: perSecond(histogram, result),
      p50_us: histogram.percentile(50),
      p90_us: histogram.percentile(90),
      p99_us: histogram.percentile(99),
      p999_us: histogram.percentile(99.9),
      max_us: histogram.max,
    })),
    errors: Object.fromEntries(result.errors),
  };
}

function rowsOf({ reads, writes }: LoadResult) {
  return [['get', reads] as const, ['set', writes] as const].filter(
    ([, histogram]) => histogram.count > 0,
  );
}

function perSecond({ count }: Histogram, { elapsedMs }: LoadResult): number {
  return Math.round((count / elapsedMs) * 1000);
}

function millisecondsText(us: number): string {
  return `${(us / 1000).toFixed(us < 10_000 ? 2 : 0)}ms`;
}
