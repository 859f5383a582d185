import { until } from '../../support/poll.ts';
import type { SystemName, Target } from '../load/plan.ts';
import type { NodeProgram } from './node-program.ts';

export interface Shape {
  readonly nodes: number;
  /** Mutual TLS for clients and peers, or no encryption. */
  readonly security: 'TLS' | 'plain';
}

/** A running cluster under measurement. */
export interface System extends Shape {
  readonly name: SystemName;
  readonly programs: readonly NodeProgram[];
  /** Each node's client port. */
  readonly ports: readonly number[];
  /** Returns the current leader. */
  leader(): Promise<Target>;
}

export interface SystemRequest extends Shape {
  /** A dedicated directory for data, logs and certificates. */
  readonly directory: string;
}

/** A system that this machine can run. */
export interface Contender {
  readonly name: SystemName;
  /** The system's version, configuration and resulting guarantees. */
  readonly description: string;
  start(request: SystemRequest): Promise<System>;
}

export function pidsOf({ programs }: System): number[] {
  return programs.map(({ pid }) => pid);
}

export async function stopSystem(
  { programs }: Pick<System, 'programs'>,
  signal: 'SIGTERM' | 'SIGKILL' = 'SIGKILL',
): Promise<void> {
  await Promise.all(programs.map((program) => program.stop(signal)));
}

/** Polls `probe` until it returns a value, retrying on errors. Stops the programs if it never does. */
export async function untilFound<Found>(
  programs: readonly NodeProgram[],
  what: string,
  probe: () => Promise<Found | undefined>,
  deadlineMs?: number,
): Promise<Found> {
  const look = (): Promise<Found | undefined> => {
    for (const program of programs) program.assertRunning();
    return probe().catch(() => undefined);
  };
  try {
    return await until(what, look, deadlineMs);
  } catch (error) {
    await stopSystem({ programs });
    throw error;
  }
}

export function onLoopback(port: number, tls?: Target['tls']): Target {
  return { host: '127.0.0.1', port, tls };
}

export function shapeText({ nodes, security }: Shape): string {
  return `${nodes} node${nodes === 1 ? '' : 's'}, ${security}`;
}
