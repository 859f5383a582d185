import { invariant } from '../../../../shared/invariant.ts';

export const limits = {
  /** Nodes send nacks from this protocol version on. */
  nackProtocol: 4,
  /** Nodes answer pings on TCP from this protocol version on. */
  tcpPingProtocol: 3,
  /** Nodes pass relayed messages on from this protocol version on. */
  relayProtocol: 5,
} as const;

/** The protocol versions in the six bytes of Vsn (serf-wire §3). */
export interface Versions {
  readonly protocolMin: number;
  readonly protocolMax: number;
  readonly protocol: number;
  readonly delegateMin: number;
  readonly delegateMax: number;
  readonly delegate: number;
}

/** The Vsn of this node and of every agent since Serf 0.9. */
export const ownVsn = Uint8Array.of(1, 5, 2, 2, 5, 5);

/**
 * The versions of a node, or undefined when no correct node announces them. A single node with zeros here makes every
 * Go node refuse whole push/pulls (serf-wire §7.2), so that such a node is not accepted.
 */
export function versionsOf(vsn: Uint8Array): Versions | undefined {
  if (vsn.length !== 6) return undefined;
  const [protocolMin, protocolMax, protocol, delegateMin, delegateMax, delegate] = [...vsn];
  invariant(protocolMin !== undefined && protocolMax !== undefined, 'six bytes');
  invariant(protocol !== undefined && delegate !== undefined, 'six bytes');
  invariant(delegateMin !== undefined && delegateMax !== undefined, 'six bytes');
  if (protocolMin === 0 || protocolMax === 0 || protocolMin > protocolMax) return undefined;
  if (delegateMin > delegateMax) return undefined;
  return { protocolMin, protocolMax, protocol, delegateMin, delegateMax, delegate };
}

/** The greatest protocol version of a node whose Vsn was checked when the node was added. */
export function protocolMaxOf(vsn: Uint8Array): number {
  return vsn[1] ?? 0;
}

export interface NodeVersions {
  readonly name: string;
  readonly isAlive: boolean;
  readonly versions: Versions;
}

/** The first remote node whose versions are not understood by every node that is alive on both sides (serf-wire §4). */
export function firstIncompatible(
  remote: readonly NodeVersions[],
  local: readonly NodeVersions[],
): string | undefined {
  const range = { protocolMin: 0, protocolMax: 255, delegateMin: 0, delegateMax: 255 };
  for (const { isAlive, versions } of [...remote, ...local]) {
    if (!isAlive) continue;
    range.protocolMin = Math.max(range.protocolMin, versions.protocolMin);
    range.protocolMax = Math.min(range.protocolMax, versions.protocolMax);
    range.delegateMin = Math.max(range.delegateMin, versions.delegateMin);
    range.delegateMax = Math.min(range.delegateMax, versions.delegateMax);
  }
  return remote.find(({ versions: { protocol, delegate } }) => {
    const protocolFits = protocol >= range.protocolMin && protocol <= range.protocolMax;
    return !(protocolFits && delegate >= range.delegateMin && delegate <= range.delegateMax);
  })?.name;
}
