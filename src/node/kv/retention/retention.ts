import type { ByteString } from '../../../shared/keys/byte-string.ts';
import type { KeyEvent } from '../history/events.ts';
import type { RevisionChange } from '../history/history.ts';
import { covers, intersection, isOneKey, type KeyRange, rangeOfPrefix } from '../key-range.ts';
import { byteOrder } from '../ordered-map.ts';
import { stripAuthor, timeOf } from '../stamp.ts';
import { type LeasedSpan, type LeasedSpans, withSpans } from './leased-spans.ts';
import {
  decodeRetained,
  encodeRule,
  type Rule,
  type RuleSetting,
  type Since,
} from './retained-record.ts';
import { RetainedVersions } from './retained-versions.ts';

/** These limits affect replicated state, so changing them requires a new cluster version. */
export const limits = {
  /** Maximum number of retention rules. Kept low because every write is matched against every rule. */
  rulesMax: 64,
  defaultDeletedMs: 30 * 24 * 3600 * 1000,
} as const;

/**
 * Per-prefix retention rules and the versions they retain. To distinguish a key that did not exist from one whose
 * versions were dropped, each version records the revision at which it ended, dropped versions leave a gap marker, and
 * each rule records when its coverage starts.
 *
 * The versions are separate from the history, which must have no gaps because watches replay it. A version is added
 * only when it is replaced, so a new rule copies nothing. Rules skip leased keys, because old versions of lock keys
 * would fill the store.
 */
export class Retention {
  readonly kept: RetainedVersions;
  /**
   * When the store was last restored from a backup. Retained versions cannot be used for reads at earlier times,
   * because restored keys keep their original timestamps even though this cluster may have held other values at those
   * times.
   */
  readonly restoredMs: number;
  /** Sorted by prefix, so a rule precedes the rules nested in it. Clones share the array. */
  #rules: readonly Rule[];
  /** Cache of the key ranges covered by a rule. Reset when the rules change. */
  #ranges: readonly KeyRange[] | undefined;
  #leased: LeasedSpans | undefined;

  constructor(
    rules: readonly Rule[] = [],
    kept = new RetainedVersions(),
    restoredMs = 0,
    leased?: LeasedSpans,
  ) {
    this.#leased = leased;
    this.restoredMs = restoredMs;
    this.#rules = rules;
    this.kept = kept;
  }

  get rules(): readonly Rule[] {
    return this.#rules;
  }

  /**
   * The revision ranges during which now-deleted leased keys existed. Leased keys have no retained versions, so a
   * revert needs these ranges to distinguish them from keys that did not exist. Undefined until the first write at
   * cluster version 10 or later.
   */
  get leased(): LeasedSpans | undefined {
    return this.#leased;
  }

  /** The number of rules plus retained versions. */
  get size(): number {
    return this.#rules.length + this.kept.size;
  }

  ruleOf(key: ByteString): Rule | undefined {
    return this.#rules.findLast(({ prefix }) => key.startsWith(prefix));
  }

  /** Returns the subranges covered by a rule, sorted and non-overlapping. */
  partsOf(range: KeyRange): KeyRange[] {
    const parts: KeyRange[] = [];
    for (const { prefix } of this.#rules) {
      const [last, part] = [parts.at(-1), intersection(range, rangeOfPrefix(prefix))];
      if (part && !(last && covers(last, part))) parts.push(part);
    }
    return parts;
  }

  /**
   * Returns the revision and time from which retention has recorded every key in the range. Undefined unless a single
   * rule covers the whole range.
   */
  sinceOf(range: KeyRange): Since | undefined {
    const rules = this.#rulesIn(range);
    const [first] = rules;
    return first && covers(rangeOfPrefix(first.prefix), range) ? latest(rules) : undefined;
  }

  /** Retains the values that a revision replaced or deleted. */
  add({ revision, events }: RevisionChange, timeMs: number, recordsLeased: boolean): void {
    this.#ranges ??= this.partsOf(allKeys);
    if (recordsLeased) this.#leased ??= { spans: [], completeFrom: revision - 1 };
    for (const { start, end } of this.#ranges) {
      if (events.count(start, end) === 0) continue;
      const spans: LeasedSpan[] = [];
      for (const event of events.between(start, end)) {
        this.#retain(event, revision, timeMs);
        const { key, item, previous } = event;
        if (!item && previous?.leaseId)
          spans.push({ key, createRevision: previous.createRevision, deleteRevision: revision });
      }
      this.#leased &&= withSpans(this.#leased, spans);
    }
  }

  /** Sets a rule, or removes it if `versions` is 0. Returns the rejection reason on failure. */
  set({ prefix, versions, deletedMs }: RuleSetting, now: Since): string | undefined {
    const before = this.#rules.find((rule) => rule.prefix === prefix);
    if (versions === 0) {
      if (before) this.#remove(before);
    } else if (!before && this.#rules.length >= limits.rulesMax) {
      return `there are ${this.#rules.length} rules of retention already: remove one, or use a shorter prefix for several`;
    } else {
      this.#put({
        ...(this.ruleOf(prefix) ?? now),
        prefix,
        versions,
        deletedMs: deletedMs || (before?.deletedMs ?? limits.defaultDeletedMs),
      });
    }
    return undefined;
  }

  /**
   * Drops the retained versions in the range. If the range is a single key, a placeholder records which revisions were
   * purged, so that historical reads of an enclosing prefix still work at other revisions.
   */
  purge(range: KeyRange, now: Since): void {
    if (isOneKey(range)) this.kept.trim(range.start, 0);
    else if (this.kept.bytesIn(range) > 0) {
      this.kept.drop(range);
      for (const rule of this.#rulesIn(range)) this.#advanceSince(rule, now);
    }
  }

  /** Drops the versions of deleted keys whose retention period has passed. */
  ageOut(timeMs: number, keysMax: number): void {
    for (let keys = 0; keys < keysMax && this.kept.firstDropMs <= timeMs; keys += 1) {
      this.dropFirstDeleted(timeMs);
    }
  }

  get hasDeleted(): boolean {
    return Number.isFinite(this.kept.firstDropMs);
  }

  /** Drops the versions of the deleted key that would expire first. Requires `hasDeleted`. */
  dropFirstDeleted(timeMs: number): void {
    const { key, endRevision, endStamp } = this.kept.dropFirst();
    const sinceMs = endStamp ? timeOf(endStamp) : timeMs;
    this.#advanceSince(this.ruleOf(key), { sinceRevision: endRevision, sinceMs });
  }

  /**
   * Returns the retention state to use after restoring a backup, with `existingRules` merged into the backup's rules.
   * Every rule is marked as having complete history only from `now`, because changes made between the backup and the
   * restore are unknown.
   */
  restoredAt(now: Since, existingRules: readonly Rule[] = []): Retention {
    const restored = new Retention([], this.kept.clone(), now.sinceMs);
    for (const rule of [...existingRules, ...this.#rules]) restored.#put({ ...rule, ...now });
    return restored;
  }

  *records(): Generator<Uint8Array> {
    yield* this.#rules.map(encodeRule);
    yield* this.kept.records();
  }

  /** Like `records`, but removes versions while iterating, so that a clone releases its memory incrementally. */
  *drain(): Generator<Uint8Array> {
    yield* this.#rules.map(encodeRule);
    yield* this.kept.drain();
  }

  /** Loads a record produced by `records`. Throws like `decodeRetained`. */
  load(record: Uint8Array): void {
    const loaded = decodeRetained(record);
    if ('prefix' in loaded) this.#put(loaded);
    else this.kept.put(loaded);
  }

  /** Returns a copy-on-write clone in O(1). */
  clone(): Retention {
    return new Retention(this.#rules, this.kept.clone(), this.restoredMs, this.#leased);
  }

  #retain(event: KeyEvent, revision: number, timeMs: number): void {
    const { key, item, previous, expired, stamp } = event;
    const { versions, deletedMs } = this.ruleOf(key) as Rule;
    const isStillLive = item?.leaseId === 0;
    if (previous?.leaseId === 0) {
      const deletion = expired ? 'expired' : 'deleted';
      this.kept.put({
        key,
        item: previous,
        end: item ? 'replaced' : deletion,
        endRevision: revision,
        endStamp: item ? stripAuthor(stamp) : stamp,
        dropAtMs: isStillLive ? 0 : Math.min(timeMs + deletedMs, Number.MAX_SAFE_INTEGER),
      });
    } else {
      const last = isStillLive ? this.kept.lastOf(key) : undefined;
      if (last === undefined) return;
      this.kept.put({ ...last, dropAtMs: 0 });
    }
    this.kept.trim(key, isStillLive ? versions - 1 : versions);
  }

  /** Returns the rules that apply to keys in the range. If one covers the whole range, it comes first. */
  #rulesIn(range: KeyRange): Rule[] {
    const overlapping = this.#rules.filter(({ prefix }) =>
      intersection(range, rangeOfPrefix(prefix)),
    );
    const innermost = overlapping.findLastIndex(({ prefix }) =>
      covers(rangeOfPrefix(prefix), range),
    );
    return overlapping.slice(Math.max(innermost, 0));
  }

  #remove(rule: Rule): void {
    this.#rules = this.#rules.filter((other) => other !== rule);
    this.#ranges = undefined;
    this.#advanceSince(this.ruleOf(rule.prefix), rule);
    const whole = rangeOfPrefix(rule.prefix);
    let { start } = whole;
    for (const covered of this.partsOf(whole)) {
      this.kept.drop({ start, end: covered.start });
      if (covered.end === undefined) return;
      start = covered.end;
    }
    this.kept.drop({ start, end: whole.end });
  }

  #advanceSince(rule: Rule | undefined, since: Since): void {
    if (rule) this.#put({ ...rule, ...latest([rule, since]) });
  }

  #put(rule: Rule): void {
    const others = this.#rules.filter(({ prefix }) => prefix !== rule.prefix);
    this.#rules = [...others, rule].sort((a, b) => byteOrder(a.prefix, b.prefix));
    this.#ranges = undefined;
  }
}

const allKeys = rangeOfPrefix('' as ByteString);

function latest(all: readonly Since[]): Since {
  return {
    sinceRevision: Math.max(...all.map(({ sinceRevision }) => sinceRevision)),
    sinceMs: Math.max(...all.map(({ sinceMs }) => sinceMs)),
  };
}
