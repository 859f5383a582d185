import { expect, it } from 'vitest';
import { raiseVersion, restartOf } from '../../../test/support/kv/store-model.ts';
import { setUser, someTrust, someUser } from '../../../test/support/kv/subjects.ts';
import { clusterVersions } from '../../shared/cluster/cluster-identity.ts';
import { noRules } from '../../shared/guards/guard.ts';
import { accessToRestore } from '../server/administration/backup-reader.ts';
import type { Command } from './commands/command.ts';
import { encodeBatch } from './commands/command-codec.ts';
import { restoredCoverage } from './restored-coverage.ts';
import { SnapshotReader } from './snapshot/snapshot-reader.ts';
import { encodeKeys } from './snapshot/snapshot-writer.ts';
import { Store } from './store.ts';
import { noSubjects, toSubjectsMessage, withRestoredAccess } from './subjects.ts';
import { guardsToRestore, inheritTrust, noTrust, withTrustChange } from './trust.ts';

const trust = withTrustChange(noTrust, someTrust);
const setTrust = { ...setUser(0, ''), subject: undefined, trust: someTrust };

function apply(store: Store, ...commands: Command[]): string[] {
  const entry = { index: store.appliedIndex + 1, data: encodeBatch(1, commands) };
  return store.apply(entry).outcomes.map(({ type }) => type);
}

it('survives a snapshot, and is backed up without invitations and pending voters', () => {
  const store = raiseVersion(new Store());
  apply(store, setTrust);
  expect(restartOf(store).subjects.trust).toEqual(trust);
  const backup = new SnapshotReader(1);
  for (const chunk of encodeKeys(store.view())) backup.push(chunk);
  const expected = { ...trust, invitations: new Map(), pendingVoters: [] };
  expect(backup.finish().subjects.trust).toEqual(expected);
});

it('stores and hashes only what older releases do, until cluster version 12', () => {
  const store = raiseVersion(new Store(), clusterVersions.exactWrites);
  const certificates = [{ serial: '0A', expiresMs: 2, issuedMs: 1 }];
  const dated = { ...setUser(0, 'ann'), subject: { ...someUser('ann'), certificates } };
  expect(apply(store, setTrust, dated, setUser(0, 'ann'))).toEqual([
    'rejected',
    'rejected',
    'done',
  ]);
  const hashed = JSON.stringify({
    version: 1,
    loginKey: 'login key 0',
    subjects: [someUser('ann')],
  });
  for (const { subjects } of [store, restartOf(store)])
    expect(JSON.stringify(toSubjectsMessage(subjects))).toBe(hashed);
});

it('takes over only the revocations in a restore without users', () => {
  const source = { trust, clusterId: 'b' };
  const { revocations } = someTrust;
  expect(inheritTrust(source, false)).toEqual({ revocations });
  expect(inheritTrust(source, true)).toEqual({
    revocations,
    acceptsTokens: true,
    formerClusterIds: ['a', 'b'],
  });
});

it('remembers the last eight clusters that it was recovered from', () => {
  let state = noTrust;
  for (const clusterId of '0123456789')
    state = withTrustChange(noTrust, inheritTrust({ trust: state, clusterId }, true));
  expect(state.formerClusterIds.join('')).toBe('23456789');
});

const covered = { members: [{ id: 'n1', settings: ['backup-dir'] }], dismissed: false };
const stopped = { members: [], dismissed: false };
const dismissed = { members: [], dismissed: true };

it('records the members that save backups from cluster version 14', () => {
  const record = { ...setTrust, trust: { backups: covered } };
  const older = raiseVersion(new Store(), clusterVersions.directories);
  const store = raiseVersion(new Store());
  expect([...apply(older, record), ...apply(store, record)]).toEqual(['rejected', 'done']);
  expect(restartOf(store).subjects.trust.backups).toEqual(covered);
});

it.each([
  [
    'a new cluster note that the data had backups',
    { saved: covered, own: undefined },
    14,
    restoredCoverage,
  ],
  ['a cluster still miss its own backups', { saved: covered, own: stopped }, 14, stopped],
  [
    'no cluster expect backups that were dismissed',
    { saved: dismissed, own: undefined },
    14,
    undefined,
  ],
  ['a cluster keep its own members', { saved: covered, own: covered }, 14, covered],
  ['a cluster keep its dismissal', { saved: covered, own: dismissed }, 14, dismissed],
  ['an older cluster ignore the record', { saved: covered, own: undefined }, 13, undefined],
])('lets %s after a restore', (_, { saved, own }, version, expected) => {
  const backup = { clusterId: 'b', subjects: [], trust: { ...noTrust, backups: saved } };
  const before = { ...noSubjects, trust: { ...noTrust, backups: own } };
  const after = withRestoredAccess(before, accessToRestore(backup, false, version, []));
  expect(after.trust.backups).toEqual(expected);
});

it('keeps the note of a restore through a snapshot', () => {
  const store = raiseVersion(new Store());
  apply(store, { ...setTrust, trust: { backups: restoredCoverage } });
  expect(restartOf(store).subjects.trust.backups).toEqual(restoredCoverage);
});

it('still expects backups after a recovery', () => {
  const source = { trust: { ...noTrust, backups: covered }, clusterId: '' };
  expect(inheritTrust(source, true)).toEqual({ backups: stopped });
});

it('keeps the policy and gossip keys through a snapshot and a recovery, but out of backups', () => {
  const policy = { version: 0, digest: 'd', policy: 'p', model: 'm', author: '' };
  const files = { policy, gossipKeys: { version: 2, fingerprints: ['a', 'b'] } };
  const record = { ...setTrust, trust: files };
  const store = raiseVersion(new Store());
  expect(apply(raiseVersion(new Store(), clusterVersions.directories), record)).toEqual([
    'rejected',
  ]);
  expect(apply(store, record)).toEqual(['done']);
  const { trust: restarted } = restartOf(store).subjects;
  expect(JSON.stringify(toSubjectsMessage(restartOf(store).subjects))).toBe(
    JSON.stringify(toSubjectsMessage(store.subjects)),
  );
  expect(inheritTrust({ trust: restarted, clusterId: '' }, true)).toEqual(files);
  const backup = new SnapshotReader(1);
  for (const chunk of encodeKeys(store.view())) backup.push(chunk);
  expect(backup.finish().subjects.trust).toEqual(noTrust);
});

it('a restore adds the guards that are in effect in the backup, and removes none', () => {
  const [quota, removed] = [
    { ...noRules, name: 'pay/', quotaBytes: 1 },
    { ...noRules, name: '*token*' },
  ];
  const edited = withTrustChange(noTrust, { guards: [quota, removed] });
  expect([...guardsToRestore(edited, noTrust).values()]).toEqual([quota]);
  expect([...guardsToRestore(noTrust, edited).values()]).toEqual([{ ...removed, secret: true }]);
  expect(guardsToRestore(noTrust, noTrust).size).toBe(0);
});
