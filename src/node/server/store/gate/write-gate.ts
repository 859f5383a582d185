import { clusterVersions } from '../../../../shared/cluster/cluster-identity.ts';
import type { MokvError } from '../../../../shared/errors.ts';
import { quotaError } from '../../../../shared/guards/guard.ts';
import { invariant } from '../../../../shared/invariant.ts';
import type { ByteString } from '../../../../shared/keys/byte-string.ts';
import { formatBytes } from '../../../../shared/text/quantity.ts';
import type {
  Command,
  Transaction,
  TransactionOperation,
  Write,
} from '../../../kv/commands/command.ts';
import type { Store } from '../../../kv/store.ts';
import { noTrust, type Trust } from '../../../kv/trust.ts';
import {
  isKeyWrite,
  type Proposal,
  type Round,
  type RoundCheck,
  type WriteCheck,
} from '../../../kv/write-check.ts';
import { type Depth, type Effect, Forecast } from './forecast.ts';
import { GuardRules, type Quota } from './guard-rules.ts';
import { LockReserve } from './lock-reserve.ts';

/** A full store is like a quota on all keys that has no space left. */
const wholeStore: Quota = {
  name: '',
  range: { start: '' as ByteString, end: undefined },
  quotaBytes: -1,
};

/** The writes of one branch of a command. */
type Branch = readonly { readonly write: Write; readonly depth: Depth }[];

type Effects = Map<Quota, Effect[]>;

/** What the gate knows during a round. */
interface Knowledge {
  readonly rules: GuardRules;
  /** The effects of the earlier rounds that the store has not applied. */
  readonly inFlight: readonly Effects[];
  /** Collects the effects of this round. */
  readonly effects: Effects;
  /** Set while the store is full. */
  readonly full: { readonly error: MokvError; readonly reserve: LockReserve } | undefined;
}

/** Refuses the writes that a schema, a quota or a full store doesn't allow. It uses no clock and no I/O. */
export class WriteGate implements WriteCheck {
  readonly #checkFull: () => MokvError | undefined;
  #rules = new GuardRules(noTrust.guards);
  #reserve: LockReserve | undefined;
  #term = 0;
  #inFlight: { readonly lastIndex: number; readonly effects: Effects }[] = [];
  #latest: Effects = new Map();

  /** `checkFull` returns the error for a write that would grow the store, if it is full. */
  constructor(checkFull: () => MokvError | undefined) {
    this.#checkFull = checkFull;
  }

  rulesOf({ guards }: Trust): GuardRules {
    if (guards !== this.#rules.guards) this.#rules = new GuardRules(guards, this.#rules);
    return this.#rules;
  }

  begin(round: Round): RoundCheck {
    const { store, term, lastIndex, clusterVersion } = round;
    const rules = this.rulesOf(store.subjects.trust);
    if (this.#latest.size > 0) this.#inFlight.push({ lastIndex, effects: this.#latest });
    this.#latest = new Map();
    this.#inFlight = this.#inFlight.filter(
      (one) => term === this.#term && one.lastIndex > store.appliedIndex,
    );
    this.#term = term;
    // Until refusals can be logged, a full store rejects every set on arrival (store-writes.ts).
    const error = clusterVersion >= clusterVersions.guards ? this.#checkFull() : undefined;
    const full = error && { error, reserve: this.#reserve ?? new LockReserve() };
    this.#reserve = full?.reserve;
    const inFlight = this.#inFlight.map(({ effects }) => effects);
    return new GateRound(round, { rules, inFlight, effects: this.#latest, full });
  }
}

class GateRound implements RoundCheck {
  readonly mustWait: RoundCheck['mustWait'];
  readonly #store: Store;
  readonly #known: Knowledge;
  readonly #forecasts = new Map<Quota, Forecast>();

  constructor({ store, waiting }: Round, known: Knowledge) {
    const { rules, full } = known;
    this.#store = store;
    this.#known = known;
    this.mustWait = rules.validateSome(waiting)
      ? undefined
      : (command) => rules.verdictOn(command) === 'later';
    full?.reserve.release(
      (key) => !(store.get(key) || this.#forecastOf(wholeStore).isInFlight(key)),
    );
  }

  /**
   * A refused write with a request ID still goes to the log, without its data. If it is a retry, the state machine
   * returns the first result. If not, it uses up the ID, so that a retry cannot be applied after its client's later
   * writes.
   */
  admit<Queued extends Proposal>(proposal: Queued): Queued | undefined {
    const { command, done } = proposal;
    const refusal = this.#check(command);
    if (refusal === undefined) return proposal;
    const { request } = command;
    if (request === undefined) return void done(refusal, undefined);
    const report: Proposal['done'] = (error, outcome) =>
      outcome?.type === 'refused' ? done(refusal, undefined) : done(error, outcome);
    return { ...proposal, command: { type: 'refuse', of: command, request }, done: report };
  }

  #check(command: Command): MokvError | undefined {
    const { rules, full } = this.#known;
    if (command.type === 'grantLease')
      return full?.reserve.allowsLease(this.#store) ? undefined : full?.error;
    const verdict = rules.verdictOn(command);
    invariant(verdict !== 'later', 'a write must wait until its values are validated');
    if (verdict !== 'valid') return verdict;
    if (!(isKeyWrite(command) && (full || rules.mayHaveQuota(command)))) return undefined;
    const branches = branchesOf(command);
    const all: [Quota, Effect[]][] = [];
    for (const branch of branches) all.push(...this.#effectsOf(branch));
    const exceeded = all.filter(
      ([quota, some]) => !this.#forecastOf(quota).fits(some, quota.quotaBytes),
    );
    const [quota] = exceeded.find(([one]) => one !== wholeStore) ?? [];
    if (quota !== undefined) return exceededError(quota, this.#forecastOf(quota));
    if (exceeded.length > 0 && !full?.reserve.take(branches.flat().map(({ write }) => write)))
      return full?.error;
    for (const [quota, some] of all) this.#count(quota, some);
    return undefined;
  }

  #effectsOf(branch: Branch): Effects {
    const { rules, full } = this.#known;
    const effects: Effects = new Map();
    for (const { write, depth } of branch) {
      for (const quota of full ? [...rules.quotasOf(write), wholeStore] : rules.quotasOf(write)) {
        const effect = this.#forecastOf(quota).effectOf(write, depth);
        if (effect !== undefined) effects.getOrInsert(quota, []).push(effect);
      }
    }
    return effects;
  }

  #count(quota: Quota, effects: readonly Effect[]): void {
    for (const effect of effects) {
      this.#forecastOf(quota).add(effect);
      this.#known.effects.getOrInsert(quota, []).push(effect);
    }
  }

  #forecastOf(quota: Quota): Forecast {
    const known = this.#forecasts.get(quota);
    if (known !== undefined) return known;
    const store = this.#store;
    const forecast = new Forecast(
      store,
      quota.range,
      quota === wholeStore ? store.retention : undefined,
    );
    for (const effects of this.#known.inFlight)
      for (const effect of effects.get(quota) ?? []) forecast.add(effect);
    this.#forecasts.set(quota, forecast);
    return forecast;
  }
}

function branchesOf(command: Write | Transaction): Branch[] {
  if (command.type !== 'txn') return [[{ write: command, depth: 'command' }]];
  const writesOf = (operation: TransactionOperation, depth: Depth): Branch => {
    if (operation.type === 'get' || operation.type === 'range') return [];
    if (operation.type !== 'txn') return [{ write: operation, depth }];
    return [...operation.success, ...operation.failure].flatMap((one) => writesOf(one, 'nested'));
  };
  return [command.success, command.failure].map((branch) =>
    branch.flatMap((one) => writesOf(one, 'branch')),
  );
}

function exceededError(quota: Quota, { usedBytes, bytesMax }: Forecast): MokvError {
  const inFlight = bytesMax - usedBytes;
  return quotaError(
    quota,
    usedBytes,
    inFlight > 0 ? `${formatBytes(inFlight)} more in flight` : '',
  );
}
