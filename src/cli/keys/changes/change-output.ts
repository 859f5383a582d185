import type { Item, WatchEvent, WatchMessage } from '../../../client/kv-api.ts';
import { jsonText } from '../../../shared/quoted.ts';
import { plain } from '../../../terminal/styled-text.ts';
import type { OutputStream } from '../../command-context.ts';
import { isJson } from '../../output/output.ts';
import type { AlignedRows } from '../../output/shown-output.ts';
import {
  keyFields,
  metaFields,
  renderKey,
  renderValue,
  valueFields,
} from '../../output/value-output.ts';
import type { KeyRecord, RecordOptions } from '../left-out-keys.ts';

/** A change as `watch` and `history` print it. */
export type KeyChange =
  | { readonly type: 'set'; readonly item: Item; readonly isInitial: boolean }
  | {
      readonly type: 'delete';
      readonly key: string;
      readonly rawKey?: Uint8Array | undefined;
      readonly revision: number;
      readonly isExpired: boolean;
    };

export function changesOf(message: WatchMessage): readonly KeyChange[] {
  switch (message.type) {
    case 'initial':
      return message.items.map((item) => ({ type: 'set', item, isInitial: true }));
    case 'changes':
      return message.events.map(changeOf);
    case 'created':
    case 'initialEnd':
    case 'progress':
      return [];
  }
}

function changeOf(event: WatchEvent): KeyChange {
  if (event.type === 'set') return { type: 'set', item: event.item, isInitial: false };
  const { type, key, rawKey, revision, expired } = event;
  return { type, key, rawKey, revision, isExpired: expired };
}

export function keyOf(change: KeyChange): string {
  return change.type === 'set' ? change.item.key : change.key;
}

export function partsOf(change: KeyChange): KeyRecord {
  return { ...(change.type === 'set' ? change.item : change), hasFields: true };
}

export function revisionOf(change: KeyChange): number {
  return change.type === 'set' ? change.item.modRevision : change.revision;
}

/** Formats a change as a line: revision, type, key, and the value or "expired". */
export function renderChange(
  change: KeyChange,
  options: RecordOptions,
  stdout: OutputStream,
): string | Uint8Array {
  if (isJson(options.output)) return `${jsonText(recordOf(change))}\n`;
  const key = renderKey(keyOf(change), options, stdout);
  const head = `${revisionOf(change)}\t${change.type}\t${key}`;
  const end = options.null ? '\0' : '\n';
  if (change.type === 'delete') return `${head}${change.isExpired ? '\texpired' : ''}${end}`;
  return Buffer.concat([
    Buffer.from(`${head}\t`),
    Buffer.from(renderValue(change.item.value, options, stdout)),
    Buffer.from(end),
  ]);
}

/** The same fields as a row. */
export function addChange(rows: AlignedRows, change: KeyChange): Promise<void> {
  const cells = [
    ...plain(`${revisionOf(change)}`, 'dim'),
    ...plain(change.type),
    ...plain(keyOf(change), 'strong'),
  ];
  if (change.type === 'set') return rows.add(cells, change.item.value);
  return rows.add(cells, change.isExpired ? 'expired' : '');
}

function recordOf(change: KeyChange): object {
  if (change.type === 'delete') {
    const { type, revision, isExpired } = change;
    return { type, ...keyFields(change), rev: revision, ...(isExpired ? { expired: true } : {}) };
  }
  const { type, item, isInitial } = change;
  const initial = isInitial ? { initial: true } : {};
  return { type, ...keyFields(item), ...valueFields(item.value), ...metaFields(item), ...initial };
}
