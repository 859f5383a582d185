import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { SteadyClock } from './steady-clock.ts';

let uptime: number;

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['Date', 'performance'] });
  uptime = 100;
  vi.spyOn(os, 'uptime').mockImplementation(() => uptime);
  syncBuiltinESMExports();
});

afterEach(() => {
  vi.restoreAllMocks();
  vi.useRealTimers();
  syncBuiltinESMExports();
});

it.each([
  { platform: 'linux', what: 'a suspend', suspendedMs: 60_000, countedMs: 60_000 },
  { platform: 'linux', what: 'a step', suspendedMs: 0, countedMs: 0 },
  { platform: 'darwin', what: 'a step that moves the uptime', suspendedMs: 60_000, countedMs: 0 },
] as const)(
  'counts $countedMs ms for $what on $platform',
  ({ platform, suspendedMs, countedMs }) => {
    vi.spyOn(process, 'platform', 'get').mockReturnValue(platform);
    const clock = new SteadyClock();
    const before = clock.now();
    vi.setSystemTime(Date.now() + 60_000);
    uptime += suspendedMs / 1000;
    expect(clock.now().steadyMs - before.steadyMs).toBe(countedMs);
  },
);
