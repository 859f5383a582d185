import { within } from '../../shared/async/within.ts';
import { orFailure } from '../../shared/failures.ts';
import type { DeliveryChanges } from '../delivery/delivery.ts';
import type { Keys } from '../keys/key-entries.ts';
import type { Service } from '../service/service-lifecycle.ts';
import type { StatusReporter } from '../status-reporter.ts';
import type { RolloutOptions } from '../supervisor-context.ts';

const limits = { registeredMs: 1000 } as const;

export interface TrialDeps {
  readonly rollout: RolloutOptions;
  readonly service: Service;
  readonly notes: StatusReporter;
}

/** One instance's step in a rollout: deregister, try the new keys, and register again, rolling back on failure. */
export class Trial {
  /** True once the new keys have been delivered to the service. */
  hasDelivered = false;
  readonly #parts: TrialDeps;
  readonly #signal: AbortSignal;

  constructor(parts: TrialDeps, signal: AbortSignal) {
    this.#parts = parts;
    this.#signal = signal;
  }

  /**
   * Applies the new keys to the service. `begin` is called after validation passes and before anything is changed. If a
   * later step fails, the caller must call `rollBack`.
   */
  async apply(keys: Keys, begin: () => Promise<void>): Promise<void> {
    const { rollout, service, notes } = this.#parts;
    const signal = this.#signal;
    const changed = await service.delivery.deliver(keys.entries, {
      signal,
      // Drain traffic before the files are replaced, because the program may read them at any time.
      beforeChange: async () => {
        await begin();
        service.beginTrial();
        notes.report(`revision ${keys.revision}: applying`);
        if (await service.deregister()) await within(rollout.drainMs, signal);
        signal.throwIfAborted();
      },
    });
    this.hasDelivered = true;
    await this.#load(changed);
    service.endTrial();
    notes.report(`revision ${keys.revision}: healthy`);
  }

  /**
   * Restores the last known good keys. Never rejects. If the program also fails with those keys, mokv exits with the
   * program's exit code.
   */
  async rollBack(good: Keys, why: string): Promise<void> {
    const { service, notes } = this.#parts;
    const signal = this.#signal;
    try {
      if (!signal.aborted) notes.report(`${why}; rolling back to revision ${good.revision}`);
      await service.deregister();
      // Restore the files even during shutdown, so a daemon doesn't load the bad ones later.
      const changed = await service.delivery.deliver(good.entries, { signal, isValidated: true });
      const failure = signal.aborted ? undefined : await orFailure(this.#load(changed));
      if (failure && !signal.aborted) {
        const hint =
          'the failure may be unrelated to the changed keys; test the program and its hooks manually';
        notes.report(`revision ${good.revision} also failed: ${failure.message}`, hint);
      }
    } catch (error) {
      if (!signal.aborted)
        notes.reportError(`cannot roll back to revision ${good.revision}`, error);
    }
    service.endTrial();
  }

  /** Restarts or reloads the service, and registers it once it is healthy. */
  async #load(changed: DeliveryChanges): Promise<void> {
    const { service, rollout } = this.#parts;
    const isRestart = service.needsRestart(changed);
    service.isReloadDue ||= changed.files;
    await (isRestart ? service.restart() : service.reload(this.#signal));
    await service.whileRunning(this.#signal, async (signal) => {
      const uptime = within(rollout.minUptimeMs, signal);
      // Unless the program was restarted and has a health check, wait for the minimum uptime first. Right after a
      // reload, a health check could pass against the old configuration.
      if (!service.hasCheck || !isRestart) await uptime;
      await service.waitUntilHealthy(rollout.startTimeoutMs, signal);
      if (signal.aborted) return;
      const registered = service.register().then(() => true);
      // Repeat the health check after the minimum uptime, since a program may crash or hang only under traffic. Keep
      // checking until registration completes: an unhealthy program is never registered, so waiting for registration
      // alone could block forever.
      await uptime;
      do await service.waitUntilHealthy(rollout.startTimeoutMs, signal);
      while (!signal.aborted && !(await within(limits.registeredMs, registered)));
    });
  }
}
