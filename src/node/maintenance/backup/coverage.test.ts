import { expect, it } from 'vitest';
import { restoredCoverage, toCoverageMessage } from '../../kv/restored-coverage.ts';
import { dismissCoverage, formatSettingsTag, nextCoverage, parseSettingsTag } from './coverage.ts';

const settings = ['backup-dir', 'backup-command'];
const n1 = { id: 'n1', settings };
const n2 = { id: 'n2', settings: [] };
const covered = { members: [n1], dismissed: false };
const stopped = { members: [], dismissed: false };
const dismissed = { members: [], dismissed: true };

it.each([
  ['no member ever had backup-dir', undefined, [n2], undefined],
  ['the first member gets backup-dir', undefined, [n1, n2], covered],
  ['that member is down', covered, [{ id: 'n1', settings: undefined }, n2], covered],
  ['that member is removed', covered, [n2], stopped],
  ['that member starts without backup-dir', covered, [{ id: 'n1', settings: [] }, n2], stopped],
  ['another member is down', stopped, [{ id: 'n2', settings: undefined }], stopped],
  ['nothing changes after a dismissal', dismissed, [n2], dismissed],
  ['backups resume after a dismissal', dismissed, [n1, n2], covered],
  ['nothing changes after a restore', restoredCoverage, [n2], restoredCoverage],
  ['backups start after a restore', restoredCoverage, [n1, n2], covered],
])('records the coverage when %s', (_, recorded, members, expected) => {
  expect(nextCoverage(recorded, members)).toEqual(expected);
});

it('dismisses only backups that have stopped', () => {
  expect(dismissCoverage(stopped)).toEqual(dismissed);
  expect(dismissCoverage(restoredCoverage)).toEqual(dismissed);
  expect(dismissCoverage(undefined)).toBeUndefined();
  expect(() => dismissCoverage(covered)).toThrow('backup-dir is still set on n1');
});

it('reports a restore without its placeholder member', () => {
  expect(toCoverageMessage(restoredCoverage)).toEqual({ dismissed: true, restored: true });
  for (const other of [covered, stopped, dismissed]) expect(toCoverageMessage(other)).toBe(other);
});

it('advertises the names of the settings, and nothing without them', () => {
  expect(parseSettingsTag(formatSettingsTag((name) => settings.includes(name)) ?? '')).toEqual(
    settings,
  );
  expect(formatSettingsTag(() => false)).toBeUndefined();
});
