import type { mokv } from '../../api/gen/messages.js';
import { keysService } from '../../api/services.ts';
import {
  type Check,
  checkFields,
  isText,
  isWholeNumber,
} from '../../shared/formats/check-fields.ts';
import { limits } from '../../shared/keys/size-limits.ts';
import { checkedDeleteRange, checkGiven } from '../check-arguments.ts';
import { clientCall } from '../client-call.ts';
import type { CallOptions, KeyRange } from '../kv-api.ts';
import { callKinds } from '../routing/call-kinds.ts';
import type { RoutedCalls } from '../routing/routed-calls.ts';
import { rangeField } from './kv-messages.ts';

export interface RetentionLimits {
  /** How many values each key keeps, with the present one. */
  readonly versions: number;
  /** How long a deleted key keeps its versions; by default as before, or 30 days for a new rule. */
  readonly deletedMs?: number | undefined;
}

/** A key follows the rule with the longest prefix that it has. */
export interface RetentionRule extends RetentionLimits {
  readonly prefix: string;
  readonly deletedMs: number;
  /** From this revision and time on it is known which keys the prefix had. */
  readonly sinceRevision: number;
  readonly sinceMs: number;
  /** What the kept versions below the prefix add to the size of the store. */
  readonly bytes: number;
}

export interface ForgetResult {
  readonly revision: number;
  /** How much smaller the store has become. */
  readonly freedBytes: number;
  /** After a purge that has cut the history, the changes up to this revision are forgotten. Else it is 0. */
  readonly compactedRevision: number;
}

/** 0 would remove the rule, and its versions with it. */
const isVersions: Check = (value) =>
  Number.isInteger(value) && Number(value) >= 1 && Number(value) <= limits.versionsMax
    ? undefined
    : `a whole number from 1 to ${limits.versionsMax}`;

/** The rules by which keys keep their earlier versions. Changes need the right to `admin` the cluster. */
export class RetentionClient {
  readonly #calls: RoutedCalls;

  constructor(calls: RoutedCalls) {
    this.#calls = calls;
  }

  /** Lists the rules for the keys that the caller may read, in the order of their prefixes. */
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

  /** Adds or changes the rule of a prefix. */
  async set(
    prefix: string,
    rule: RetentionLimits,
    options: CallOptions = {},
  ): Promise<ForgetResult> {
    checkFields('the rule', rule, { versions: isVersions, deletedMs: isWholeNumber });
    checkGiven('versions', rule.versions, isVersions);
    return this.#change(prefix, rule, options);
  }

  /** Removes a rule, and the versions that no other rule keeps. */
  remove(prefix: string, options: CallOptions = {}): Promise<ForgetResult> {
    return this.#change(prefix, { versions: 0 }, options);
  }

  /**
   * Forgets every earlier value of a range: its kept versions, and the history of all keys up to the last change that
   * replaced such a value.
   */
  purge(range: KeyRange, options: CallOptions = {}): Promise<ForgetResult> {
    return clientCall({ method: 'retention', key: range?.prefix }, options, async (call) => {
      const request = { range: rangeField(checkedDeleteRange(range, options)) };
      const kind = callKinds.leaderChange;
      return resultOf(await this.#calls.unary(keysService.purge, request, kind, call));
    });
  }

  #change(
    prefix: string,
    { versions, deletedMs = 0 }: RetentionLimits,
    options: CallOptions,
  ): Promise<ForgetResult> {
    return clientCall({ method: 'retention', key: prefix }, options, async (call) => {
      checkGiven('the prefix', prefix, isText);
      const request = { prefix, versions, deletedMs };
      const kind = callKinds.leaderChange;
      return resultOf(await this.#calls.unary(keysService.setRetention, request, kind, call));
    });
  }
}

function resultOf(response: mokv.v1.ForgetResponse): ForgetResult {
  const { revision, freedBytes, compactedRevision } = response;
  return { revision, freedBytes, compactedRevision };
}
