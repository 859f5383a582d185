import { expect, it } from 'vitest';
import { newStore } from '../../../test/support/kv/past-model.ts';
import { setUser } from '../../../test/support/kv/subjects.ts';
import { byteStringOfText as text } from '../../shared/keys/byte-string.ts';
import type { Command } from './commands/command.ts';
import { encodeBatch } from './commands/command-codec.ts';

// Sessions cache these reasons and count their length toward eviction. Rewording one without a new cluster version
// would make old and new nodes diverge.

const restoreId = text('r');
const stage = { type: 'stageRestore', restoreId, keys: [] } as const;
const finish = { type: 'finishRestore', restoreId, keys: 0, revision: 1 } as const;
const names = Array.from({ length: 501 }, (_, index) => text(`k${index}`));

it.each<[string, Command[]]>([
  ['the users and roles have changed meanwhile', [setUser(0, 'ann'), setUser(0, 'bob')]],
  ['no such restore is staged', [finish]],
  ['0 keys are staged, not 1', [stage, { ...finish, keys: 1 }]],
  ['0 leases are staged, not 1', [stage, { ...finish, leases: 1 }]],
  ['0 records of retention are staged, not 1', [stage, { ...finish, kept: 1 }]],
  [
    'there are 64 rules of retention already: remove one, or use a shorter prefix for several',
    names.map((prefix) => ({ type: 'setRetention', prefix, versions: 1, deletedMs: 50 })),
  ],
  [
    'the transaction looks at more than 250000 keys and events: compare smaller ranges, or read fewer old revisions',
    [
      ...names.map((key) => ({ type: 'set', key, value: Buffer.from('v') }) as const),
      {
        type: 'txn',
        compares: names.map(() => ({ key: text('k'), end: Buffer.from('l'), version: 1 })),
        success: [],
        failure: [],
      },
    ],
  ],
])('keeps the released reason "%s"', (reason, commands) => {
  const store = newStore();
  const { outcomes } = store.apply({
    index: store.appliedIndex + 1,
    data: encodeBatch(1, commands),
  });
  expect(outcomes.at(-1)).toEqual({ type: 'rejected', reason });
});
