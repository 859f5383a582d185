import { expect } from 'vitest';
import type { Random } from '../../../src/shared/random.ts';
import { seededRandom } from '../../support/seeded-random.ts';
import { AccessChecker } from './access-checker.ts';
import { AccessClient } from './access-client.ts';
import { type AccessKind, AccessOperator, accessKinds, type Grant } from './access-operator.ts';
import type { ProcessFleet, ProcessMachine } from './process-fleet.ts';

const faults = [
  'kill',
  'pause',
  'transfer',
  'slow files',
  'isolate',
  'one-way',
  'isolate, then one-way',
] as const;
type Fault = (typeof faults)[number] | 'none' | 'isolate, then a snapshot';

interface Round {
  readonly fault: Fault;
  readonly kinds: readonly AccessKind[];
}

/** Every history starts with these, because chance would seldom pick them. */
const dangerousRounds: readonly Round[] = [
  // With fast files, a policy that is enforced too late would show only for a moment.
  { fault: 'slow files', kinds: ['library-rule', 'command-rule'] },
  { fault: 'none', kinds: ['user-rule', 'user', 'token', 'certificate', 'observer'] },
  { fault: 'kill', kinds: ['admin'] },
  { fault: 'isolate, then one-way', kinds: ['library-rule'] },
  { fault: 'isolate, then a snapshot', kinds: ['library-rule'] },
];

/**
 * Grants and withdraws access in rounds, each with a fault on one member, while the users keep calling every member.
 * Rejects if a member has served what `AccessChecker` forbids.
 */
export async function runAccessHistory(
  fleet: ProcessFleet,
  seed: number,
  randomRounds: number,
): Promise<void> {
  const checker = new AccessChecker();
  try {
    await using operator = await AccessOperator.create(fleet, checker);
    await new AccessHistory(fleet, operator, seededRandom(seed)).run(randomRounds);
    expect(checker.hasViolations, 'a rule was broken').toBe(false);
  } catch (cause) {
    throw new Error(`seed ${seed} failed:\n${checker.report()}`, { cause });
  }
}

class AccessHistory {
  readonly #fleet: ProcessFleet;
  readonly #operator: AccessOperator;
  readonly #random: Random;
  readonly #withdrawn: Grant[] = [];
  #clients: AccessClient[] = [];

  constructor(fleet: ProcessFleet, operator: AccessOperator, random: Random) {
    this.#fleet = fleet;
    this.#operator = operator;
    this.#random = random;
  }

  async run(randomRounds: number): Promise<void> {
    const order = this.#shuffle(faults);
    const rounds = Array.from({ length: randomRounds }, (_, index) => ({
      fault: order[index % order.length] as Fault,
      kinds: this.#shuffle(accessKinds).slice(0, 3),
    }));
    for (const round of [...dangerousRounds, ...rounds]) await this.#runRound(round);
    this.#note('every withdrawn user tries again');
    for (const grant of this.#withdrawn)
      await this.#withClients([grant], () => this.#awaitAnswers('all'));
  }

  async #runRound({ fault, kinds }: Round): Promise<void> {
    const operator = this.#operator;
    // An administrator goes first, because until then the job may rightly put back the rules of the others.
    const grants = await operator.grant(
      kinds
        .toSorted((one, other) => Number(other === 'admin') - Number(one === 'admin'))
        .map((kind) => ({ kind, keepsOther: this.#random() < 0.5 })),
    );
    this.#note(`grant ${grants.map(({ user }) => user).join(', ')}`);
    const [member] = this.#shuffle(this.#fleet.members) as [ProcessMachine];
    await this.#withClients(grants, async () => {
      await this.#awaitSuccess();
      await this.#during(fault, member, async (inContact) => {
        for (const grant of grants) await this.#withdraw(grant, inContact);
      });
      // The policy of the next round would hide a right that has come back.
      await operator.settle();
      operator.checker.noteSettled();
      this.#note('the cluster has settled');
      await this.#awaitAnswers('all');
    });
  }

  async #during(
    fault: Fault,
    member: ProcessMachine,
    work: (inContact: readonly ProcessMachine[]) => Promise<void>,
  ): Promise<void> {
    const fleet = this.#fleet;
    const workWith = async (inContact: readonly ProcessMachine[]) => {
      await this.#operator.spreadSecret(inContact);
      await work(inContact);
    };
    const others = fleet.othersThan(member);
    if (fault === 'none') return await work(fleet.members);
    this.#note(`${fault}: ${member.name}`);
    switch (fault) {
      case 'transfer':
        await Promise.all([fleet.transferLeadership(member), work(fleet.members)]);
        return;
      case 'slow files':
        await fleet.slowDownFiles(member, true);
        await work(fleet.members);
        return await fleet.slowDownFiles(member, false);
      case 'kill':
        await member.stop();
        await workWith(others);
        this.#note(`start ${member.name}`);
        return await member.start();
      case 'pause':
        member.signal('SIGSTOP');
        await workWith(others);
        this.#note(`resume ${member.name}`);
        return member.signal('SIGCONT');
      case 'one-way':
        await fleet.linkOneWay(member);
        await workWith(fleet.members);
        break;
      case 'isolate':
      case 'isolate, then one-way':
        await fleet.isolate(member);
        await workWith(others);
        break;
      case 'isolate, then a snapshot':
        await fleet.isolate(member);
        await workWith(others);
        await this.#operator.discardLog(others);
    }
    if (fault !== 'isolate') await this.#catchUpOneWay(member);
    if (fault === 'isolate, then a snapshot') await member.node.logged('snapshot restored');
    this.#note('restore the links');
    await fleet.restoreLinks();
  }

  async #catchUpOneWay(member: ProcessMachine): Promise<void> {
    this.#note(`only the peers of ${member.name} can connect`);
    await this.#fleet.linkOneWay(member);
    await this.#operator.spreadSecret([member]);
    this.#note(`${member.name} has caught up over its one-way link`);
    await this.#awaitAnswers('local');
  }

  async #withdraw(grant: Grant, inContact: readonly ProcessMachine[]): Promise<void> {
    const operator = this.#operator;
    const [via] = this.#shuffle(inContact) as [ProcessMachine];
    const warnings = await operator.withdraw(grant, via);
    const enforcedOn = warnings.length > 0 ? [] : inContact.map(({ name }) => name);
    operator.checker.noteWithdrawal(grant.user, enforcedOn);
    this.#withdrawn.push(grant);
    this.#note(`withdrew ${grant.user}: ${warnings.join('; ') || 'no warning'}`);
    const clients = this.#clients.filter((client) => client.grant === grant);
    for (const client of clients) client.hurry();
    await operator.writeSecret();
    for (const client of clients) client.hurry();
    if (grant.kind === 'observer') await operator.spreadSecret(inContact);
  }

  async #withClients(grants: readonly Grant[], work: () => Promise<void>): Promise<void> {
    this.#clients = grants.flatMap((grant) =>
      this.#fleet.members.map((member) => new AccessClient(grant, member, this.#operator)),
    );
    try {
      await work();
    } finally {
      await Promise.all(this.#clients.map((client) => client[Symbol.asyncDispose]()));
    }
  }

  /** A refusal means something only if the same call has worked before. */
  async #awaitSuccess(): Promise<void> {
    await this.#fleet.settle(async () => {
      await this.#operator.writeSecret();
      const failing = this.#clients.flatMap(({ neverServed }) => neverServed);
      expect(failing, 'calls that never worked').toEqual([]);
    });
  }

  /** Lets every client repeat its calls. An open stream must end for that. */
  async #awaitAnswers(which: 'local' | 'all'): Promise<void> {
    for (const client of this.#clients) client.hurry();
    await this.#fleet.settle(async () => {
      // A stream that has survived shows only when there is a change.
      await this.#operator.spreadSecret(this.#fleet.members);
      const open = this.#clients.flatMap((client) => client.unanswered(which));
      expect(open, 'calls of withdrawn users that stay open').toEqual([]);
    });
  }

  #note(step: string): void {
    this.#operator.checker.journal.push(step);
  }

  #shuffle<Item>(items: readonly Item[]): Item[] {
    const ranked = items.map((item) => ({ item, rank: this.#random() }));
    return ranked.sort((one, other) => one.rank - other.rank).map(({ item }) => item);
  }
}
