import { until } from '../../support/poll.ts';
import type { SystemName, Target } from '../load/plan.ts';
import type { NodeProgram } from './node-program.ts';

export interface Shape {
  readonly nodes: number;
  /** Whether clients and peers show certificates, or nothing is encrypted at all. */
  readonly security: 'TLS' | 'plain';
}

/** A running cluster under measurement. */
export interface System extends Shape {
  readonly name: SystemName;
  readonly programs: readonly NodeProgram[];
  /** Where each node answers clients. */
  readonly ports: readonly number[];
  /** As it is now. */
  leader(): Promise<Target>;
}

export interface SystemRequest extends Shape {
  /** Of its own, for data, logs and certificates. */
  readonly directory: string;
}

/** A system that this machine can run. */
export interface Contender {
  readonly name: SystemName;
  /** Its version, how it is set up, and what it promises so. */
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

/** Waits for what `probe` finds; when it throws it is asked again. Programs that never get there are stopped. */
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
