import { setImmediate } from 'node:timers/promises';
import { serialQueue } from '../../shared/async/serial-queue.ts';
import { within } from '../../shared/async/within.ts';
import { MokvError } from '../../shared/errors.ts';
import type { HostPort } from '../../shared/net/host-port.ts';
import { Interval } from '../runtime/interval.ts';
import type { Logger } from '../runtime/logger.ts';
import { advertisedEndpoint, resolveEndpoints, toEndpoint } from './addresses.ts';
import { encodeMessage, isAck } from './core/codec/memberlist-codec.ts';
import { Gossip } from './core/gossip.ts';
import type { Endpoint, UserEvent } from './core/messages.ts';
import type {
  Exchange,
  GossipEvent,
  GossipOutput,
  GossipStatus,
  KeyOperation,
  KeyQuery,
  Member,
} from './core/output.ts';
import type { QueryRequest } from './core/serf/queries.ts';
import { lanProfile } from './core/settings.ts';
import { GossipLog } from './gossip-log.ts';
import { readKeyFile } from './key-file.ts';
import {
  type KeyResponses,
  SentKeyQueries,
  type StoredKeyring,
  serveKeyQuery,
  storeKeys,
} from './key-queries.ts';
import { followSeed } from './seeds.ts';
import { type OpenedSnapshot, openSerfSnapshot } from './serf-snapshot.ts';
import type { Contact } from './transport/contact.ts';
import {
  bindGossipSockets,
  type GossipSockets,
  GossipTransport,
} from './transport/gossip-transport.ts';
import { formatIp } from './transport/ip-address.ts';
import { Keyring } from './transport/keyring.ts';
import { packetOverheadBytes } from './transport/packet.ts';

const limits = {
  /** Timeout for leaving, longer than all leave steps combined (serf-wire §5). */
  leaveMs: 15_000,
} as const;

export interface GossipNodeOptions {
  /** Used for both UDP and TCP. Port 0 picks a port that is free for both. */
  readonly bindAddress: HostPort;
  /** The address advertised to other members. Defaults to the bound address. */
  readonly advertisedAddress?: HostPort;
  readonly name: string;
  readonly tags: ReadonlyMap<string, string>;
  /** Path of the encryption key file, or undefined for plaintext gossip. */
  readonly keyFile: string | undefined;
  /** Members to join. Retried for as long as this node has no peers. */
  readonly seeds: readonly HostPort[];
  /**
   * Interval between failure detection probes. The probe and suspicion timeouts scale with it. Defaults to the value in
   * Serf's LAN profile.
   */
  readonly probeIntervalMs?: number;
  /** Optional file that persists the member list across restarts. */
  readonly snapshotFile: string | undefined;
  readonly log: Logger;
  onEvent(event: GossipEvent): void;
  onContact?(contact: Contact): void;
  /** Called on an invariant violation. The node must stop. */
  onFailure(error: unknown): void;
}

/**
 * Starts a member of a Serf pool; it joins in the background. Rejects with CONFIG, FILE_PERMISSION or
 * DISK for an unusable key file, snapshot file or address.
 */
export async function startGossipNode(options: GossipNodeOptions): Promise<GossipNode> {
  const { keyFile, log } = options;
  const stored =
    keyFile === undefined ? undefined : { path: keyFile, keyring: await readKeyFile(keyFile) };
  if (stored === undefined) log.warn({}, 'gossip is not encrypted: anybody may join and evict');
  const opened = await openSnapshot(options);
  let sockets: GossipSockets | undefined;
  try {
    // Resolve before binding: the lookup can be slow, and the sockets would go unread in the meantime.
    const advertised = await advertisedEndpoint(options);
    sockets = await bindGossipSockets(options.bindAddress);
    const endpoint = { ...toEndpoint(sockets.address), ...advertised };
    return new GossipNode(options, { stored, opened, sockets, endpoint });
  } catch (error) {
    sockets?.udp.close();
    sockets?.server.close();
    await opened?.snapshot.close();
    throw error;
  }
}

async function openSnapshot(options: GossipNodeOptions): Promise<OpenedSnapshot | undefined> {
  const { snapshotFile: path, name: ownName, log } = options;
  if (path === undefined) return undefined;
  const onFailure = (error: MokvError): void =>
    log.warn({ error }, 'the gossip snapshot could not be written');
  return openSerfSnapshot({ path, ownName, onFailure });
}

interface GossipNodeParts {
  readonly stored: StoredKeyring | undefined;
  readonly opened: OpenedSnapshot | undefined;
  readonly sockets: GossipSockets;
  readonly endpoint: Endpoint;
}

/** Connects the gossip state machine to its sockets, timer and files. */
export class GossipNode {
  /** The bound address. */
  readonly address: HostPort;
  readonly #options: GossipNodeOptions;
  readonly #log: GossipLog;
  readonly #gossip: Gossip;
  readonly #transport: GossipTransport;
  readonly #opened: OpenedSnapshot | undefined;
  readonly #stored: StoredKeyring | undefined;
  readonly #runSerially = serialQueue();
  readonly #sentKeyQueries = new SentKeyQueries();
  readonly #tickTimer: Interval;
  readonly #seedCleanups: readonly (() => void)[];
  readonly #left = Promise.withResolvers<void>();
  readonly #singleTags = new Map<string, string>();
  #tags: ReadonlyMap<string, string>;
  #isStopped = false;

  constructor(options: GossipNodeOptions, { stored, opened, sockets, endpoint }: GossipNodeParts) {
    const keyring = stored?.keyring;
    const { probeIntervalMs = lanProfile.probeIntervalMs } = options;
    this.#options = options;
    this.#log = new GossipLog(options.log);
    this.#opened = opened;
    this.#tags = options.tags;
    this.#stored = stored;
    this.address = sockets.address;
    this.#gossip = new Gossip({
      name: options.name,
      endpoint,
      tags: options.tags,
      settings: {
        ...lanProfile,
        probeIntervalMs,
        probeTimeoutMs: probeIntervalMs / 2,
        packetOverheadBytes: packetOverheadBytes(keyring),
      },
      random: Math.random,
      now: performance.now(),
      ...(opened === undefined ? {} : { restored: opened.restored }),
    });
    // Nothing is read from the sockets before this constructor returns (serf-wire §7.12).
    this.#transport = new GossipTransport(
      {
        keyring,
        tcpTimeoutMs: lanProfile.tcpTimeoutMs,
        receiver: {
          messagesReceived: (from, messages) => this.#messagesReceived(from, messages),
          pushPullReceived: (request) =>
            this.#input((now) => this.#gossip.servePushPull(request, now)),
          pingReceived: (ping) => this.#gossip.serveTcpPing(ping),
          userReceived: (user, from) => this.#messagesReceived(from, [encodeMessage(user)]),
          contacted: (contact) => this.#contacted(contact),
        },
        onEvent: (event) => this.#log.transportEvent(event),
      },
      sockets,
    );
    this.#tickTimer = new Interval(
      () => this.#guardedInput((now) => this.#gossip.tick(now)),
      this.#gossip.tickIntervalMs,
    );
    // Flush the core's initial output: this node's own join event and the first rejoin attempt from the snapshot.
    queueMicrotask(() => this.#guardedInput(() => undefined));
    this.#seedCleanups = options.seeds.map((seed) => this.#follow(seed));
  }

  /** All members, this node included. */
  members(): readonly Member[] {
    return this.#gossip.members();
  }

  status(): GossipStatus {
    return this.#gossip.status();
  }

  /** The primary key is first. Empty if gossip is not encrypted. */
  get keys(): readonly Uint8Array[] {
    return this.#stored?.keyring.keys ?? [];
  }

  /** Changes the keys of this node only. Rejects with FILE_PERMISSION, CONFIG or DISK. */
  async replaceKeys(keys: readonly [Uint8Array, ...Uint8Array[]]): Promise<void> {
    const stored = this.#stored;
    if (stored) await this.#runSerially(() => storeKeys(stored, new Keyring(keys)));
  }

  /** Estimated round-trip time between two members in milliseconds, or undefined if unknown. */
  estimatedRttMs(from: string, to: string): number | undefined {
    return this.#gossip.estimatedRttMs(from, to);
  }

  /**
   * Joins the pool through this address. A `joined` or `joinFailed` event follows for each returned endpoint. Rejects
   * with UNAVAILABLE if the host name does not resolve.
   */
  async join(seed: HostPort): Promise<readonly Endpoint[]> {
    const endpoints = await resolveEndpoints(seed, this.address.host);
    this.#guardedInput((now) => this.#gossip.join(endpoints, now));
    return endpoints;
  }

  /** Tries once to reconnect to a known member. Unlike `join`, does not save the address for retries. */
  async reconnect(address: HostPort): Promise<void> {
    const endpoints = await resolveEndpoints(address, this.address.host);
    this.#guardedInput((now) => this.#gossip.reconnect(endpoints, now));
  }

  /** Replaces all tags except those set with `setTag`. Throws INVALID_ARGUMENT if the encoded tags exceed 512 bytes. */
  setTags(tags: ReadonlyMap<string, string>): void {
    this.#input((now) => this.#gossip.setTags(new Map([...tags, ...this.#singleTags]), now));
    this.#tags = tags;
  }

  /** Sets one tag without affecting the others. Broadcasts nothing if the value is unchanged. */
  setTag(name: string, value: string): void {
    if (this.#singleTags.get(name) === value) return;
    this.#singleTags.set(name, value);
    this.setTags(this.#tags);
  }

  /** Changes the advertised address. The host must be an IP address. */
  moveTo(address: HostPort): void {
    this.#guardedInput((now) => this.#gossip.moveTo(toEndpoint(address), now));
  }

  /** Marks a failed member as left. With `prune`, also removes it immediately. */
  forceLeave(name: string, prune: boolean): void {
    this.#input((now) => this.#gossip.forceLeave(name, { prune }, now));
  }

  /** Removes a failed or left member from this node's list only. It reappears if it comes back. */
  prune(name: string): void {
    this.#guardedInput((now) => this.#gossip.prune(name, now));
  }

  /** Sends an event to all members, including this node. Throws INVALID_ARGUMENT if the event is too large. */
  userEvent(event: Omit<UserEvent, 'type' | 'ltime'>): void {
    this.#input((now) => this.#gossip.userEvent(event, now));
  }

  /** Sends a query to the members. Responses are passed to `onEvent` with the returned ID. See startQuery. */
  query(request: QueryRequest): number {
    return this.#input((now) => this.#gossip.query(request, now));
  }

  /** Responds to a `query` event if the query is still open. */
  respond(queryId: number, payload: Uint8Array): 'sent' | 'tooLate' | 'tooLong' {
    return this.#input((now) => this.#gossip.respond(queryId, payload, now));
  }

  /** Asks all members to change or list their keys. Resolves when all have responded or the query times out. */
  queryKeys(operation: KeyOperation, key: Uint8Array): Promise<KeyResponses> {
    const { alive } = this.#gossip.status().members;
    // Subscribing after sending is safe: key queries are served asynchronously, so no response can arrive in this tick.
    const id = this.#input((now) => this.#gossip.queryKeys(operation, key, now));
    return this.#sentKeyQueries.responsesTo(id, alive);
  }

  /** Leaves the pool permanently. A node that stops without leaving remains a member and is marked failed. */
  async leave(): Promise<void> {
    this.#input((now) => this.#gossip.leave(now));
    await within(limits.leaveMs, this.#left.promise);
  }

  /** Closes the sockets and the snapshot. Peers mark this node failed unless it has left. */
  async stop(): Promise<void> {
    if (this.#isStopped) return;
    this.#input((now) => this.#gossip.stopping(now));
    this.#isStopped = true;
    this.#tickTimer.close();
    for (const end of this.#seedCleanups) end();
    this.#sentKeyQueries.close();
    // Wait one event loop tick for the final packets to be sent.
    await setImmediate();
    await this.#transport.close();
    await this.#opened?.snapshot.close();
  }

  #follow(seed: HostPort): () => void {
    return followSeed(seed, {
      bound: this.address,
      log: this.#options.log,
      resolve: (name) => resolveEndpoints(name, this.address.host),
      isAlone: () => this.#gossip.status().members.alive <= 1,
      join: (endpoints) => this.#guardedInput((now) => this.#gossip.join(endpoints, now)),
    });
  }

  #messagesReceived(from: Endpoint, messages: readonly Uint8Array[]): void {
    if (messages.some(isAck))
      this.#contacted({ remoteHost: formatIp(from.address), remotePort: from.port });
    this.#guardedInput((now) => {
      for (const message of messages) this.#gossip.receive(from, message, now);
    });
  }

  #contacted(contact: Contact): void {
    // A member can advertise an address that this machine has too, such as a VM's NAT address.
    const isSelf =
      contact.remoteHost === contact.localHost && contact.remotePort === this.address.port;
    if (!isSelf) this.#options.onContact?.(contact);
  }

  /**
   * Feeds a network or timer event to the gossip core. Errors go to `onFailure`, since there is no caller to catch
   * them.
   */
  #guardedInput(work: (now: number) => void): void {
    if (this.#isStopped) return;
    try {
      this.#input(work);
    } catch (error) {
      this.#options.onFailure(error);
    }
  }

  /** Feeds an input to the core and immediately processes the output. */
  #input<T>(work: (now: number) => T): T {
    const result = work(performance.now());
    this.#processOutput(this.#gossip.takeOutput());
    this.#tickTimer.setPeriod(this.#gossip.tickIntervalMs);
    return result;
  }

  #processOutput({ packets, exchanges, events, records }: GossipOutput): void {
    for (const packet of packets) this.#transport.send(packet);
    for (const exchange of exchanges) void this.#exchange(exchange);
    if (records.length > 0) this.#opened?.snapshot.append(records);
    for (const event of events) this.#report(event);
  }

  async #exchange(exchange: Exchange): Promise<void> {
    const { id } = exchange;
    const done = await this.#transport.exchange(exchange).then(
      (response) => (now: number) => this.#gossip.exchangeCompleted(id, response, now),
      (error: unknown) => (now: number) => {
        if (!(error instanceof MokvError)) throw error;
        this.#gossip.exchangeFailed(id, error.message, now);
      },
    );
    this.#guardedInput(done);
  }

  #report(event: GossipEvent): void {
    this.#log.gossipEvent(event);
    if (event.type === 'leaveFinished') this.#left.resolve();
    // The loser of the vote stops, because two nodes with the same name would refute each other forever (serf-wire
    // §6.7).
    if (event.type === 'nameLost') void this.stop();
    if (event.type === 'keyQuery') void this.#serveKeys(event);
    else this.#sentKeyQueries.onEvent(event);
    this.#options.onEvent(event);
  }

  async #serveKeys(query: KeyQuery): Promise<void> {
    const { operation, sourceNode } = query;
    const response = await this.#runSerially(() => serveKeyQuery(query, this.#stored));
    const { result, message } = response;
    const fields = { operation, by: sourceNode, result, message };
    this.#options.log.info(fields, 'gossip keys asked for or changed');
    this.#guardedInput((now) => this.#gossip.respondKeys(query.queryId, response, now));
  }
}
