export const limits = {
  /** Minimum protocol version that supports nacks. */
  nackProtocol: 4,
  /** Minimum protocol version that supports TCP pings. */
  tcpPingProtocol: 3,
  /** Minimum protocol version that supports relayed messages. */
  relayProtocol: 5,
} as const;

/** The protocol versions encoded in memberlist's six-byte `Vsn` field (serf-wire §3). */
export interface Versions {
  readonly protocolMin: number;
  readonly protocolMax: number;
  readonly protocol: number;
  readonly delegateMin: number;
  readonly delegateMax: number;
  readonly delegate: number;
}

/** The protocol versions (memberlist's `Vsn` field) advertised by this node, and by every Serf agent since 0.9. */
export const ownVsn = Uint8Array.of(1, 5, 2, 2, 5, 5);

/**
 * Parses a node's protocol versions (`Vsn`), returning undefined if they are invalid. Nodes with invalid versions must
 * not be accepted: a single node with zeroed versions makes Go peers reject every push/pull that lists it (serf-wire
 * §7.2).
 */
export function parseVersions(vsn: Uint8Array): Versions | undefined {
  if (vsn.length !== 6) return undefined;
  const [protocolMin = 0, protocolMax = 0, protocol = 0] = vsn;
  const [delegateMin = 0, delegateMax = 0, delegate = 0] = vsn.subarray(3);
  if (protocolMin === 0 || protocolMax === 0 || protocolMin > protocolMax) return undefined;
  if (delegateMin > delegateMax) return undefined;
  return { protocolMin, protocolMax, protocol, delegateMin, delegateMax, delegate };
}

/** Returns a node's maximum protocol version. The Vsn was validated when the node was added. */
export function protocolMaxOf(vsn: Uint8Array): number {
  return vsn[1] ?? 0;
}

export interface NodeVersions {
  readonly name: string;
  readonly isAlive: boolean;
  readonly versions: Versions;
}

/** Returns the first remote node whose versions are unsupported by some live node, local or remote (serf-wire §4). */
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
