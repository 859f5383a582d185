import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { arbitrarySetSubject } from '../../../test/support/kv/arbitrary-commands.ts';
import { raiseVersion, restartOf } from '../../../test/support/kv/store-model.ts';
import { setUser, someUser } from '../../../test/support/kv/subjects.ts';
import { clusterVersions } from '../../shared/cluster/cluster-identity.ts';
import { byteStringOfText } from '../../shared/keys/byte-string.ts';
import type { Command } from './commands/command.ts';
import { encodeBatch } from './commands/command-codec.ts';
import { Store } from './store.ts';
import { noTrust } from './trust.ts';

function apply(store: Store, ...commands: Command[]): string[] {
  const entry = { index: store.appliedIndex + 1, data: encodeBatch(1, commands) };
  return store.apply(entry).outcomes.map(({ type }) => type);
}

it('accepts a change only at the version it was validated for, and creates no revision', () => {
  const store = raiseVersion(new Store());
  expect(apply(store, setUser(0, 'ann'), setUser(0, 'eve'))).toEqual(['done', 'rejected']);
  const { byName } = store.view().subjects;
  apply(store, setUser(1, 'bob'));
  expect(store.subjects.byName.get('ann')).toBe(byName.get('ann'));
  apply(store, { ...setUser(2, 'ann'), subject: undefined });
  expect(store.subjects).toEqual({
    version: 3,
    trust: noTrust,
    loginKey: 'login key 0',
    byName: new Map([['bob', someUser('bob')]]),
  });
  expect([store.revision, ...byName.keys()]).toEqual([0, 'ann']);
});

it('rejects a change that a snapshot could not hold', () => {
  const request = { client: byteStringOfText('c'), sequence: 1, firstOpen: 0 };
  const broken = [
    { ...setUser(0, 'ann'), name: 'bob' },
    { ...setUser(0, 'ann'), request },
  ];
  expect(apply(raiseVersion(new Store()), ...broken)).toEqual(['rejected', 'rejected']);
});

it('rejects users in cluster versions that predate them', () => {
  const restoreId = byteStringOfText('r');
  const subjects = { subjects: [someUser('ann')], loginKey: 'key' };
  const outcomes = apply(
    raiseVersion(new Store(), clusterVersions.authors),
    setUser(0, 'ann'),
    { type: 'stageRestore', restoreId, keys: [] },
    { type: 'finishRestore', restoreId, keys: 0, revision: 0, subjects },
  );
  expect(outcomes).toEqual(['rejected', 'staged', 'rejected']);
});

it('has the same subjects after a snapshot, even if entries were corrupt', async () => {
  const damage = fc.array(fc.tuple(fc.nat(), fc.nat(255)), { maxLength: 2 });
  await fc.assert(
    fc.property(fc.array(fc.tuple(arbitrarySetSubject, damage)), (steps) => {
      const store = raiseVersion(new Store());
      for (const [command, changes] of steps) {
        const data = encodeBatch(1, [{ ...command, version: store.subjects.version }]);
        for (const [at, byte] of changes) data[at % data.length] = byte;
        store.apply({ index: store.appliedIndex + 1, data });
      }
      expect(restartOf(store).subjects).toEqual(store.subjects);
    }),
  );
});
