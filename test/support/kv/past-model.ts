import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import type { Command, LoggedCommand, LoggedOf } from '../../../src/node/kv/commands/command.ts';
import { encodeBatch } from '../../../src/node/kv/commands/command-codec.ts';
import type { KeyEvent } from '../../../src/node/kv/history/events.ts';
import type { RevisionChange } from '../../../src/node/kv/history/history.ts';
import { contains, type KeyRange, resolveRangeSpec } from '../../../src/node/kv/key-range.ts';
import { isGap } from '../../../src/node/kv/retention/retained-record.ts';
import { retainedViewAt } from '../../../src/node/kv/retention/retained-view.ts';
import { encodeKeys } from '../../../src/node/kv/snapshot/snapshot-writer.ts';
import { decodeAuthor, valueTypeOf } from '../../../src/node/kv/stamp.ts';
import { Store } from '../../../src/node/kv/store.ts';
import type { AppliedEntry } from '../../../src/node/kv/store-state.ts';
import { emptyState, type StoreView } from '../../../src/node/kv/store-state.ts';
import { operationsOf } from '../../../src/node/kv/transaction.ts';
import type { Item } from '../../../src/node/kv/tree/items.ts';
import { BackupReader } from '../../../src/node/server/administration/backup-reader.ts';
import { clusterVersions } from '../../../src/shared/cluster/cluster-identity.ts';
import { type ByteString, byteStringOfText } from '../../../src/shared/keys/byte-string.ts';
import { changesByCommand } from './command-changes.ts';

type AcceptedCommand = Exclude<LoggedCommand, { type: 'rejected' }>;
type Moment = Pick<Store, 'timeMs' | 'wallMs' | 'clusterVersion'>;

const allKeys = resolveRangeSpec({});

/**
 * Reference model for retention. Records every change in plain lists to determine which versions a store must retain.
 * Failed checks throw an AssertionError.
 */
export class PastModel {
  readonly #changes = new Map<ByteString, { revision: number; item: Item | undefined }[]>();
  readonly #rules = new Map<ByteString, LoggedOf<'setRetention'>>();
  /** For each key, the revisions that must be retained and the time at which they may age out. */
  readonly #required = new Map<ByteString, { revisions: number[]; untilMs: number }>();

  /** Records an applied entry and checks its author metadata and counters. User names and notes must be ASCII. */
  applied(commands: readonly LoggedCommand[], entry: AppliedEntry, at: Moment) {
    for (const { command, outcome, expiries, change } of changesByCommand(commands, entry)) {
      for (const expiry of expiries) this.#changed({ type: 'expire', keysMax: 0 }, expiry, at);
      if (command.type === 'rejected' || !('revision' in outcome)) continue;
      this.#forget(command, at.timeMs);
      if (change) this.#changed(command, change, at);
    }
  }

  /** Returns the unleased items in `range` as of `revision`. */
  at(range: KeyRange, revision: number): (readonly [ByteString, Item])[] {
    const keys = [...this.#changes.keys()].filter((key) => contains(range, key)).sort();
    return keys.flatMap((key) => {
      const item = this.#itemAt(key, revision);
      return item?.leaseId === 0 ? [[key, item] as const] : [];
    });
  }

  /** Checks each retained version's contents and end revision against the model. Also works on older views. */
  checkRetainedVersions({ retention }: StoreView) {
    for (const version of retention.kept.in(allKeys)) {
      const { key, item, endRevision, end } = version;
      if (!isGap(version)) assert.deepEqual(item, this.#itemAt(key, endRevision - 1));
      const after = this.#changes.get(key)?.find(({ revision }) => revision === endRevision);
      assert.equal(after && after.item !== undefined, end === 'replaced', `the end of ${key}`);
    }
  }

  /** Checks that the current store retains everything the rules require, and nothing for keys without a rule. */
  checkComplete({ retention }: StoreView) {
    const kept = Map.groupBy(retention.kept.in(allKeys), ({ key }) => key);
    for (const key of kept.keys()) assert(this.#ruleOf(key), `${key} has no rule`);
    for (const [key, { revisions }] of this.#required) {
      const found = (kept.get(key) ?? []).map((one) => isGap(one) || one.item.modRevision);
      assert(
        revisions.every((one) => found.includes(one)),
        `${key} keeps ${found}, not ${revisions}`,
      );
    }
  }

  /** Checks that a historical read is either correct or rejected. Returns whether it was served. */
  checkRead(present: StoreView, range: KeyRange, revision: number): boolean {
    const view = resultOf(retainedViewAt(present, range, revision));
    if ('forgotten' in view) return false;
    const found = [...view.entries(range.start, range.end)].filter(([, item]) => !item.leaseId);
    assert.deepEqual(found, this.at(range, revision));
    return true;
  }

  #changed(command: AcceptedCommand, { revision, events }: RevisionChange, at: Moment) {
    const { user = '', note, changeset } = command;
    const hasAuthors = at.clusterVersion >= clusterVersions.authors && events.length > 0;
    const author = hasAuthors
      ? { user, timeMs: at.wallMs, ...(note && { note }), ...(changeset && { changeset }) }
      : undefined;
    assert.deepEqual(events.stamp && decodeAuthor(events.stamp), author);
    for (const event of events) {
      const { key, item } = event;
      if (item)
        assert.equal(valueTypeOf(item.stamp) ? item.stamp?.slice(0, -1) : item.stamp, events.stamp);
      checkValueType(command, event, at);
      if ('increment' in command) {
        const before = BigInt(`${this.#itemAt(key, revision)?.value ?? 0}`);
        assert.equal(item?.value, `${before + command.increment}`);
      }
      const changes = this.#changes.get(key) ?? [];
      changes.push({ revision, item });
      this.#changes.set(key, changes);
      this.#updateRequired(event, at.timeMs);
    }
  }

  #updateRequired({ key, item, previous }: KeyEvent, timeMs: number) {
    const rule = this.#ruleOf(key);
    const [was, is] = [previous?.leaseId === 0, item?.leaseId === 0];
    if (!rule || !(was || is)) return;
    const revisions = this.#required.get(key)?.revisions ?? [];
    if (previous && was) revisions.push(previous.modRevision);
    while (revisions.length + Number(is) > rule.versions) revisions.shift();
    this.#required.set(key, {
      revisions,
      untilMs: is ? Number.POSITIVE_INFINITY : timeMs + rule.deletedMs,
    });
  }

  #forget(command: AcceptedCommand, timeMs: number) {
    if (command.type === 'setRetention') {
      if (command.versions > 0) this.#rules.set(command.prefix, command);
      else this.#rules.delete(command.prefix);
    } else if (command.type !== 'purge' && command.type !== 'expire') return;
    for (const [key, { untilMs }] of this.#required) {
      const isPurged = command.type === 'purge' && contains(command, key);
      if (isPurged || untilMs <= timeMs || !this.#ruleOf(key)) this.#required.delete(key);
    }
  }

  #ruleOf(key: ByteString) {
    const rules = [...this.#rules.values()].filter(({ prefix }) => key.startsWith(prefix));
    return rules.sort((a, b) => b.prefix.length - a.prefix.length)[0];
  }

  #itemAt(key: ByteString, revision: number): Item | undefined {
    return this.#changes.get(key)?.findLast((one) => one.revision <= revision)?.item;
  }
}

function checkValueType(command: AcceptedCommand, { key, item, previous }: KeyEvent, at: Moment) {
  if (item === undefined) return;
  const writes = command.type === 'txn' ? operationsOf(command) : [command];
  const given = writes.flatMap((one) =>
    one.type === 'set' && one.key === key ? [one.valueType ?? 0] : [],
  );
  const mayKeep = writes.some(
    (one) => one.type === 'touch' || (one.type === 'set' && one.keepValue),
  );
  const possible = mayKeep ? [...given, valueTypeOf(previous?.stamp)] : given;
  const allowed = at.clusterVersion >= clusterVersions.valueTypes ? possible : [0];
  assert(allowed.includes(valueTypeOf(item.stamp)), `${key} has the wrong value type`);
}

export function resultOf<Result>(steps: Iterator<void, Result>): Result {
  for (let step = steps.next(); ; step = steps.next()) if (step.done) return step.value;
}

export function newStore(version: number = clusterVersions.current): Store {
  return new Store({ ...emptyState(), cluster: { id: '0'.repeat(16), version } });
}

/** Applies one batch at this time. */
export function applyAt(store: Store, timeMs: number, ...commands: Command[]): AppliedEntry {
  return store.apply({ index: store.appliedIndex + 1, data: encodeBatch(timeMs, commands) });
}

/** The commands that restore a backup of this view. */
export function restoreOf(view: StoreView): readonly [stage: Command, finish: Command] {
  const [reader, restoreId] = [new BackupReader(), byteStringOfText('r')];
  const backup = Buffer.concat([...encodeKeys(view)]);
  reader.push(backup);
  const { keys, kept, revision } = reader.finish(createHash('sha256').update(backup).digest());
  return [
    { type: 'stageRestore', restoreId, ...reader.takeBatch() },
    { type: 'finishRestore', restoreId, keys, kept, revision },
  ];
}

/** Checks that backup and restore preserve values, types, authors, retention rules and retained versions. */
export function checkBackup(view: StoreView): StoreView {
  const store = newStore();
  store.apply({ index: 1, data: encodeBatch(1, restoreOf(view)) });
  const preserved = ({ entries, retention }: StoreView) => [
    Array.from(entries(), ([key, { value, stamp }]) => [key, value, stamp]),
    retention.rules.map(({ prefix, versions, deletedMs }) => [prefix, versions, deletedMs]),
    [...retention.kept.in(allKeys)],
  ];
  assert.deepEqual(preserved(store.view()), preserved(view));
  return store.view();
}
