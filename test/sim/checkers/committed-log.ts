import { AssertionError } from 'node:assert';
import { decodeCommands } from '../../../src/node/kv/commands/command-codec.ts';
import type { KeyEvent } from '../../../src/node/kv/history/events.ts';
import { emptyHash, extendHash } from '../../../src/node/kv/running-hash.ts';
import { Store } from '../../../src/node/kv/store.ts';
import type { StoreView } from '../../../src/node/kv/store-state.ts';
import { type BatchTimes, timelineLimits } from '../../../src/node/kv/time/timeline.ts';
import type { Item } from '../../../src/node/kv/tree/items.ts';
import { type Entry, entryTypes, type SnapshotMeta } from '../../../src/node/raft/entry.ts';
import {
  type Configuration,
  decodeConfiguration,
} from '../../../src/node/raft/membership/configuration.ts';
import { clusterVersions } from '../../../src/shared/cluster/cluster-identity.ts';
import { stringOf } from '../../../src/shared/keys/stored-bytes.ts';
import { checkBackup, PastModel } from '../../support/kv/past-model.ts';
import { unrecordedPrefix } from '../history.ts';
import type { MarkName } from '../marks.ts';
import { ExactlyOnceChecker } from './exactly-once.ts';
import { GuardChecker } from './guards.ts';
import { KeyMap } from './key-map.ts';
import type { Mutation } from './replayed-history.ts';
import { StateHistory } from './state-history.ts';
import { check } from './violation.ts';

/** Minimum number of entries between backup-and-restore checks. */
const backupEntries = 200;

/** Checksums that are equal for stores with the same contents. */
interface Digest {
  readonly appliedHash: number;
  /** An order-independent checksum of all items, retention state and users. */
  readonly content: number;
}

/**
 * The authoritative committed log. Each entry is taken from the first node to apply it and is applied once to a
 * reference store (I5). Node stores and snapshots are compared with the reference store (I12, I18).
 */
export class CommittedLog {
  readonly mutations: Mutation[] = [];
  readonly history = new StateHistory();
  readonly requests = new ExactlyOnceChecker();
  readonly guards: GuardChecker;
  readonly #entries: Entry[] = [];
  readonly #digests: Digest[] = [{ appliedHash: emptyHash, content: 0 }];
  readonly #store = new Store();
  /** The reference store's compacted revision at each log index. */
  readonly #compactedRevisions: number[] = [0];
  readonly #keys = new KeyMap();
  readonly #past = new PastModel();
  readonly #versions: { readonly index: number; readonly version: number }[] = [];
  readonly #configurations: { readonly index: number; readonly configuration: Configuration }[] =
    [];

  #backupIndex = 0;

  constructor(hit: (name: MarkName) => void = () => {}) {
    this.guards = new GuardChecker(hit);
  }

  get lastIndex(): number {
    return this.#entries.length;
  }

  /** The index of the last purge, or 0. */
  get purgedIndex(): number {
    return this.#store.purgedIndex;
  }

  get latestConfiguration(): Configuration | undefined {
    return this.#configurations.at(-1)?.configuration;
  }

  /** Returns the cluster version that applies to an entry. */
  versionAt(index: number): number {
    const raised = this.#versions.findLast((one) => one.index <= index);
    return raised?.version ?? clusterVersions.first;
  }

  /** The latest revision that a node may have compacted. Snapshots from older cluster versions have no history. */
  compactableRevision(appliedIndex: number, snapshotIndex: number): number {
    const raised = this.#versions.find(({ version }) => version >= clusterVersions.etcd);
    const unshared = this.history.revisionAt(
      Math.min(snapshotIndex, raised?.index ?? snapshotIndex),
    );
    return Math.max(this.#compactedRevisions[appliedIndex] ?? 0, unshared ?? 0);
  }

  entryAt(index: number): Entry | undefined {
    return this.#entries[index - 1];
  }

  applied(node: string, entry: Entry): void {
    if (entry.index === this.#entries.length + 1) {
      this.#append(entry);
      return;
    }
    const known = this.#entries[entry.index - 1];
    check(
      known !== undefined &&
        known.term === entry.term &&
        known.type === entry.type &&
        Buffer.compare(known.data, entry.data) === 0,
      'I5',
      () => `${node} applied a conflicting entry at index ${entry.index} (term ${entry.term})`,
    );
  }

  /** Checks that a node's store equals the result of replaying the log up to its applied index. */
  compare(node: string, view: StoreView): void {
    const expected = this.#digests[view.appliedIndex];
    const hash = Number(view.appliedHash);
    check(
      expected?.appliedHash === hash,
      'I18',
      () => `${node}'s applied hash at index ${view.appliedIndex} differs from the replayed log`,
    );
    check(
      expected?.content === contentOf(view),
      'I18',
      () => `${node}'s store at index ${view.appliedIndex} differs from the replayed log`,
    );
    checkPast(() => this.#past.checkRetainedVersions(view));
  }

  compareSnapshot(node: string, meta: SnapshotMeta, view: StoreView): void {
    const { index, term } = meta;
    const known = this.#entries[index - 1];
    const name = `snapshot ${index} of term ${term} on ${node}`;
    check(known?.term === term, 'I12', () => `${name}: the entry has term ${known?.term}`);
    const current = this.#configurations.findLast((entry) => entry.index <= index);
    check(
      current?.index === meta.configurationIndex &&
        JSON.stringify(membersOf(current.configuration)) ===
          JSON.stringify(membersOf(meta.configuration)),
      'I12',
      () =>
        `${name} has configuration ${meta.configurationIndex}, expected ${current?.index} ${JSON.stringify(current?.configuration)}`,
    );
    const expected = this.#digests[index];
    check(
      expected?.content === contentOf(view) && expected.appliedHash === Number(view.appliedHash),
      'I12',
      () => `${name} differs from the replayed log`,
    );
    if (index <= this.#backupIndex) return;
    this.#backupIndex = index + backupEntries;
    checkPast(() => {
      this.#past.checkComplete(this.#store.view());
      this.#past.checkRetainedVersions(checkBackup(view));
    });
  }

  #append(entry: Entry): void {
    this.#entries.push(entry);
    const before = this.#digests.at(-1) ?? { appliedHash: emptyHash, content: 0 };
    if (entry.type === entryTypes.command) this.#digests.push(this.#execute(entry, before));
    else if (entry.type === entryTypes.cluster) {
      this.#store.applyCluster(entry);
      const version = this.#store.cluster?.version ?? clusterVersions.first;
      this.#versions.push({ index: entry.index, version });
      const appliedHash = extendHash(before.appliedHash, entry.index, entry.data);
      this.#digests.push({ ...before, appliedHash });
      this.history.applied(entry.index, []);
    } else {
      this.#store.advanceTo(entry.index);
      this.#digests.push(before);
      this.history.applied(entry.index, []);
    }
    this.#compactedRevisions.push(this.#store.history.compactedRevision);
    if (entry.type !== entryTypes.configuration) return;
    const configuration = decodeConfiguration(entry.data);
    const previous = this.#configurations.at(-1)?.configuration;
    if (previous !== undefined) checkAdjacent(previous, configuration, entry.index);
    this.#configurations.push({ index: entry.index, configuration });
  }

  #execute(entry: Entry, before: Digest): Digest {
    const retainedBefore = retainedOf(this.#store);
    const applied = this.#store.apply(entry);
    const { outcomes, changes } = applied;
    const { timeMs } = this.#store;
    let content = before.content + retainedOf(this.#store) - retainedBefore;
    for (const { revision, events } of changes) {
      for (const event of events) {
        const { key, item, previous } = event;
        content += digestOf(key, item) - digestOf(key, previous);
        if (event.expired) checkExpiry(event, timeMs);
        if (key.startsWith(unrecordedPrefix)) continue;
        const flag = item === undefined || previous === undefined;
        this.mutations.push({ key, value: item && stringOf(item.value), revision, flag });
      }
    }
    this.history.applied(entry.index, changes);
    const { commands, ...times } = decodeCommands(entry.data);
    checkTimestamp(times, this.#store);
    checkPast(() => this.#past.applied(commands, applied, this.#store));
    this.#keys.applied(commands, { outcomes, changes }, this.#store);
    if (commands.some((command) => command.type !== 'rejected' && command.request !== undefined)) {
      this.requests.applied(entry, { commands, outcomes, changes });
    }
    this.guards.applied(entry.index, commands, applied);
    return { appliedHash: extendHash(before.appliedHash, entry.index, entry.data), content };
  }
}

/** Checks a batch's timestamp. It may be slightly ahead, because timestamps do not follow small backward steps. */
function checkTimestamp({ timeMs, aheadMs = 0 }: BatchTimes, store: Store): void {
  const followsWallClock = store.clusterVersion >= clusterVersions.wallClock;
  const errorMs = store.wallMs - (followsWallClock ? timeMs - aheadMs : store.timeMs);
  const isRight = timeMs === 0 || (errorMs >= 0 && errorMs <= timelineLimits.jumpMsMin);
  check(isRight, 'I31', () => `a timestamp is off by ${errorMs} ms`);
}

/** Checks that a key did not expire early by the state machine's clock. Leased keys have no expiry of their own. */
function checkExpiry({ key, previous }: KeyEvent, timeMs: number): void {
  const isOver = previous !== undefined && previous.expiresAtMs <= timeMs;
  check(isOver, 'I5', () => `${key} expired ${(previous?.expiresAtMs ?? 0) - timeMs} ms too early`);
}

/**
 * I11: two successive configurations differ by at most one voter, so that any two quorums share a
 * node.
 */
function checkAdjacent(previous: Configuration, next: Configuration, index: number): void {
  const before = votersOf(previous);
  const after = votersOf(next);
  const changed =
    [...after].filter((id) => !before.has(id)).length +
    [...before].filter((id) => !after.has(id)).length;
  check(changed <= 1, 'I11', () => `configuration ${index} changes ${changed} voters at once`);
}

function votersOf({ servers }: Configuration): Set<string> {
  return new Set(servers.filter(({ suffrage }) => suffrage === 'voter').map(({ id }) => id));
}

function membersOf({ servers }: Configuration): readonly string[] {
  return servers.map(({ id, address, suffrage }) => `${id} ${address} ${suffrage}`).sort();
}

/** I31: authors, counters and retained versions match the commands in the log. */
function checkPast(work: () => void): void {
  try {
    work();
  } catch (error) {
    if (!(error instanceof AssertionError)) throw error;
    check(false, 'I31', () => error.message.replaceAll(/\s+/g, ' ').slice(0, 300));
  }
}

function retainedOf({
  retention: { rules, kept },
  subjects,
}: Pick<StoreView, 'retention' | 'subjects'>): number {
  const sizes = kept.bytes + subjects.version + subjects.byName.size;
  return rules.reduce((sum, rule) => sum + rule.versions + rule.sinceRevision, sizes);
}

function contentOf(view: StoreView): number {
  let content = retainedOf(view);
  for (const [key, item] of view.entries()) content += digestOf(key, item);
  return content;
}

/** Hashes an item to a 32-bit integer, so that sums of hashes stay exact. */
function digestOf(key: string, item: Item | undefined): number {
  if (item === undefined) return 0;
  const { value, createRevision, modRevision, version, expiresAtMs, leaseId } = item;
  const text = `${key}=${value}${item.stamp}`;
  let hash = 0x811c9dc5;
  for (let position = 0; position < text.length; position += 1) {
    hash = Math.imul(hash ^ text.charCodeAt(position), 0x01000193);
  }
  for (const number of [createRevision, modRevision, version, expiresAtMs, leaseId]) {
    hash = Math.imul(hash ^ number, 0x01000193);
  }
  return hash >>> 0;
}
