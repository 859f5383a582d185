import { LinkedAbortController } from '../shared/async/abort.ts';
import { backoffMs } from '../shared/async/backoff.ts';
import { within } from '../shared/async/within.ts';
import { MokvError } from '../shared/errors.ts';
import { orFailure, unreachableCodes, wrapError } from '../shared/failures.ts';
import { quoted } from '../shared/text/quoted.ts';
import type { DeliveryChanges } from './delivery/delivery.ts';
import { entriesFrom, type Keys, type Layers } from './keys/key-entries.ts';
import { LostKeys } from './keys/lost-keys.ts';
import { mergeLayers } from './keys/merge-layers.ts';
import { WatchedKeys } from './keys/watched-keys.ts';
import { Launcher } from './process/launcher.ts';
import { Rollout } from './rollout/rollout.ts';
import { Service } from './service/service-lifecycle.ts';
import { StatusReporter } from './status-reporter.ts';
import type { SupervisorContext } from './supervisor-context.ts';

/**
 * Backoff for retrying a failed update. Updates are retried even if no key has changed, since the cause may be
 * transient, such as a full disk or a daemon that is still starting.
 */
const limits = { retry: { initialMs: 2000, maxMs: 60_000 } } as const;

/** The program's exit code, unless the supervisor has no program or was interrupted before starting it. */
type Outcome = number | 'interrupted' | 'delivered';

/**
 * Delivers keys to a service and keeps them up to date, until its program exits or the signal aborts. A failure before
 * the program starts is thrown; later ones are only reported.
 */
export async function supervise(context: SupervisorContext): Promise<Outcome> {
  const settings = { report: context.reporter.note, keepChildren: context.options.keepChildren };
  await using launcher = await Launcher.open(context.signal, settings);
  return await new Supervisor(context, launcher).run();
}

class Supervisor {
  readonly #context: SupervisorContext;
  readonly #keys: WatchedKeys;
  readonly #lostKeys: LostKeys;
  readonly #service: Service;
  readonly #rollout: Rollout | undefined;
  readonly #notes: StatusReporter;
  /** The keys that the service is currently using. */
  #accepted: Keys = { revision: 0, entries: [], sections: [] };
  /** Whether the initial keys may be cached. With rollouts, the service must first have been healthy with them. */
  #isVerified: boolean;
  #isHeldBack = false;

  constructor(context: SupervisorContext, launcher: Launcher) {
    const { rollout } = context.options;
    const service = new Service(context, launcher);
    const notes = new StatusReporter(context.reporter);
    this.#context = context;
    this.#keys = new WatchedKeys(context);
    this.#lostKeys = new LostKeys(context);
    this.#service = service;
    this.#rollout = rollout && new Rollout(context, { rollout, service, notes });
    this.#notes = notes;
    this.#isVerified = rollout === undefined;
  }

  async run(): Promise<Outcome> {
    const { options, signal } = this.#context;
    await using _directory = this.#service.delivery.directory;
    await this.#start();
    if (signal.aborted) return 'interrupted';
    if (options.once && !this.#service.hasProgram) {
      await this.#service.reload(signal);
      return 'delivered';
    }
    using exited = new LinkedAbortController(signal);
    const active = exited.signal;
    const exit = this.#service.run().finally(() => exited.abort());
    const isFollowing = options.prefixes.length > 0 && !options.once;
    await Promise.allSettled([
      exit,
      isFollowing && this.#follow(active),
      this.#verifyInitialKeys(active),
    ]);
    return (await exit) ?? 'interrupted';
  }

  async #start(): Promise<void> {
    const { options, signal, reporter } = this.#context;
    const [read] = await Promise.all([
      options.prefixes.length > 0 && orFailure(this.#readAtStart(), unreachableCodes),
      this.#service.registration?.check(),
      this.#rollout?.checkPermission(),
    ]);
    if (read === false) return;
    const keys = read instanceof MokvError ? await this.#fromCache(read) : read;
    // If all prefixes are empty, the delivery fails.
    if (!options.allowEmpty && keys.entries.length > 0) {
      const hint = 'if it is optional, add --allow-empty';
      for (const { prefix } of keys.sections.filter(({ entries }) => entries.length === 0)) {
        const message = `no keys found under ${quoted(prefix)}`;
        reporter.warn({ check: 'empty-prefix', message, hint });
      }
    }
    const changed = await this.#service.delivery.deliver(keys.entries, { signal });
    reporter.onStarted();
    this.#accepted = keys;
    if (keys === read && this.#isVerified) await options.cache?.save(keys);
    if (this.#service.hasProgram) return;
    this.#service.isReloadDue =
      changed.files || (this.#service.delivery.pendingReload?.isSet ?? false);
    if (!options.once) this.#notes.report(`revision ${keys.revision}: files written`);
  }

  /**
   * Reads the initial keys. If their rollout failed on another instance, falls back to the cache, then to the last good
   * revision.
   */
  async #readAtStart(): Promise<Keys> {
    const { signal } = this.#context;
    const keys = this.#merge(await this.#keys.read(signal));
    const attempt = await this.#rollout?.findUnverifiedAttempt(keys, signal);
    if (!attempt || !this.#rollout) return keys;
    const halted = this.#rollout.haltedError(attempt);
    const cached = await orFailure(this.#fromCache(halted));
    this.#isHeldBack = true;
    if (!(cached instanceof MokvError)) return cached;
    const past = { prefixes: attempt.changed, revision: attempt.good_revision };
    const earlier = await orFailure(this.#keys.read(signal, { past }), ['COMPACTED']);
    if (earlier instanceof MokvError) throw halted;
    this.#notes.report(`using keys from revision ${past.revision}: ${halted.message}`);
    return this.#merge(earlier);
  }

  #merge(read: Layers): Keys {
    const layers = read.sections.map(({ entries }) => entries);
    return { ...read, entries: mergeLayers(layers, this.#context.options.lists) };
  }

  async #fromCache(failure: MokvError): Promise<Keys> {
    const { cache, prefixes, lists } = this.#context.options;
    if (cache === undefined) throw failure;
    const keys = await cache.load();
    if (typeof keys === 'string') throw wrapError(failure, { hint: keys });
    this.#notes.report(`using cached keys from revision ${keys.revision}: ${failure.message}`);
    if ('lists' in keys.source) return { ...keys, sections: [] };
    // 0.6.0 recorded no list mode, and merged by index.
    const layers = prefixes.map((prefix) => entriesFrom(prefix, keys.entries));
    return { ...keys, entries: mergeLayers(layers, lists), sections: [] };
  }

  async #verifyInitialKeys(signal: AbortSignal): Promise<void> {
    const { rollout, check } = this.#context.options;
    if (rollout === undefined) return;
    const { changeCount } = this.#service.delivery;
    await this.#service.whileRunning(signal, async (running) => {
      await within(rollout.minUptimeMs, running);
      const failure = await orFailure(
        this.#service.waitUntilHealthy(rollout.startTimeoutMs, running),
      );
      if (running.aborted || this.#service.delivery.changeCount > changeCount) return;
      if (failure) {
        const hint = `until ${check?.name} passes, every change will halt the rollout`;
        this.#notes.report(failure.message, hint);
        return;
      }
      this.#isVerified = true;
      await this.#saveCache(signal);
    });
  }

  async #follow(signal: AbortSignal): Promise<void> {
    const service = this.#service;
    for (const prefix of this.#context.options.prefixes) void this.#keys.watch(prefix, signal);
    // Watch the status key too, because deleting it retries a halted rollout.
    if (this.#rollout)
      void this.#keys.watch(this.#rollout.status.key, signal, () => this.#isHeldBack);
    let retries = 0;
    while (!signal.aborted) {
      await service
        .reload(signal)
        .catch(this.#notes.onFailure('failed to reload the new files', signal));
      const hasFailed = service.isReloadDue || this.#isHeldBack;
      // Poll for lost keys, because no watch event announces a restored permission.
      const pollMs = this.#lostKeys.isAnyKept ? limits.retry.maxMs : undefined;
      await this.#keys.waitForChanges(
        signal,
        hasFailed ? backoffMs(limits.retry, retries) : pollMs,
      );
      retries = hasFailed ? retries + 1 : 0;
      await this.#update(signal).catch(this.#notes.onFailure('change not applied', signal));
    }
  }

  async #update(signal: AbortSignal): Promise<void> {
    const wasHeldBack = this.#isHeldBack;
    const { changeCount } = this.#service.delivery;
    this.#isHeldBack = true;
    const keys = await (this.#rollout?.update(this.#accepted, () => this.#read(signal), signal) ??
      this.#applyNow(signal));
    this.#isHeldBack = false;
    this.#accepted = keys;
    if (this.#service.delivery.changeCount > changeCount) this.#isVerified = true;
    else if (wasHeldBack) this.#notes.report(`revision ${keys.revision}: up to date again`);
    if (this.#isVerified) await this.#saveCache(signal);
  }

  async #read(signal: AbortSignal): Promise<Keys> {
    const keys = await this.#keys.read(signal, { mayBeDenied: true });
    return this.#merge(await this.#lostKeys.restore(this.#accepted, keys, signal));
  }

  async #applyNow(signal: AbortSignal): Promise<Keys> {
    const keys = await this.#read(signal);
    const changed = await this.#service.delivery.deliver(keys.entries, { signal });
    if (changed.files || changed.variables)
      this.#notes.report(`revision ${keys.revision}: ${this.#notifyService(changed)}`);
    return keys;
  }

  /** Triggers a restart or reload, and returns a description of the action. */
  #notifyService(changed: DeliveryChanges): string {
    const { reloadSignal, reload } = this.#context.options;
    const isRestart = this.#service.needsRestart(changed);
    this.#service.isReloadDue = !isRestart;
    if (isRestart) {
      void this.#service.restart();
      return 'restarting the program';
    }
    if (reloadSignal) return `sending ${reloadSignal}`;
    return reload ? 'reloading' : 'files written';
  }

  async #saveCache(signal: AbortSignal): Promise<void> {
    await this.#context.options.cache
      ?.save(this.#accepted)
      .catch(this.#notes.onFailure('cannot update the cache', signal));
  }
}
