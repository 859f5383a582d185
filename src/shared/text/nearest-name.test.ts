import { describe, expect, it } from 'vitest';
import { isOtherSpelling, isSlip } from './nearest-name.ts';

const isNear = (written: string, name: string): boolean =>
  isOtherSpelling(written, name) || isSlip(written, name);

describe('a name that is written', () => {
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
  ])('%s is meant as %s', (written, name) => {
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
  ])('%s is another thing than %s', (written, name) => {
    expect(isNear(written, name)).toBe(false);
  });
});
