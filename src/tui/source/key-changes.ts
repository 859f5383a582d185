import { moveKey } from '../../client/keys/move-key.ts';
import { count, formatAge } from '../../shared/quantity.ts';
import { quoted } from '../../shared/quoted.ts';
import type { Change, ChangePreview, KeyChange } from '../state/model.ts';
import type { SourceClient } from './source-context.ts';

const limits = { namedKeysMax: 3 } as const;

const types: Readonly<Record<KeyChange['type'], true>> = {
  set: true,
  copy: true,
  rename: true,
  ttl: true,
  delete: true,
  deletePrefix: true,
  revokeLease: true,
};

export function isKeyChange(change: Change): change is KeyChange {
  return change.type in types;
}

/** Describes what a change would do, without making it. The lines are not escaped yet. */
export async function previewKeyChange(
  client: SourceClient,
  change: KeyChange,
): Promise<ChangePreview> {
  const careful = (line: string): ChangePreview => ({ severity: 'careful', lines: [line] });
  switch (change.type) {
    case 'set':
      return careful(await setLine(client, change));
    case 'copy':
    case 'rename':
      return careful(`"${change.to}" will be made, unless it exists`);
    case 'ttl':
      return careful(`"${change.key}" ${expiryText(change.ttlMs)}`);
    case 'delete':
      return { severity: 'dangerous', lines: await deleteLines(client, change) };
    case 'deletePrefix': {
      const range = { prefix: change.prefix };
      const [{ deleted }, { entries }] = await Promise.all([
        client.deleteRange(range, { dryRun: true }),
        client.range(range, { limit: limits.namedKeysMax, keysOnly: true }),
      ]);
      const keys = entries.flatMap((entry) => (entry.type === 'item' ? entry.key : []));
      return { severity: 'dangerous', lines: [deletedText(deleted, keys)] };
    }
    case 'revokeLease': {
      const [lease] = await client.leases({ leaseId: change.leaseId });
      const line = deletedText(lease?.keysCount ?? 0, lease?.keys ?? []);
      return { severity: 'dangerous', lines: [line, 'its holder may work on until it notices'] };
    }
  }
}

/** Makes a change. @returns what was done, not escaped yet. */
export async function changeKeys(client: SourceClient, change: KeyChange): Promise<string> {
  switch (change.type) {
    case 'set': {
      const { key, value, revision: seen } = change;
      const { revision } = await client.set(
        key,
        value,
        seen === undefined
          ? { condition: { type: 'absent' } }
          : { condition: { type: 'revision', revision: seen }, keepTtl: true },
      );
      return `${quoted(key)} is set, ${count(value.length, 'byte')}, revision ${revision}`;
    }
    case 'copy':
    case 'rename': {
      const { type, key: from, to } = change;
      await moveKey(client, { from, to, keepsSource: type === 'copy', overwrite: false });
      return `${quoted(from)} is ${type === 'copy' ? 'copied' : 'renamed'} to ${quoted(to)}`;
    }
    case 'ttl':
      await client.touch(change.key, change.ttlMs);
      return `${quoted(change.key)} ${expiryText(change.ttlMs)}`;
    case 'delete': {
      const { key, revision } = change;
      const condition =
        revision === undefined ? undefined : ({ type: 'revision', revision } as const);
      const { deleted } = await client.delete(key, { condition });
      return deleted ? `${quoted(key)} is deleted` : `${quoted(key)} did not exist any more`;
    }
    case 'deletePrefix': {
      const { deleted } = await client.deleteRange({ prefix: change.prefix });
      return `deleted ${count(deleted, 'key')} below ${quoted(change.prefix)}`;
    }
    case 'revokeLease': {
      const { deleted } = await client.revokeLease(change.leaseId);
      return `lease ${change.leaseId} is revoked, with ${count(deleted, 'key')}`;
    }
  }
}

function expiryText(ttlMs: number): string {
  return ttlMs === 0 ? 'does not expire' : `expires in ${formatAge(ttlMs)}`;
}

function deletedText(total: number, keys: readonly string[]): string {
  const named = keys.slice(0, limits.namedKeysMax);
  const names = [...named, ...(total > named.length ? ['...'] : [])].join(', ');
  return total === 0 ? 'no key is deleted' : `${count(total, 'key')} will be gone: ${names}`;
}

async function setLine(
  client: SourceClient,
  { key, value }: Extract<KeyChange, { readonly type: 'set' }>,
): Promise<string> {
  const before = await client.find(key);
  const size = count(value.length, 'byte');
  if (before === undefined) return `"${key}" will be made, ${size}`;
  return `"${key}" will be replaced: ${count(before.value.length, 'byte')} of revision ${before.modRevision} by ${size}`;
}

async function deleteLines(
  client: SourceClient,
  { key, revision }: Extract<KeyChange, { readonly type: 'delete' }>,
): Promise<readonly string[]> {
  const before = await client.find(key);
  if (before === undefined) return [`"${key}" does not exist any more`];
  const changed =
    revision !== undefined && revision !== before.modRevision
      ? [`it has changed since: the deletion of revision ${revision} will be refused`]
      : [];
  return [
    `"${key}" will be deleted: ${count(before.value.length, 'byte')} of revision ${before.modRevision}`,
    ...changed,
  ];
}
