import { MokvError } from '../../../shared/errors.ts';
import {
  bool,
  decode,
  encode,
  int,
  list,
  omitEmpty,
  struct,
  text,
} from '../../../shared/msgpack/codec.ts';

const limits = { serversMax: 1024 } as const;

/** A node's permanent name, equivalent to hashicorp/raft's ServerID. */
export type ServerId = string;

/** A non-voter receives the log, but does not count for elections or commits. */
export type Suffrage = 'voter' | 'nonvoter';

export interface Server {
  readonly id: ServerId;
  /**
   * The RPC host:port. All nodes must spell it identically, because peers compare addresses as strings (raft-wire
   * §8.5).
   */
  readonly address: string;
  readonly suffrage: Suffrage;
  /** The ID of the server's data directory, once the leader has recorded it (directory.ts). */
  readonly directoryId?: string;
  /**
   * Set on a non-voter that is meant to vote, and that the leader promotes once it has caught up. It does not affect
   * quorums, so Go mökv may drop it.
   */
  readonly isStaging?: true;
}

/**
 * The members of the cluster. A configuration takes effect as soon as it is appended (Raft paper
 * §6).
 */
export interface Configuration {
  readonly servers: readonly Server[];
}

export function serverOf(configuration: Configuration, id: ServerId): Server | undefined {
  return configuration.servers.find((server) => server.id === id);
}

export function isVoter(configuration: Configuration, id: ServerId): boolean {
  return serverOf(configuration, id)?.suffrage === 'voter';
}

export function votersOf(configuration: Configuration): readonly Server[] {
  return configuration.servers.filter((server) => server.suffrage === 'voter');
}

export function isOnlyVoter(configuration: Configuration, id: ServerId): boolean {
  return isVoter(configuration, id) && votersOf(configuration).length === 1;
}

/**
 * Returns why a configuration is invalid, or undefined when it is valid (raft-wire §4). A Go peer
 * that appends an invalid one crashes.
 */
export function findConfigurationError(configuration: Configuration): string | undefined {
  const { servers } = configuration;
  if (servers.some((server) => server.id === '')) return 'a server has no ID';
  const withoutAddress = servers.find((server) => server.address === '');
  if (withoutAddress !== undefined) return `server ${withoutAddress.id} has no address`;
  const ids = new Set(servers.map((server) => server.id));
  if (ids.size < servers.length) return 'duplicate server ID';
  const addresses = new Set(servers.map((server) => server.address));
  if (addresses.size < servers.length) return 'duplicate server address';
  return votersOf(configuration).length === 0 ? 'no voter would remain' : undefined;
}

/** Encodes a configuration entry. Without mokv's two fields, the bytes match hashicorp/raft's (raft-wire §4). */
export function encodeConfiguration(configuration: Configuration): Uint8Array {
  return encode(wireConfiguration, {
    Servers: configuration.servers.map((server) => ({
      Address: server.address,
      ID: server.id,
      Suffrage: server.suffrage === 'voter' ? suffrages.voter : suffrages.nonvoter,
      DirectoryID: server.directoryId ?? '',
      Returning: server.isStaging ?? false,
    })),
  });
}

/** Throws CORRUPT if the bytes cannot be decoded or the configuration is invalid. */
export function decodeConfiguration(bytes: Uint8Array): Configuration {
  const configuration = {
    servers: (decode(wireConfiguration, bytes).Servers ?? []).map(serverFrom),
  };
  const fault = findConfigurationError(configuration);
  if (fault !== undefined) throw new MokvError('CORRUPT', `malformed configuration: ${fault}`);
  return configuration;
}

function serverFrom(server: (typeof wireServer)['zero']): Server {
  const { Address, ID, Suffrage, DirectoryID, Returning } = server;
  if (Suffrage < suffrages.voter || Suffrage > suffrages.staging) {
    throw new MokvError('CORRUPT', `malformed configuration: unknown suffrage ${Suffrage}`);
  }
  // hashicorp/raft treats a staging server as a non-voter.
  return {
    id: ID,
    address: Address,
    suffrage: Suffrage === suffrages.voter ? 'voter' : 'nonvoter',
    ...(DirectoryID === '' ? {} : { directoryId: DirectoryID }),
    ...(Returning ? { isStaging: true } : {}),
  };
}

const suffrages = { voter: 0, nonvoter: 1, staging: 2 } as const;
const wireServer = struct({
  Address: text,
  ID: text,
  Suffrage: int,
  DirectoryID: omitEmpty(text),
  Returning: omitEmpty(bool),
});
const wireConfiguration = struct({ Servers: list(wireServer, limits.serversMax) });
