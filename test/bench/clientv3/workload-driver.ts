import { invariant } from '../../../src/shared/invariant.ts';
import { ControlledProcess } from '../../interop/controlled-process.ts';
import type { Program } from '../../support/processes/program-process.ts';
import { cpuSecondsOf } from '../load/process-cpu.ts';
import { clientv3Program } from '../systems/clientv3-program.ts';
import { pidsOf, type System } from '../systems/system.ts';

export interface Workload {
  readonly title: string;
  /** Implemented in test/interop/etcd/go/clientv3/workloads.go. */
  readonly operation: string;
  readonly callers: number;
}

export const workloads: readonly Workload[] = [
  ...[1, 16, 128].map((callers) => ({ title: 'Put', operation: 'put', callers })),
  ...[1, 16, 128].map((callers) => ({ title: 'Get', operation: 'get', callers })),
  { title: 'Txn: compare and put', operation: 'txn', callers: 128 },
  { title: 'Get a prefix of 100 keys', operation: 'prefix', callers: 16 },
];

export interface Round {
  readonly operationsPerSecond: number;
  readonly p99Ms: number;
  /** CPU time of all nodes per operation. */
  readonly cpuMicros: number;
  readonly clientCpuMicros: number;
}

type DriverRequest = Workload & { readonly id: number; readonly ms: number };
type DriverResult = Readonly<Record<'operations' | 'seconds' | 'p99Ms', number>>;

/** One clientv3 client with default options, which spreads its requests over all nodes. */
export class WorkloadDriver extends ControlledProcess<DriverRequest> {
  readonly system: System;
  readonly #pid: number;

  static async start(system: System): Promise<WorkloadDriver> {
    const { tls } = await system.leader();
    invariant(tls !== undefined, 'the clientv3 benchmark requires TLS');
    return new WorkloadDriver(system, await clientv3Program(system.ports, tls));
  }

  private constructor(system: System, program: Program) {
    super(`clientv3 on ${system.name}`, program);
    this.system = system;
    this.#pid = this.spawn(['workloads']).pid ?? 0;
  }

  /** Runs the workload for `ms`, and at least once per caller. Rejects if a request fails or a response is wrong. */
  async measure(workload: Workload, ms: number): Promise<Round> {
    const pids = pidsOf(this.system);
    const before = { nodes: cpuSecondsOf(pids), client: cpuSecondsOf([this.#pid]) };
    const { operations, seconds, p99Ms } = (await this.ask({ ...workload, ms })) as DriverResult;
    return {
      operationsPerSecond: operations / seconds,
      p99Ms,
      cpuMicros: (1e6 * (cpuSecondsOf(pids) - before.nodes)) / operations,
      clientCpuMicros: (1e6 * (cpuSecondsOf([this.#pid]) - before.client)) / operations,
    };
  }
}
