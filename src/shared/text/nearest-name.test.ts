import { describe, expect, it } from 'vitest';
import { isOtherSpelling, isTypo } from './nearest-name.ts';

const isNear = (written: string, name: string): boolean =>
  isOtherSpelling(written, name) || isTypo(written, name);

describe('misspelled names', () => {
  it.each([
    ['ttl', 'ttlMs'],
    ['ttl_ms', 'ttlMs'],
    ['ttlSeconds', 'ttlMs'],
    ['lease', 'leaseId'],
    ['dry-run', 'dryRun'],
    ['servername', 'serverName'],
    ['prefx', 'prefix'],
    ['strat', 'start'],
    ['edn', 'end'],
    ['ends', 'end'],
    ['conditions', 'condition'],
    ['consistancey', 'consistency'],
  ])('%s is a misspelling of %s', (written, name) => {
    expect(isNear(written, name)).toBe(true);
  });

  it.each([
    ['port', 'cert'],
    ['host', 'home'],
    ['ttl', 'tls'],
    ['db', 'ca'],
    ['env', 'end'],
    ['state', 'start'],
    ['batch', 'match'],
    ['version', 'revision'],
    ['cluster', 'clusterId'],
    ['request', 'requestId'],
  ])('%s is not a misspelling of %s', (written, name) => {
    expect(isNear(written, name)).toBe(false);
  });
});
