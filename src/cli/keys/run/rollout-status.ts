import type { CallOptions } from '../../../client/kv-api.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { revisionCondition } from '../../arguments/write-options.ts';
import type { Keys } from './followed-keys.ts';

/** The value of NAME/status, as JSON. Instances of different versions share it, so fields may only be added. */
export interface Attempt {
  /** `trying` is left behind by an instance that dies. */
  readonly state: 'trying' | 'ok' | 'halted';
  readonly reason?: string | undefined;
  readonly instance: string;
  /** The revision at which the instance read the keys that it tried. */
  readonly revision: number;
  /** The revision of the keys that it had before. */
  readonly good_revision: number;
  /** The prefixes whose keys differ between the two. */
  readonly changed: readonly string[];
  /** A digest of the tried keys for each prefix. */
  readonly digests: Readonly<Record<string, string>>;
}

export interface StoredAttempt extends Attempt {
  readonly createRevision: number;
  readonly modRevision: number;
}

export function digestsOf({ sections = [] }: Keys): Record<string, string> {
  return Object.fromEntries(sections.map(({ prefix, digest }) => [prefix, digest]));
}

/**
 * How the keys of an instance relate to an attempt. Only the prefixes that both follow are compared, because an instance
 * may have an overlay of its own.
 */
export function relationOf(attempt: Attempt, keys: Keys): 'same' | 'superseded' | 'unrelated' {
  const shared = (keys.sections ?? []).filter(({ prefix }) =>
    Object.hasOwn(attempt.digests, prefix),
  );
  if (!shared.some(({ prefix }) => attempt.changed.includes(prefix))) return 'unrelated';
  if (shared.every(({ prefix, digest }) => attempt.digests[prefix] === digest)) return 'same';
  return keys.revision > attempt.revision ? 'superseded' : 'unrelated';
}

/** The key with the latest attempt of a rollout. */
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
      hint: 'delete it, or give --rolling another name',
    });
  }

  /**
   * Rejects with CONDITION_FAILED unless the key is still as it was read. So even an instance that has lost its turn
   * without noticing cannot begin an attempt alongside another.
   */
  async replace(
    old: StoredAttempt | undefined,
    attempt: Attempt,
    call: CallOptions,
  ): Promise<StoredAttempt> {
    const { state, reason, instance, revision, good_revision, changed, digests } = attempt;
    const fields = { state, reason, instance, revision, good_revision, changed, digests };
    const condition = revisionCondition(old?.modRevision) ?? { type: 'absent' };
    const written = await this.#client.set(this.key, JSON.stringify(fields), {
      ...call,
      condition,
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
