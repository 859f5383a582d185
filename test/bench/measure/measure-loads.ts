import { LoadGenerator } from '../load/load-generator.ts';
import type { Measured, SystemName } from '../load/plan.ts';
import { untilQuiet } from '../load/process-cpu.ts';
import { countText, titleOf } from '../report/words.ts';
import { scenarioOf } from '../scenarios/scenarios.ts';
import { type Contender, pidsOf, type System, shapeText, stopSystem } from '../systems/system.ts';
import type { Cell } from './cells.ts';
import { type CellResult, summarised } from './results.ts';
import { type BenchRun, tryOrRemark, withSystems } from './start-systems.ts';

const limits = {
  /** Time allowed for background work, such as a snapshot, to finish before the next system is measured. */
  settleMs: 1500,
  lookMs: 70,
  /** Warm-up multiplier for a system's first run of a code path, to allow for JIT compilation. */
  firstWarmUps: 4,
} as const;

/** Runs every case on every system. Only one cluster shape runs at a time, because even idle nodes use some CPU. */
export async function measureLoads(
  run: BenchRun,
  contenders: readonly Contender[],
): Promise<CellResult[]> {
  const results = run.settings.cells.map((cell): CellResult => ({ ...cell, systems: {} }));
  for (const cells of Map.groupBy(results, shapeText).values()) {
    const [{ nodes, security }] = cells as [CellResult];
    const wanted = contenders.filter(({ name }) => cells.some((cell) => takesPart(name, cell)));
    await withSystems(run, wanted, { nodes, security }, async (systems) => {
      using turns = new InterleavedRunner(run, systems);
      for (const [valueBytes, ofSize] of Map.groupBy(cells, (cell) => cell.valueBytes)) {
        await turns.fill(valueBytes);
        for (const cell of inOrder(ofSize)) await turns.measure(cell);
      }
    });
  }
  return results;
}

/** Runs the highest concurrency first, because JIT warm-up is slow with one call at a time. */
function inOrder(cells: readonly CellResult[]): CellResult[] {
  const rows = Map.groupBy(cells, ({ scenario }) => scenario).values();
  return [...rows].flatMap((row) => row.toSorted((a, b) => b.inFlight - a.inFlight));
}

function takesPart(name: SystemName, cell: Cell): boolean {
  if (!(name in scenarioOf(cell.scenario).loads)) return false;
  if (name === 'floor') return cell.nodes === 1 && cell.inFlight === 1;
  if (name === 'mokv' || name === 'etcd') return true;
  // The other systems run fewer cases to save time.
  const loads = cell.valueBytes < 1024 ? [1, 16, 128] : [128];
  return cell.security === 'plain' && loads.includes(cell.inFlight);
}

interface Participant {
  readonly generator: LoadGenerator;
  /** Number of preloaded keys with the current value size. */
  keys: number;
  /** Code paths that are already warmed up. */
  readonly warm: Set<string>;
}

/** Interleaves the systems so that background noise affects them equally. A system that fails is dropped. */
class InterleavedRunner implements Disposable {
  readonly #run: BenchRun;
  readonly #participants: Map<System, Participant>;

  constructor(run: BenchRun, systems: readonly System[]) {
    this.#run = run;
    this.#participants = new Map(
      systems.map((system) => [
        system,
        { generator: new LoadGenerator(system), keys: 1, warm: new Set() },
      ]),
    );
  }

  async fill(valueBytes: number): Promise<void> {
    const { settings, progress, remarks } = this.#run;
    const keys = valueBytes < 1024 ? settings.keys : settings.largeKeys;
    for (const [system, participant] of this.#participants) {
      if (system.name === 'floor') continue;
      const who = `${system.name} on ${shapeText(system)}`;
      progress(`${who}: setting ${countText(keys)} keys of ${valueBytes} B`);
      await this.#turn(system, 'setting its keys', async () => {
        participant.keys = await participant.generator.fill(keys, valueBytes);
        if (participant.keys === keys) return;
        remarks?.push(
          `${who} had ${countText(participant.keys)} keys of ${valueBytes} B: it took too long to set ${countText(keys)}`,
        );
      });
      if (system.name !== 'mokv' || settings.profileDirectory === undefined) continue;
      if (participant.warm.size === 0)
        for (const pid of pidsOf(system)) process.kill(pid, 'SIGUSR2');
    }
  }

  /** Stores the results in `cell`. */
  async measure(cell: CellResult): Promise<void> {
    const { settings, progress } = this.#run;
    const { scenario, inFlight, valueBytes } = cell;
    const title = `${titleOf(cell)}, ${inFlight} in flight`;
    const path = `${scenario} ${inFlight === 1 ? 'alone' : 'in groups'}`;
    const rounds = new Map<SystemName, Measured[]>();
    for (let round = 1; round <= settings.rounds; round += 1) {
      for (const [system, { generator, keys, warm }] of this.#participants) {
        if (!takesPart(system.name, cell)) continue;
        const warmUpMs = settings.warmUpMs * (warm.has(path) ? 1 : limits.firstWarmUps);
        warm.add(path);
        await this.#turn(system, title, async () => {
          const load = { scenario, inFlight, valueBytes, keys };
          const measured = await generator.measure(load, warmUpMs, settings.measuredMs);
          const all = [...(rounds.get(system.name) ?? []), measured];
          rounds.set(system.name, all);
          if (round === settings.rounds) cell.systems[system.name] = summarised(all);
        });
      }
    }
    const rates = Object.entries(cell.systems).map(
      ([name, { operationsPerSecond }]) => `${name} ${countText(operationsPerSecond)}/s`,
    );
    progress(`${title}: ${rates.join(', ')}`);
  }

  [Symbol.dispose](): void {
    for (const { generator } of this.#participants.values()) generator[Symbol.dispose]();
  }

  async #turn(system: System, what: string, work: () => Promise<void>): Promise<void> {
    const consequence = `${system.name} dropped out on ${shapeText(system)} (${what})`;
    const isWell = await tryOrRemark(this.#run, consequence, async () => {
      await work();
      await untilQuiet(pidsOf(system), limits.settleMs, limits.lookMs);
    });
    if (isWell) return;
    this.#participants.get(system)?.generator[Symbol.dispose]();
    this.#participants.delete(system);
    await stopSystem(system);
  }
}
