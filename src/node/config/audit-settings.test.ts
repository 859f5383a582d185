import { expect, it } from 'vitest';
import { loadConfig } from './load-config.ts';

it.each([
  ['/var/log/mokv.json', '/var/log/mokv.json'],
  ['logs/audit.json', '/work/logs/audit.json'],
  ['./stdout', '/work/stdout'],
  ['stdout', 'stdout'],
  ['-', 'stdout'],
])('audit-file %s is %s', async (written, file) => {
  const flags = { 'audit-file': written, 'audit-writes': 'a/, b/*' };
  const { config } = await loadConfig({
    flags,
    env: {},
    home: '/home/anna',
    cwd: '/work',
    hostname: 'web-1',
  });
  expect(config.audit).toEqual({ file, writes: ['a/', 'b/*'], reads: [] });
});
