import type { mokv } from '../../api/gen/messages.js';
import { keysService } from '../../api/services.ts';
import {
  type Check,
  checkFields,
  isText,
  isWholeNumber,
} from '../../shared/formats/check-fields.ts';
import { limits } from '../../shared/keys/size-limits.ts';
import { checkRequired, validateDeleteRange } from '../check-arguments.ts';
import { clientCall } from '../client-call.ts';
import type { CallOptions, KeyRange } from '../kv-api.ts';
import { callKinds } from '../routing/call-kinds.ts';
import type { RoutedCalls } from '../routing/routed-calls.ts';
import { rangeField } from './kv-messages.ts';

export interface RetentionLimits {
  /** The number of versions to retain per key, including the current one. */
  readonly versions: number;
  /** How long to retain a deleted key's versions. Defaults to the rule's current value, or 30 days for a new rule. */
  readonly deletedMs?: number | undefined;
}

/** A retention rule. Each key is governed by the rule with the longest matching prefix. */
export interface RetentionRule extends RetentionLimits {
  readonly prefix: string;
  readonly deletedMs: number;
  /** The revision and time at which version retention started for this prefix. */
  readonly sinceRevision: number;
  readonly sinceMs: number;
  /** The space used by retained versions under this prefix. */
  readonly bytes: number;
}

export interface ForgetResult {
  readonly revision: number;
  /** The number of bytes freed in the store. */
  readonly freedBytes: number;
  /** The revision up to which a purge discarded the history, or 0 if no history was discarded. */
  readonly compactedRevision: number;
}

/**
 * Validates the number of versions to retain. Rejects 0, which would delete the rule along with its retained versions.
 */
const isVersions: Check = (value) =>
  Number.isInteger(value) && Number(value) >= 1 && Number(value) <= limits.versionsMax
    ? undefined
    : `a whole number from 1 to ${limits.versionsMax}`;

/** Manages the rules for retaining previous versions of keys. Changes require `admin` permission on the cluster. */
export class RetentionClient {
  readonly #calls: RoutedCalls;

  constructor(calls: RoutedCalls) {
    this.#calls = calls;
  }

  /** Lists the rules for keys that the caller can read, sorted by prefix. */
  list(options: CallOptions = {}): Promise<readonly RetentionRule[]> {
    return clientCall({ method: 'retention' }, options, async (call) => {
      const { rules } = await this.#calls.unary(keysService.retention, {}, callKinds.read, call);
      return rules.map((rule) => ({
        prefix: rule.prefix ?? '',
        versions: rule.versions ?? 0,
        deletedMs: rule.deletedMs ?? 0,
        sinceRevision: rule.sinceRevision ?? 0,
        sinceMs: rule.sinceMs ?? 0,
        bytes: rule.bytes ?? 0,
      }));
    });
  }

  /** Creates or updates the rule for a prefix. */
  async set(
    prefix: string,
    rule: RetentionLimits,
    options: CallOptions = {},
  ): Promise<ForgetResult> {
    checkFields('the rule', rule, { versions: isVersions, deletedMs: isWholeNumber });
    checkRequired('versions', rule.versions, isVersions);
    return this.#change(prefix, rule, options);
  }

  /** Removes a rule and discards any versions that no other rule retains. */
  remove(prefix: string, options: CallOptions = {}): Promise<ForgetResult> {
    return this.#change(prefix, { versions: 0 }, options);
  }

  /**
   * Discards all previous values in a range by deleting its retained versions. Also compacts the entire store's
   * history, including other keys, up to the last change that replaced a value in the range.
   */
  purge(range: KeyRange, options: CallOptions = {}): Promise<ForgetResult> {
    return clientCall({ method: 'retention', key: range?.prefix }, options, async (call) => {
      const request = { range: rangeField(validateDeleteRange(range, options)) };
      const kind = callKinds.leaderChange;
      return toForgetResult(await this.#calls.unary(keysService.purge, request, kind, call));
    });
  }

  #change(
    prefix: string,
    { versions, deletedMs = 0 }: RetentionLimits,
    options: CallOptions,
  ): Promise<ForgetResult> {
    return clientCall({ method: 'retention', key: prefix }, options, async (call) => {
      checkRequired('the prefix', prefix, isText);
      const request = { prefix, versions, deletedMs };
      const kind = callKinds.leaderChange;
      return toForgetResult(await this.#calls.unary(keysService.setRetention, request, kind, call));
    });
  }
}

function toForgetResult(response: mokv.v1.ForgetResponse): ForgetResult {
  const { revision, freedBytes, compactedRevision } = response;
  return { revision, freedBytes, compactedRevision };
}
