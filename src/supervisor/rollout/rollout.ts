import { hostname } from 'node:os';
import { dirname } from 'node:path/posix';
import type { CallOptions } from '../../client/kv-api.ts';
import { lock } from '../../client/locks/lock.ts';
import { within } from '../../shared/async/within.ts';
import { MokvError, messageOf } from '../../shared/errors.ts';
import { hasCode, orFailure, unreachableCodes, wrapError } from '../../shared/failures.ts';
import { sh } from '../../shared/text/hint.ts';
import type { Keys } from '../keys/key-entries.ts';
import { checkWritePermission } from '../keys/write-permission.ts';
import type { SupervisorContext } from '../supervisor-context.ts';
import {
  type Attempt,
  compareWithAttempt,
  digestsOf,
  RolloutStatus,
  rolloutKeys,
  type StoredAttempt,
} from './rollout-status.ts';
import { Trial, type TrialDeps } from './trial.ts';

const limits = {
  recordRetryMs: 1000,
  /** Timeout for recording a result, so an unreachable cluster doesn't block shutdown. */
  lastRecordMs: 2000,
} as const;

/** Coordinates a rollout: instances apply a change one at a time, and never apply values that have already failed. */
export class Rollout {
  readonly status: RolloutStatus;
  readonly #context: SupervisorContext;
  readonly #parts: TrialDeps;
  readonly #lockName: string;
  readonly #instance: string;
  /**
   * This instance's last failed attempt. It is kept in memory so that the failed values aren't retried if an instance
   * with different prefixes overwrites the shared status key.
   */
  #ownFailure: StoredAttempt | undefined;

  constructor(context: SupervisorContext, parts: TrialDeps) {
    const { status, turn } = rolloutKeys(parts.rollout.name);
    this.#context = context;
    this.#parts = parts;
    this.status = new RolloutStatus(context.client, status);
    this.#lockName = turn;
    this.#instance = context.options.registration?.key ?? `${hostname()} (pid ${process.pid})`;
  }

  checkPermission(): Promise<void> {
    const keys = [this.status.key, `${this.#lockName}/0`];
    return checkWritePermission(this.#context, keys).catch(this.#explainDenial);
  }

  /** Returns the failed or in-progress attempt for these keys, if any. Used at startup. */
  async findUnverifiedAttempt(keys: Keys, signal: AbortSignal): Promise<Attempt | undefined> {
    const last = await this.status.read(this.#call(signal)).catch(this.#explainDenial);
    return last && last.state !== 'ok' && compareWithAttempt(last, keys) === 'same'
      ? last
      : undefined;
  }

  /**
   * Applies the latest change and returns the keys now in use. If the change fails or its rollout is halted, throws and
   * leaves the service running with the last known good keys (`good`).
   */
  async update(good: Keys, read: () => Promise<Keys>, signal: AbortSignal): Promise<Keys> {
    const { client, options } = this.#context;
    const seen = await read();
    const step = await this.#nextStep(seen, await this.status.read(this.#call(signal)));
    if (step === 'none') return seen;
    if (step === 'try')
      this.#parts.notes.report(`revision ${seen.revision}: waiting for the rollout lock`);
    await using _lock = await lock(client, this.#lockName, { ttlMs: options.ttlMs, signal });
    const keys = await read();
    const last = await this.#readUnderLock(signal);
    const stepUnderLock = await this.#nextStep(keys, last);
    if (stepUnderLock === 'try') await this.#attempt({ good, keys, last }, signal);
    if (stepUnderLock === 'resume' && last) {
      const reason = `the failed change was undone by revision ${keys.revision}`;
      await this.status.replace(last, { ...last, state: 'ok', reason }, this.#call(signal));
    }
    return keys;
  }

  haltedError({ state, revision, instance, reason, changed, good_revision }: Attempt): MokvError {
    const message =
      state === 'halted'
        ? `rollout of revision ${revision} halted at ${instance}: ${reason}`
        : `${instance} has not finished applying revision ${revision}`;
    const retry = String(sh`mokv delete ${this.status.key}`);
    const revert = changed
      .map((prefix) => String(sh`mokv revert --prefix=${prefix} --to=${good_revision}`))
      .join(' && ');
    const hint = `fix the keys, undo the change (${revert}), or retry it (${retry})`;
    return new MokvError('UNHEALTHY', message, { hint });
  }

  /**
   * Decides this instance's next rollout step. Throws if these values have already failed here or on another instance.
   */
  async #nextStep(keys: Keys, last: StoredAttempt | undefined): Promise<'none' | 'try' | 'resume'> {
    const own = this.#ownFailure;
    const isOwnCurrent =
      own &&
      own.createRevision === last?.createRevision &&
      compareWithAttempt(own, keys) === 'same';
    if (!isOwnCurrent) this.#ownFailure = undefined;
    const relation = last && last.state !== 'ok' ? compareWithAttempt(last, keys) : 'unrelated';
    if (!(await this.#parts.service.delivery.wouldChange(keys.entries))) {
      return relation === 'superseded' ? 'resume' : 'none';
    }
    if (relation === 'same' && last?.state === 'halted') throw this.haltedError(last);
    if (this.#ownFailure) throw this.haltedError(this.#ownFailure);
    return 'try';
  }

  /**
   * Reads the rollout status while holding the rollout lock. Instances record their result before unlocking, so a
   * leftover 'trying' status means that an instance died, and the rollout is halted. Status writes use
   * compare-and-swap, so only one instance attempts a change at a time even if the lock expires unnoticed.
   */
  async #readUnderLock(signal: AbortSignal): Promise<StoredAttempt | undefined> {
    const call = this.#call(signal);
    const last = await this.status.read(call);
    if (last?.state !== 'trying') return last;
    const reason = 'the instance died or lost contact during its attempt';
    return this.status.replace(last, { ...last, state: 'halted', reason }, call);
  }

  async #attempt(
    { good, keys, last }: { good: Keys; keys: Keys; last: StoredAttempt | undefined },
    signal: AbortSignal,
  ): Promise<void> {
    const trial = new Trial(this.#parts, signal);
    const attempt = this.#createAttempt(good, keys);
    let recording: Promise<StoredAttempt> | undefined;
    try {
      await trial.apply(keys, async () => {
        recording = this.status.replace(last, attempt, this.#call(signal));
        await recording;
      });
    } catch (error) {
      // The attempt failed before changing anything, e.g. in validation.
      if (recording === undefined) throw error;
      const recorded = await recording.catch(() => undefined);
      const isAborted = recorded === undefined || (signal.aborted && !trial.hasDelivered);
      if (!isAborted) throw await this.#fail(recorded, { trial, good, error }, signal);
      // The new values were never tried: either mokv was interrupted, or writing the 'trying' status failed. A failed
      // write may still have been applied, and other instances treat a leftover 'trying' status as a crash and halt the
      // rollout. Record 'ok' to prevent that.
      const reason = 'the attempt was canceled before it changed anything';
      await this.#recordResult({ ...attempt, state: 'ok', reason }, signal);
      throw error;
    }
    if (recording !== undefined) await this.#recordResult({ ...attempt, state: 'ok' }, signal);
  }

  /** Halts the rollout and rolls back this instance. Returns the error to report while the rollout is halted. */
  async #fail(
    recorded: StoredAttempt,
    { trial, good, error }: { trial: Trial; good: Keys; error: unknown },
    signal: AbortSignal,
  ): Promise<MokvError> {
    const reason = signal.aborted ? 'mokv was stopped during the attempt' : messageOf(error);
    const failure = { ...recorded, state: 'halted', reason } as const;
    this.#ownFailure = failure;
    await Promise.all([
      this.#recordResult(failure, signal),
      trial.rollBack(good, `revision ${recorded.revision} failed: ${reason}`),
    ]);
    return this.haltedError(failure);
  }

  #createAttempt(good: Keys, keys: Keys): Attempt {
    const [before, digests] = [digestsOf(good), digestsOf(keys)];
    const prefixes = Object.keys(digests);
    const changed = prefixes.filter((prefix) => before[prefix] !== digests[prefix]);
    return {
      state: 'trying',
      instance: this.#instance,
      revision: keys.revision,
      good_revision: good.revision,
      // An attempt can also be triggered by a manually edited output file, with no change to the keys. In that case,
      // list all prefixes.
      changed: changed.length > 0 ? changed : prefixes,
      digests,
    };
  }

  /**
   * Records the attempt's result, retrying while the cluster is unreachable. If another instance has meanwhile marked
   * this instance as dead, the result overwrites that status.
   */
  async #recordResult(result: Attempt, signal: AbortSignal): Promise<void> {
    const retried = [...unreachableCodes, 'OUTCOME_UNKNOWN', 'CONDITION_FAILED'] as const;
    for (;;) {
      const isLast = signal.aborted;
      const recording = this.#overwriteOwn(result, { timeoutMs: limits.lastRecordMs });
      const failure = await orFailure(recording);
      if (!(failure instanceof MokvError) || isLast) return;
      this.#parts.notes.reportError('failed to record the rollout result', failure);
      if (!retried.includes(failure.code)) return;
      await within(limits.recordRetryMs, signal);
    }
  }

  async #overwriteOwn(result: Attempt, call: CallOptions): Promise<void> {
    const last = await this.status.read(call);
    const isOwn = last?.instance === result.instance && last.revision === result.revision;
    if (isOwn || last === undefined) await this.status.replace(last, result, call);
  }

  /** Replaces the server's hint, which suggests a grant for a single key, with a grant for the whole rollout prefix. */
  readonly #explainDenial = (error: unknown): never => {
    if (!hasCode(error, 'PERMISSION_DENIED')) throw error;
    const folder = `${dirname(this.#lockName)}/`;
    const hint = `for --rolling, an admin must run: ${sh`mokv user grant USER --read=${folder} --write=${folder}`}`;
    throw wrapError(error, { hint });
  };

  #call(signal: AbortSignal): CallOptions {
    return { timeoutMs: this.#context.options.timeoutMs, signal };
  }
}
