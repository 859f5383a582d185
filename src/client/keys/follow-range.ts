import { hasCode } from '../../shared/failures.ts';
import { isRollback } from '../connection/rollback-detector.ts';
import type { ContactListeners, KeyCalls, KeyRange, WatchMessage } from '../kv-api.ts';
import { ContactNotifier } from './watch-reconnect.ts';

/**
 * Yields the items in a range, followed by their changes. If missed changes have been compacted on all servers, or the
 * cluster was rolled back, starts over with a new `created` message and a full listing.
 */
export async function* followRange(
  client: KeyCalls,
  range: KeyRange,
  options: ContactListeners & { readonly signal: AbortSignal; readonly keysOnly?: boolean },
  contact = new ContactNotifier(options),
): AsyncGenerator<WatchMessage, void, void> {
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
      if (!needsReload(error, hasMessages)) throw error;
    }
  }
}

function needsReload(error: unknown, hasMessages: boolean): boolean {
  return isRollback(error) || (hasMessages && hasCode(error, 'COMPACTED'));
}
