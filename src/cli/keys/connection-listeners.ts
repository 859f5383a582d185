import type { ContactListeners } from '../../client/kv-api.ts';
import type { CommandContext } from '../command-context.ts';
import { formatStderrMessage, write } from '../output/output.ts';

/**
 * Reports watch disconnects and reconnects on stderr. Like errors, these are printed even with --quiet or JSON output.
 */
export function connectionListeners(context: Pick<CommandContext, 'stderr'>): ContactListeners {
  // Ignore write errors: if stderr is closed, there is nowhere to report them.
  const note = (text: string): void =>
    void write(context.stderr, formatStderrMessage(text)).catch(() => undefined);
  return {
    onOutOfTouch: ({ message }) => note(`disconnected from the cluster, retrying: ${message}`),
    onInTouch: () => note('reconnected to the cluster'),
  };
}
