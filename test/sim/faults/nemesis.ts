import type { ClusterObserver } from '../checkers/cluster-observer.ts';
import type { Client } from '../clients/client.ts';
import type { Machine } from '../machine/machine.ts';
import { type Link, packetBytesMax } from '../network/links.ts';
import type { Network } from '../network/network.ts';
import { blockedLinks } from '../network/partitions.ts';
import type { World } from '../world.ts';
import { type Fault, goodNetwork, type PartitionShape, type Victim } from './fault.ts';
import { injectMachineFault, type MachineFault } from './machine-faults.ts';
import type { Operator } from './operator.ts';
import type { Outsiders } from './outsiders.ts';

export interface NemesisOptions {
  readonly world: World;
  readonly network: Network;
  readonly watch: ClusterObserver;
  readonly operator: Operator;
  readonly clients: readonly Client[];
  readonly machines: readonly Machine[];
  readonly outsiders: Outsiders;
}

/** Injects faults, choosing their targets from the cluster's state at that moment. */
export class Nemesis {
  readonly #options: NemesisOptions;
  /** Set once the cluster is healed, to stop ongoing faults. */
  #isOver = false;

  constructor(options: NemesisOptions) {
    this.#options = options;
  }

  stop(): void {
    this.#isOver = true;
    this.#options.outsiders.stop();
  }

  inject(fault: Fault): void {
    const { network, operator, clients } = this.#options;
    switch (fault.type) {
      case 'partition':
      case 'flapping':
      case 'swizzle':
      case 'clog':
      case 'badNetwork':
        this.#disturb(fault);
        break;
      case 'dropConnections':
        this.#on(fault.victim, (machine) => network.dropConnections(machine));
        break;
      case 'dropLarge':
        this.#on(fault.victim, (machine) => this.#dropLarge(fault, machine));
        break;
      case 'crashAll':
        this.#crashAll(fault.downMs);
        break;
      case 'moveAll':
        this.#moveAll(fault);
        break;
      case 'membership':
        operator.change(fault.change, fault.place);
        break;
      case 'earlierDisk':
        this.#returnEarlierDisk(fault);
        break;
      case 'returnRemoved':
        this.#returnRemoved(fault.place, fault.forMs);
        break;
      case 'transfer':
        this.#transfer(fault.to, fault.place);
        break;
      case 'burst':
        clients[Math.floor(fault.place * clients.length)]?.burst(fault.writes);
        break;
      default:
        this.#injectOnVictim(fault);
    }
  }

  #disturb(fault: Fault): void {
    switch (fault.type) {
      case 'partition':
        this.#later(fault.forMs, this.#cut(fault.shape, fault.place));
        break;
      case 'flapping':
        this.#flap(fault, fault.forMs);
        break;
      case 'swizzle':
        this.#swizzle(fault.forMs);
        break;
      case 'clog':
        this.#clog(fault);
        break;
      case 'badNetwork':
        this.#degrade(fault);
        break;
      default:
    }
  }

  #cut(shape: PartitionShape, place: number): () => void {
    const { network, machines, watch } = this.#options;
    const leader = watch.leaderOf()?.machine.number;
    const numbers = machines.map(({ number }) => number);
    return network.links.block(blockedLinks(shape, { machines: numbers, leader, place }));
  }

  #flap(fault: Fault & { type: 'flapping' }, leftMs: number): void {
    if (leftMs <= 0 || this.#isOver) return;
    this.#later(fault.periodMs, this.#cut(fault.shape, fault.place));
    this.#later(fault.periodMs * 2, () => this.#flap(fault, leftMs - fault.periodMs * 2));
  }

  /** Disconnects machines one by one, and reconnects them in another order. */
  #swizzle(forMs: number): void {
    const { network, machines } = this.#options;
    const numbers = machines.map(({ number }) => number);
    const step = forMs / (numbers.length * 2);
    numbers.forEach((number, position) => {
      this.#later(step * position, () => {
        if (this.#isOver) return;
        const place = position / numbers.length;
        const options = { machines: numbers, leader: number, place };
        const open = network.links.block(blockedLinks('isolateLeader', options));
        this.#later(step * (numbers.length + ((number * 3) % numbers.length)), open);
      });
    });
  }

  #clog({ from, to, forMs }: Fault & { type: 'clog' }): void {
    const { network, machines } = this.#options;
    const source = machines[Math.floor(from * machines.length)];
    const target = machines[Math.floor(to * machines.length)];
    if (source === undefined || target === undefined) return;
    this.#later(forMs, network.links.block([[source.number, target.number]]));
  }

  #dropLarge({ other, direction, forMs }: Fault & { type: 'dropLarge' }, victim: Machine): void {
    const { network, machines } = this.#options;
    const others = other === 'all' ? machines : [this.#find(other) ?? victim];
    const directedLinks = others.flatMap(({ number }): Link[] => {
      const [out, back] = [
        [victim.number, number],
        [number, victim.number],
      ] as const;
      return { out: [out], in: [back], both: [out, back] }[direction];
    });
    this.#later(forMs, network.links.block(directedLinks, packetBytesMax));
  }

  #degrade({ quality, forMs }: Fault & { type: 'badNetwork' }): void {
    const { links } = this.#options.network;
    links.quality = { ...links.quality, ...quality };
    this.#later(forMs, () => {
      const names = Object.keys(quality) as (keyof typeof quality)[];
      const back = Object.fromEntries(names.map((name) => [name, goodNetwork[name]]));
      links.quality = { ...links.quality, ...back };
    });
  }

  #crashAll(downMs: number): void {
    this.#options.world.marks.hit('wholeClusterRestarted');
    for (const machine of this.#up()) machine.crash(downMs);
  }

  #moveAll({ downMs, exchangeAddresses }: Fault & { type: 'moveAll' }): void {
    const { world } = this.#options;
    const moving = this.#up();
    const old = moving.map(({ address }) => address);
    moving.forEach((machine, at) => {
      const next = exchangeAddresses ? old[(at + 1) % old.length] : undefined;
      machine.move(next ?? world.newAddress(), downMs);
    });
    world.marks.hit('wholeClusterMoved');
  }

  /** If no machine has had another disk yet, wipes the victim, so that the next such fault finds one. */
  #returnEarlierDisk({ victim, forMs, isPowerCut }: Fault & { type: 'earlierDisk' }): void {
    const { operator, watch } = this.#options;
    const replaced = this.#up().filter(({ hasEarlierDisk }) => hasEarlierDisk);
    const machine = replaced[Math.floor(victim.place * replaced.length)] ?? this.#find(victim);
    if (machine === undefined || !operator.mayLoseData(machine)) return;
    if (!machine.hasEarlierDisk) {
      machine.wipe();
      return;
    }
    const leader = watch.leaderOf()?.machine;
    for (const other of isPowerCut ? this.#up() : [])
      if (other !== machine) other.crash(other === leader ? forMs : 0);
    machine.bootEarlierDisk(forMs);
  }

  #returnRemoved(place: number, forMs: number): void {
    const { machines, world } = this.#options;
    const retired = machines.filter(({ condition }) => condition === 'retired');
    const machine = retired[Math.floor(place * retired.length)];
    if (machine === undefined) return;
    world.marks.hit('removedNodeReturned');
    machine.start();
    this.#later(forMs, () => {
      if (machine.isUp && this.#isRemoved(machine)) machine.retire();
    });
  }

  #transfer(to: (Fault & { type: 'transfer' })['to'], place: number): void {
    const { watch, world } = this.#options;
    const process = watch.leaderOf();
    if (process === undefined) return;
    process.run(() => {
      const now = process.machine.clock.now();
      const { peers, configuration } = process.raft.status(now);
      const nonvoters = configuration.servers.filter(({ suffrage }) => suffrage === 'nonvoter');
      const lagging = [...peers].sort((a, b) => a.matchIndex - b.matchIndex);
      const candidates = { any: peers, lagging: lagging.slice(0, 1), nonvoter: nonvoters }[to];
      const target = candidates[Math.floor(place * candidates.length)];
      const answer = process.replica.transferLeadership(target?.id, true);
      world.marks.hit(answer.type === 'transferring' ? 'transferSucceeded' : 'transferRejected');
    });
  }

  #injectOnVictim(fault: MachineFault): void {
    const isOver = (): boolean => this.#isOver;
    this.#on(fault.victim, (victim) => {
      const hit = [victim, ...this.#up().filter((machine) => machine !== victim)];
      const counts = { one: 1, some: Math.ceil(hit.length / 2), all: hit.length };
      for (const machine of hit.slice(0, 'spread' in fault ? counts[fault.spread] : 1)) {
        injectMachineFault(fault, { ...this.#options, machine, isOver });
      }
    });
  }

  #on(victim: Victim, work: (machine: Machine) => void): void {
    const machine = this.#find(victim);
    if (machine !== undefined) work(machine);
  }

  #find(victim: Victim): Machine | undefined {
    const { watch, machines } = this.#options;
    const role = victim.by === 'role' ? victim.role : undefined;
    const leader = watch.leaderOf()?.machine;
    if (role === 'leader' && leader !== undefined) return machines[leader.number];
    const up = this.#up();
    const wanted = role === 'candidate' ? watch.candidates() : [];
    const some = up.filter((one) =>
      role === 'follower' ? one !== leader : wanted.includes(one.id),
    );
    const all = some.length > 0 ? some : up;
    return all[Math.floor(victim.place * all.length)];
  }

  #isRemoved({ id }: Machine): boolean {
    const { latestConfiguration } = this.#options.watch.committedLog;
    return latestConfiguration?.servers.every((server) => server.id !== id) === true;
  }

  #up(): readonly Machine[] {
    return this.#options.machines.filter(({ isUp }) => isUp);
  }

  #later(delayMs: number, work: () => void): void {
    this.#options.world.scheduler.after(delayMs, work);
  }
}
