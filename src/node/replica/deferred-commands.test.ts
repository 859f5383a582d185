import { expect, it } from 'vitest';
import type { ByteString } from '../../shared/keys/byte-string.ts';
import type { Command, TransactionOperation } from '../kv/commands/command.ts';
import { DeferredCommands } from './deferred-commands.ts';

const set = (key: string) =>
  ({ type: 'set', key: key as ByteString, value: Buffer.alloc(0) }) as const;
const range = (start: string, end: string) =>
  ({ type: 'deleteRange', start: start as ByteString, end: end as ByteString }) as const;
const txn = (...failure: TransactionOperation[]) =>
  ({ type: 'txn', compares: [], success: [], failure }) as const;

it.each<[string, Command, Command, boolean]>([
  ['a set of another key', txn(set('k')), set('l'), true],
  ['a set of a key of a held transaction', txn(txn(set('k'))), set('k'), false],
  ['a transaction that sets a held key', set('k'), txn(set('a'), set('k')), false],
  [
    'a transaction that reads a held key',
    set('k'),
    txn({ type: 'get', key: 'k' as ByteString }),
    true,
  ],
  ['a range delete that covers a held key', set('k'), range('k', 'l'), false],
  ['a delete of another range', set('k'), range('a', 'k'), true],
  ['a set in a held range', range('a', 'z'), set('k'), false],
])('decides whether %s may overtake', (_, held, command, passes) => {
  const heldBack = new DeferredCommands();
  heldBack.add({ command: held, sequence: undefined });
  expect(heldBack.allowsOvertaking({ command, sequence: undefined })).toBe(passes);
});
