import { expect, it } from 'vitest';
import { isLeakAvoidable, versionWithoutTlsLeak } from './peer-certificates.ts';

it.each([
  ['v20.19.0', true, undefined],
  ['v22.24.0', true, undefined],
  ['v24.20.0', true, undefined],
  ['v24.21.0', false, '24.24'],
  ['v24.24.0', false, undefined],
  ['v25.9.0', true, undefined],
  ['v26.7.0', true, undefined],
  ['v26.8.2', false, '26.9'],
  ['v26.10.0', false, undefined],
  ['v27.0.0', false, undefined],
])('knows how Node %s leaks', (version, isAvoidable, fixed) => {
  expect([isLeakAvoidable(version), versionWithoutTlsLeak(version)]).toEqual([isAvoidable, fixed]);
});

it('runs the tests, and builds the packages, on a Node version without the leak', () => {
  expect(isLeakAvoidable(process.version)).toBe(false);
  expect(versionWithoutTlsLeak(process.version)).toBeUndefined();
});
