import {
  leaderChange,
  loadingSnapshot,
  overloaded,
} from '../../../shared/cluster/leader-errors.ts';
import { MokvError, withoutStack } from '../../../shared/errors.ts';
import { byteStringOfText } from '../../../shared/keys/byte-string.ts';
import { resultBytes } from '../../kv/client-sessions.ts';
import type { Command, CommandOutcome, TransactionOperation } from '../../kv/commands/command.ts';
import { operationsOf } from '../../kv/transaction.ts';
import { pacing } from '../../pacer/pacer.ts';
import type { LocalNode } from '../local-node.ts';
import type { LeaseRights } from './lease-rights.ts';
import { faultOfRequest } from './sessions.ts';
import { type ServiceLimits, writesMaxOf } from './store-limits.ts';
import { type Wait, Waits } from './waits.ts';

/** So many renewals may exceed `writes-per-user-max`, so that writes that wait cost their user no lease. */
const renewalsBeyondMax = 1024;
/** Every node keeps the last version of each key that a command deletes, in one step of the state machine. */
const keptDeletionsMax = 10_000;

/** Receives the fate of a write: exactly one call. */
export interface WriteListener {
  applied(outcome: CommandOutcome): void;
  failed(error: unknown): void;
}

/** A write that the node has decided. */
interface Decision {
  readonly user: string;
  readonly wait: Wait<WriteListener>;
  readonly error: Error | undefined;
  readonly outcome: CommandOutcome | undefined;
}

/**
 * Proposes writes within limits of size, number and time. There is a limit for each user, too, so that one user
 * cannot keep out the others.
 */
export class StoreWrites {
  readonly #node: LocalNode;
  readonly #limits: ServiceLimits;
  readonly #leases: Pick<LeaseRights, 'refusalOf'>;
  readonly #inFlightOf = new Map<string, number>();
  #inFlight = 0;
  /** What the writes in flight add to the store, if none of them overwrites. */
  #addingBytes = 0;
  /** Late writes count against the limits until the node answers. */
  readonly #waits = new Waits<WriteListener>((listener) => listener.failed(late()));
  #decisions: Decision[] = [];

  constructor(
    node: LocalNode,
    serviceLimits: ServiceLimits,
    leases: Pick<LeaseRights, 'refusalOf'>,
  ) {
    this.#node = node;
    this.#limits = serviceLimits;
    this.#leases = leases;
  }

  /** The writes that wait for their commit. */
  get inFlight(): number {
    return this.#inFlight;
  }

  /** Rejects like LocalNode.propose, and with RESOURCE_EXHAUSTED and OUTCOME_UNKNOWN at the limits. */
  propose(user: string, command: Command): Promise<CommandOutcome> {
    return new Promise((applied, failed) => this.begin(user, command, { applied, failed }));
  }

  /**
   * Like `propose`, but without a promise for each write. The listener is called before this returns when the write
   * is refused. The writes of one `sequence` keep their order.
   */
  begin(user: string, command: Command, listener: WriteListener, sequence?: object): void {
    const refusal =
      (command.request && faultOfRequest(command.request)) ?? this.#refusal(user, command);
    if (refusal !== undefined) {
      listener.failed(refusal);
      return;
    }
    this.#inFlightOf.set(user, (this.#inFlightOf.get(user) ?? 0) + 1);
    this.#inFlight += 1;
    const bytes = addedBytes(this.#node, command);
    this.#addingBytes += bytes;
    const wait = this.#waits.begin(listener);
    const decided = (error: Error | undefined, outcome: CommandOutcome | undefined): void => {
      this.#addingBytes -= bytes;
      if (this.#decisions.length === 0) queueMicrotask(() => this.#tellDecisions());
      this.#decisions.push({ user, wait, error, outcome });
    };
    const signed = command.user ? command : { user: byteStringOfText(user), ...command };
    this.#node.submit(signed, decided, sequence);
  }

  /** To be called when the node has answered every write. */
  close(): void {
    this.#waits.close();
  }

  #refusal(user: string, command: Command): MokvError | undefined {
    if (!this.#node.hasStore) return loadingSnapshot({ reason: leaderChange });
    if (this.#inFlight >= writesMaxOf(this.#limits.writesPerUserMax)) {
      return overloaded(`${this.#inFlight} writes are waiting for their commit`, tryLater);
    }
    const ofUser = this.#inFlightOf.get(user) ?? 0;
    const beyond = command.type === 'keepLease' ? renewalsBeyondMax : 0;
    if (ofUser >= this.#limits.writesPerUserMax + beyond) {
      const message = `${ofUser} writes of user "${user}" are waiting for their commit`;
      return withoutStack('RESOURCE_EXHAUSTED', message, { hint: tryLater });
    }
    const isAdding = addedBytes(this.#node, command) > 0;
    return (
      (isAdding ? this.#node.quota.refusalToGrow(this.#addingBytes) : undefined) ??
      refusalToKeep(this.#node, command) ??
      this.#leases.refusalOf(user, command)
    );
  }

  /** Runs after the turn of the replica, which has started its next disk write by then. */
  #tellDecisions(): void {
    const decisions = this.#decisions;
    this.#decisions = [];
    for (const { user, wait, error, outcome } of decisions) {
      this.#release(user);
      const listener = this.#waits.end(wait);
      if (outcome === undefined) listener?.failed(error);
      else if (resultBytes(outcome) <= pacing.smallBytesMax) listener?.applied(outcome);
      // The connection is not known here, so all of the user's share the slices.
      else void this.#node.pacer.heavyStep(user).then(() => listener?.applied(outcome));
    }
  }

  #release(user: string): void {
    this.#inFlight -= 1;
    const left = (this.#inFlightOf.get(user) ?? 1) - 1;
    if (left > 0) this.#inFlightOf.set(user, left);
    else this.#inFlightOf.delete(user);
  }
}

/** About how much the command can add to the store. When that is full, those that add nothing are still allowed. */
function addedBytes(node: LocalNode, command: Command | TransactionOperation): number {
  switch (command.type) {
    case 'set':
      return command.key.length + command.value.length;
    case 'touch':
      return node.retention.ruleOf(command.key)
        ? command.key.length + (node.get(command.key)?.value.length ?? 0)
        : 0;
    case 'grantLease':
      return 1;
    case 'txn':
      return command.success
        .concat(command.failure)
        .reduce((sum, one) => sum + addedBytes(node, one), 0);
    default:
      return 0;
  }
}

function refusalToKeep(node: LocalNode, command: Command): MokvError | undefined {
  if (command.type === 'set' || node.retention.rules.length === 0) return undefined;
  const keys = (command.type === 'txn' ? operationsOf(command) : [command])
    .flatMap((step) => (step.type === 'deleteRange' ? node.retention.partsOf(step) : []))
    .reduce((sum, { start, end }) => sum + node.view().count(start, end), 0);
  if (keys <= keptDeletionsMax) return undefined;
  const message = `${keys} of these keys keep their versions, and at most ${keptDeletionsMax} such keys are deleted at once`;
  return new MokvError('INVALID_ARGUMENT', message, {
    hint: "nothing was deleted; delete them in parts, as 'mokv delete' does",
    metadata: { reason: 'kept-versions' },
  });
}

const tryLater = 'nothing was written; try again later, or raise writes-per-user-max';

function late(): MokvError {
  return new MokvError('OUTCOME_UNKNOWN', 'the write was not committed in time and may still be');
}
