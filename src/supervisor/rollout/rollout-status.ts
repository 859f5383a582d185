import type { CallOptions } from '../../client/kv-api.ts';
import type { KvClient } from '../../client/kv-client.ts';
import { MokvError } from '../../shared/errors.ts';
import { quoted } from '../../shared/text/quoted.ts';
import type { Keys } from '../keys/key-entries.ts';

/**
 * One instance's attempt to apply a change, stored as JSON in the key NAME/status for the rollout NAME. Different mokv
 * versions share this key, so fields may only be added.
 */
export interface Attempt {
  /** The state stays `trying` if the instance dies mid-attempt. */
  readonly state: 'trying' | 'ok' | 'halted';
  readonly reason?: string | undefined;
  readonly instance: string;
  /** Revision of the keys being rolled out. */
  readonly revision: number;
  /** Revision of the keys that the instance used before the attempt. */
  readonly good_revision: number;
  /** Prefixes that differ between `good_revision` and `revision`. */
  readonly changed: readonly string[];
  /**
   * Per-prefix digest of the keys being rolled out. A revision would not identify the values, because instances read at
   * different revisions and may override values with their own additional prefixes.
   */
  readonly digests: Readonly<Record<string, string>>;
}

export interface StoredAttempt extends Attempt {
  readonly createRevision: number;
  readonly modRevision: number;
}

/** Returns a rollout's status key and lock name. */
export function rolloutKeys(name: string): { readonly status: string; readonly turn: string } {
  const folder = name.replace(/\/$/, '');
  return { status: `${folder}/status`, turn: `${folder}/turn` };
}

export function digestsOf({ sections }: Keys): Record<string, string> {
  return Object.fromEntries(sections.map(({ prefix, digest }) => [prefix, digest]));
}

/**
 * Compares an instance's keys with those of a rollout attempt. Only prefixes common to both are compared, because an
 * instance may read additional prefixes of its own.
 */
export function compareWithAttempt(
  attempt: Attempt,
  keys: Keys,
): 'same' | 'superseded' | 'unrelated' {
  const shared = keys.sections.filter(({ prefix }) => Object.hasOwn(attempt.digests, prefix));
  if (!shared.some(({ prefix }) => attempt.changed.includes(prefix))) return 'unrelated';
  if (shared.every(({ prefix, digest }) => attempt.digests[prefix] === digest)) return 'same';
  return keys.revision > attempt.revision ? 'superseded' : 'unrelated';
}

/** Reads and writes the key that records a rollout's latest attempt. */
export class RolloutStatus {
  readonly key: string;
  readonly #client: KvClient;

  constructor(client: KvClient, key: string) {
    this.#client = client;
    this.key = key;
  }

  async read(call: CallOptions): Promise<StoredAttempt | undefined> {
    const item = await this.#client.find(this.key, call);
    if (item === undefined) return undefined;
    const attempt = parseAttempt(Buffer.from(item.value).toString());
    const { createRevision, modRevision } = item;
    if (attempt) return { ...attempt, createRevision, modRevision };
    throw new MokvError('USAGE', `the key ${quoted(this.key)} was not written by --rolling`, {
      hint: 'delete the key or use a different name for --rolling',
    });
  }

  /**
   * Updates the status with compare-and-swap, throwing CONDITION_FAILED on a conflict. This stops an instance that
   * unknowingly lost the lock from starting a concurrent attempt.
   */
  async replace(
    old: StoredAttempt | undefined,
    attempt: Attempt,
    call: CallOptions,
  ): Promise<StoredAttempt> {
    const { state, reason, instance, revision, good_revision, changed, digests } = attempt;
    const fields = { state, reason, instance, revision, good_revision, changed, digests };
    const written = await this.#client.set(this.key, JSON.stringify(fields), {
      ...call,
      condition: old ? { type: 'revision', revision: old.modRevision } : { type: 'absent' },
    });
    const createRevision = old?.createRevision ?? written.revision;
    return { ...fields, createRevision, modRevision: written.revision };
  }
}

function parseAttempt(text: string): Attempt | undefined {
  try {
    const attempt: Attempt = JSON.parse(text);
    const isValid =
      typeof attempt.state === 'string' &&
      Array.isArray(attempt.changed) &&
      Object.keys(attempt.digests).length > 0;
    return isValid ? attempt : undefined;
  } catch {
    return undefined;
  }
}
