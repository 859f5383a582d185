import { isIP } from 'node:net';
import { MokvError, messageOf } from '../../../shared/errors.ts';
import { errnoCodeOf } from '../../../shared/files/file-error.ts';
import { formatHostPort, isLoopback, parseHostPort } from '../../../shared/net/host-port.ts';
import { sh } from '../../../shared/text/hint.ts';
import { suggestBindAddress } from '../../config/advertised-addresses.ts';
import type { NodeConfig } from '../../config/node-config.ts';
import { isLocalAddress, type SeedReport, type SeenMember } from '../../gossip/probe-seed.ts';
import { gossipTags } from '../../gossip/tags.ts';
import { formatEndpoint } from '../../gossip/transport/ip-address.ts';
import type { Peer } from '../../replica/transport/dial-peer.ts';
import { hasClusterData } from '../member-tags.ts';
import { findSeedProblem, type JoinProblem } from './seed-problems.ts';

export interface JoinFacts {
  readonly config: Pick<NodeConfig, 'nodeName' | 'bindAddress' | 'rpcAddress' | 'advertised'>;
  readonly reports: readonly SeedReport[];
  /** This node's own view of the gossip pool. */
  readonly members: readonly SeenMember[];
  /** Rejects unless the peer accepts a Raft connection from this node. */
  probePeer(peer: Peer): Promise<unknown>;
}

/** Explains why no leader has contacted an empty node, by checking each step of a join in order. */
export async function diagnoseJoin(facts: JoinFacts): Promise<JoinProblem> {
  const { config, reports } = facts;
  const pools = reports.filter((report) => report.type === 'pool');
  const seen = [...pools.flatMap(({ alive }) => alive), ...facts.members].filter(
    ({ status }) => status === 'alive',
  );
  const all = seen.filter(({ name }) => name !== config.nodeName);
  // Once there is a cluster, the faults of other joining nodes are irrelevant.
  const others = all.some(hasClusterData) ? all.filter(hasClusterData) : all;
  const isRemote = pools.some((pool) => pool.isRemote);
  const found = (isRemote ? findLoopback(config, others) : undefined) ?? findNamesake(config, seen);
  if (found !== undefined) return found;
  if (others.length === 0) return findSeedProblem(reports) ?? noSeedsProblem(facts);
  const peers = new Map(others.map(({ name, tags }) => [name, tags.get(gossipTags.rpcAddress)]));
  const problems = await Promise.all(
    [...peers].flatMap(([id, address]) =>
      address ? diagnosePeer({ id, address }, facts.probePeer) : [],
    ),
  );
  const peerProblem = problems.find(Boolean);
  if (peerProblem !== undefined) return peerProblem;
  if (others.some(hasClusterData)) return notContactedProblem(facts);
  return (
    findSeedProblem(reports) ?? {
      reason: 'no node in the gossip pool belongs to a cluster',
      hint: 'to create a cluster, pass the same --founders list to each founding member and start all of them',
    }
  );
}

/** Explains why this node cannot open a Raft connection to the peer. Undefined if it can. */
export async function diagnosePeer(
  peer: Peer,
  probePeer: JoinFacts['probePeer'],
): Promise<JoinProblem | undefined> {
  try {
    await probePeer(peer);
    return undefined;
  } catch (error) {
    return {
      reason: `cannot connect to the RPC port of ${peer.id} at ${peer.address}: ${messageOf(error)}`,
      hint: peerHint(error, peer),
    };
  }
}

function peerHint(error: unknown, { id, address }: Peer): string {
  if (error instanceof MokvError && error.code === 'UNAUTHENTICATED')
    return "every node needs valid certificates from the same CA: issue them with 'mokv cert node NAME' on the machine with the cluster's CA key, or join with an invitation from 'mokv invite'";
  const reason = error instanceof MokvError ? error.metadata.reason : undefined;
  const code = errnoCodeOf(error) ?? '';
  if (reason === 'unresolved' || /^(ENOTFOUND|EAI_)/.test(code))
    return `check the DNS record for ${address}, and this machine's name servers`;
  if (reason === 'handshake' || /^(ERR_SSL_|ERR_TLS_|ECONNRESET|EPROTO)/.test(code))
    return `either all nodes or none must use --insecure, and ${id} must accept this node's certificate; see the log on ${id}`;
  return `allow TCP from this node to ${address}, and check that ${id} advertises the right address (advertise-addr)`;
}

/** Finds a loopback address in a pool that spans machines. */
function findLoopback(
  { bindAddress, advertised }: JoinFacts['config'],
  others: readonly SeenMember[],
): JoinProblem | undefined {
  if (isLoopback(bindAddress.host)) {
    return {
      reason: `this node listens only on loopback (${formatHostPort(bindAddress)}), but the cluster is on another machine`,
      hint: `restart this node with --bind-addr ${suggestBindAddress(bindAddress.port)}`,
    };
  }
  const addresses = [
    ...[advertised.gossip, advertised.rpc].map((at) => ({ name: 'this node', at })),
    ...others.map(({ name, tags }) => ({
      name,
      at: parseHostPort(tags.get(gossipTags.rpcAddress) ?? ''),
    })),
  ];
  const { name, at } = addresses.find((one) => one.at && isLoopback(one.at.host)) ?? {};
  return (
    at && {
      reason: `${name} advertises the loopback address ${formatHostPort(at)}, which other machines cannot reach`,
      hint: `remove or correct advertise-addr and advertise-rpc-addr on ${name}`,
    }
  );
}

function findNamesake(
  { nodeName, advertised }: JoinFacts['config'],
  seen: readonly SeenMember[],
): JoinProblem | undefined {
  const own = formatHostPort(advertised.rpc);
  const other = seen.find(
    ({ name, tags }) => name === nodeName && tags.get(gossipTags.rpcAddress) !== own,
  );
  return (
    other && {
      reason: `the node at ${formatEndpoint(other)} is also named ${nodeName}`,
      hint: 'give this node its own --node-name, with an empty data-dir and certificates for that name',
    }
  );
}

function noSeedsProblem({ config, reports }: JoinFacts): JoinProblem {
  const { gossip } = config.advertised;
  if (reports.length > 0 && isForeignAddress(gossip.host)) {
    return {
      reason: `start-join-addrs lists only this node, which advertises ${formatHostPort(gossip)} although that is not this machine's address`,
      hint: "set advertise-addr to this node's own address, and start-join-addrs to a member's",
    };
  }
  return {
    reason: `start-join-addrs ${reports.length > 0 ? 'lists only this node' : 'is empty'}`,
    hint: "set start-join-addrs to an existing member's bind-addr; for a new cluster, omit it or set founders",
  };
}

/** This node can reach the cluster, so the fault is in the other direction or in the cluster itself. */
function notContactedProblem({ config, members }: JoinFacts): JoinProblem {
  const { nodeName, advertised, rpcAddress } = config;
  const { host, port } = advertised.rpc;
  const address = formatHostPort(advertised.rpc);
  const reason = `found a cluster through gossip, but no leader has contacted this node at ${address}`;
  const isForeignHost = isForeignAddress(host);
  if (isForeignHost || port !== rpcAddress.port) {
    return {
      reason: `${reason}, which is not ${isForeignHost ? "this machine's address" : 'its rpc-port'}`,
      hint: `correct advertise-addr or advertise-rpc-addr, or forward ${address} to this node`,
    };
  }
  // A probe reads the key file each time, whereas gossip loads it only at startup.
  if (members.every(({ name }) => name === nodeName)) {
    return {
      reason: 'found a cluster, but this node has not joined its gossip pool',
      hint: "if you replaced gossip.key, restart this node; otherwise, see this node's log",
    };
  }
  return {
    reason,
    hint:
      `allow TCP from the members to ${address}; if it is open, check for a quorum with 'mokv doctor' on a member, ` +
      `and if ${nodeName} was removed, run: ${sh`mokv member add ${nodeName} ${address}`}`,
  };
}

function isForeignAddress(host: string): boolean {
  return isIP(host) !== 0 && !isLocalAddress(host);
}
