import { encodeSnapshot } from '../../../src/node/kv/snapshot/snapshot-writer.ts';
import type { Store } from '../../../src/node/kv/store.ts';
import { entryTypes } from '../../../src/node/raft/entry.ts';
import { serverOf } from '../../../src/node/raft/membership/configuration.ts';
import type { RaftMessage } from '../../../src/node/raft/messages.ts';
import type { Output, RaftEvent } from '../../../src/node/raft/output.ts';
import type { Write } from '../../../src/node/raft/persistence.ts';
import type { ReplicaObserver } from '../../../src/node/replica/ports.ts';
import { replayLog } from '../../../src/node/start/offline/offline-data.ts';
import { planRecovery, toRecoverable } from '../../../src/node/start/offline/recover-data.ts';
import { loadStore, saveSnapshot } from '../../../src/node/start/replica-disk.ts';
import { clusterVersions } from '../../../src/shared/cluster/cluster-identity.ts';
import { LogView } from '../checkers/log-view.ts';
import { check } from '../checkers/violation.ts';
import { Machine, type MachineOptions } from '../machine/machine.ts';
import type { Observer, RunningProcess, SimMachine, World } from '../world.ts';

const limits = {
  /** How long the operator takes to react after the node stops. */
  reactionMs: 300,
  /** The first outsider's machine number, above those of all cluster machines. */
  firstNumber: 1000,
} as const;

/** Nodes that share a member's name but are not part of the cluster. */
export class Outsiders {
  readonly #worldOf: () => World;
  /** The running outsiders and their cleanup callbacks. */
  readonly #running = new Map<Machine, () => void>();
  #count = 0;

  /** `worldOf` is a getter because this object is constructed before the world. */
  constructor(worldOf: () => World) {
    this.#worldOf = worldOf;
  }

  at(address: string): SimMachine | undefined {
    return [...this.#running.keys()].find((machine) => machine.address === address);
  }

  /** Wipes the member, which is configured to bootstrap and so starts a new cluster before any peer reaches it. */
  foundAgain(member: Machine, forMs: number): void {
    if (!member.vacate()) return;
    const { id, address } = member;
    const { marks, scheduler } = this.#worldOf();
    const outsider = this.#start(
      'secondCluster',
      { id, address },
      {
        claimed: () => {
          marks.hit('secondClusterMet');
          scheduler.after(limits.reactionMs, () => this.#end(outsider));
        },
        ended: () => member.startEmpty(),
      },
    );
    scheduler.after(0, () => {
      outsider.process?.replica.bootstrap({ servers: [{ id, address, suffrage: 'voter' }] });
    });
    marks.hit('secondClusterFounded');
    scheduler.after(forMs, () => this.#end(outsider));
  }

  /** Starts a node on a copy of the member's disk while the member is still running. */
  copy(member: Machine, forMs: number): void {
    this.#startClone(member, 'copy', forMs);
    this.#worldOf().marks.hit('diskCopied');
  }

  /** Recovers a new cluster from the member's data while the original majority still exists. */
  recover(member: Machine, forMs: number): void {
    const { rng, marks, watch } = this.#worldOf();
    if (watch.diskOf(member).lastIndex === 0) return;
    const outsider = this.#startClone(member, 'recovered', forMs);
    outsider.openStopped(
      async ({ storage, durable }) => {
        const store = await loadStore(storage, durable.snapshot);
        const contents = { ...replayLog(member.id, durable, store), servers: [] };
        const { snapshot, state } = planRecovery(
          toRecoverable(contents),
          outsider,
          rng.process.random,
          0,
        );
        await saveSnapshot(storage, snapshot, encodeSnapshot(state));
        marks.hit('clusterRecovered');
      },
      () => outsider.start(),
    );
  }

  /** Starts a clone under the member's name, so that some peers mistake it for the member. */
  #startClone({ id, root }: Machine, kind: 'copy' | 'recovered', forMs: number): Machine {
    const { knownAddresses, scheduler } = this.#worldOf();
    const address = `10.1.0.${this.#count + 1}:8400`;
    knownAddresses.seen(id, address, true);
    const ended = () => knownAddresses.forget(id, address);
    const outsider = this.#start(kind, { id, address, root: root.copy() }, { ended });
    scheduler.after(forMs, () => this.#end(outsider));
    return outsider;
  }

  /** Shuts down all outsiders. */
  stop(): void {
    for (const outsider of [...this.#running.keys()]) this.#end(outsider);
  }

  #start(
    kind: Outsider,
    place: MachineOptions,
    { claimed, ended }: { claimed?: () => void; ended?: () => void },
  ): Machine {
    const watch = new OutsiderObserver(kind, (event) => {
      if (event.type === 'foreignCluster' && event.isClaimed) claimed?.();
    });
    const number = limits.firstNumber + this.#count;
    const outsider = new Machine(number, { ...this.#worldOf(), watch }, place);
    this.#count += 1;
    this.#running.set(outsider, ended ?? (() => undefined));
    // Use the current version: the previous release has no cluster IDs, so a second cluster would go undetected.
    outsider.install(clusterVersions.current);
    outsider.start();
    return outsider;
  }

  #end(outsider: Machine): void {
    const ended = this.#running.get(outsider);
    if (!this.#running.delete(outsider)) return;
    outsider.retire();
    ended?.();
  }
}

/** A kind of node that does not belong to the cluster and must not affect it. */
export type Outsider = 'secondCluster' | 'copy' | 'recovered';

/**
 * Observes an outsider node and checks I23:
 * - A node that bootstrapped a second cluster under a member's name accepts no entries from the original.
 * - A node on a copy of a member's disk never votes or campaigns, and acknowledges only already committed entries.
 * - A node recovered from such a copy accepts no requests at all.
 */
class OutsiderObserver implements Observer {
  readonly recordsDirectories = false;
  readonly #kind: Outsider;
  readonly #onEvent: (event: RaftEvent) => void;
  /** IDs of requests for which a success response would count toward a commit or leadership quorum. */
  readonly #countable = new Set<number>();
  readonly #disk = new LogView();

  constructor(kind: Outsider, onEvent: (event: RaftEvent) => void) {
    this.#kind = kind;
    this.#onEvent = onEvent;
  }

  sent({ machine, raft }: RunningProcess, message: RaftMessage): void {
    const isYes =
      ('granted' in message && message.granted) || ('success' in message && message.success);
    check(
      this.#kind !== 'recovered' || !isYes,
      'I23',
      () => `recovered node ${machine.id} sent a positive ${message.type} to the old cluster`,
    );
    // A removed server counts toward no quorum, so its copy is harmless.
    if (this.#kind !== 'copy' || serverOf(raft.configuration, machine.id) === undefined) return;
    const isVote =
      message.type === 'requestVote' ||
      message.type === 'preVote' ||
      ('granted' in message && message.granted);
    const isCounted =
      message.type === 'appendEntriesResponse' &&
      message.success &&
      this.#countable.delete(message.rpcId);
    check(!isVote && !isCounted, 'I23', () => `a clone of ${machine.id} sent ${message.type}`);
  }

  received(_: RunningProcess, message: RaftMessage): void {
    if (this.#kind !== 'copy' || message.type !== 'appendEntries') return;
    const { heartbeat, prevLogIndex, entries, leaderCommit, rpcId } = message;
    if (heartbeat || prevLogIndex + entries.length > leaderCommit) this.#countable.add(rpcId);
    // IDs start over when the clone restarts.
    else this.#countable.delete(rpcId);
  }

  outputTaken({ machine }: RunningProcess, { committed, events }: Output): void {
    for (const event of events) this.#onEvent(event);
    if (this.#kind !== 'secondCluster') return;
    const foreign = committed.find(({ type }) => type === entryTypes.command);
    check(
      foreign === undefined,
      'I23',
      () =>
        `${machine.id} bootstrapped its own cluster but applied entry ${foreign?.index} from another`,
    );
  }

  diskOf(): LogView {
    return this.#disk;
  }

  writeDurable(_: SimMachine, { hardState }: Omit<Write, 'sequence'>): void {
    this.#disk.apply({ hardState, entries: [] });
  }

  observerOf(process: RunningProcess): ReplicaObserver {
    return {
      raftEvent: () => {},
      writeDurable: () => {},
      snapshotSaved: () => {},
      snapshotRestored: () => {},
      changed: (changes) => process.changes.changed(changes),
      storeReplaced: () => process.changes.storeReplaced(),
    };
  }

  leads(): boolean {
    return false;
  }

  started(): void {}
  failedToStart(): void {}
  wiped(): () => void {
    return () => {};
  }

  imaged(): () => void {
    return () => {};
  }

  replaced(): void {}
  died(): void {}
  crashedAt(): void {}
  stepped(): void {}
  readRequested(): void {}
  writeStarted(): void {}
  snapshotWritten(_: RunningProcess, __: unknown, ___: Store): void {}
  snapshotLoaded(): void {}
  processRan(): void {}
}
