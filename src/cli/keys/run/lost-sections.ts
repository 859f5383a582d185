import type { CallOptions } from '../../../client/kv-api.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { orFailure } from '../../errors.ts';
import type { Keys, Section } from './followed-keys.ts';

const hint = 'if that is intended, restart mokv run, or give it --allow-empty';

/**
 * Throws if going from `before` to `after` would take a part of its configuration from a running service: all keys of a
 * prefix, or keys that still exist but may no longer be read. Lower prefixes or built-in defaults would silently fill in.
 */
export async function checkNoSectionIsLost(
  client: KvClient,
  { before, after }: { readonly before: Keys; readonly after: Keys },
  call: CallOptions,
): Promise<void> {
  for (const section of after.sections ?? []) {
    const lost = before.entries.filter(
      ({ key, name }) => key === section.prefix + name && !section.keys.has(key),
    );
    for (const { key } of section.isRestricted ? lost : []) {
      const found = await orFailure(client.find(key, call), ['PERMISSION_DENIED']);
      if (!(found instanceof MokvError)) continue;
      const message = `you no longer have permission to read ${quoted(key)}`;
      throw new MokvError('PERMISSION_DENIED', message, { hint });
    }
    if (lost.length > 0 && isEmpty(section)) {
      const message = `there are no keys under ${quoted(section.prefix)} any more`;
      throw new MokvError('NOT_FOUND', message, { hint });
    }
  }
}

export function isEmpty({ keys }: Section): boolean {
  return keys.size === 0;
}
