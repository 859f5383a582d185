import { type api, mokv } from '../../../api/gen/messages.js';
import { keysService } from '../../../api/services.ts';
import type { Events, KeyEvent } from '../../kv/events.ts';
import type { Item } from '../../kv/items.ts';
import { entryMessage, keyFields, keyMessage } from '../keys/response-of-outcome.ts';
import type { StoreClock } from '../local-node.ts';

const { Kind } = mokv.v1.WatchResponse;
const { Type } = mokv.v1.WatchEvent;

const limits = {
  /** A message is complete when it has reached this size. */
  chunkBytesMin: 64 * 1024,
  /** What an event takes in a message beside keys and values, about. */
  eventBytes: 64,
  /** The events of a revision that are looked at without a pause: a few milliseconds of work. */
  eventsAtOnceMax: 2048,
} as const;

/** The events of a revision that a watcher is to get, or some of them. */
export interface WatchedChange {
  readonly revision: number;
  readonly events: readonly KeyEvent[];
  /** More events of the revision follow. */
  readonly isPartial?: boolean;
}

export const { eventsAtOnceMax } = limits;

/** Each watcher goes through the events of a large revision at its own pace. */
export function isLarge(events: Events): boolean {
  return events.length > limits.eventsAtOnceMax;
}

/** The optional parts of an event that a watcher requested. */
export interface EventFields {
  readonly keysOnly: boolean;
  readonly previous: boolean;
}

/** The size of an event in a message, about. */
export function eventBytesOf({ key, item, previous }: KeyEvent, fields: EventFields): number {
  const values = (item?.value.length ?? 0) + (fields.previous ? (previous?.value.length ?? 0) : 0);
  return limits.eventBytes + key.length + (fields.keysOnly ? 0 : values);
}

export function createdMessage(revision: number): Buffer {
  return encoded({ kind: Kind.CREATED, revision });
}

export function initialMessage(revision: number, items: readonly api.IItem[]): Buffer {
  const events = items.map((item) => ({ type: Type.SET, item }));
  return encoded({ kind: Kind.INITIAL, revision, events });
}

export function initialEndMessage(revision: number): Buffer {
  return encoded({ kind: Kind.INITIAL_END, revision });
}

export function progressMessage(revision: number): Buffer {
  return encoded({ kind: Kind.PROGRESS, revision });
}

/** The messages for these changes, of which each has one event at least. */
export function changeMessages(
  changes: readonly WatchedChange[],
  fields: EventFields,
  clock: StoreClock,
): Buffer[] {
  const messages: Buffer[] = [];
  let events: mokv.v1.IWatchEvent[] = [];
  let bytes = 0;
  for (const [position, { revision, events: ofRevision, isPartial = false }] of changes.entries()) {
    for (const [index, event] of ofRevision.entries()) {
      events.push(eventMessage(event, revision, fields, clock));
      bytes += eventBytesOf(event, fields);
      const hasMore = index < ofRevision.length - 1;
      const isLast = !hasMore && position === changes.length - 1;
      if (bytes < limits.chunkBytesMin && !isLast) continue;
      messages.push(
        encoded({ kind: Kind.CHANGES, revision, events, partial: hasMore || isPartial }),
      );
      events = [];
      bytes = 0;
    }
  }
  return messages;
}

function eventMessage(
  event: KeyEvent,
  revision: number,
  fields: EventFields,
  clock: StoreClock,
): mokv.v1.IWatchEvent {
  const { key, item, previous, expired } = event;
  const message: mokv.v1.IWatchEvent =
    item === undefined
      ? { type: Type.DELETE, item: { ...keyFields(key), modRevision: revision } }
      : { item: itemWithFields(key, item, fields, clock) };
  if (fields.previous && previous !== undefined)
    message.previous = itemWithFields(key, previous, fields, clock);
  if (expired) message.expired = true;
  return message;
}

export function itemWithFields(
  key: KeyEvent['key'],
  item: Item,
  { keysOnly }: EventFields,
  clock: StoreClock,
): api.IItem {
  return keysOnly ? keyMessage(key, item, clock) : entryMessage(key, item, clock);
}

function encoded(message: mokv.v1.IWatchResponse): Buffer {
  return keysService.watch.responseSerialize(message);
}
