import { appendFile, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { RotationCommand } from '../../../src/shared/cluster/rotation-steps.ts';
import type { Random } from '../../../src/shared/random.ts';
import type { Fleet, Machine } from './fleet.ts';
import { readGossipKeys, ruleFor } from './member-files.ts';

const limits = { membersMin: 3, membersMax: 5 } as const;

type Step = () => Promise<string | undefined>;

/** Does random things to a cluster, and remembers what the cluster has acknowledged. */
export class Operator {
  /** What happened, for the failure message. */
  readonly journal: string[] = [];
  /** The users and gossip keys that a committed change has withdrawn. */
  readonly withdrawn = new Set<string>();
  /** By member, the edits that no later command may have overwritten. */
  readonly edits = new Map<string, string[]>();
  /** Whether a removal without a quorum may have destroyed a committed key, which a member then cannot switch to. */
  mayHaveLostKey = false;
  readonly #fleet: Fleet;
  readonly #random: Random;
  readonly #users: string[] = [];
  #basePolicy = '';
  #invited: number;
  #nextRotationStep: RotationCommand = 'trust';
  /** Whether a member may lack a version of the policy, which would overwrite an edit. */
  #mayBeBehind = new Set<string>();

  constructor(fleet: Fleet, random: Random) {
    this.#fleet = fleet;
    this.#random = random;
    this.#invited = fleet.members.length;
  }

  async run(steps: number): Promise<void> {
    const { certDir } = this.#pick(this.#fleet.members) as Machine;
    this.#basePolicy = await readFile(join(certDir, 'policy.csv'), 'utf8');
    const choices = this.#choices().flatMap(([weight, step]) => Array<Step>(weight).fill(step));
    while (this.journal.length < steps) {
      const done = await this.#pick(choices)?.();
      if (done !== undefined) this.journal.push(done);
      if (done !== undefined && this.#random() < 0.7) await this.#fleet.pause();
    }
  }

  /** Replaces the policy with one that grants a new user, and nobody else. */
  async setPolicy(via: Machine): Promise<string> {
    const earlier = [...this.#users];
    const user = this.#newUser('set');
    const isSkipped = this.#fleet.members.filter(({ isUp }) => !isUp);
    const connected = await this.#fleet.connected();
    const outcome = await this.#fleet.setPolicy(via, this.#basePolicy + ruleFor(user));
    if (outcome === 'committed') for (const one of earlier) this.withdrawn.add(one);
    this.edits.clear();
    const isCurrent = (one: Machine) =>
      outcome === 'committed' && one.isUp && connected.includes(one) && !isSkipped.includes(one);
    const lagging = this.#fleet.members.filter((one) => !isCurrent(one));
    this.#mayBeBehind = new Set(lagging.map(({ name }) => name));
    return `grant only ${user} via ${via.name}: ${outcome}`;
  }

  async replace(member: Machine): Promise<string> {
    await this.#fleet.stop(member);
    const isReplaced = await this.#fleet.invite(member.name);
    if (isReplaced) this.edits.delete(member.name);
    // It may have inherited another member's edit, or an outdated version.
    if (isReplaced) this.#mayBeBehind.add(member.name);
    return `replace ${member.name}: ${isReplaced}`;
  }

  async rotate(via: Machine, step: RotationCommand): Promise<string> {
    const isDone = await this.#fleet.rotate(via, step);
    const next = { trust: 'issue', issue: 'drop', drop: 'trust', cancel: 'trust' } as const;
    if (isDone) this.#nextRotationStep = next[step];
    return `rotate-ca ${step} via ${via.name}: ${isDone}`;
  }

  /** Follows the manual, and gives up at the first error. */
  async rotateKey(via: Machine): Promise<string> {
    const key = Buffer.from(Array.from({ length: 32 }, () => Math.floor(this.#random() * 256)));
    const old = (await readGossipKeys(via)).map((one) => Buffer.from(one, 'base64'));
    const changes = [
      ['install', key] as const,
      ['use', key] as const,
      ...old.map((one) => ['remove', one] as const),
    ];
    const outcomes: string[] = [];
    for (const [operation, one] of changes) {
      const outcome = via.isUp ? await this.#fleet.changeKey(via, operation, one) : 'failed';
      outcomes.push(`${operation} ${outcome}`);
      this.mayHaveLostKey ||= operation === 'remove' && outcome === 'local';
      if (outcome === 'failed') break;
      if (outcome === 'committed' && operation === 'remove')
        this.withdrawn.add(one.toString('base64'));
    }
    return `rotate the gossip key via ${via.name}: ${outcomes.join(', ')}`;
  }

  #choices(): [weight: number, step: Step][] {
    const fleet = this.#fleet;
    const on =
      (isUp: boolean | undefined, step: (member: Machine) => Promise<string | undefined>): Step =>
      async () => {
        const member = this.#pick(fleet.members.filter((one) => one.isUp === (isUp ?? one.isUp)));
        return member && step(member);
      };
    const act = (what: string, isUp: boolean, work: (member: Machine) => Promise<void>): Step =>
      on(isUp, (member) => work(member).then(() => `${what} ${member.name}`));
    return [
      [3, on(true, (member) => this.#stop(member))],
      [6, act('start', false, (member) => fleet.start(member))],
      [3, on(true, (member) => this.#crashSoon(member))],
      [2, act('transfer leadership to', true, (member) => fleet.transferLeadership(member))],
      [1, () => this.#invite()],
      [1, on(undefined, (member) => this.#replaceIfSafe(member))],
      [1, on(undefined, (member) => this.#remove(member))],
      [3, on(true, (via) => this.setPolicy(via))],
      [2, on(undefined, (member) => this.#edit([member]))],
      [1, () => this.#edit(fleet.members)],
      [2, on(true, (via) => this.rotateKey(via))],
      [4, on(true, (via) => this.rotate(via, this.#nextRotationStep))],
      [1, on(true, (via) => this.rotate(via, this.#pick(['issue', 'drop', 'trust']) ?? 'trust'))],
      [1, on(true, (via) => this.rotate(via, 'cancel'))],
      [1, act('save a backup via', true, (via) => fleet.saveBackup(via))],
      [1, act('restore the backup via', true, (via) => fleet.restoreBackup(via))],
      [1, act('jump the clock of', true, (one) => fleet.jumpClock(one, this.#random() * 2 - 1))],
    ];
  }

  /** Usually keeps the quorum, since little happens without one. */
  async #stop(member: Machine): Promise<string | undefined> {
    if (!(await this.#hasQuorumWithout(member)) && this.#random() < 0.7) return undefined;
    await this.#fleet.stop(member);
    return `stop ${member.name}`;
  }

  async #crashSoon(member: Machine): Promise<string> {
    const writes = Math.floor(this.#random() ** 2 * 12);
    await this.#fleet.crashAfter(member, writes);
    return `let ${member.name} crash after ${writes} writes`;
  }

  async #invite(): Promise<string | undefined> {
    if (this.#fleet.members.length >= limits.membersMax) return undefined;
    this.#invited += 1;
    const name = `n${this.#invited}`;
    this.#mayBeBehind.add(name);
    return `invite ${name}: ${await this.#fleet.invite(name)}`;
  }

  async #replaceIfSafe(member: Machine): Promise<string | undefined> {
    return (await this.#hasQuorumWithout(member)) ? this.replace(member) : undefined;
  }

  async #remove(member: Machine): Promise<string | undefined> {
    const fleet = this.#fleet;
    if (fleet.members.length <= limits.membersMin) return undefined;
    if (!(await this.#hasQuorumWithout(member))) return undefined;
    const isRemoved = await fleet.remove(member);
    if (isRemoved) this.edits.delete(member.name);
    return `remove ${member.name}: ${isRemoved}`;
  }

  async #edit(members: readonly Machine[]): Promise<string> {
    const user = this.#newUser('edit');
    for (const member of members) {
      const { name, certDir } = member;
      await appendFile(join(certDir, 'policy.csv'), ruleFor(user));
      if (member.isUp) await this.#fleet.reload(member);
      if (!this.#mayBeBehind.has(name))
        this.edits.set(name, [...(this.edits.get(name) ?? []), user]);
    }
    return `add ${user} by hand on ${members.map(({ name }) => name).join(', ')}`;
  }

  async #hasQuorumWithout(member: Machine): Promise<boolean> {
    const others = (await this.#fleet.connected()).filter((one) => one !== member);
    return others.length > this.#fleet.members.length / 2;
  }

  #newUser(kind: string): string {
    const user = `${kind}${this.#users.length + 1}`;
    this.#users.push(user);
    return user;
  }

  #pick<const Item>(items: readonly Item[]): Item | undefined {
    return items[Math.floor(this.#random() * items.length)];
  }
}
