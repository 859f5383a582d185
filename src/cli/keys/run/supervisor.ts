import { once } from 'node:events';
import type { KvClient } from '../../../client/kv-client.ts';
import { MokvError } from '../../../shared/errors.ts';
import type { Run } from '../../command-context.ts';
import { orFailure, unreachableCodes } from '../../errors.ts';
import { exitCodeOfSignal } from '../../exit-codes.ts';
import type { CacheFile } from './cache-file.ts';
import type { Changed, Delivery } from './delivery.ts';
import { FollowedKeys, type Keys } from './followed-keys.ts';
import { Notes } from './notes.ts';
import { Registration } from './registration.ts';
import type { RunOptions } from './run-options.ts';
import { runShellCommand } from './shell-command.ts';
import { SupervisedProgram } from './supervised-program.ts';

/** What has failed is tried again without a further change: the cause may be a full disk or a daemon that was starting. */
const limits = { retryMsMin: 2000, retryMsMax: 60_000 } as const;

interface Parts {
  readonly words: readonly string[];
  readonly delivery: Delivery;
  readonly cache: CacheFile | undefined;
}

/** The course of `mokv run`. A failure before the start of the program ends it; later ones are only told. */
export class Supervisor {
  readonly #run: Run<RunOptions>;
  readonly #delivery: Delivery;
  readonly #cache: CacheFile | undefined;
  readonly #keys: FollowedKeys;
  readonly #registration: Registration | undefined;
  readonly #program: SupervisedProgram | undefined;
  readonly #notes: Notes;
  #isReloadDue = false;
  #isHeldBack = false;

  constructor(run: Run<RunOptions>, client: KvClient, { words, delivery, cache }: Parts) {
    const { register } = run.options;
    this.#run = run;
    this.#delivery = delivery;
    this.#cache = cache;
    this.#keys = new FollowedKeys(run, client);
    this.#registration = register ? new Registration(run, client, register) : undefined;
    this.#program =
      words.length > 0 ? new SupervisedProgram(run, words, this.#registration) : undefined;
    this.#notes = new Notes(run);
  }

  /** Resolves with the exit code. */
  async run(): Promise<number> {
    const { options, signal } = this.#run;
    await this.#start();
    if (signal.aborted) return exitCodeOfSignal(signal.reason);
    if (options.once && !this.#program) {
      await this.#reload(signal);
      return 0;
    }
    const ended = new AbortController();
    const isFollowing = options.prefix !== undefined && !options.once;
    const following = isFollowing && this.#follow(AbortSignal.any([signal, ended.signal]));
    try {
      if (this.#program) return await this.#program.run(() => this.#delivery.variables);
      await (this.#registration?.keep({}, signal) ?? once(signal, 'abort'));
      return exitCodeOfSignal(signal.reason);
    } finally {
      ended.abort();
      await following;
    }
  }

  async #start(): Promise<void> {
    const { options, signal } = this.#run;
    const [read] = await Promise.all([
      options.prefix && orFailure(this.#keys.read(signal), unreachableCodes),
      this.#registration?.check(),
    ]);
    if (read === undefined) return;
    const keys = read instanceof MokvError ? await this.#fromCache(read) : read;
    const changed = await this.#delivery.deliver(keys.entries, signal);
    if (keys === read) await this.#cache?.save(keys);
    if (this.#program) return;
    this.#isReloadDue = changed.files;
    if (!options.once) this.#notes.tell(`revision ${keys.revision}: the files are written`);
  }

  async #fromCache(failure: MokvError): Promise<Keys> {
    if (this.#cache === undefined) throw failure;
    const keys = await this.#cache.load(failure);
    this.#notes.tell(`using the copy of revision ${keys.revision}: ${failure.message}`);
    return keys;
  }

  async #follow(signal: AbortSignal): Promise<void> {
    this.#keys.watch(signal);
    let retryMs: number = limits.retryMsMin;
    while (!signal.aborted) {
      await this.#reload(signal).catch(this.#told('the new files are not loaded yet', signal));
      const hasFailed = this.#isReloadDue || this.#isHeldBack;
      await this.#keys.nextBurst(signal, hasFailed ? retryMs : undefined);
      retryMs = hasFailed ? Math.min(2 * retryMs, limits.retryMsMax) : limits.retryMsMin;
      await this.#update(signal).catch(this.#told('the change is held back', signal));
    }
  }

  #told(consequence: string, signal: AbortSignal): (error: unknown) => void {
    return (error) => {
      if (!signal.aborted) this.#notes.failed(consequence, error);
    };
  }

  async #update(signal: AbortSignal): Promise<void> {
    const wasHeldBack = this.#isHeldBack;
    this.#isHeldBack = true;
    const keys = await this.#keys.read(signal);
    const changed = await this.#delivery.deliver(keys.entries, signal);
    this.#isHeldBack = false;
    if (changed.files || changed.variables)
      this.#notes.tell(`revision ${keys.revision}: ${this.#announce(changed)}`);
    else if (wasHeldBack)
      this.#notes.tell(`revision ${keys.revision}: nothing is held back any more`);
    await this.#cache?.save(keys).catch(this.#told('the copy is outdated', signal));
  }

  /** Lets whoever uses the keys know, and returns how. */
  #announce(changed: Changed): string {
    const { signal, reload } = this.#run.options;
    if (this.#program && (changed.variables || !(signal || reload))) {
      this.#isReloadDue = false;
      this.#program.restart();
      return 'restarting the program';
    }
    this.#isReloadDue = true;
    if (signal) return `sending ${signal}`;
    return reload ? 'reloading' : 'the files are written';
  }

  async #reload(signal: AbortSignal): Promise<void> {
    if (!this.#isReloadDue) return;
    const { options } = this.#run;
    const { variables } = this.#delivery;
    if (options.signal) await this.#program?.signal(options.signal);
    if (options.reload) await runShellCommand('--reload', options.reload, { variables, signal });
    this.#isReloadDue = false;
  }
}
