import type { KvClient } from '../../../client/kv-client.ts';
import { LinkedAbortController } from '../../../shared/async/abort.ts';
import { backoffMs } from '../../../shared/async/backoff.ts';
import { MokvError } from '../../../shared/errors.ts';
import { orFailure, unreachableCodes } from '../../../shared/failures.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import type { Run } from '../../command-context.ts';
import { exitCodeOfSignal } from '../../exit-codes.ts';
import type { Delivery, DeliveryChanges } from './delivery.ts';
import type { CacheFile } from './files/cache-file.ts';
import { checkNoSectionIsLost, isEmpty } from './lost-sections.ts';
import { Registration } from './registration.ts';
import { Rollout } from './rollout.ts';
import { type RunOptions, rolloutTimes } from './run-options.ts';
import { Service, type ServiceDeps } from './service.ts';
import { StatusReporter } from './status-reporter.ts';
import { type Keys, pause, WatchedKeys } from './watched-keys.ts';

/**
 * Backoff for retrying a failed update. Updates are retried even if no key has changed, since the cause may be
 * transient, such as a full disk or a daemon that is still starting.
 */
const limits = { retry: { initialMs: 2000, maxMs: 60_000 } } as const;

interface SupervisorDeps extends Omit<ServiceDeps, 'registration'> {
  readonly cache: CacheFile | undefined;
}

/** The main loop of `mokv run`. A failure before the program starts is fatal; later ones are only reported. */
export class Supervisor {
  readonly #run: Run<RunOptions>;
  readonly #client: KvClient;
  readonly #delivery: Delivery;
  readonly #cache: CacheFile | undefined;
  readonly #keys: WatchedKeys;
  readonly #registration: Registration | undefined;
  readonly #service: Service;
  readonly #rollout: Rollout | undefined;
  readonly #notes: StatusReporter;
  /** The keys that the service is currently using. */
  #accepted: Keys = { revision: 0, entries: [] };
  /**
   * Whether the initial keys may be written to the --cache file. With --rolling, the service must first have been
   * healthy with them.
   */
  #isVerified: boolean;
  #isHeldBack = false;

  constructor(
    run: Run<RunOptions>,
    client: KvClient,
    { words, launcher, delivery, cache }: SupervisorDeps,
  ) {
    const { register, rolling: name } = run.options;
    const registration = register ? new Registration(run, client, register) : undefined;
    const service = new Service(run, { words, launcher, delivery, registration });
    const notes = new StatusReporter(run);
    this.#run = run;
    this.#client = client;
    this.#delivery = delivery;
    this.#cache = cache;
    this.#keys = new WatchedKeys(run, client);
    this.#registration = registration;
    this.#service = service;
    this.#rollout = name ? new Rollout(run, { name, client, delivery, service, notes }) : undefined;
    this.#notes = notes;
    this.#isVerified = name === undefined;
  }

  /** Resolves with the exit code. */
  async run(): Promise<number> {
    const { options, signal } = this.#run;
    await this.#start();
    if (signal.aborted) return exitCodeOfSignal(signal.reason);
    if (options.once && !this.#service.hasProgram) {
      await this.#service.reload(signal);
      return 0;
    }
    using exited = new LinkedAbortController(signal);
    const active = exited.signal;
    const exit = this.#service.run().finally(() => exited.abort());
    const isFollowing = options.prefix !== undefined && !options.once;
    await Promise.allSettled([
      exit,
      isFollowing && this.#follow(active),
      this.#verifyInitialKeys(active),
    ]);
    return exit;
  }

  async #start(): Promise<void> {
    const { options, signal } = this.#run;
    const [read] = await Promise.all([
      options.prefix && orFailure(this.#readAtStart(), unreachableCodes),
      this.#registration?.check(),
      this.#rollout?.checkPermission(),
    ]);
    if (read === undefined) return;
    const keys = read instanceof MokvError ? await this.#fromCache(read) : read;
    const changed = await this.#delivery.deliver(keys.entries, { signal });
    this.#accepted = keys;
    for (const { prefix } of options.allowEmpty ? [] : (keys.sections?.filter(isEmpty) ?? [])) {
      this.#notes.report(`no keys found under ${quoted(prefix)}; starting anyway`);
    }
    if (keys === read && this.#isVerified) await this.#cache?.save(keys);
    if (this.#service.hasProgram) return;
    this.#service.isReloadDue = changed.files || (this.#delivery.pendingReload?.isSet ?? false);
    if (!options.once) this.#notes.report(`revision ${keys.revision}: files written`);
  }

  /**
   * Reads the initial keys. If their rollout failed on another instance, falls back to the cache, then to the last good
   * revision.
   */
  async #readAtStart(): Promise<Keys> {
    const { signal } = this.#run;
    const keys = await this.#keys.read(signal);
    const attempt = await this.#rollout?.findUnverifiedAttempt(keys, signal);
    if (!attempt || !this.#rollout) return keys;
    const halted = this.#rollout.haltedError(attempt);
    const cached = await orFailure(this.#fromCache(halted));
    this.#isHeldBack = true;
    if (!(cached instanceof MokvError)) return cached;
    const past = { prefixes: attempt.changed, revision: attempt.good_revision };
    const earlier = await orFailure(this.#keys.read(signal, past), ['COMPACTED']);
    if (earlier instanceof MokvError) throw halted;
    this.#notes.report(`using keys from revision ${past.revision}: ${halted.message}`);
    return earlier;
  }

  async #fromCache(failure: MokvError): Promise<Keys> {
    if (this.#cache === undefined) throw failure;
    const keys = await this.#cache.load(failure);
    this.#notes.report(`using cached keys from revision ${keys.revision}: ${failure.message}`);
    return keys;
  }

  async #verifyInitialKeys(signal: AbortSignal): Promise<void> {
    if (this.#isVerified) return;
    const { changeCount } = this.#delivery;
    await this.#service.whileRunning(signal, async (running) => {
      await pause(rolloutTimes(this.#run.options).minUptime, running);
      const failure = await orFailure(this.#service.waitUntilHealthy(running));
      if (running.aborted || this.#delivery.changeCount > changeCount) return;
      if (failure) {
        this.#notes.report(
          failure.message,
          'until --check passes, every change will halt the rollout',
        );
        return;
      }
      this.#isVerified = true;
      await this.#saveCache(signal);
    });
  }

  async #follow(signal: AbortSignal): Promise<void> {
    const service = this.#service;
    this.#keys.watch(signal);
    // Watch the status key too, because deleting it retries a halted rollout.
    if (this.#rollout)
      this.#keys.watchExtraPrefix(this.#rollout.status.key, () => this.#isHeldBack, signal);
    let retries = 0;
    while (!signal.aborted) {
      await service
        .reload(signal)
        .catch(this.#notes.onFailure('failed to reload the new files', signal));
      const hasFailed = service.isReloadDue || this.#isHeldBack;
      await this.#keys.waitForChanges(
        signal,
        hasFailed ? backoffMs(limits.retry, retries) : undefined,
      );
      retries = hasFailed ? retries + 1 : 0;
      await this.#update(signal).catch(this.#notes.onFailure('change not applied', signal));
    }
  }

  async #update(signal: AbortSignal): Promise<void> {
    const wasHeldBack = this.#isHeldBack;
    const { changeCount } = this.#delivery;
    this.#isHeldBack = true;
    const keys = await (this.#rollout?.update(this.#accepted, () => this.#read(signal), signal) ??
      this.#applyNow(signal));
    this.#isHeldBack = false;
    this.#accepted = keys;
    if (this.#delivery.changeCount > changeCount) this.#isVerified = true;
    else if (wasHeldBack) this.#notes.report(`revision ${keys.revision}: up to date again`);
    if (this.#isVerified) await this.#saveCache(signal);
  }

  async #read(signal: AbortSignal): Promise<Keys> {
    const { allowEmpty, timeout } = this.#run.options;
    const change = { before: this.#accepted, after: await this.#keys.read(signal) };
    if (!allowEmpty)
      await checkNoSectionIsLost(this.#client, change, { timeoutMs: timeout, signal });
    return change.after;
  }

  async #applyNow(signal: AbortSignal): Promise<Keys> {
    const keys = await this.#read(signal);
    const changed = await this.#delivery.deliver(keys.entries, { signal });
    if (changed.files || changed.variables)
      this.#notes.report(`revision ${keys.revision}: ${this.#notifyService(changed)}`);
    return keys;
  }

  /** Triggers a restart or reload, and returns a description of the action. */
  #notifyService(changed: DeliveryChanges): string {
    const { signal, reload } = this.#run.options;
    const isRestart = this.#service.needsRestart(changed);
    this.#service.isReloadDue = !isRestart;
    if (isRestart) {
      void this.#service.restart();
      return 'restarting the program';
    }
    if (signal) return `sending ${signal}`;
    return reload ? 'reloading' : 'files written';
  }

  async #saveCache(signal: AbortSignal): Promise<void> {
    await this.#cache
      ?.save(this.#accepted)
      .catch(this.#notes.onFailure('cannot update the cache', signal));
  }
}
