import type { WatchEvent } from '../../../src/client/kv-api.ts';

/** An operation on one key. No value is written twice. */
export interface Attempt {
  readonly key: string;
  /** Undefined for a delete. */
  readonly value: string | undefined;
  /** The key's expected revision, or 0 if it must not exist. */
  readonly expected: number | undefined;
  readonly outcome: Outcome;
}

/**
 * A write was acknowledged at a revision, had no effect, or has an unknown outcome. Deleting a missing key does not
 * create a revision.
 */
export type Outcome =
  | { readonly type: 'applied'; readonly revision: number }
  | { readonly type: 'refused' | 'unknown' };

/** A read result, with the store revision and the key's revision (0 if the key did not exist). */
export interface ObservedRead {
  readonly key: string;
  readonly revision: number;
  readonly modRevision: number;
  readonly value: string | undefined;
}

interface Change {
  readonly revision: number;
  readonly value: string | undefined;
  readonly expired: boolean;
}

/**
 * Checks client operations against the changes reported by a watch. Acknowledged writes must appear exactly once with
 * their conditions satisfied, rejected writes must not appear, and reads must match the state at their revision.
 */
export class KeyHistory {
  readonly wrong: string[] = [];
  readonly #changes = new Map<string, Change[]>();
  readonly #attempts: Attempt[] = [];
  readonly #reads: ObservedRead[] = [];
  #lastRevision = 0;
  /** The highest revision in any response. */
  #acknowledgedRevision = 0;

  /** The lowest revision that a call may return. Read it before the call and pass it to `recordResponse` after it. */
  get floor(): number {
    return this.#acknowledgedRevision;
  }

  /** Checks that a response's revision is no older than any revision acknowledged before the call. */
  recordResponse(what: string, floor: number, revision: number): void {
    if (revision < floor)
      this.wrong.push(`${what}: at ${revision}, ${floor} was acknowledged before`);
    this.#acknowledgedRevision = Math.max(this.#acknowledgedRevision, revision);
  }

  attempted(attempt: Attempt): void {
    this.#attempts.push(attempt);
  }

  recordRead(read: ObservedRead): void {
    this.#reads.push(read);
  }

  /** Records the watch events for the next revision that changed keys. */
  changed(revision: number, events: readonly WatchEvent[]): void {
    if (revision <= this.#lastRevision) {
      this.wrong.push(`the watch told ${revision} behind ${this.#lastRevision}`);
    }
    this.#lastRevision = revision;
    for (const event of events) {
      const key = event.type === 'set' ? event.item.key : event.key;
      const value = event.type === 'set' ? Buffer.from(event.item.value).toString() : undefined;
      const expired = event.type === 'delete' && event.expired;
      const changes = this.#changes.get(key) ?? [];
      this.#changes.set(key, changes);
      changes.push({ revision, value, expired });
    }
  }

  get lastRevision(): number {
    return this.#lastRevision;
  }

  get changes(): number {
    return [...this.#changes.values()].reduce((sum, { length }) => sum + length, 0);
  }

  check(): readonly string[] {
    const written = new Map<string, Attempt>();
    for (const attempt of this.#attempts) {
      if (attempt.value !== undefined) written.set(attempt.value, attempt);
      this.#checkAttempt(attempt);
    }
    for (const [key, changes] of this.#changes) this.#checkChanges(key, changes, written);
    for (const read of this.#reads) this.#checkRead(read);
    return this.wrong;
  }

  #checkAttempt({ key, value, expected, outcome }: Attempt): void {
    const what = `${key} = ${value} (${expected})`;
    const changes = this.#changes.get(key) ?? [];
    const found = value === undefined ? [] : changes.filter((change) => change.value === value);
    if (found.length > 1) this.wrong.push(`${what}: applied ${found.length} times`);
    if (outcome.type === 'refused' && found.length > 0) {
      this.wrong.push(`${what}: refused, but applied`);
    }
    if (outcome.type !== 'applied') return;
    const at = changes.findIndex(({ revision }) => revision === outcome.revision);
    if (at === -1 || changes[at]?.value !== value) {
      this.wrong.push(`${what}: not what is at ${outcome.revision}: ${changes[at]?.value}`);
    }
    const before = changes[at - 1];
    const revisionBefore = before?.value === undefined ? 0 : before.revision;
    if (expected !== undefined && revisionBefore !== expected) {
      this.wrong.push(`${what}: at ${outcome.revision} the key was of ${revisionBefore}`);
    }
  }

  #checkChanges(key: string, changes: readonly Change[], written: Map<string, Attempt>): void {
    for (const { revision, value } of changes) {
      if (value !== undefined && written.get(value)?.key !== key) {
        this.wrong.push(`${key}: ${value} at ${revision} was never written`);
      }
    }
  }

  /** Checks that a read returned the key's latest change as of the response's revision. */
  #checkRead({ key, revision, modRevision, value }: ObservedRead): void {
    const changes = this.#changes.get(key) ?? [];
    const last = changes.findLast((change) => change.revision <= revision);
    const isThere = last?.value !== undefined;
    if ((isThere ? last.revision : 0) !== modRevision || last?.value !== value) {
      const was = `${last?.value} of ${last?.revision}`;
      this.wrong.push(`${key}: read ${value} of ${modRevision} at ${revision}, there was ${was}`);
    }
  }
}
