import { MokvError } from '../../../../shared/errors.ts';
import { encodeSerfMessage } from '../codec/serf-codec.ts';
import { copyBytes, isSameBytes } from '../endpoint.ts';
import { broadcastSerf } from '../memberlist/broadcast.ts';
import type { RecentEvents, UserEvent } from '../messages.ts';
import type { GossipState, StoredEvent } from '../state.ts';

const limits = {
  /** Maximum encoded size of an outgoing event. Matches the Serf agent's default limit (serf-wire §6.6). */
  sentBytesMax: 512,
  /** Maximum size of an incoming event. */
  receivedBytesMax: 9 * 1024,
} as const;

/** Returns true if the event is new and should be rebroadcast (serf-wire §6.6). */
export function onUserEvent(state: GossipState, event: UserEvent): boolean {
  const { ltime, name, payload, coalesce } = event;
  const bytes = name.length + payload.length;
  if (bytes > limits.receivedBytesMax) {
    state.outbox.dropped += 1;
    return false;
  }
  const { event: clock } = state.clocks;
  clock.witness(ltime);
  const stored = { name, payload: copyBytes(payload) };
  const outcome = state.eventBuffer.add(stored, { ltime, clock: clock.time, bytes });
  if (outcome === 'full') state.outbox.dropped += 1;
  if (outcome !== 'added') return false;
  state.outbox.report({ type: 'userEvent', ltime, name, payload: stored.payload, coalesce });
  return true;
}

/** Sends an event to all members. Throws INVALID_ARGUMENT when it is too long. */
export function sendUserEvent(
  state: GossipState,
  { name, payload, coalesce }: Omit<UserEvent, 'type' | 'ltime'>,
): void {
  const ltime = state.clocks.event.time;
  const event: UserEvent = { type: 'userEvent', ltime, name, payload, coalesce };
  const bytes = encodeSerfMessage(event).length;
  if (bytes > limits.sentBytesMax) {
    throw new MokvError(
      'INVALID_ARGUMENT',
      `gossip event is too large: ${bytes} bytes (limit ${limits.sentBytesMax})`,
    );
  }
  onUserEvent(state, event);
  broadcastSerf(state, 'events', event);
}

export function recentEvents(state: GossipState): RecentEvents[] {
  return state.eventBuffer.recent().map(({ ltime, items }) => ({ ltime, events: items }));
}

export function isSameEvent(a: StoredEvent, b: StoredEvent): boolean {
  return a.name === b.name && isSameBytes(a.payload, b.payload);
}
