import type { CallOptions } from '../../client/kv-api.ts';
import type { KvClient } from '../../client/kv-client.ts';
import { MokvError } from '../../shared/errors.ts';
import { orFailure } from '../../shared/failures.ts';
import { quoted } from '../../shared/text/quoted.ts';
import type { Keys } from './key-entries.ts';

const hint = 'if this is intended, restart mokv run or pass --allow-empty';

/**
 * Throws if an update would remove part of a running service's configuration: all keys under a prefix, or keys that are
 * no longer readable. The service would otherwise silently fall back to earlier prefixes or built-in defaults.
 */
export async function checkNoSectionIsLost(
  client: KvClient,
  { before, after }: { readonly before: Keys; readonly after: Keys },
  call: CallOptions,
): Promise<void> {
  for (const section of after.sections) {
    const lost = before.entries.filter(
      ({ key, name }) => key === section.prefix + name && !section.keys.has(key),
    );
    for (const { key } of section.isRestricted ? lost : []) {
      const found = await orFailure(client.find(key, call), ['PERMISSION_DENIED']);
      if (!(found instanceof MokvError)) continue;
      const message = `you no longer have permission to read ${quoted(key)}`;
      throw new MokvError('PERMISSION_DENIED', message, { hint });
    }
    if (lost.length > 0 && section.keys.size === 0) {
      const message = `no keys remain under ${quoted(section.prefix)}`;
      throw new MokvError('NOT_FOUND', message, { hint });
    }
  }
}
