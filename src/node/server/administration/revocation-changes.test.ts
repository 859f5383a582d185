import { describe, expect, it } from 'vitest';
import {
  noSubjects,
  readSubject,
  type Subject,
  type Subjects,
  withRestoredAccess,
} from '../../kv/subjects.ts';
import type { RevokedCertificate } from '../../kv/trust.ts';
import { readTrust } from '../../kv/trust.ts';
import { findRevocation } from '../access/users/revoked-certificates.ts';
import {
  keepCertificateRecords,
  planRevocations,
  revokeDroppedUsers,
} from './revocation-changes.ts';

const hourMs = 3600_000;
const allOf = (user: string, revokedMs: number): RevokedCertificate => ({
  serial: '',
  user,
  revokedMs,
  expiresMs: 0,
});

function restore(
  before: Subjects,
  subjects: Subject[],
  revocations: RevokedCertificate[] = [],
): Subjects {
  const access = { subjects: { subjects, loginKey: '' }, trust: { revocations } };
  const extended = keepCertificateRecords(before, revokeDroppedUsers(before, access, 9 * hourMs));
  return withRestoredAccess(before, extended);
}

it.each([
  ['no backdating', 0, 0],
  ['30 seconds of backdating', 30_000, 0],
  ['five minutes of backdating', 300_000, 0],
  ['an arbitrary end date', 0, 1_234_000],
])('tells a revoked certificate with %s from its replacement', (_, backdateMs, extraMs) => {
  const state = restore(noSubjects, [], [allOf('sam', hourMs)]);
  const isRevoked = (issuedMs: number): boolean =>
    findRevocation(state, 'sam', {
      serialNumber: '0A',
      valid_from: new Date(issuedMs - backdateMs).toUTCString(),
      valid_to: new Date(issuedMs + 24 * hourMs + extraMs).toUTCString(),
    }) !== undefined;
  expect([hourMs - 1000, hourMs + 1].map(isRevoked)).toEqual([true, false]);
});

describe('a restore with users', () => {
  const sam = readSubject({ name: 'sam', createdMs: 2, certificates: [{ serial: '0A' }] });
  const otherSam = readSubject({ name: 'sam', createdMs: 1 });
  const certificate = { serialNumber: '0A', valid_from: new Date(5 * hourMs).toUTCString() };
  const isRevoked = (state: Subjects): boolean =>
    findRevocation(state, 'sam', certificate) !== undefined;

  it('revokes the certificates of dropped users, until a newer backup brings them back', () => {
    const dropped = restore(restore(noSubjects, [sam]), []);
    expect([dropped, restore(dropped, [sam])].map(isRevoked)).toEqual([true, false]);
  });

  it('revokes those of a user who is replaced by a namesake, if that one was removed', () => {
    const before = [restore(noSubjects, [sam], [allOf('sam', hourMs)]), restore(noSubjects, [sam])];
    expect(before.map((state) => isRevoked(restore(state, [otherSam])))).toEqual([true, false]);
  });

  it('does not replace a revocation with an older one', () => {
    const before = restore(noSubjects, [], [allOf('sam', 6 * hourMs)]);
    expect(isRevoked(restore(before, [], [allOf('sam', hourMs)]))).toBe(true);
  });
});

describe('adding a revocation', () => {
  const expired = { serial: '0A', user: 'sam', revokedMs: 1, expiresMs: 2 };
  const plan = (names: number, isInFile = (name: string): boolean => name === 'u0') => {
    const present = [expired, ...Array.from({ length: names }, (_, at) => allOf(`u${at}`, at))];
    const state = {
      subjects: restore(noSubjects, [], present),
      policy: { isInFile, allowsCluster: () => false },
      timeMs: hourMs,
    };
    return planRevocations(state, [allOf('new', hourMs)]);
  };

  it("revokes the user's unused invitations", () => {
    const invitations = [
      { serial: '01', creator: 'sam' },
      { serial: '02', creator: 'sam', usedBy: 'n2' },
      { serial: '03', creator: 'root' },
    ].map((one) => ({ ...one, expiresMs: hourMs }));
    const subjects = { ...noSubjects, trust: readTrust({ invitations }) };
    const policy = { isInFile: () => false, allowsCluster: () => false };
    expect(planRevocations({ subjects, policy, timeMs: 1 }, [allOf('sam', 1)])).toMatchObject({
      trust: { removeInvitations: ['01'] },
      notes: [expect.stringContaining('invitation 01 created by sam')],
    });
  });

  it('prunes expired entries only from a long list', () => {
    expect([plan(10), plan(1000)].map(({ trust }) => trust.removeRevocations)).toEqual([
      [],
      ['0A sam'],
    ]);
  });

  it('to a full list drops the oldest entry of a name that is not in use, and says so', () => {
    expect(plan(20_000)).toMatchObject({
      trust: { removeRevocations: ['0A sam', ' u1'] },
      notes: [expect.stringContaining('(u1)')],
      isOverLimit: false,
    });
    expect(plan(20_000, () => true).isOverLimit).toBe(true);
  });
});

it.each([
  ['nothing is revoked', [], ['0A', '0B', '0C']],
  ['the backup has revoked the earlier ones', [allOf('sam', 3 * hourMs)], ['0A', '0C']],
  ['one is revoked by serial', [{ ...allOf('sam', hourMs), serial: '0C' }], ['0A', '0B']],
])('lists the certificates that work after a restore when %s', (_, revocations, serials) => {
  const issued = ['0A', '0B', '0C'].map((serial, at) => ({ serial, issuedMs: 2 * at * hourMs }));
  const sam = (count: number) => readSubject({ name: 'sam', certificates: issued.slice(0, count) });
  const after = restore(restore(noSubjects, [sam(3)]), [sam(1)], revocations);
  expect(after.byName.get('sam')?.certificates.map(({ serial }) => serial)).toEqual(serials);
});
