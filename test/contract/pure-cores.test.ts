import { globSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';

// The linter bans impure imports, clocks and timers in the cores, but has no rule for async code or randomness.
it.each([
  'node/raft/**/*',
  'node/kv/**/*',
  'node/gossip/core/**/*',
  'node/server/http2/**/*',
  'node/server/store/gate/*',
  'node/membership/planner',
  'client/scheduler/core/*',
  'client/locks/lease-state',
  'client/connection/rollback-detector',
])('src/%s uses no async code or Math.random', (core) => {
  const sources = globSync(`src/${core}.ts`).filter(
    (file) => !/(\.test|http2-socket)\.ts$/.test(file),
  );
  const impure = sources.filter((file) =>
    /\b(async|await|Math\.random)\b/.test(readFileSync(file, 'utf8')),
  );
  expect({ hasSources: sources.length > 0, impure }).toEqual({ hasSources: true, impure: [] });
});
