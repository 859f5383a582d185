import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { loadConfig } from '../../../src/node/config/load-config.ts';
import { noSubjects, type Subjects, withRestoredAccess } from '../../../src/node/kv/subjects.ts';
import { type TrustChange, withTrustChange } from '../../../src/node/kv/trust.ts';
import { nextCoverage } from '../../../src/node/maintenance/backup/coverage.ts';
import type { AccessState } from '../../../src/node/server/administration/subject-changes.ts';
import { notLeaderError } from '../../../src/shared/cluster/leader-errors.ts';
import { MokvError } from '../../../src/shared/errors.ts';
import type { Random } from '../../../src/shared/random.ts';
import type { Machine } from './fleet.ts';
import { trusts } from './member-files.ts';
import { type ModelNode, type NodeEnvironment, startModelNode } from './model-node.ts';

export class ModelMachine implements Machine {
  readonly name: string;
  readonly home: string;
  readonly certDir: string;
  makesBackups = false;
  running: ModelNode | undefined;
  writesLeft = Number.POSITIVE_INFINITY;
  /** The machines whose certificates this one trusts. */
  trusted = new Set<ModelMachine>();

  constructor(name: string, home: string) {
    this.name = name;
    this.home = home;
    this.certDir = join(home, '.mokv');
  }

  get isUp(): boolean {
    return this.running !== undefined;
  }

  async load() {
    await mkdir(this.home, { recursive: true });
    const { home, name: hostname } = this;
    return loadConfig({ flags: {}, env: {}, home, cwd: home, hostname, canBeManaged: true });
  }

  stop(): void {
    this.running?.authorization.close();
    this.running = undefined;
  }

  /** Once it has crashed, whatever the node was doing can change no more files. */
  beforeWrite(): void {
    this.writesLeft -= 1;
    if (this.writesLeft >= 0) return;
    this.stop();
    throw new MokvError('DISK', `${this.name} has crashed`);
  }
}

/**
 * Stands in for Raft and the network. Two members connect if each trusts the other's CA, and gossip if each has the
 * other's primary key. A member that connects to a majority can lead, and commits immediately.
 */
export class ModelCluster {
  members: ModelMachine[] = [];
  readonly history: Subjects[] = [noSubjects];
  readonly #random: Random;
  #leader: ModelMachine | undefined;

  constructor(random: Random) {
    this.#random = random;
  }

  get subjects(): Subjects {
    return this.history.at(-1) ?? noSubjects;
  }

  get leader(): ModelMachine | undefined {
    return this.#leader && this.#canLead(this.#leader) ? this.#leader : undefined;
  }

  /** The leader, then the members that it connects to. */
  get connected(): ModelMachine[] {
    const { leader } = this;
    return leader ? [leader, ...this.peersOf(leader)] : [];
  }

  peersOf(one: ModelMachine): ModelMachine[] {
    return this.members.filter(
      (other) =>
        other !== one && one.isUp && other.isUp && one.trusted.has(other) && other.trusted.has(one),
    );
  }

  /** The members that `one` gossips with, including itself. */
  poolOf(one: ModelMachine): ModelMachine[] {
    const canRead = (reader: ModelMachine, writer: ModelMachine): boolean => {
      const primary = writer.running?.stored.keyring.primary;
      return (
        !!primary &&
        !!reader.running?.gossip.ownKeys.some((key) => Buffer.from(key).equals(primary))
      );
    };
    return this.members.filter((other) => canRead(one, other) && canRead(other, one));
  }

  /** Rereads who trusts whom, and elects a leader if there is none. */
  async reconnect(preferred?: ModelMachine): Promise<void> {
    const running = this.members.filter(({ isUp }) => isUp);
    for (const one of running) {
      one.trusted = new Set();
      for (const other of running) if (await trusts(one, other)) one.trusted.add(other);
    }
    const candidates = running.filter((one) => this.#canLead(one));
    const elected = this.leader ?? candidates[Math.floor(this.#random() * candidates.length)];
    this.#leader = preferred && candidates.includes(preferred) ? preferred : elected;
  }

  commit(change: TrustChange | undefined): void {
    if (this.leader === undefined) throw notLeaderError(undefined);
    const { subjects } = this;
    if (change) this.history.push({ ...subjects, trust: withTrustChange(subjects.trust, change) });
  }

  restore(trust: TrustChange | undefined): void {
    this.history.push(withRestoredAccess(this.subjects, trust ? { trust } : {}));
  }

  async start(machine: ModelMachine): Promise<void> {
    machine.writesLeft = Number.POSITIVE_INFINITY;
    // A node replays its log from a snapshot, which may be of any age.
    const position = Math.floor(this.#random() * this.history.length);
    machine.running = await startModelNode(await machine.load(), this.#around(machine), position);
    await this.reconnect();
  }

  async tick(): Promise<void> {
    await this.reconnect();
    const { leader } = this;
    const alive = leader ? this.poolOf(leader) : [];
    const observed = this.members.map((one) => {
      const settings = one.makesBackups ? ['backup-dir'] : [];
      return { id: one.name, settings: alive.includes(one) ? settings : undefined };
    });
    const backups = nextCoverage(this.subjects.trust.backups, observed);
    if (leader && backups) this.commit({ backups });
    for (const { running } of this.members) await running?.tick();
    await this.reconnect();
  }

  #canLead(one: ModelMachine): boolean {
    return (
      one.isUp &&
      this.members.includes(one) &&
      1 + this.peersOf(one).length > this.members.length / 2
    );
  }

  #around(machine: ModelMachine): NodeEnvironment {
    return {
      history: this.history,
      writer: {
        commit: async (_, decide) => {
          await machine.running?.node.readBarrier();
          if (machine !== this.leader) throw notLeaderError(undefined);
          const decision = decide({ subjects: this.subjects } as AccessState);
          this.commit(decision.trust);
          return decision;
        },
      },
      memberNames: () => this.members.map(({ name }) => name),
      leader: () => (this.connected.includes(machine) ? this.leader?.name : undefined),
      tagOf: (member, name) =>
        this.poolOf(machine)
          .find((one) => one.name === member)
          ?.running?.tags.get(name),
      keysOfPeers: () =>
        this.peersOf(machine).flatMap(({ running }) => running?.gossip.ownKeys ?? []),
    };
  }
}
