import { nextStep } from '../../../src/node/membership/planner.ts';
import { entryTypes } from '../../../src/node/raft/entry.ts';
import type { Server } from '../../../src/node/raft/membership/configuration.ts';
import type { RaftMessage } from '../../../src/node/raft/messages.ts';
import type { Output } from '../../../src/node/raft/output.ts';
import type { Write } from '../../../src/node/raft/persistence.ts';
import { Raft } from '../../../src/node/raft/raft.ts';
import { defaultRaftSettings, type RaftSettings } from '../../../src/node/raft/settings.ts';
import { clusterVersions } from '../../../src/shared/cluster/cluster-identity.ts';
import { invariant } from '../../../src/shared/invariant.ts';
import { bootstrapWrite, RaftDisk } from '../../support/raft/raft-disk.ts';
import { linesOfOutput, messageLine, writeLine } from './transcript.ts';

const limits = { tickMs: 10, settleRounds: 200 } as const;

interface Node {
  readonly id: string;
  disk: RaftDisk;
  /** Every disk that the node has had. The directory ID is the node's name and the disk's position, such as `a1`. */
  readonly disks: RaftDisk[];
  copy?: object;
  raft: Raft | undefined;
  /** If true, writes stay in flight until the scenario completes them. */
  slow: boolean;
  /** Write latency when `slow` is false. */
  writeMs: number;
  writing: Write | undefined;
  writingSince: number;
  appliedIndex: number;
  appliedTerm: number;
}

/**
 * A manually driven Raft cluster. The scenario controls when time passes, which messages arrive and when writes
 * complete. Node output is recorded line by line.
 */
export class World {
  readonly lines: string[] = [];
  settings: RaftSettings = { ...defaultRaftSettings };
  readonly #nodes = new Map<string, Node>();
  #network: RaftMessage[] = [];
  readonly #cut = new Set<string>();
  /** Severed links, stored in both directions as 'a b' and 'b a'. */
  readonly #severed = new Set<string>();
  /** Nodes whose links drop large messages: snapshots and anything that carries a command. */
  readonly #narrow = new Set<string>();
  /** The highest cluster version each node supports. Defaults to 1. */
  readonly #versions = new Map<string, number>();
  /** Requests that were lost. Their senders are notified at the next tick. */
  #refused: RaftMessage[] = [];
  #now = 0;
  #quiet = false;
  #holdsCommits = false;
  #holdsHedges = false;

  /** Creates a cluster. `a` is a voter, `(a)` a non-voter, and `+a` a non-member with an empty disk. */
  create(names: readonly string[]): void {
    const members = names.filter((name) => !name.startsWith('+'));
    const write = bootstrapWrite({ servers: members.map(serverNamed) });
    for (const name of names) {
      const disk = new RaftDisk();
      if (!name.startsWith('+')) disk.apply(write);
      const id = name.replace(/[()+]/g, '');
      const node = {
        id,
        disk,
        disks: [disk],
        slow: false,
        writing: undefined,
        appliedIndex: 0,
        appliedTerm: 0,
      };
      this.#nodes.set(id, { ...node, writeMs: 0, writingSince: 0, raft: undefined });
      this.restart(id);
    }
  }

  restart(id: string): void {
    const node = this.#node(id);
    const { settings } = this;
    const durable = { ...node.disk, entries: [...node.disk.entries] };
    // The first node has the shortest election timer, and the last one the longest.
    const order = [...this.#nodes.keys()].indexOf(id) / 10;
    const clusterVersion = this.#versions.get(id) ?? 1;
    const own = { id, address: addressOf(id), settings, random: () => order, clusterVersion };
    const hasId = clusterVersion >= clusterVersions.directories;
    const directoryId = hasId ? `${id}${node.disks.indexOf(node.disk) + 1}` : undefined;
    node.raft = new Raft({ ...own, directoryId, durable, now: this.#now });
    node.appliedIndex = node.disk.snapshot?.index ?? 0;
  }

  /** Restarts the node on a release that supports the given cluster version. */
  install(id: string, version: number): void {
    this.crash(id);
    this.#versions.set(id, version);
    this.restart(id);
  }

  crash(id: string): void {
    const node = this.#node(id);
    node.raft = undefined;
    node.writing = undefined;
    this.#network = this.#network.filter(({ from, to }) => from !== id && to !== id);
  }

  /** Restarts the node with an empty disk. */
  wipe(id: string): void {
    this.boot(id, this.#node(id).disks.push(new RaftDisk()));
  }

  /** Keeps a copy of the node's disk, with the same directory ID, for `rollBack`. */
  copyDisk(id: string): void {
    const node = this.#node(id);
    node.copy = structuredClone({ ...node.disk });
  }

  rollBack(id: string): void {
    const node = this.#node(id);
    this.crash(id);
    Object.assign(node.disk, structuredClone(node.copy));
    this.restart(id);
  }

  /** Restarts the node on one of its disks, counted from 1. */
  boot(id: string, number: number): void {
    const node = this.#node(id);
    const disk = node.disks[number - 1];
    invariant(disk !== undefined, `${id} has no disk ${number}`);
    this.crash(id);
    node.disk = disk;
    this.restart(id);
  }

  /** Advances time for the given nodes in small ticks, without delivering messages. */
  advance(ms: number, ids: readonly string[]): void {
    const running = ids.length > 0 ? ids : [...this.#nodes.keys()];
    for (const end = this.#now + ms; this.#now < end;) {
      this.#now += limits.tickMs;
      for (const message of this.#refused.splice(0)) this.#report(message);
      for (const id of running) this.#tick(this.#node(id));
    }
  }

  #tick(node: Node): void {
    if (node.raft === undefined) return;
    this.run(node.id, (raft, now) => raft.tick(now));
    const isDone = !node.slow && this.#now - node.writingSince >= node.writeMs;
    if (node.writing !== undefined && isDone) this.finishWrite(node.id);
  }

  /** Advances time, delivering messages immediately. Records the same events as `settle`. */
  elapse(ms: number, ids: readonly string[]): void {
    for (let passed = 0; passed < ms; passed += limits.tickMs) {
      this.#quiet = true;
      this.advance(limits.tickMs, ids);
      this.settle();
    }
  }

  /** Advances time with all nodes paused, then ticks each of the given nodes once. */
  pause(ms: number, ids: readonly string[]): void {
    this.#now += ms;
    for (const id of ids) this.run(id, (raft, now) => raft.tick(now));
  }

  run<T>(id: string, work: (raft: Raft, now: number) => T): T {
    const node = this.#node(id);
    const { raft } = node;
    invariant(raft !== undefined, `${id} is not running`);
    const answer = work(raft, this.#now);
    this.#pump(node, raft);
    return answer;
  }

  /** Delivers the in-flight messages whose transcript lines contain `pattern`. */
  deliver(pattern: string): void {
    const chosen = this.#take(pattern);
    for (const message of chosen) this.#receive(message);
  }

  /** Drops matching in-flight messages and reports the RPC failures to the callers. */
  lose(pattern: string): void {
    for (const message of this.#take(pattern)) this.#report(message);
  }

  /** Silently drops matching in-flight messages. */
  drop(pattern: string): void {
    this.#take(pattern);
  }

  duplicate(pattern: string): void {
    const copies = this.#network.filter((message) => messageLine(message).includes(pattern));
    this.#network.push(...copies);
  }

  /** Delivers messages until none are in flight. Records only events, applied entries and read results. */
  settle(): void {
    this.#quiet = true;
    for (let round = 0; this.#network.length > 0; round += 1) {
      invariant(round < limits.settleRounds, 'the cluster did not settle');
      this.deliver('');
    }
    this.#quiet = false;
  }

  cut(ids: readonly string[]): void {
    for (const id of ids) this.#cut.add(id);
  }

  sever(one: string, other: string): void {
    this.#severed.add(`${one} ${other}`).add(`${other} ${one}`);
  }

  heal(): void {
    this.#severed.clear();
    this.#cut.clear();
    this.#narrow.clear();
  }

  narrow(id: string): void {
    this.#narrow.add(id);
  }

  setWriteLatency(ms: number, id: string): void {
    this.#node(id).writeMs = ms;
  }

  /** Delays commit index updates until the next entries or `sendCommit`. By default they are sent immediately. */
  holdCommits(): void {
    this.#holdsCommits = true;
  }

  sendCommit(id: string): void {
    this.run(id, sendCommit);
  }

  /** Limits read rounds to a quorum until `hedgeRead` is called. By default they go to all voters. */
  holdHedges(): void {
    this.#holdsHedges = true;
  }

  hedgeRead(id: string): void {
    this.run(id, hedgeRead);
  }

  slow(id: string): void {
    this.#node(id).slow = true;
  }

  /** Completes the in-flight write. If the disk is still slow, the next write blocks too. */
  finishWrite(id: string): void {
    const node = this.#node(id);
    const { writing: write } = node;
    invariant(write !== undefined, `${id} writes nothing`);
    node.disk.apply(write);
    node.writing = undefined;
    this.run(id, (raft, now) => raft.written(write.sequence, now));
  }

  fast(id: string): void {
    const node = this.#node(id);
    node.slow = false;
    if (node.writing !== undefined) this.finishWrite(id);
  }

  snapshot(id: string): void {
    const { disk, appliedIndex: index, appliedTerm: term } = this.#node(id);
    this.run(id, (raft) => {
      const snapshot = { index, term, ...raft.configurationAt(index) };
      disk.snapshot = snapshot;
      raft.snapshotTaken(snapshot);
    });
  }

  disk(id: string): RaftDisk {
    return this.#node(id).disk;
  }

  #node(id: string): Node {
    const node = this.#nodes.get(id);
    invariant(node !== undefined, `unknown node ${id}`);
    return node;
  }

  #take(pattern: string): readonly RaftMessage[] {
    const isChosen = (message: RaftMessage) => messageLine(message).includes(pattern);
    const chosen = this.#network.filter(isChosen);
    this.#network = this.#network.filter((message) => !isChosen(message));
    return chosen;
  }

  /** Notifies the sender that its request will get no response. */
  #report({ from, to, rpcId, type }: RaftMessage): void {
    const [sender, peer] = type.endsWith('Response') ? [to, from] : [from, to];
    if (this.#node(sender).raft === undefined) return;
    this.run(sender, (core, now) => core.rpcFailed(peer, rpcId, now));
  }

  #receive(message: RaftMessage): void {
    const node = this.#node(message.to);
    if (node.raft === undefined) {
      this.#refused.push(message);
      return;
    }
    if (message.type === 'installSnapshot') node.disk.snapshot = message.snapshot;
    this.run(message.to, (raft, now) => raft.step(asSent(message), now));
  }

  #pump(node: Node, raft: Raft): void {
    this.#release(node, raft.takeOutput());
    if (!this.#holdsCommits && raft.unsentCommit !== undefined) {
      sendCommit(raft);
      this.#release(node, raft.takeOutput());
    }
    if (!this.#holdsHedges && raft.unhedgedRead !== undefined) {
      hedgeRead(raft, this.#now);
      this.#release(node, raft.takeOutput());
    }
    if (changeMembership(raft, this.#now)) this.#release(node, raft.takeOutput());
    const write = raft.takeWrite();
    if (write === undefined) return;
    if (!this.#quiet) this.lines.push(writeLine(node.id, write));
    node.writing = write;
    node.writingSince = this.#now;
    if (!node.slow && node.writeMs === 0) this.finishWrite(node.id);
  }

  #release(node: Node, output: Output): void {
    const shown = this.#quiet ? { ...output, messages: [] } : output;
    this.lines.push(...linesOfOutput(node.id, shown));
    const last = output.committed.at(-1) ?? output.restore;
    if (last !== undefined) {
      node.appliedIndex = last.index;
      node.appliedTerm = last.term;
      node.raft?.applied(last.index);
    }
    for (const message of output.messages) {
      if (isLarge(message) && [message.from, message.to].some((id) => this.#narrow.has(id)))
        continue;
      const { from, to } = message;
      const isCut = this.#cut.has(from) || this.#cut.has(to) || this.#severed.has(`${from} ${to}`);
      (isCut ? this.#refused : this.#network).push(message);
    }
  }
}

/** Nodes whose names start with "old" emulate an older release that does not report disk latency. */
function asSent(message: RaftMessage): RaftMessage {
  if (message.type !== 'appendEntriesResponse' || !message.from.startsWith('old')) return message;
  return { ...message, writingMs: undefined, lastWriteMs: undefined };
}

function isLarge(message: RaftMessage): boolean {
  if (message.type !== 'appendEntries') return message.type === 'installSnapshot';
  return message.entries.some(({ type }) => type === entryTypes.command);
}

/** Runs the planner without gossip, so it only records directories and replaces them. Returns whether it had a step. */
function changeMembership(raft: Raft, now: number): boolean {
  if (!raft.isLeader) return false;
  const noGossip = { members: [], invited: [], verified: new Map(), unchangedMs: () => 0 };
  const view = { ...noGossip, status: raft.status(now), removeDeadAfterMs: undefined };
  const step = nextStep(view, () => true);
  if (step === undefined || !('change' in step)) return false;
  if (raft.checkChange(step.change, now) === undefined) raft.changeConfiguration(step.change, now);
  return true;
}

function sendCommit(raft: Raft): void {
  if (raft.unsentCommit !== undefined) raft.sendCommit(raft.unsentCommit);
}

function hedgeRead(raft: Raft, now: number): void {
  if (raft.unhedgedRead !== undefined) raft.hedgeRead(raft.unhedgedRead, now);
}

export function addressOf(id: string): string {
  return `${id}:8400`;
}

function serverNamed(name: string): Server {
  const id = name.replace(/[()]/g, '');
  return { id, address: addressOf(id), suffrage: name.startsWith('(') ? 'nonvoter' : 'voter' };
}
