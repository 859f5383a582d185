import type { ContactListeners } from '../../../../client/kv-api.ts';
import type { CommandContext } from '../../../framework/command-context.ts';
import { noteWriter } from '../../../framework/output/output.ts';

/** Reports watch disconnects and reconnects on stderr. */
export function connectionListeners(context: Pick<CommandContext, 'stderr'>): ContactListeners {
  const note = noteWriter(context);
  return {
    onOutOfTouch: ({ message }) => note(`disconnected from the cluster, retrying: ${message}`),
    onInTouch: () => note('reconnected to the cluster'),
  };
}
