import { afterEach, expect, it, vi } from 'vitest';
import { canRun, hasProgram } from './prerequisites.ts';

afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

it('fails on a missing program and explains how to skip its tests', () => {
  vi.stubEnv('MOKV_TEST_WITHOUT', 'no-such');
  expect(() => hasProgram('no-such-tool', 'some tests')).toThrow(
    /^cannot run some tests: no-such-tool is not installed.*\nhint: .*no-such-tool to MOKV_TEST_WITHOUT/,
  );
});

it('skips tests whose missing prerequisite is optional, and prints the cause', () => {
  vi.stubEnv('MOKV_TEST_WITHOUT', 'go, namespaces');
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  expect(canRun('namespaces', 'some tests', ['sh', '-c', 'echo denied >&2; exit 1'])).toBe(false);
  expect(write.mock.calls).toEqual([['skipping some tests: sh failed: denied\n']]);
});

it('runs tests whose optional program is installed', () => {
  vi.stubEnv('MOKV_TEST_WITHOUT', 'true');
  expect(hasProgram('true', 'some tests')).toBe(true);
});
