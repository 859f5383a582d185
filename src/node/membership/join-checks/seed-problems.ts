import {
  defaultGossipPort,
  formatHostPort,
  type HostPort,
  isLoopback,
} from '../../../shared/net/host-port.ts';
import type { SeedFault, SeedReport } from '../../gossip/probe-seed.ts';

/** Why a node cannot join, and the fix. */
export interface JoinProblem {
  readonly reason: string;
  readonly hint: string;
}

/** Faults that may only mean that the seed has not been started yet. */
const absenceFaults: readonly SeedFault[] = ['unresolved', 'refused', 'unreachable'];

export function isAbsence(fault: SeedFault): boolean {
  return absenceFaults.includes(fault);
}

/** Explains the first seed that is certainly wrong, or else the first that is absent. */
export function findSeedProblem(reports: readonly SeedReport[]): JoinProblem | undefined {
  const failed = reports.filter((report) => report.type === 'fault');
  const worst = failed.find(({ fault }) => !isAbsence(fault)) ?? failed[0];
  return worst && explainFault(worst.fault, worst.seed);
}

function explainFault(fault: SeedFault, seed: HostPort): JoinProblem {
  const { host, port } = seed;
  const address = formatHostPort(seed);
  const portHint = `set start-join-addrs to the member's gossip address (its bind-addr), by default ${formatHostPort({ host, port: defaultGossipPort })}`;
  const modeHint = 'use the same --insecure and --insecure-gossip settings on every node';
  switch (fault) {
    case 'unresolved':
      return {
        reason: `cannot resolve the host name in ${address}`,
        hint: 'correct the name in start-join-addrs or in DNS, or use an IP address',
      };
    case 'refused':
      return { reason: `connection to ${address} refused`, hint: refusedHint(seed) };
    case 'unreachable':
      return {
        reason: `no response from ${address} over TCP`,
        hint: `check that the address is correct and the machine is up, and allow TCP and UDP from this node to port ${port} on ${host}`,
      };
    case 'rpcPort':
      return { reason: `${address} is an RPC port, not a gossip port`, hint: portHint };
    case 'http':
      return {
        reason: `${address} is a metrics or other HTTP port, not a gossip port`,
        hint: portHint,
      };
    case 'otherProtocol':
      return { reason: `${address} is not a gossip port`, hint: portHint };
    case 'otherKey':
      return {
        reason: `the node at ${address} has a different gossip key`,
        hint: "copy gossip.key from a member, use certificates from the cluster's CA and restart this node, or join with an invitation from 'mokv invite'",
      };
    case 'encrypted':
      return {
        reason: `the node at ${address} encrypts gossip, but this node does not`,
        hint: modeHint,
      };
    case 'unencrypted':
      return {
        reason: `this node encrypts gossip, but the node at ${address} does not`,
        hint: modeHint,
      };
  }
}

function refusedHint({ host, port }: HostPort): string {
  const check = `check that the member is running and that ${port} is its gossip port (default: ${defaultGossipPort})`;
  if (isLoopback(host)) return `${check}; ${host} only reaches nodes on this machine`;
  return `${check}, open in its firewall; a node listens only on loopback unless it is started with --bind-addr 0.0.0.0:${defaultGossipPort}`;
}
