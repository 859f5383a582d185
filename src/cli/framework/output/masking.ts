import type { CallOptions } from '../../../client/kv-api.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { Secrets } from '../../../shared/guards/secrets.ts';
import { flag, type OptionsOf } from '../arguments/flags.ts';
import type { LocalRun } from '../command-context.ts';
import { isJson } from './output.ts';

export const revealFlag = flag('--reveal', 'show secrets instead of masking them').helpGroup(
  'Output:',
);
export type RevealOptions = Partial<OptionsOf<typeof revealFlag>>;

/** A listing is masked only on a terminal. A diff or plan is always masked, because it ends up in CI logs. */
type Display = 'listing' | 'diff';

/**
 * Returns what to mask in the command's output, without a request if it is not masked. It never rejects, so start it
 * before the read and await it afterward.
 */
export async function fetchSecrets(
  { options, stdout }: LocalRun<RevealOptions>,
  client: KvClient,
  call: CallOptions,
  display: Display,
): Promise<Secrets> {
  const isExact = options.reveal || isJson(options.output) || options.output === 'raw';
  if (isExact || (display === 'listing' && !stdout.isTTY)) return Secrets.revealed;
  return client.guards.secrets(call);
}
