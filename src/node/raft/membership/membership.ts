import { invariant } from '../../../shared/invariant.ts';
import { type Entry, entryTypes } from '../entry.ts';
import type { RaftRejection } from '../output.ts';
import {
  type Configuration,
  decodeConfiguration,
  findConfigurationError,
  isVoter,
  type Server,
  type ServerId,
  serverOf,
} from './configuration.ts';

/** A configuration and the index of its log entry. */
export interface IndexedConfiguration {
  readonly configuration: Configuration;
  readonly configurationIndex: number;
}

/** The configuration of a node that has not joined a cluster yet. */
export const noConfiguration: IndexedConfiguration = {
  configuration: { servers: [] },
  configurationIndex: 0,
};

/**
 * Tracks the configurations in the log. The latest takes effect as soon as its entry is appended, committed or not. If
 * that entry is truncated, the previous configuration takes effect again (Raft paper §6).
 */
export class Membership {
  /** In log order. The first configuration comes from a snapshot, or is empty. */
  #history: IndexedConfiguration[];

  /** Copies only the configuration fields, since the argument may be a snapshot's full metadata. */
  constructor({ configuration, configurationIndex }: IndexedConfiguration) {
    this.#history = [{ configuration, configurationIndex }];
  }

  get latest(): IndexedConfiguration {
    const latest = this.#history.at(-1);
    invariant(latest !== undefined, 'the configuration history must not be empty');
    return latest;
  }

  get configuration(): Configuration {
    return this.latest.configuration;
  }

  /** The previous configuration, which takes effect again if the latest is truncated. */
  get previous(): Configuration {
    return (this.#history.at(-2) ?? this.latest).configuration;
  }

  /** Returns the configuration in effect at this index. */
  at(index: number): IndexedConfiguration {
    const found = this.#history.findLast((known) => known.configurationIndex <= index);
    invariant(found !== undefined, `the configuration at index ${index} is no longer known`);
    return found;
  }

  /**
   * Returns the index from which this server has continuously been a voter, up to `index`. Returns undefined if it is
   * not a voter at `index`, or was already a voter before the log begins.
   */
  voterSince(id: ServerId, index: number): number | undefined {
    const known = this.#history.filter(({ configurationIndex }) => configurationIndex <= index);
    const other = known.findLastIndex(({ configuration }) => !isVoter(configuration, id));
    return other < 0 ? undefined : known[other + 1]?.configurationIndex;
  }

  /** Returns the index of the newest known configuration that matches, or 0. */
  lastIndexWhere(matches: (configuration: Configuration) => boolean): number {
    return this.#history.findLast((known) => matches(known.configuration))?.configurationIndex ?? 0;
  }

  /** Records any configurations among the newly appended entries. */
  append(entries: readonly Entry[]): void {
    for (const entry of entries) {
      if (entry.type !== entryTypes.configuration) continue;
      const configuration = decodeConfiguration(entry.data);
      invariant(
        entry.index > this.latest.configurationIndex,
        'configurations must be appended in log order',
      );
      this.#history.push({ configuration, configurationIndex: entry.index });
    }
  }

  truncateFrom(index: number): void {
    this.#history = this.#history.filter((known) => known.configurationIndex < index);
    invariant(this.#history.length > 0, "truncation must not remove the snapshot's configuration");
  }

  resetTo({ configuration, configurationIndex }: IndexedConfiguration): void {
    invariant(
      findConfigurationError(configuration) === undefined,
      'a snapshot must have a valid configuration',
    );
    this.#history = [{ configuration, configurationIndex }];
  }

  /** Forgets configurations that were replaced at or before this index. */
  compactThrough(index: number): void {
    const first = this.#history.findLastIndex((known) => known.configurationIndex <= index);
    this.#history.splice(0, Math.max(first, 0));
  }
}

/**
 * Returns the configuration after a change, as hashicorp/raft computes it (raft-wire §7), or why
 * the change is invalid. Any two successive quorums overlap because only one server changes at a
 * time (Raft thesis §4.1).
 */
export function configurationAfter(
  current: Configuration,
  change: ConfigurationChange,
): ConfigurationResult {
  // Only the leader knows the directory (directory.ts), which does not affect who votes.
  if (change.type === 'recordDirectory') return { type: 'changed', configuration: current };
  if (change.type === 'moveServers')
    return validateChange(withAddresses(current, change.addresses));
  const server = serverOf(current, change.id);
  if (server === undefined && (change.type === 'demoteVoter' || change.type === 'removeServer')) {
    return invalidChange(`${change.id} is not in the configuration`);
  }
  const changed = serverAfter(server, change);
  if (server !== undefined && changed !== undefined && equal(server, changed)) {
    return invalidChange(`${change.id} is already a ${server.suffrage} at ${server.address}`);
  }
  return validateChange({ servers: replaceServer(current.servers, change.id, changed) });
}

function validateChange(configuration: Configuration): ConfigurationResult {
  const fault = findConfigurationError(configuration);
  return fault === undefined ? { type: 'changed', configuration } : invalidChange(fault);
}

/** Changes several addresses atomically, because two servers may have swapped addresses. */
function withAddresses(
  { servers }: Configuration,
  addresses: ReadonlyMap<string, string>,
): Configuration {
  return {
    servers: servers.map((server) => ({
      ...server,
      address: addresses.get(server.id) ?? server.address,
    })),
  };
}

function serverAfter(server: Server | undefined, change: ServerChange): Server | undefined {
  const { id } = change;
  const { isStaging: _, ...kept } = server ?? {};
  const staging = 'isStaging' in change && change.isStaging ? { isStaging: true as const } : {};
  switch (change.type) {
    case 'addVoter':
      return { ...kept, id, address: change.address, suffrage: 'voter' };
    case 'addNonvoter':
      // An existing voter stays a voter; only demoteVoter demotes it.
      return server?.suffrage === 'voter'
        ? { ...server, address: change.address }
        : { ...server, ...staging, id, address: change.address, suffrage: 'nonvoter' };
    case 'demoteVoter':
      return server && { ...kept, ...staging, id, address: server.address, suffrage: 'nonvoter' };
    case 'removeServer':
      return undefined;
  }
}

function replaceServer(
  servers: readonly Server[],
  id: string,
  changed: Server | undefined,
): readonly Server[] {
  if (changed === undefined) return servers.filter((server) => server.id !== id);
  const known = servers.some((server) => server.id === id);
  return known
    ? servers.map((server) => (server.id === id ? changed : server))
    : [...servers, changed];
}

function equal(one: Server, other: Server): boolean {
  return (
    one.address === other.address &&
    one.suffrage === other.suffrage &&
    one.isStaging === other.isStaging
  );
}

export function invalidChange(reason: string): RaftRejection {
  return { type: 'invalidChange', reason };
}

export type ConfigurationResult =
  { readonly type: 'changed'; readonly configuration: Configuration } | RaftRejection;

/**
 * Membership changes one server at a time, so that the old and new quorums overlap. Addresses do not affect quorums, so
 * any number of them can change together.
 */
export type ConfigurationChange =
  | ServerChange
  | { readonly type: 'recordDirectory'; readonly id: ServerId }
  | { readonly type: 'moveServers'; readonly addresses: ReadonlyMap<ServerId, string> };
export type ServerChange =
  | {
      readonly type: 'addNonvoter';
      readonly id: ServerId;
      readonly address: string;
      readonly isStaging?: boolean;
    }
  /** Adds a voter, promotes a non-voter, or changes the address of a voter. */
  | { readonly type: 'addVoter'; readonly id: ServerId; readonly address: string }
  /** Also changes whether a non-voter is staging. */
  | { readonly type: 'demoteVoter'; readonly id: ServerId; readonly isStaging?: boolean }
  | {
      readonly type: 'removeServer';
      readonly id: ServerId;
      /** Set if an operator removed the server, which then may not rejoin automatically. */
      readonly isExpulsion?: boolean;
    };
