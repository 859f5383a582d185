import {
  encodePushPull,
  PushPullDecoder,
} from '../../../src/node/gossip/core/codec/push-pull-codec.ts';
import { Gossip } from '../../../src/node/gossip/core/gossip.ts';
import type { Endpoint, PushPull } from '../../../src/node/gossip/core/messages.ts';
import type {
  Exchange,
  ExchangeResponse,
  GossipEvent,
  GossipOutput,
  MemberStatus,
  RestoredGossip,
  SnapshotRecord,
} from '../../../src/node/gossip/core/output.ts';
import { type GossipSettings, lanProfile } from '../../../src/node/gossip/core/settings.ts';
import type { Random } from '../../../src/shared/random.ts';
import { seededRandom } from '../seeded-random.ts';

const limits = {
  tickMs: 50,
  /** Maximum number of packets a socket buffers while its process is stalled. */
  socketBufferMax: 2000,
} as const;

export const lanSettings: GossipSettings = { ...lanProfile, packetOverheadBytes: 0 };

export interface PoolOptions {
  readonly seed: number;
  readonly settings?: GossipSettings;
  /** Fraction of UDP packets that are dropped. */
  readonly loss?: number;
  readonly latencyMeanMs?: number;
}

export interface NodeOptions {
  readonly tags?: ReadonlyMap<string, string>;
  readonly restored?: RestoredGossip;
  /** Defaults to a unique address that is stable across restarts. */
  readonly endpoint?: Endpoint;
}

export interface PoolNode {
  readonly name: string;
  readonly endpoint: Endpoint;
  readonly gossip: Gossip;
  isRunning: boolean;
  /** The node is stalled until this time. Meanwhile, deliveries queue up in `socket`. */
  stalledUntil: number;
  readonly socket: (() => void)[];
  readonly records: SnapshotRecord[];
}

export interface PoolEvent {
  readonly at: number;
  readonly node: string;
  readonly event: GossipEvent;
}

/** Runs gossip cores on a seeded, simulated network. Messages go through the real codec. */
export class GossipPool {
  readonly events: PoolEvent[] = [];
  now = 0;
  packets = 0;
  bytes = 0;
  readonly #options: Required<PoolOptions>;
  readonly #random: Random;
  readonly #heap = new EventHeap();
  readonly #nodes = new Map<string, PoolNode>();
  readonly #addresses = new Map<string, number>();
  #isReachable: (from: string, to: string) => boolean = () => true;

  constructor(options: PoolOptions) {
    this.#options = { settings: lanSettings, loss: 0, latencyMeanMs: 1, ...options };
    this.#random = seededRandom(options.seed);
  }

  start(name: string, { tags = new Map(), restored, endpoint }: NodeOptions = {}): PoolNode {
    const address = endpoint ?? this.endpointOf(name);
    const gossip = new Gossip({
      name,
      endpoint: address,
      tags,
      settings: this.#options.settings,
      random: seededRandom(Math.floor(this.#random() * 2 ** 31)),
      now: this.now,
      ...(restored === undefined ? {} : { restored }),
    });
    const node: PoolNode = {
      name,
      endpoint: address,
      gossip,
      isRunning: true,
      stalledUntil: 0,
      socket: [],
      records: [],
    };
    this.#nodes.set(keyOf(address), node);
    this.drain(node);
    this.#tickForever(node, this.#random() * limits.tickMs);
    return node;
  }

  /** Simulates `kill -9`. */
  kill(node: PoolNode): void {
    node.isRunning = false;
    if (this.#nodes.get(keyOf(node.endpoint)) === node) this.#nodes.delete(keyOf(node.endpoint));
  }

  /** Simulates SIGSTOP or a GC pause. */
  stall(node: PoolNode, ms: number): void {
    if (node.stalledUntil > this.now) return;
    node.stalledUntil = this.now + ms;
    // Tick first, because Node.js runs timers before it reads sockets.
    this.after(ms, () => {
      this.input(node, () => node.gossip.tick(this.now));
      for (const deliver of node.socket.splice(0)) deliver();
    });
  }

  partition(isReachable: (from: string, to: string) => boolean): void {
    this.#isReachable = isReachable;
  }

  heal(): void {
    this.#isReachable = () => true;
  }

  endpointOf(name: string): Endpoint {
    const number = this.#addresses.get(name) ?? this.#addresses.size + 1;
    this.#addresses.set(name, number);
    return { address: Uint8Array.of(10, 0, number >> 8, number & 0xff), port: 7946 };
  }

  join(node: PoolNode, ...others: readonly PoolNode[]): void {
    const endpoints = others.map(({ endpoint }) => endpoint);
    this.input(node, () => node.gossip.join(endpoints, this.now));
  }

  /** Calls into the node's gossip core and processes the output. */
  input(node: PoolNode, call: () => void): void {
    if (!node.isRunning) return;
    call();
    this.drain(node);
  }

  after(ms: number, run: () => void): void {
    this.#heap.push(this.now + ms, run);
  }

  run(ms: number): void {
    const until = this.now + ms;
    for (let next = this.#heap.popUntil(until); next !== undefined;) {
      this.now = next.at;
      next.run();
      next = this.#heap.popUntil(until);
    }
    this.now = until;
  }

  /** Runs until `isDone` is true. Returns the elapsed time in ms, or undefined on timeout. */
  runUntil(isDone: () => boolean, msMax: number): number | undefined {
    const begin = this.now;
    while (this.now - begin < msMax) {
      if (isDone()) return this.now - begin;
      this.run(limits.tickMs);
    }
    return isDone() ? this.now - begin : undefined;
  }

  running(): PoolNode[] {
    return [...this.#nodes.values()].filter(({ isRunning }) => isRunning);
  }

  /** Whether every running node sees the member with this status. */
  allHaveStatus(name: string, status: MemberStatus | undefined): boolean {
    return this.running().every((node) => statusAt(node, name) === status);
  }

  /** Whether all running nodes see each other as alive. */
  isConverged(): boolean {
    const names = this.running().map(({ name }) => name);
    return this.running().every((node) => {
      const members = new Map(node.gossip.members().map(({ name, status }) => [name, status]));
      return names.every((name) => members.get(name) === 'alive');
    });
  }

  drain(node: PoolNode): void {
    const { packets, exchanges, events, records }: GossipOutput = node.gossip.takeOutput();
    for (const { to, parts } of packets) this.#sendPacket(node, to, parts);
    for (const exchange of exchanges) this.#exchange(node, exchange);
    for (const event of events) this.events.push({ at: this.now, node: node.name, event });
    for (const record of records) if (!record.type.endsWith('lock')) node.records.push(record);
  }

  #tickForever(node: PoolNode, delayMs: number): void {
    this.after(delayMs, () => {
      if (!node.isRunning) return;
      if (node.stalledUntil <= this.now) this.input(node, () => node.gossip.tick(this.now));
      this.#tickForever(node, node.gossip.tickIntervalMs);
    });
  }

  #sendPacket(from: PoolNode, to: Endpoint, parts: readonly Uint8Array[]): void {
    this.packets += 1;
    for (const { length } of parts) this.bytes += length;
    if (this.#random() < this.#options.loss) return;
    this.after(this.#latency(), () => {
      const target = this.#nodes.get(keyOf(to));
      if (target === undefined || !this.#isReachable(from.name, target.name)) return;
      this.#deliver(target, () => {
        for (const part of parts) {
          this.input(target, () => target.gossip.receive(from.endpoint, part, this.now));
        }
      });
    });
  }

  #exchange(from: PoolNode, exchange: Exchange): void {
    const { id, to, timeoutMs } = exchange;
    let isOpen = true;
    const finish = (call: () => void): void => {
      if (!isOpen) return;
      isOpen = false;
      this.#deliver(from, () => this.input(from, call));
    };
    const fail = (reason: string): void =>
      finish(() => from.gossip.exchangeFailed(id, reason, this.now));
    this.after(timeoutMs, () => fail('timeout'));
    this.after(this.#latency(), () => {
      const target = this.#nodes.get(keyOf(to));
      if (target === undefined) fail('connection refused');
      else if (this.#isReachable(from.name, target.name)) {
        this.#deliver(target, () => {
          const reply = this.#serve(target, exchange);
          if (reply === undefined) fail('closed without an answer');
          else if (this.#isReachable(target.name, from.name)) {
            this.after(this.#latency(), () =>
              finish(() => from.gossip.exchangeCompleted(id, reply, this.now)),
            );
          }
        });
      }
    });
  }

  #serve(target: PoolNode, exchange: Exchange): ExchangeResponse | undefined {
    let reply: ExchangeResponse | undefined;
    this.input(target, () => {
      if (exchange.type === 'tcpPing') reply = target.gossip.serveTcpPing(exchange.request);
      else
        reply = overTheWire(target.gossip.servePushPull(overTheWire(exchange.request), this.now));
    });
    return reply;
  }

  #deliver(target: PoolNode, deliver: () => void): void {
    if (target.stalledUntil <= this.now) deliver();
    else if (target.socket.length < limits.socketBufferMax) target.socket.push(deliver);
  }

  #latency(): number {
    return -Math.log(1 - this.#random()) * this.#options.latencyMeanMs;
  }
}

export function statusAt(node: PoolNode, name: string): MemberStatus | undefined {
  return node.gossip.members().find((member) => member.name === name)?.status;
}

function overTheWire(state: PushPull): PushPull {
  const decoder = new PushPullDecoder(encodePushPull(state));
  for (;;) {
    const decoded = decoder.step();
    if (decoded !== undefined) return decoded;
  }
}

function keyOf({ address, port }: Endpoint): string {
  return `${address.join('.')}:${port}`;
}

interface ScheduledEvent {
  readonly at: number;
  readonly order: number;
  readonly run: () => void;
}

/** A min-heap of events by time. Ties are broken by insertion order. */
class EventHeap {
  readonly #items: ScheduledEvent[] = [];
  #order = 0;

  push(at: number, run: () => void): void {
    const item = { at, order: this.#order, run };
    this.#order += 1;
    let index = this.#items.length;
    this.#items.push(item);
    while (index > 0) {
      const parent = (index - 1) >>> 1;
      const above = this.#items[parent];
      if (above === undefined || !isBefore(item, above)) break;
      this.#items[index] = above;
      index = parent;
    }
    this.#items[index] = item;
  }

  popUntil(time: number): ScheduledEvent | undefined {
    const [first] = this.#items;
    if (first === undefined || first.at > time) return undefined;
    const last = this.#items.pop();
    if (last !== undefined && last !== first) this.#sink(last);
    return first;
  }

  #sink(item: ScheduledEvent): void {
    let index = 0;
    for (;;) {
      let child = 2 * index + 1;
      const left = this.#items[child];
      if (left === undefined) break;
      const right = this.#items[child + 1];
      if (right !== undefined && isBefore(right, left)) child += 1;
      const smaller = this.#items[child];
      if (smaller === undefined || !isBefore(smaller, item)) break;
      this.#items[index] = smaller;
      index = child;
    }
    this.#items[index] = item;
  }
}

function isBefore(a: ScheduledEvent, b: ScheduledEvent): boolean {
  return a.at < b.at || (a.at === b.at && a.order < b.order);
}
