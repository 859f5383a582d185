import type { SeedFault, SeedReport, SeenMember } from '../../src/node/gossip/probe-seed.ts';

const seed = { host: '192.0.2.1', port: 8401 };

/** Returns the live mokv node nN at 192.0.2.N. */
export function seenMember(number: number, tags: Record<string, string> = {}): SeenMember {
  return {
    name: `n${number}`,
    status: 'alive',
    address: Uint8Array.of(192, 0, 2, number),
    port: 8401,
    tags: new Map(Object.entries({ rpc_addr: `192.0.2.${number}:8400`, mokv: '1.0.0', ...tags })),
  };
}

export const selfReport: SeedReport = { seed, type: 'self' };

export function poolReport(...alive: SeenMember[]): SeedReport {
  return { seed, type: 'pool', isRemote: true, alive };
}

export function faultReport(fault: SeedFault): SeedReport {
  return { seed, type: 'fault', fault };
}

export function advertisedAt(host: string) {
  const rpc = { host, port: 8400 };
  return { gossip: { host, port: 8401 }, rpc, clients: rpc };
}
