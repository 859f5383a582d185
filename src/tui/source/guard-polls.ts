import { quotasOf } from '../../client/keys/guard-client.ts';
import { hasCode } from '../../shared/failures.ts';
import { Secrets } from '../../shared/guards/secrets.ts';
import { poll, type SourceContext } from './source-context.ts';

const limits = {
  /** Independent of the refresh interval, which can be an hour. */
  pollMs: 2000,
  /** An older node logs every call that it doesn't know, and has no guards until it is upgraded. */
  unsupportedMs: 10_000,
} as const;

/**
 * Fetches the secret guards, which any node can serve, or the quotas and their usage, which need a leader.
 * @returns the delay in milliseconds before the next poll.
 */
export async function pollGuards(
  context: SourceContext,
  type: 'secrets' | 'quotas',
  signal: AbortSignal,
): Promise<number> {
  const { client, updates, getState } = context;
  const when = getState()[type].latest ? 'later' : 'now';
  const waitMs = await poll(context, type, signal, async () => {
    if (type === 'quotas')
      return updates.add({ type, value: quotasOf(await client.guards.list({ signal })) }, when);
    const guards = await client.guards.listSecrets({ signal }).catch((error: unknown) => {
      const isRefused = hasCode(error, 'UNIMPLEMENTED') || hasCode(error, 'PERMISSION_DENIED');
      if (isRefused && when === 'now') updates.add({ type, value: Secrets.builtIn }, when);
      throw error;
    });
    updates.add({ type, value: new Secrets(guards) }, when);
  });
  const isUnsupported = hasCode(getState()[type].failure?.cause, 'UNIMPLEMENTED');
  return waitMs && (isUnsupported ? limits.unsupportedMs : limits.pollMs);
}
