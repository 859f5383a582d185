import type { ContactListeners } from '../../client/kv-api.ts';
import type { CommandContext } from '../command-context.ts';
import { messageLines, write } from '../output/output.ts';

/** Tells on stderr when a watch is out of touch and when it is back. Like an error, also under --quiet and beside JSON. */
export function contactNotes(context: Pick<CommandContext, 'stderr'>): ContactListeners {
  // Nobody is left to tell that stderr is closed.
  const note = (text: string): void =>
    void write(context.stderr, messageLines(text)).catch(() => undefined);
  return {
    onOutOfTouch: ({ message }) => note(`out of touch with the cluster, trying again: ${message}`),
    onInTouch: () => note('in touch with the cluster again'),
  };
}
