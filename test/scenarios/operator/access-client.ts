import { setMaxListeners } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import type { AccessChecker } from './access-checker.ts';
import { NodeConnection } from './access-connection.ts';
import type { AccessOperator, Grant } from './access-operator.ts';
import { eventProbes, keyProbes, type Probe, policyJob } from './access-probes.ts';
import type { ProcessMachine } from './process-fleet.ts';

/** These only set the rate of calls. */
const pauseMs = { usual: 700, eager: 20 } as const;

/** One user's client of one member. It repeats each of its probes until it is disposed. */
export class AccessClient implements AsyncDisposable {
  readonly grant: Grant;
  readonly member: ProcessMachine;
  readonly #checker: AccessChecker;
  readonly #connection: NodeConnection;
  readonly #probes: readonly Probe[];
  readonly #loops: Promise<unknown>;
  readonly #neverServed: Set<Probe>;
  /** The probes that have not started and ended a call since `hurry`. */
  #due = new Set<Probe>();
  #pauses = new AbortController();
  #isStopped = false;

  constructor(grant: Grant, member: ProcessMachine, operator: AccessOperator) {
    this.grant = grant;
    this.member = member;
    this.#checker = operator.checker;
    const node = new NodeConnection(member.node.endpoint, grant.identity);
    this.#connection = node;
    this.#probes = [
      ...(grant.kind === 'observer'
        ? eventProbes(node)
        : keyProbes(node, () => operator.secretRevision)),
      ...(grant.policyCopy === undefined ? [] : [policyJob(node, grant.policyCopy)]),
    ];
    this.#neverServed = new Set(this.#probes);
    this.#loops = Promise.all(this.#probes.map((probe) => this.#repeat(probe)));
  }

  get neverServed(): string[] {
    return this.#describe(this.#neverServed);
  }

  /** What has had no answer since `hurry`. An open stream has none until it ends or breaks a rule. */
  unanswered(which: 'local' | 'all'): string[] {
    return this.#describe([...this.#due].filter(({ isLocal }) => isLocal || which === 'all'));
  }

  /** Ends the pauses, so that every probe that is not in a call starts one now. */
  hurry(): void {
    this.#due = new Set(this.#probes);
    this.#pauses.abort();
    this.#pauses = new AbortController();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isStopped = true;
    this.#pauses.abort();
    this.#connection[Symbol.dispose]();
    await this.#loops;
  }

  async #repeat(probe: Probe): Promise<void> {
    const { api, isWrite = false, isEager } = probe;
    const call = { user: this.grant.user, member: this.member.name, api, isWrite };
    while (!this.#isStopped) {
      const [due, { signal }] = [this.#due, this.#pauses];
      setMaxListeners(this.#probes.length, signal);
      const judge = this.#checker.begin(call);
      await probe.run((response) => {
        this.#neverServed.delete(probe);
        if (!judge(response)) this.#due.delete(probe);
      });
      due.delete(probe);
      await delay(isEager ? pauseMs.eager : pauseMs.usual, undefined, { signal }).catch(() => {});
    }
    await probe.close?.();
  }

  #describe(probes: Iterable<Probe>): string[] {
    return [...probes].map(({ api }) => `${api} by ${this.grant.user} on ${this.member.name}`);
  }
}
