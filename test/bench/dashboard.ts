// The cost of interactive `mokv top` use: node scripts/build.ts && node test/bench/dashboard.ts --help
import { readFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { RealDashboard, startRealCluster } from '../support/tui/real-dashboard.ts';
import { parseCounts } from './settings.ts';

const limits = { writesPerSecond: 100, betweenKeysMs: 400, groups: 100 } as const;

const usage = `Uses mokv top on three nodes with concurrent writes, and measures its latency, CPU and memory. Linux only.
  --keys N     size of the store (1000000)
  --minutes N  duration of active use (10)
`;

const { keys, minutes } = parseCounts(usage, { keys: 1_000_000, minutes: 10 });
const keyOf = (at: number): string =>
  `g${`${at % limits.groups}`.padStart(2, '0')}/item-${`${at}`.padStart(7, '0')}`;
const print = (line: string): void => void process.stdout.write(`${line}\n`);
const delaysMs = new Map<string, number[]>();

await using cluster = await startRealCluster();
await cluster.client.import(items(), { timeoutMs: 600_000 });
const ending = new AbortController();
const writing = write(ending.signal);
try {
  // Let the nodes finish the snapshots triggered by the import.
  await delay(45_000);
  await phase('without top', 0.5, () => delay(1000));
  await using top = new RealDashboard(cluster, { columns: 120, rows: 40 });
  print(`first screen with keys after ${Math.round(await top.press('', /g00\//))} ms`);
  await phase('at its start', 0.5, () => delay(1000), await top.pid());

  for (let minute = 1; minute <= minutes; minute += 1)
    await phase(`minute ${minute}`, 1, () => work(top), await top.pid());
  await phase('left alone', 1, () => delay(1000), await top.pid());
  ending.abort();
  await phase('no writes', 1, () => delay(1000), await top.pid());
} finally {
  ending.abort();
  await writing;
}
for (const [name, all] of delaysMs) {
  const sorted = all.toSorted((left, right) => left - right);
  const at = (share: number): number =>
    Math.round(sorted[Math.ceil(share * sorted.length) - 1] ?? 0);
  print(
    `${name.padEnd(32)}median ${at(0.5)} ms, p99 ${at(0.99)} ms, max ${at(1)} ms, of ${all.length}`,
  );
}

function* items(): Generator<{ key: string; value: string }> {
  for (let at = 0; at < keys; at += 1) yield { key: keyOf(at), value: 'x'.repeat(128) };
}

function note(name: string, ms: number): void {
  delaysMs.set(name, [...(delaysMs.get(name) ?? []), ms]);
}

/** Every tenth write creates a new key, which invalidates the key counts on screen. */
async function write(signal: AbortSignal): Promise<void> {
  const times: number[] = [];
  for (let turn = 0; !signal.aborted; turn += 1) {
    const startedMs = performance.now();
    const key = turn % 10 === 0 ? `new/${turn}` : keyOf((turn * 7919) % keys);
    const written = cluster.client
      .set(key, `${turn}`)
      .then(() => times.push(performance.now() - startedMs));
    await Promise.all([written, delay(1000 / limits.writesPerSecond)]);
  }
  delaysMs.set('a set of another client', times);
}

/** Simulates a user: moves the cursor, opens a prefix and a key, searches all keys, and runs a command. */
async function work(top: RealDashboard): Promise<void> {
  const step = async (name: string, typed: string, wanted: RegExp): Promise<void> => {
    await delay(limits.betweenKeysMs);
    note(name, await top.press(typed, wanted));
  };
  for (let row = 1; row <= 5; row += 1) await step('key to frame', 'j', new RegExp(`▸g0${row}/`));
  await step('open a prefix', '\r', /▸item-0000005/);
  await step('open a key', '\r', /created at/);
  await step('key to frame', '\x1b[D', /^(?!.*created at)/s);
  await step('back to the top of the tree', '\x1b[D', /▸g05\//);
  const sought = keyOf(Math.floor(Math.random() * keys));
  await step('key to frame', '/', /text to search names/);
  await step('search all keys', sought.slice(-12), new RegExp(`▸${sought}`));
  await top.press('\x1b', /▸g00\//);
  await step('key to frame', ':', /Tab complete/);
  await step('get in the console', `get ${sought}\r`, new RegExp(`> get ${sought} +n\\d`));
  await top.press('\x1b', /q quit/);
}

/** Repeats a job and prints the resource usage of the nodes and the dashboard process. */
async function phase(
  name: string,
  lengthMinutes: number,
  job: () => Promise<unknown>,
  topPid?: number,
): Promise<void> {
  const startedMs = performance.now();
  const meter = (pids: readonly (number | undefined)[]): (() => string) => {
    const cpuMs = (): number =>
      pids.reduce<number>((sum, pid) => sum + (pid ? cpuMsOf(pid) : 0), 0);
    const before = cpuMs();
    return () =>
      `${Math.round((100 * (cpuMs() - before)) / (performance.now() - startedMs))} % of a core`;
  };
  const [ofNodes, ofTop] = [meter(cluster.nodes.map(({ pid }) => pid)), meter([topPid])];
  while (performance.now() - startedMs < lengthMinutes * 60_000) await job();
  const own = topPid === undefined ? '' : `; top ${ofTop()}, ${residentMiBOf(topPid)} MiB`;
  print(`${name.padEnd(14)}the three nodes ${ofNodes()}${own}`);
}

function residentMiBOf(pid: number): number {
  return Math.round(
    Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1024,
  );
}

/** Returns user plus system time. proc(5) reports both in hundredths of a second. */
function cpuMsOf(pid: number): number {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ').at(-1)?.split(' ') ?? [];
  return 10 * (Number(fields[11]) + Number(fields[12]));
}
