import { Writable } from 'node:stream';
import { messageOf } from '../../shared/errors.ts';
import type { Variables } from '../delivery/environment-variables.ts';
import type { Launcher } from '../process/launcher.ts';
import { runHook } from '../process/run-hook.ts';
import type { SupervisorOptions } from '../supervisor-context.ts';

const limits = { outputCharsMax: 200 } as const;

export interface CheckFailure {
  /** A description that is identical each time the same failure occurs, used to suppress duplicate messages. */
  readonly summary: string;
  /** The summary plus the last line of the command's output. */
  readonly message: string;
}

/** Resolves with undefined if the service is healthy. */
export type HealthCheck = (signal: AbortSignal) => Promise<CheckFailure | undefined>;

/** Runs the health check once. Without one, every service counts as healthy. */
export async function runCheck(
  launcher: Launcher,
  { check, ttlMs }: SupervisorOptions,
  variables: Variables,
  signal: AbortSignal,
): Promise<CheckFailure | undefined> {
  if (check === undefined) return undefined;
  let printed = '';
  const output = new Writable({
    write: (chunk: Buffer, _encoding, done) => {
      printed = `${printed}${chunk}`.slice(-limits.outputCharsMax);
      done();
    },
  });
  try {
    await runHook(launcher, check, { variables, output, timeoutMs: ttlMs, signal });
    return undefined;
  } catch (error) {
    const summary = messageOf(error);
    const lastLine = printed.trim().split('\n').at(-1);
    return { summary, message: lastLine ? `${summary}: ${lastLine}` : summary };
  }
}
