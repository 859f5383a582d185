import { type Backoff, backoffMs } from '../../../shared/async/backoff.ts';
import { ignoreMokvError } from '../../../shared/errors.ts';

/** Something that a member must bring into agreement with its cluster. */
export interface CatchUpTask {
  readonly retry: Backoff;
  /** The state to reach, or undefined if there is nothing to do. Costs no I/O. Another value ends the backoff. */
  target(): unknown;
  attempt(retries: number): Promise<unknown>;
}

/**
 * Returns a function to poll, which attempts the task until it has no target. Each task has its own attempts and
 * backoff, so one that is stuck never delays another.
 */
export function drive(task: CatchUpTask): () => void {
  let last:
    | { readonly target: unknown; readonly retries: number; readonly dueMs: number }
    | undefined;
  let isRunning = false;
  const poll = async (): Promise<void> => {
    if (isRunning) return;
    const target = task.target();
    if (target !== last?.target) last = undefined;
    if (target === undefined || (last && performance.now() < last.dueMs)) return;
    const retries = last ? last.retries + 1 : 0;
    isRunning = true;
    await task.attempt(retries).catch(ignoreMokvError);
    isRunning = false;
    last = { target, retries, dueMs: performance.now() + backoffMs(task.retry, retries) };
    void poll();
  };
  return () => void poll();
}
