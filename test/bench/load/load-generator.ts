import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import { scenarioOf } from '../scenarios/scenarios.ts';
import { pidsOf, type System } from '../systems/system.ts';
import type { LoadPlan, Measured } from './plan.ts';

const limits = {
  /** Timeout for the child process's reply. No server keeps a call waiting longer. */
  replyMs: 35_000,
  /** Time limits for preloading keys. Without batching, a system could take minutes to write them all. */
  fillMs: 30_000,
  fillWithoutBatchesMs: 5000,
  /** A batch of larger values would exceed the server's flow control window. */
  batchedValueBytes: 512,
} as const;

export type LoadCommand =
  | { readonly type: 'begin'; readonly plan: LoadPlan }
  /** The warm-up is over. */
  | { readonly type: 'count' }
  /** Stops the load after `afterMs`, unless it finishes earlier. */
  | { readonly type: 'end'; readonly afterMs: number };

export interface Reply {
  readonly measured?: Measured;
  readonly error?: string;
}

export type SystemLoad = Omit<LoadPlan, 'system' | 'nodes' | 'target' | 'pids'>;

/** Generates load for one system. The child process is reused across loads to avoid repeated JIT warm-up. */
export class LoadGenerator implements Disposable {
  readonly system: System;
  readonly #child: ChildProcess = fork(new URL('../load-process.ts', import.meta.url));

  constructor(system: System) {
    this.system = system;
  }

  /** Warms up, then measures for `measured` milliseconds or, if it is a function, until it resolves. */
  async measure(
    load: SystemLoad,
    warmUpMs: number,
    measured: number | (() => Promise<void>),
  ): Promise<Measured> {
    await this.#begin(load);
    await delay(warmUpMs);
    await this.#ask({ type: 'count' });
    if (typeof measured === 'number') return await this.#end(measured);
    await measured();
    return await this.#end(0);
  }

  /** Writes the keys in order. @returns the number written, which is less than `keys` if time ran out. */
  async fill(keys: number, valueBytes: number): Promise<number> {
    const hasBatches = this.system.name in scenarioOf('pipeline').loads;
    const isBatched = hasBatches && valueBytes <= limits.batchedValueBytes;
    const load = isBatched
      ? { scenario: 'pipeline', inFlight: 16 }
      : { scenario: 'set', inFlight: 128 };
    await this.#begin({ ...load, keys, valueBytes, isEveryKeyOnce: true });
    const { operations, failures } = await this.#end(
      hasBatches ? limits.fillMs : limits.fillWithoutBatchesMs,
    );
    if (failures > 0 || operations === 0) throw new Error('not all keys could be set');
    return Math.min(keys, operations);
  }

  [Symbol.dispose](): void {
    this.#child.kill();
  }

  async #begin(load: SystemLoad): Promise<void> {
    const { name: system, nodes, ports, programs } = this.system;
    for (const program of programs) program.assertRunning();
    const leader = await this.system.leader();
    const follower = { ...leader, port: ports.find((port) => port !== leader.port) ?? leader.port };
    const target = scenarioOf(load.scenario).isAtFollower ? follower : leader;
    const pids = pidsOf(this.system);
    pids.unshift(...pids.splice(ports.indexOf(leader.port), 1));
    const plan = { ...load, system, nodes, target, pids };
    await this.#ask({ type: 'begin', plan });
  }

  async #end(afterMs: number): Promise<Measured> {
    const { measured } = await this.#ask({ type: 'end', afterMs });
    if (measured === undefined) throw new Error('the load returned no measurements');
    return measured;
  }

  async #ask(order: LoadCommand): Promise<Reply> {
    if (!this.#child.connected) throw new Error('the client has lost its connection');
    this.#child.send(order);
    const signal = AbortSignal.timeout(limits.replyMs + (order.type === 'end' ? order.afterMs : 0));
    const [reply]: Reply[] = await once(this.#child, 'message', { signal }).catch(() => []);
    if (reply === undefined) throw new Error('timed out waiting for responses');
    if (reply.error !== undefined) throw new Error(reply.error);
    return reply;
  }
}
