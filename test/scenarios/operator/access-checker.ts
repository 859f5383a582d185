export const secretKey = 'secret';
/** The suffix ends the counter, because the next byte of an encoded message may be a digit. */
export const secretPattern = /secret-(\d+)-end/g;

export interface Call {
  readonly user: string;
  readonly member: string;
  readonly api: string;
  /** Whether it changes keys, which only the leader may allow. */
  readonly isWrite: boolean;
}

interface Withdrawal {
  /** The counter of the first secret that is written afterward. */
  readonly firstSecret: number;
  /** The members that must refuse at once. None after a warning. */
  readonly enforcedOn: readonly string[];
  readonly isSettled: boolean;
}

interface Violation {
  /** The last line of the journal at the time. */
  readonly steps: Set<number>;
  readonly apis: Set<string>;
}

const rules = {
  leak: 'a user saw a secret that was written after the withdrawal',
  write: 'a write was acknowledged that started after the withdrawal had returned',
  call: 'a member in contact served a call that started after the withdrawal had returned',
  remains: 'a user still had a right after the cluster had settled',
} as const;

/** Judges every call that a node serves, by the order of events alone. */
export class AccessChecker {
  /** What happened, for the failure message. */
  readonly journal: string[] = [];
  readonly #withdrawals = new Map<string, Withdrawal>();
  /** By rule, then by user and member. */
  readonly #violations = new Map<string, Map<string, Violation>>();
  #secrets = 0;

  get hasViolations(): boolean {
    return this.#violations.size > 0;
  }

  nextSecret(): string {
    this.#secrets += 1;
    return `secret-${this.#secrets}-end`;
  }

  noteWithdrawal(user: string, enforcedOn: readonly string[]): void {
    this.#withdrawals.set(user, { firstSecret: this.#secrets + 1, enforcedOn, isSettled: false });
  }

  /** Every member has now caught up with every withdrawal so far. */
  noteSettled(): void {
    for (const [user, withdrawal] of this.#withdrawals)
      this.#withdrawals.set(user, { ...withdrawal, isSettled: true });
  }

  /** Call it before sending. The result takes each response that needed the right, and tells whether it was allowed. */
  begin(call: Call): (response: string) => boolean {
    const earlier = this.#withdrawals.get(call.user);
    const forbidding = earlier && ruleAgainst(call, earlier);
    return (response) => {
      const { firstSecret = Number.POSITIVE_INFINITY } = this.#withdrawals.get(call.user) ?? {};
      const seen = [...response.matchAll(secretPattern)].map(([, counter]) => Number(counter));
      const isLeak = seen.some((counter) => counter >= firstSecret);
      if (isLeak) this.#note('leak', call);
      if (forbidding) this.#note(forbidding, call);
      return !isLeak && !forbidding;
    };
  }

  report(): string {
    const violations = [...this.#violations].flatMap(([rule, cases]) => [
      `${rule}:`,
      ...[...cases].map(
        ([who, { steps, apis }]) => `  ${who}, after step ${[...steps]}: ${[...apis].join(', ')}`,
      ),
    ]);
    const journal = this.journal.map((line, index) => `  ${index + 1}. ${line}`);
    return [...violations, 'journal:', ...journal].join('\n');
  }

  #note(rule: keyof typeof rules, { user, member, api }: Call): void {
    const cases = this.#violations.get(rules[rule]) ?? new Map<string, Violation>();
    const who = `${user} on ${member}`;
    const { steps, apis } = cases.get(who) ?? { steps: new Set(), apis: new Set() };
    cases.set(who, { steps: steps.add(this.journal.length), apis: apis.add(api) });
    this.#violations.set(rules[rule], cases);
  }
}

/** The rule that forbids serving a call that starts after this withdrawal, whatever the response holds. */
function ruleAgainst({ member, isWrite }: Call, { enforcedOn, isSettled }: Withdrawal) {
  if (isSettled) return 'remains';
  if (isWrite && enforcedOn.length > 0) return 'write';
  return enforcedOn.includes(member) ? 'call' : undefined;
}
