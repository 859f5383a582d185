import type {
  InstallSnapshot,
  RaftMessage,
  RaftRequest,
  RaftResponse,
} from '../../../src/node/raft/messages.ts';
import { PeerAddress } from '../../../src/node/replica/transport/peer-client.ts';
import type { Connection, RunningProcess, SimMachine, SimNetwork, World } from '../world.ts';
import { Links } from './links.ts';
import { Outbound } from './peer-connection.ts';
import { SnapshotTransfer } from './snapshot-transfer.ts';

/** A process's connections to one address, mirroring src/node/replica/transport/peer-client.ts. */
interface Peer {
  /** Resolves the machine that dialing this peer would reach. */
  readonly look: (request: RaftRequest) => SimMachine | undefined;
  readonly heartbeats: Outbound;
  readonly log: Outbound;
  transfer: SnapshotTransfer | undefined;
}

/** Carries encoded Raft messages over connections that faults can delay, truncate and break. */
export class Network implements SimNetwork {
  readonly links: Links;
  readonly #worldOf: () => World;
  readonly #peers = new Map<RunningProcess, Map<string, Peer>>();
  readonly #connections = new Set<Connection>();
  readonly #holding = new Set<{ resumeHeld(): void }>();

  /** `worldOf` is a getter because this object is constructed before the world. */
  constructor(worldOf: () => World) {
    this.#worldOf = worldOf;
    this.links = new Links(() => this.#linksChanged());
  }

  get #world(): World {
    return this.#worldOf();
  }

  send(process: RunningProcess, message: RaftMessage): void {
    if (isResponse(message)) {
      process.inbound.get(message.rpcId)?.(message);
      return;
    }
    const peer = this.#peerOf(process, message.toAddress);
    if (message.type === 'installSnapshot') this.#install(process, peer, message);
    else if (message.type === 'appendEntries' && message.heartbeat) peer.heartbeats.send(message);
    else peer.log.send(message);
  }

  opened(connection: Connection): void {
    this.#connections.add(connection);
  }

  closed(connection: Connection): void {
    this.#connections.delete(connection);
  }

  hold(waiting: { resumeHeld(): void }): void {
    this.#holding.add(waiting);
  }

  latencyMs(): number {
    const { net } = this.#world.rng;
    const { delayMeanMs, delayPeakMs, delayPeakChance } = this.links.quality;
    const { latencyMeanMs } = this.#world.profile;
    const delay = 0.05 + net.exponential(latencyMeanMs + delayMeanMs);
    if (delayPeakChance === 0 || !net.chance(delayPeakChance)) return delay;
    return delay + net.between(0, delayPeakMs);
  }

  heal(): void {
    this.links.heal();
    for (const connection of this.#connections) connection.resetIfStalled();
    for (const transfer of this.#transfers()) transfer.resetIfStalled();
  }

  /** Resets all of this machine's connections. */
  dropConnections(machine: SimMachine): void {
    for (const connection of this.#connections) {
      if (connection.dialer === machine || connection.acceptor === machine) connection.reset();
    }
    for (const [process, peers] of this.#peers) {
      for (const [address, { transfer }] of peers) {
        if (process.machine === machine || address === machine.address) transfer?.interrupt();
      }
    }
  }

  processDied(process: RunningProcess): void {
    this.#peers.delete(process);
    for (const connection of this.#connections) {
      if (connection.dialer === process.machine) {
        connection.closeDialer();
        this.#connections.delete(connection);
      } else if (connection.process === process) connection.reset();
    }
    for (const transfer of this.#transfers()) {
      if (transfer.receiver === process) transfer.interrupt();
    }
  }

  connects(dialer: SimMachine, process: RunningProcess): boolean {
    for (const connection of this.#connections) {
      if (connection.dialer === dialer && connection.process === process) return true;
    }
    return false;
  }

  canAsk({ number: from }: SimMachine, { machine, isAlive, isPaused }: RunningProcess): boolean {
    const { links } = this;
    const isLinked = links.passes(from, machine.number, 1) && links.passes(machine.number, from, 1);
    return isLinked && isAlive && !isPaused;
  }

  *#transfers(): Iterable<SnapshotTransfer> {
    for (const peers of this.#peers.values()) {
      for (const { transfer } of peers.values()) {
        if (transfer !== undefined) yield transfer;
      }
    }
  }

  #peerOf(process: RunningProcess, address: string): Peer {
    let peers = this.#peers.get(process);
    const known = peers?.get(address);
    if (known !== undefined) return known;
    peers ??= new Map<string, Peer>();
    this.#peers.set(process, peers);
    const look = this.#createResolver(process);
    const log = new Outbound(process, this.#world, look);
    const peer: Peer = {
      look,
      heartbeats: new Outbound(process, this.#world, look, log),
      log,
      transfer: undefined,
    };
    peers.set(address, peer);
    return peer;
  }

  /** Resolves peers like src/node/replica/transport/raft-transport.ts. Comparing IDs stands in for the certificate check. */
  #createResolver({ machine }: RunningProcess): Peer['look'] {
    const peerAddress = new PeerAddress();
    return ({ to, toAddress }) => {
      const { knownAddresses, machineAt } = this.#world;
      const next = peerAddress.next(knownAddresses.lastSeen(machine.number, to), toAddress);
      const found = machineAt(next);
      if (found?.id === to) return found;
      peerAddress.failed(next);
      return undefined;
    };
  }

  #install(process: RunningProcess, peer: Peer, request: InstallSnapshot): void {
    if (peer.transfer !== undefined) {
      this.#world.scheduler.soon(() => {
        process.run(() => process.replica.rpcFailed(request.to, request.rpcId));
      });
      return;
    }
    const found = { request, target: peer.look(request) };
    peer.transfer = new SnapshotTransfer(process, found, this.#world, () => {
      peer.transfer = undefined;
    });
  }

  #linksChanged(): void {
    const holding = [...this.#holding];
    this.#holding.clear();
    for (const waiting of holding) waiting.resumeHeld();
  }
}

function isResponse(message: RaftMessage): message is RaftResponse {
  return message.type.endsWith('Response');
}
