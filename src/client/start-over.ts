import { canResume } from './routing/call-errors.ts';

/** Enough for a rolling restart in which a transfer lands on the next node to stop every time. */
export const restartsMax = 10;

/**
 * Runs a transfer that cannot resume in the middle, and starts it over when its server is lost or leadership moves.
 * `transfer` calls `begun` once a server has served it. A failure before that is final, because routing has already
 * tried every server until the timeout.
 */
export async function startingOver<Result>(
  transfer: (begun: () => void) => Promise<Result>,
): Promise<Result> {
  for (let restarts = 0; ; restarts += 1) {
    let hasBegun = false;
    try {
      return await transfer(() => {
        hasBegun = true;
      });
    } catch (error) {
      if (!hasBegun || !canResume(error) || restarts === restartsMax) throw error;
    }
  }
}
