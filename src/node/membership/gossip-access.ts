import type { mokv } from '../../api/gen/messages.js';
import { fingerprintOf } from '../../shared/cluster/gossip-keys.ts';
import { MokvError, messageOf } from '../../shared/errors.ts';
import { formatHostPort, type HostPort, parseHostPort } from '../../shared/net/host-port.ts';
import { quoted } from '../../shared/text/quoted.ts';
import type { NodeConfig } from '../config/node-config.ts';
import type { GossipEvent, Member } from '../gossip/core/output.ts';
import type { GossipNode } from '../gossip/gossip-node.ts';
import { gossipTags } from '../gossip/tags.ts';
import type { Contact } from '../gossip/transport/contact.ts';
import { formatEndpoint } from '../gossip/transport/ip-address.ts';
import { poll } from '../runtime/poll.ts';
import type {
  GossipOperations,
  PoolChange,
  PoolKeyOperation,
  PoolListener,
  PoolMember,
} from '../server/administration/gossip-service.ts';

const limits = {
  /** Join timeout. The state exchange itself times out after 10 s (serf-wire §3.2). */
  joinMs: 11_000,
} as const;

interface OpenPool {
  readonly pool: GossipNode;
  /** Leaves the gossip pool and the Raft cluster. */
  readonly leave: () => Promise<void>;
  readonly isRemoved: (name: string) => boolean;
}

/** Exposes the gossip pool to the gRPC services. They start before gossip, so `open` attaches the pool later. */
export class GossipAccess implements GossipOperations {
  readonly id: string;
  readonly #onLeft: () => void;
  readonly #listeners = new Set<PoolListener<PoolChange>>();
  readonly #eventListeners = new Set<(event: GossipEvent) => void>();
  readonly #contactListeners = new Set<(contact: Contact) => void>();
  /** The members' current gossip addresses at which they have responded to this node. */
  #reached = new Set<string>();
  #opened: OpenPool | undefined;
  #leaving: Promise<void> | undefined;

  /** `onLeft` shuts down the process. */
  constructor(id: string, onLeft: () => void) {
    this.id = id;
    this.#onLeft = onLeft;
  }

  open(opened: OpenPool): void {
    this.#opened = opened;
  }

  get isOpen(): boolean {
    return this.#opened !== undefined;
  }

  close(): void {
    this.#opened = undefined;
    for (const listener of this.#listeners) listener.ended();
    this.#listeners.clear();
  }

  /** Must be called for every gossip event. */
  onEvent(event: GossipEvent): void {
    for (const listener of this.#eventListeners) listener(event);
    if (this.#listeners.size === 0) return;
    const change = this.#toPoolChange(event);
    if (change === undefined) return;
    for (const listener of this.#listeners) listener.received(change);
  }

  /** Must be called for every contact with a member. */
  onContact(contact: Contact): void {
    for (const listener of this.#contactListeners) listener(contact);
    const { remoteHost: host, remotePort: port } = contact;
    if (port === undefined) return;
    const address = formatHostPort({ host, port });
    if (this.#reached.has(address)) return;
    const current = this.knownMembers.map(formatEndpoint);
    this.#reached = new Set(current.filter((one) => one === address || this.#reached.has(one)));
  }

  /** @returns a function that removes the listener. */
  listenForContacts(listener: (contact: Contact) => void): () => void {
    this.#contactListeners.add(listener);
    return () => void this.#contactListeners.delete(listener);
  }

  /** Whether a member has responded at this gossip address since this node started. */
  hasReached(address: string): boolean {
    return this.#reached.has(address);
  }

  /** @returns a function that removes the listener. */
  listen(listener: (event: GossipEvent) => void): () => void {
    this.#eventListeners.add(listener);
    return () => void this.#eventListeners.delete(listener);
  }

  /** Empty while gossip is not running. */
  get knownMembers(): readonly Member[] {
    return this.#opened?.pool.members() ?? [];
  }

  keyFingerprints(): string[] {
    return this.#pool.keys.map(fingerprintOf);
  }

  /** Empty while gossip is not running. */
  get ownKeys(): readonly Uint8Array[] {
    return this.#opened?.pool.keys ?? [];
  }

  replaceKeys(keys: readonly [Uint8Array, ...Uint8Array[]]): Promise<void> {
    return this.#pool.replaceKeys(keys);
  }

  liveTagOf(id: string, tag: string): string | undefined {
    return this.knownMembers
      .find(({ name, status }) => name === id && status === 'alive')
      ?.tags.get(tag);
  }

  members(): readonly PoolMember[] {
    return this.#pool.members().map((member) => this.#toPoolMember(member));
  }

  /** Returns the member's latest RPC address, or undefined if it is not in the pool. */
  rpcAddressOf(id: string): string | undefined {
    return this.#tagOf(id, gossipTags.rpcAddress);
  }

  /** Returns the member's client address if it differs from its RPC address. */
  clientAddressOf(id: string): string | undefined {
    return this.#tagOf(id, gossipTags.clientAddress);
  }

  rttMs(from: string, to: string): number {
    this.#member(from);
    this.#member(to);
    const rttMs = this.#pool.estimatedRttMs(from, to);
    if (rttMs !== undefined) return rttMs;
    throw new MokvError('UNAVAILABLE', `no RTT estimate between ${from} and ${to} yet`, {
      hint: 'network coordinates are still being measured; retry in a few seconds',
    });
  }

  async join(addresses: readonly string[]): Promise<mokv.v1.IJoinResult[]> {
    const targets = addresses.map((addr) => ({ addr, target: parseJoinAddress(addr) }));
    return Promise.all(
      targets.map(async ({ addr, target }) => ({ addr, failure: await this.#join(target) })),
    );
  }

  forceLeave(name: string, prune: boolean): void {
    // This node prunes a removed member by itself, but Serf peers and older nodes still need the intent.
    const isPruned =
      this.#ready().isRemoved(name) && !this.knownMembers.some((one) => one.name === name);
    if (!isPruned && this.#member(name).status === 'alive') {
      throw new MokvError('CONDITION_FAILED', `${name} is alive`, {
        hint: `a live member cannot be forced out; to make it leave, run: mokv -e ADDR_OF_${name} leave`,
      });
    }
    this.#pool.forceLeave(name, prune);
  }

  leave(): Promise<void> {
    const { leave } = this.#ready();
    this.#leaving ??= leave().then(() => void setImmediate(this.#onLeft));
    return this.#leaving;
  }

  /** Leaves the gossip pool before a fatal exit, so that the leader stops counting this node as a voter. */
  withdraw(): Promise<void> {
    this.#leaving ??= this.#opened?.pool.leave() ?? Promise.resolve();
    return this.#leaving;
  }

  async keys(operation: PoolKeyOperation, key: Uint8Array): Promise<mokv.v1.IKeyAnswer[]> {
    const pool = this.#pool;
    if (pool.keys.length === 0) {
      throw new MokvError(
        'CONDITION_FAILED',
        'gossip encryption is disabled, so there are no keys',
        {
          hint: 'start every node with the same gossip-key-file',
        },
      );
    }
    const expected = pool.members().filter(({ status }) => status === 'alive');
    const answers = await pool.queryKeys(operation, key);
    const names = new Set([...expected.map(({ name }) => name), ...answers.keys()]);
    return [...names].sort().map((name) => {
      const answer = answers.get(name);
      if (answer === undefined)
        return { name, ok: false, message: 'timed out waiting for a response' };
      const { result: ok, message, keys, primaryKey } = answer;
      return { name, ok, message, keys: [...keys], primaryKey };
    });
  }

  /** No-op while leaving, because a tag update would announce the node as alive. */
  setTag(name: string, value: string): void {
    if (this.#leaving === undefined) this.#pool.setTag(name, value);
  }

  /** Advertises new addresses. No-op while leaving. */
  advertise({ gossip, rpc, clients }: NodeConfig['advertised']): void {
    const [rpcAddress, clientAddress] = [formatHostPort(rpc), formatHostPort(clients)];
    this.setTag(gossipTags.rpcAddress, rpcAddress);
    if (clientAddress !== rpcAddress) this.setTag(gossipTags.clientAddress, clientAddress);
    this.#pool.moveTo(gossip);
  }

  sendEvent(name: string, payload: Uint8Array): void {
    this.#pool.userEvent({ name, payload, coalesce: false });
  }

  query(
    name: string,
    payload: Uint8Array,
    listener: PoolListener<mokv.v1.IQueryAnswer>,
  ): () => void {
    // Buffer events until the query ID is known: this node handles its own query before `query` returns.
    const early: GossipEvent[] = [];
    let handle = (event: GossipEvent): void => void early.push(event);
    const stop = this.listen((event) => handle(event));
    try {
      const id = this.#pool.query({ name, payload, wantsAck: true });
      handle = (event) => {
        if (!('id' in event) || event.id !== id) return;
        if (event.type === 'queryAck') listener.received({ type: 'ack', name: event.from });
        else if (event.type === 'queryResponse') {
          listener.received({ type: 'response', name: event.from, payload: event.payload });
        } else if (event.type === 'queryFinished') {
          listener.ended();
          stop();
        }
      };
      for (const event of early) handle(event);
    } catch (error) {
      stop();
      throw error;
    }
    return stop;
  }

  subscribe(listener: PoolListener<PoolChange>): () => void {
    this.#ready();
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  #tagOf(id: string, tag: string): string | undefined {
    const member = this.knownMembers.find(({ name }) => name === id);
    return member?.status === 'left' ? undefined : member?.tags.get(tag);
  }

  get #pool(): GossipNode {
    return this.#ready().pool;
  }

  #ready(): OpenPool {
    if (this.#opened !== undefined) return this.#opened;
    throw new MokvError(
      'UNAVAILABLE',
      `gossip is unavailable on ${this.id}: the node is starting or stopping`,
      {
        hint: 'try again in a second',
      },
    );
  }

  #member(name: string): Member {
    const members = this.#pool.members();
    const member = members.find((one) => one.name === name);
    if (member !== undefined) return member;
    const names = members.map((one) => one.name).join(', ');
    throw new MokvError(
      'NOT_FOUND',
      `${quoted(name)} is not in the gossip pool (members: ${names})`,
      {
        hint: "run 'mokv gossip members' to list the members",
      },
    );
  }

  /** Returns why the join failed, or '' on success. Succeeds if any of the host's addresses responds. */
  async #join(target: HostPort): Promise<string> {
    const own = formatEndpoint(this.#member(this.id));
    const events: GossipEvent[] = [];
    const stop = this.listen((event) => void events.push(event));
    try {
      const endpoints = (await this.#pool.join(target)).map(formatEndpoint);
      if (endpoints.includes(own)) return "this is the node's own address";
      const outcome = await poll(limits.joinMs, () => joinResult(events, endpoints));
      return outcome ?? 'timed out waiting for a response';
    } catch (error) {
      return messageOf(error);
    } finally {
      stop();
    }
  }

  #toPoolMember(member: Member): PoolMember {
    const { name, status, tags, incarnation } = member;
    const rttMs = this.#opened?.pool.estimatedRttMs(this.id, name);
    return { name, address: formatEndpoint(member), status, tags, incarnation, rttMs };
  }

  #toPoolChange(event: GossipEvent): PoolChange | undefined {
    if (event.type === 'userEvent') {
      return { type: 'user', name: event.name, payload: event.payload };
    }
    if (!('member' in event)) return undefined;
    return { type: changeTypes[event.type], member: this.#toPoolMember(event.member) };
  }
}

const changeTypes = {
  memberJoin: 'join',
  memberLeave: 'leave',
  memberFailed: 'failed',
  memberUpdate: 'update',
  memberReap: 'reap',
} as const;

function parseJoinAddress(address: string): HostPort {
  const target = parseHostPort(address);
  if (target !== undefined) return target;
  throw new MokvError('INVALID_ARGUMENT', `invalid address ${quoted(address)}`, {
    hint: "use a member's gossip address (bind-addr) as host:port, e.g. 10.0.0.2:8401",
  });
}

/** Why the join failed: '' on success, undefined while it is in progress. */
function joinResult(
  events: readonly GossipEvent[],
  endpoints: readonly string[],
): string | undefined {
  const failures = new Map<string, string>();
  for (const event of events) {
    if (event.type !== 'joined' && event.type !== 'joinFailed') continue;
    const endpoint = formatEndpoint(event.endpoint);
    if (!endpoints.includes(endpoint)) continue;
    if (event.type === 'joined') return '';
    failures.set(endpoint, event.reason);
  }
  const isOver = failures.size === new Set(endpoints).size;
  return isOver ? [...failures.values()].join('; ') : undefined;
}
