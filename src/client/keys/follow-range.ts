import { MokvError } from '../../shared/errors.ts';
import type { ContactListeners, KeyCalls, KeyRange, WatchMessage } from '../kv-api.ts';
import { ContactNotifier } from './watch-reconnect.ts';

/**
 * Yields the items in a range, followed by their changes. If missed changes have been compacted on all servers, starts
 * over with a new `created` message and a full listing.
 */
export async function* followRange(
  client: KeyCalls,
  range: KeyRange,
  options: ContactListeners & { readonly signal: AbortSignal; readonly keysOnly?: boolean },
): AsyncGenerator<WatchMessage, void, void> {
  const contact = new ContactNotifier(options);
  for (;;) {
    let hasMessages = false;
    let hasItems = false;
    let hasServer = true;
    const messages = client.watch(range, {
      initial: true,
      keysOnly: options.keysOnly,
      signal: options.signal,
      onOutOfTouch: (reason) => {
        hasServer = false;
        contact.onOutOfTouch(reason);
      },
      onInTouch: () => {
        hasServer = true;
        if (hasItems) contact.onInTouch();
      },
    });
    try {
      for await (const message of messages) {
        hasMessages = true;
        hasItems ||= message.type === 'initialEnd';
        yield message;
        if (message.type === 'initialEnd' && hasServer) contact.onInTouch();
      }
      return;
    } catch (error) {
      if (!(error instanceof MokvError && error.code === 'COMPACTED' && hasMessages)) throw error;
    }
  }
}
