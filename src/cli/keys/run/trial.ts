import { within } from '../../../shared/async/within.ts';
import type { Run } from '../../command-context.ts';
import { orFailure } from '../../errors.ts';
import type { Changed, Delivery } from './delivery.ts';
import { type Keys, pause } from './followed-keys.ts';
import type { Notes } from './notes.ts';
import { type RunOptions, rolloutTimes } from './run-options.ts';
import type { Service } from './service.ts';

const limits = { registeredMs: 1000 } as const;

export interface TrialParts {
  readonly delivery: Delivery;
  readonly service: Service;
  readonly notes: Notes;
}

/** One instance's turn in a rollout: it leaves the service, tries new keys, and returns with them or with the old ones. */
export class Trial {
  /** The service has got the new keys. */
  hasDelivered = false;
  readonly #options: RunOptions;
  readonly #parts: TrialParts;
  readonly #signal: AbortSignal;

  constructor({ options }: Run<RunOptions>, parts: TrialParts, signal: AbortSignal) {
    this.#options = options;
    this.#parts = parts;
    this.#signal = signal;
  }

  /** `begin` is called after --validate, before anything is touched. A failure after that needs `rollBack`. */
  async apply(keys: Keys, begin: () => Promise<void>): Promise<void> {
    const { delivery, service, notes } = this.#parts;
    const signal = this.#signal;
    const changed = await delivery.deliver(keys.entries, {
      signal,
      // The files wait for the drain too, because a program may read them at any time.
      beforeChange: async () => {
        await begin();
        service.beginTrial();
        notes.tell(`revision ${keys.revision}: trying it`);
        if (await service.deregister()) await pause(rolloutTimes(this.#options).drain, signal);
        signal.throwIfAborted();
      },
    });
    this.hasDelivered = true;
    await this.#load(changed);
    service.endTrial();
    notes.tell(`revision ${keys.revision}: healthy`);
  }

  /** Never rejects. If the program fails with the old keys too, mokv exits with its code. */
  async rollBack(good: Keys, why: string): Promise<void> {
    const { delivery, service, notes } = this.#parts;
    const signal = this.#signal;
    try {
      if (!signal.aborted) notes.tell(`${why}; going back to revision ${good.revision}`);
      await service.deregister();
      // Also when mokv is stopping, so that a daemon does not find the bad files later.
      const changed = await delivery.deliver(good.entries, { signal, isValidated: true });
      const failure = signal.aborted ? undefined : await orFailure(this.#load(changed));
      if (failure && !signal.aborted) {
        const hint = 'the change may not be the cause; test the program and its hooks by hand';
        notes.tell(`revision ${good.revision} fails too: ${failure.message}`, hint);
      }
    } catch (error) {
      if (!signal.aborted) notes.failed(`cannot go back to revision ${good.revision}`, error);
    }
    service.endTrial();
  }

  /** Restarts or reloads the service, and registers it once it is healthy. */
  async #load(changed: Changed): Promise<void> {
    const { service } = this.#parts;
    const { check } = this.#options;
    const { minUptime } = rolloutTimes(this.#options);
    const isRestart = service.needsRestart(changed);
    service.isReloadDue ||= changed.files;
    await (isRestart ? service.restart() : service.reload(this.#signal));
    await service.whileRunning(this.#signal, async (signal) => {
      const uptime = pause(minUptime, signal);
      // Right after a reload, a check may still be answered with the old configuration.
      if (check === undefined || !isRestart) await uptime;
      await service.untilCheckPasses(signal);
      if (signal.aborted) return;
      const registered = service.register().then(() => true);
      // A program may crash or hang only once it gets requests. If its check fails again, it never registers.
      await uptime;
      do await service.untilCheckPasses(signal);
      while (!signal.aborted && !(await within(limits.registeredMs, registered)));
    });
  }
}
