import { isBusy, type RaftRequest, type RaftResponse } from '../../../src/node/raft/messages.ts';
import { ResponseQueue } from '../../../src/node/replica/transport/inbound-connection.ts';
import { ReconnectBackoff } from '../../../src/node/replica/transport/peer-connection.ts';
import { decodeRequest, encodeRequest } from '../../../src/node/replica/transport/request-codec.ts';
import {
  decodeResponse,
  encodeResponse,
} from '../../../src/node/replica/transport/response-codec.ts';
import { RequestParser, ResponseParser } from '../../../src/node/replica/transport/rpc-parser.ts';
import { MokvError } from '../../../src/shared/errors.ts';
import type { Connection, RunningProcess, SimMachine, World } from '../world.ts';
import { Stream } from './stream.ts';

const limits = {
  /** The range of delays before a duplicate request arrives. */
  replayMsMin: 1,
  replayMsMax: 5000,
} as const;

interface Pending {
  readonly request: RaftRequest;
  deadline: number;
}

interface Open {
  readonly stream: Stream;
  readonly inbound: Inbound;
  readonly parser: ResponseParser;
}

/**
 * A pipelined outbound connection, mirroring src/node/replica/transport/peer-connection.ts. It dials lazily, and any error
 * fails all pending requests.
 */
export class Outbound {
  readonly #process: RunningProcess;
  readonly #world: World;
  readonly #look: (request: RaftRequest) => SimMachine | undefined;
  readonly #delay: ReconnectBackoff;
  readonly #pending: Pending[] = [];
  readonly #log: Outbound | undefined;
  #open: Open | undefined;
  #timerIsSet = false;

  /**
   * @param look Resolves the peer's machine.
   * @param log For a heartbeat connection, the companion connection that carries entries.
   */
  constructor(
    process: RunningProcess,
    world: World,
    look: (request: RaftRequest) => SimMachine | undefined,
    log?: Outbound,
  ) {
    this.#log = log;
    this.#process = process;
    this.#look = look;
    this.#world = world;
    this.#delay = new ReconnectBackoff(world.rng.net.random);
  }

  send(request: RaftRequest): void {
    const bytes = encodeRequest(request);
    const { now } = this.#world.scheduler;
    const open = this.#open ?? this.#connect(request, now);
    if (open === undefined) {
      this.#failLater(request);
      return;
    }
    this.#open = open;
    if (this.#pending.length > 0) this.#world.marks.hit('pipelinedTwoRequests');
    this.#pending.push({ request, deadline: now + this.#world.profile.settings.rpcTimeoutMs });
    this.#setTimer();
    const { stream, inbound } = open;
    stream.send(bytes, (arrived) => inbound.receive(arrived));
    mayReplay(request, bytes, this.#world);
  }

  #connect(request: RaftRequest, now: number): Open | undefined {
    const target = this.#delay.isOver(now) ? this.#look(request) : undefined;
    return target && this.#dial(target);
  }

  #dial(target: SimMachine): Open {
    const ends = { dialer: this.#process.machine, acceptor: target };
    const stream = new Stream(ends, this.#world, () => {
      this.#process.run(() => {
        if (this.#open?.stream === stream) this.#fail();
      });
    });
    const parser = new ResponseParser();
    const inbound = new Inbound(stream, this.#world, (bytes) => {
      stream.answer(bytes, (arrived) => {
        this.#process.run(() => {
          if (this.#open?.stream === stream) this.#receive(parser, arrived);
        });
      });
    });
    this.#world.network.opened(inbound);
    return { stream, inbound, parser };
  }

  #receive(parser: ResponseParser, bytes: Buffer): void {
    try {
      parser.push(bytes);
      for (let frame = parser.next(); frame !== undefined; frame = parser.next()) {
        const head = this.#pending.shift();
        if (head === undefined)
          throw new MokvError('INVALID_ARGUMENT', 'received a response with no pending request');
        const decoded = decodeResponse(frame, head.request);
        this.#delay.reset();
        if (decoded.type === 'answered') this.#answered(decoded.message);
        else this.#process.replica.rpcFailed(head.request.to, head.request.rpcId);
      }
    } catch (error) {
      if (!(error instanceof MokvError)) throw error;
      this.#fail();
    }
  }

  /** Extends append deadlines while the peer reports a disk write, like src/node/replica/transport/peer-client.ts. */
  #answered(response: RaftResponse): void {
    if (this.#log && isBusy(response)) {
      const { scheduler, profile } = this.#world;
      const deadline = scheduler.now + profile.settings.rpcTimeoutMs;
      for (const pending of this.#log.#pending) pending.deadline = deadline;
    }
    this.#process.receive(response);
  }

  #fail(): void {
    const open = this.#open;
    this.#open = undefined;
    if (open !== undefined) {
      open.inbound.closeDialer();
      this.#world.network.closed(open.inbound);
    }
    const lost = this.#pending.splice(0);
    if (lost.length > 0) this.#delay.extend(this.#world.scheduler.now);
    for (const { request } of lost) this.#process.replica.rpcFailed(request.to, request.rpcId);
  }

  #failLater(request: RaftRequest): void {
    this.#world.scheduler.soon(() => {
      this.#process.run(() => this.#process.replica.rpcFailed(request.to, request.rpcId));
    });
  }

  #setTimer(): void {
    const head = this.#pending[0];
    if (this.#timerIsSet || head === undefined) return;
    this.#timerIsSet = true;
    const { scheduler } = this.#world;
    scheduler.after(head.deadline - scheduler.now, () => {
      this.#process.run(() => {
        this.#timerIsSet = false;
        const oldest = this.#pending[0];
        if (oldest !== undefined && oldest.deadline <= scheduler.now) this.#fail();
        this.#setTimer();
      });
    });
  }
}

/**
 * The accepting end of a stream, bound to whichever process is running when the first bytes arrive. Handles requests as
 * they arrive and responds in request order.
 */
class Inbound implements Connection {
  readonly #stream: Stream;
  readonly #world: World;
  readonly #transmit: (bytes: Buffer) => void;
  readonly #parser = new RequestParser();
  readonly #answers = new ResponseQueue();
  #process: RunningProcess | undefined;
  #hasDialer = true;

  constructor(stream: Stream, world: World, transmit: (bytes: Buffer) => void) {
    this.#stream = stream;
    this.#world = world;
    this.#transmit = transmit;
  }

  get process(): RunningProcess | undefined {
    return this.#process;
  }

  get dialer(): SimMachine {
    return this.#stream.dialer;
  }

  get acceptor(): SimMachine {
    return this.#stream.acceptor;
  }

  reset(): void {
    this.#stream.reset();
  }

  resetIfStalled(): void {
    this.#stream.resetIfStalled();
  }

  /** Closes the dialer's end. The acceptor sees the close after all earlier bytes, and only if the link is up. */
  closeDialer(): void {
    this.#hasDialer = false;
    this.#stream.notifyAcceptor(() => this.#disconnected());
  }

  #disconnected(): void {
    const process = this.#process;
    if (process === undefined || this.#world.network.connects(this.dialer, process)) return;
    this.#world.marks.hit('leaderDisconnected');
    process.run(() => process.replica.peerDisconnected(this.dialer.id));
  }

  receive(bytes: Buffer): void {
    this.#process ??= this.#stream.acceptor.process;
    const process = this.#process;
    if (process === undefined) {
      this.#world.marks.hit('connectionRefusedWhileDown');
      this.#stream.reset();
    } else process.run(() => this.#handle(process, bytes));
  }

  #handle(process: RunningProcess, bytes: Buffer): void {
    try {
      this.#parser.push(bytes);
      for (let frame = this.#parser.next(); frame !== undefined; frame = this.#parser.next()) {
        this.#accept(process, frame);
      }
    } catch (error) {
      if (!(error instanceof MokvError)) throw error;
      this.#stream.reset();
    }
  }

  #accept(process: RunningProcess, frame: Buffer): void {
    const { id, address } = process.machine;
    const rpcId = process.nextInboundId();
    const decoded = decodeRequest(frame, { rpcId, id, address });
    if (decoded.type !== 'accepted') throw new MokvError('INVALID_ARGUMENT', decoded.reason);
    this.#answers.open(rpcId);
    process.inbound.set(rpcId, (response) => {
      process.inbound.delete(rpcId);
      for (const ready of this.#answers.settle(rpcId, encodeResponse(response))) {
        if (this.#hasDialer) this.#transmit(ready);
      }
    });
    process.receive(withBatchLimit(decoded.message, this.#world));
  }
}

/**
 * If requests never hit the byte limit, leaders batch by entry count alone, like hashicorp/raft. In that case, passes
 * the batch limit to the receiver, as src/node/replica/transport/hashicorp-compat.ts does.
 */
function withBatchLimit(request: RaftRequest, { profile }: World): RaftRequest {
  const { settings, workload } = profile;
  const onlyCounts = settings.appendBytesMax >= 1024 * 1024 && workload.valueBytesMax < 100;
  if (request.type !== 'appendEntries' || !onlyCounts) return request;
  return { ...request, entriesMax: settings.appendEntriesMax };
}

/** Randomly redelivers a request, as a proxy or the network might. The response is discarded. */
function mayReplay(request: RaftRequest, bytes: Buffer, world: World): void {
  const { replayChance } = world.network.links.quality;
  const { scheduler, rng } = world;
  if (replayChance === 0 || !rng.net.chance(replayChance)) return;
  scheduler.after(rng.net.magnitude(limits.replayMsMin, limits.replayMsMax), () => {
    const sender = world.machineAt(request.fromAddress);
    const target = world.machineAt(request.toAddress);
    if (sender === undefined || target === undefined) return;
    if (world.network.links.passes(sender.number, target.number, bytes.length))
      deliver(bytes, target, world);
  });
}

function deliver(bytes: Buffer, target: SimMachine, world: World): void {
  const { process, id, address } = target;
  if (process === undefined) return;
  world.marks.hit('duplicateRequestDelivered');
  process.run(() => {
    const decoded = decodeRequest(bytes, { rpcId: process.nextInboundId(), id, address });
    if (decoded.type === 'accepted') process.receive(withBatchLimit(decoded.message, world));
  });
}
