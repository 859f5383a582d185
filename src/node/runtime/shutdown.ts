import { within } from '../../shared/async/within.ts';
import { MokvError } from '../../shared/errors.ts';

type Stop = () => Promise<void> | void;

interface Part {
  readonly stop: Stop;
  /** Whether stopping the component waits for disk I/O. */
  readonly writes: boolean;
}

export interface Deadline {
  readonly ms: number;
  /** Included in the timeout error. */
  readonly dataDir: string;
}

/** Stops components in reverse start order, so that each can use its dependencies until it has stopped. */
export class Shutdown {
  readonly #parts: Part[] = [];

  add(stop: Stop): void {
    this.#parts.push({ stop, writes: false });
  }

  /**
   * Adds a component that flushes files on stop and needs no other component to do so. It stops concurrently with the
   * rest, so that slow fsyncs don't add up and a hung disk doesn't keep ports open.
   */
  addWriter(stop: Stop): void {
    this.#parts.push({ stop, writes: true });
  }

  /**
   * Stops every component even if one fails, then throws the first error. At the deadline, stops the remaining
   * components without waiting and throws DISK or INTERNAL.
   */
  async stop(deadline?: Deadline): Promise<void> {
    const parts = this.#parts.splice(0);
    const failures: unknown[] = [];
    const stopping = new Map<Part, Promise<void>>();
    const begin = (part: Part): Promise<void> => {
      const stopped = (async () => part.stop())()
        .catch((error: unknown) => void failures.push(error))
        .then(() => void stopping.delete(part));
      stopping.set(part, stopped);
      return stopped;
    };
    const stopAll = async (): Promise<true> => {
      for (let part = parts.pop(); part !== undefined; part = parts.pop()) {
        const stopped = begin(part);
        if (!part.writes) await stopped;
      }
      await Promise.all(stopping.values());
      return true;
    };
    if (deadline === undefined) await stopAll();
    else if (!(await within(deadline.ms, stopAll()))) {
      failures.push(timeoutError(deadline, [...stopping.keys()]));
      for (const part of parts.splice(0).reverse()) void begin(part);
    }
    if (failures.length > 0) throw failures[0];
  }
}

function timeoutError({ ms, dataDir }: Deadline, stopping: readonly Part[]): MokvError {
  const timedOut = `shutdown timed out after ${ms / 1000} s`;
  if (!stopping.some(({ writes }) => writes)) {
    return new MokvError('INTERNAL', `${timedOut}: a component did not stop`, {
      hint: 'this is a bug in mokv; no acknowledged writes were lost, and it is safe to restart the node',
    });
  }
  return new MokvError('DISK', `${timedOut}: a write to ${dataDir} is still pending`, {
    hint: 'no acknowledged writes were lost; check the disk and the kernel log, then restart the node',
  });
}
