import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { WorkloadDriver, workloads } from '../../bench/clientv3/workload-driver.ts';
import { measureFleet } from '../../bench/fleet/measure-fleet.ts';
import { startMokv } from '../../bench/systems/mokv-system.ts';
import { type System, stopSystem } from '../../bench/systems/system.ts';
import { buildMs, etcdProgram, hasEtcdPrograms } from './programs.ts';

describe.runIf(hasEtcdPrograms('tests with a fleet'))('a fleet of clientv3', () => {
  beforeAll(async () => void (await etcdProgram('clientv3')), buildMs);

  it('keeps its leases and watches through a leader crash and a rolling restart', async () => {
    expect(
      await measureFleet(
        await startCluster(),
        { clients: 300, ttl: 60, roundRobin: false, atOnce: true, passwords: false, restMs: 0 },
        () => {},
      ),
    ).toEqual({
      broken: [],
      repeated: [],
    });
  });

  it('receives correct responses in every workload of bench:clientv3', async () => {
    const driver = await WorkloadDriver.start(await startCluster());
    onTestFinished(() => driver.kill());
    for (const workload of workloads) {
      const { operationsPerSecond } = await driver.measure(workload, 50);
      expect(operationsPerSecond, workload.title).toBeGreaterThan(0);
    }
  });
});

async function startCluster(): Promise<System> {
  const directory = await mkdtemp(join(tmpdir(), 'mokv-fleet-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  const system = await startMokv({ nodes: 3, security: 'TLS', directory });
  onTestFinished(() => stopSystem(system));
  return system;
}
