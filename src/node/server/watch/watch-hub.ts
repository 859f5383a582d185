import type { MokvError } from '../../../shared/errors.ts';
import type { KeyEvent } from '../../kv/events.ts';
import type { RevisionChange } from '../../kv/history.ts';
import type { Authorization } from '../access/authorization.ts';
import type { KeyBounds } from '../access/key-bounds.ts';
import { endOfWatches } from '../keys/store-reads.ts';
import type { LocalNode, StoreClock } from '../local-node.ts';
import { TimeSlices } from '../time-slices.ts';
import { RangeIndex } from './range-index.ts';
import {
  changeMessages,
  type EventFields,
  eventBytesOf,
  eventsAtOnceMax,
  isLarge,
  type WatchedChange,
} from './watch-messages.ts';

const limits = {
  /** The size of the changes that wait for one group. */
  waitingBytesMax: 4 * 1024 * 1024,
  /** How often the hub checks whether the policy has changed, and whether the node is still a member. */
  lookMs: 1000,
} as const;

export interface Membership extends Disposable {
  /** Whether changes wait to be delivered to the member. */
  isDelivering(): boolean;
}

/**
 * Distributes the changes of the store to watchers. Watchers of the same keys form a group. A change is added to the
 * matching groups when it is applied, and delivered to their members later, with pauses for other work. Without
 * watchers the hub does not follow the store.
 */
export class WatchHub {
  readonly #node: LocalNode;
  readonly #authorization: Pick<Authorization, 'policy'>;
  readonly #index = new RangeIndex<WatchGroup>();
  readonly #groups = new Map<string, WatchGroup>();
  /** The groups with undelivered changes. */
  readonly #due = new Set<WatchGroup>();
  /** The group that changes are being delivered to. */
  #delivering: WatchGroup | undefined;
  #following: Disposable | undefined;

  constructor(node: LocalNode, authorization: Pick<Authorization, 'policy'>) {
    this.#node = node;
    this.#authorization = authorization;
  }

  /** Delivers every change after the present revision to the member, until the membership is disposed of. */
  join(bounds: KeyBounds, fields: EventFields, member: GroupMember): Membership {
    const name = JSON.stringify([bounds.lo, bounds.hi, fields.keysOnly, fields.previous]);
    const group = this.#groups.get(name) ?? this.#newGroup(name, bounds, fields);
    group.members.add(member);
    this.#following ??= this.#follow();
    const isDelivering = (): boolean => this.#delivering === group || this.#due.has(group);
    return { isDelivering, [Symbol.dispose]: () => this.#leave(name, group, member) };
  }

  #newGroup(name: string, bounds: KeyBounds, fields: EventFields): WatchGroup {
    const group = new WatchGroup(bounds, fields);
    this.#groups.set(name, group);
    this.#index.add(group);
    return group;
  }

  #leave(name: string, group: WatchGroup, member: GroupMember): void {
    group.members.delete(member);
    if (group.members.size > 0) return;
    this.#close(name, group);
    this.#due.delete(group);
    if (this.#groups.size > 0) return;
    this.#following?.[Symbol.dispose]();
    this.#following = undefined;
  }

  /** The group gets no further changes and no further members. */
  #close(name: string, group: WatchGroup): void {
    this.#index.remove(group);
    if (this.#groups.get(name) === group) this.#groups.delete(name);
  }

  #follow(): Disposable {
    const unfollow = this.#node.followChanges({
      changed: (changes) => this.#changed(changes),
      restored: () => this.#restored(),
    });
    let { policy } = this.#authorization;
    const timer = setInterval(() => {
      const end = endOfWatches(this.#node);
      if (end !== undefined) this.#endAll(end);
      if (this.#authorization.policy === policy) return;
      policy = this.#authorization.policy;
      void this.#recheckAll();
    }, limits.lookMs).unref();
    return {
      [Symbol.dispose]: () => {
        clearInterval(timer);
        unfollow();
      },
    };
  }

  #changed(changes: readonly RevisionChange[]): void {
    // These groups are ended after the loop, because a single revision may overrun a group many times.
    const overrun = new Set<WatchGroup>();
    for (const change of changes) {
      const add = (group: WatchGroup, event: KeyEvent): void => {
        group.add(change.revision, event);
        this.#due.add(group);
        if (group.waitingBytes > limits.waitingBytesMax) overrun.add(group);
      };
      if (isLarge(change.events)) this.#shareLarge(change, add);
      else {
        for (const event of change.events) {
          this.#index.eachContaining(event.key, (group) => add(group, event));
        }
      }
    }
    for (const { members } of overrun) {
      for (const member of [...members]) member.overrun();
    }
    if (this.#delivering === undefined && this.#due.size > 0) void this.#deliver();
  }

  /**
   * A group gets its part of a large revision like any other if that is small. Otherwise the group ends with the
   * revision, and its members join again when they have caught up.
   */
  #shareLarge(change: RevisionChange, add: (group: WatchGroup, event: KeyEvent) => void): void {
    let eventsLeft: number = eventsAtOnceMax;
    for (const [name, group] of this.#groups) {
      const { lo, hi } = group.bounds;
      const count = change.events.count(lo, hi);
      if (count > Math.max(eventsLeft, 1)) {
        this.#close(name, group);
        group.last = change;
        this.#due.add(group);
      } else if (count > 0) {
        eventsLeft -= count;
        for (const event of change.events.between(lo, hi)) add(group, event);
      }
    }
  }

  async #deliver(): Promise<void> {
    const slices = new TimeSlices();
    for (const group of this.#due) {
      this.#delivering = group;
      await slices.next();
      this.#due.delete(group);
      const batch = group.takeBatch(this.#node);
      const { last } = group;
      for (const member of group.members) {
        member.deliver(batch);
        if (last !== undefined) member.goOnWith(last);
        if (slices.isOver()) await slices.next();
      }
    }
    this.#delivering = undefined;
  }

  async #recheckAll(): Promise<void> {
    const slices = new TimeSlices();
    for (const { members } of this.#groups.values()) {
      for (const member of members) {
        member.recheck();
        if (slices.isOver()) await slices.next();
      }
    }
  }

  #endAll(reason: MokvError): void {
    for (const { members } of [...this.#groups.values()]) {
      for (const member of [...members]) member.end(reason);
    }
  }

  #restored(): void {
    for (const { members } of [...this.#groups.values()]) {
      for (const member of [...members]) member.restored();
    }
  }
}

/** Whether a watcher may see the event. */
type Allows = (event: KeyEvent) => boolean;

/** Receives the changes of a group (watcher.ts). */
export interface GroupMember {
  deliver(batch: ChangeBatch): void;
  /** The group has ended with a large revision, which the member is to send itself. */
  goOnWith(change: RevisionChange): void;
  /** The watch cannot go on at this node. */
  end(reason: MokvError): void;
  /** Too many changes wait for delivery. */
  overrun(): void;
  /** A snapshot replaced the store. */
  restored(): void;
  /** The policy has changed. */
  recheck(): void;
}

/** Watchers that receive the same fields of the same keys, so that each message is encoded once. */
export class WatchGroup {
  readonly bounds: KeyBounds;
  readonly fields: EventFields;
  readonly members = new Set<GroupMember>();
  /** The large revision with which the group ends, after its undelivered changes. */
  last: RevisionChange | undefined;
  #changes: { readonly revision: number; readonly events: KeyEvent[] }[] = [];
  #bytes = 0;

  constructor(bounds: KeyBounds, fields: EventFields) {
    this.bounds = bounds;
    this.fields = fields;
  }

  /** The size of the undelivered changes. */
  get waitingBytes(): number {
    return this.#bytes;
  }

  add(revision: number, event: KeyEvent): void {
    const last = this.#changes.at(-1);
    if (last?.revision === revision) last.events.push(event);
    else this.#changes.push({ revision, events: [event] });
    this.#bytes += eventBytesOf(event, this.fields);
  }

  /** The changes since the last batch. */
  takeBatch(clock: StoreClock): ChangeBatch {
    const batch = new ChangeBatch(this.#changes, this.fields, clock);
    this.#changes = [];
    this.#bytes = 0;
    return batch;
  }
}

/** The changes that are delivered together to a group. */
export class ChangeBatch {
  readonly #changes: readonly WatchedChange[];
  readonly #fields: EventFields;
  readonly #clock: StoreClock;
  #messages: readonly Buffer[] | undefined;

  constructor(changes: readonly WatchedChange[], fields: EventFields, clock: StoreClock) {
    this.#changes = changes;
    this.#fields = fields;
    this.#clock = clock;
  }

  get firstRevision(): number {
    return this.#changes[0]?.revision ?? 0;
  }

  get lastRevision(): number {
    return this.#changes.at(-1)?.revision ?? 0;
  }

  /** The messages for members who may read all keys of the group. */
  messages(): readonly Buffer[] {
    this.#messages ??= changeMessages(this.#changes, this.#fields, this.#clock);
    return this.#messages;
  }

  /** The messages with the allowed events after a revision. */
  messagesAfter(revision: number, allows: Allows): readonly Buffer[] {
    const changes = this.#changes
      .filter((change) => change.revision > revision)
      .map((change) => ({ ...change, events: change.events.filter(allows) }))
      .filter(({ events }) => events.length > 0);
    return changeMessages(changes, this.#fields, this.#clock);
  }
}
