import { within } from '../../shared/async/within.ts';
import { MokvError } from '../../shared/errors.ts';

type Stop = () => Promise<void> | void;

interface Part {
  readonly stop: Stop;
  /** Whether its stop waits for the disk. */
  readonly writes: boolean;
}

export interface Deadline {
  readonly ms: number;
  /** The error of a late stop names this directory. */
  readonly dataDir: string;
}

/**
 * Stops what was started, in reverse order: each part may use the parts that were started before it until it has
 * stopped itself.
 */
export class Shutdown {
  readonly #parts: Part[] = [];

  add(stop: Stop): void {
    this.#parts.push({ stop, writes: false });
  }

  /**
   * For a part that finishes its files when it stops, and needs no other part for that. The others stop meanwhile, so
   * that the syncs of a slow disk do not add up, and a disk that hangs keeps no port open.
   */
  addWriter(stop: Stop): void {
    this.#parts.push({ stop, writes: true });
  }

  /**
   * Stops every part even if one fails, and then throws the first error. At the deadline it tells the remaining parts
   * to stop, waits for none of them, and throws DISK or INTERNAL.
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
      failures.push(tooLate(deadline, [...stopping.keys()]));
      for (const part of parts.splice(0).reverse()) void begin(part);
    }
    if (failures.length > 0) throw failures[0];
  }
}

function tooLate({ ms, dataDir }: Deadline, stopping: readonly Part[]): MokvError {
  const givenUp = `the stop was given up after ${ms / 1000} s`;
  if (!stopping.some(({ writes }) => writes)) {
    return new MokvError('INTERNAL', `${givenUp}: a part of the node has not ended`, {
      hint: 'this is a bug of mokv; no acknowledged write is lost, and the node can be started again',
    });
  }
  return new MokvError('DISK', `${givenUp}: a write to ${dataDir} has not returned`, {
    hint: 'no acknowledged write depends on it; check the disk and the kernel log, then start the node again',
  });
}
