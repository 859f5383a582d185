import type {
  CommandOutcome,
  LoggedCommand,
  LoggedRequest,
  RequestKey,
} from '../../../src/node/kv/commands/command.ts';
import type { RevisionChange } from '../../../src/node/kv/history/history.ts';
import type { Entry } from '../../../src/node/raft/entry.ts';
import { changesByCommand } from '../../support/kv/command-changes.ts';
import { check } from './violation.ts';

/** An entry as the state machine applied it. */
interface AppliedCommands {
  readonly commands: readonly LoggedCommand[];
  readonly outcomes: readonly CommandOutcome[];
  readonly changes: readonly RevisionChange[];
}

interface Remembered {
  /** The outcome, serialized for comparison. */
  readonly answer: string;
  readonly index: number;
  readonly term: number;
}

interface ClientRequests {
  firstOpen: number;
  readonly remembered: Map<number, Remembered>;
}

/** Where a retried request was first applied in the log. */
interface Repetition {
  readonly firstIndex: number;
  readonly isOfNewerTerm: boolean;
}

/**
 * I22: each client request is applied once, and retries get the same outcome. Requests older than the client's first
 * open request are not applied and return `requestForgotten`. The simulation stays far below the limits at which other
 * outcomes are evicted.
 */
export class ExactlyOnceChecker {
  readonly #clients = new Map<string, ClientRequests>();
  /** Retries by log index, in ascending order. */
  readonly #repetitions = new Map<number, Repetition>();

  /** If the entry at `index` contains a retry, returns where the request was first applied. */
  duplicateAt(index: number): Repetition | undefined {
    return this.#repetitions.get(index);
  }

  applied(entry: Entry, { commands, outcomes, changes }: AppliedCommands): void {
    let next = 0;
    for (const { command, outcome, expiries, change } of changesByCommand(commands, {
      outcomes,
      changes,
    })) {
      const hasChanged = change !== undefined;
      next += expiries.length + Number(hasChanged);
      if (command.type !== 'rejected' && command.request !== undefined) {
        this.#applied(command.request, outcome, { entry, hasChanged });
      }
    }
    check(next === changes.length, 'I22', () => {
      return `entry ${entry.index} made ${changes.length} changes, but its commands account for ${next}`;
    });
  }

  /** Checks that a node's response to a client matches the outcome in the log. */
  answered(node: string, request: RequestKey, outcome: CommandOutcome): void {
    const { client, sequence } = request;
    const known = this.#clients.get(client);
    const answer = known?.remembered.get(sequence)?.answer;
    const isForgotten = outcome.type === 'requestForgotten' && sequence < (known?.firstOpen ?? 0);
    check(isForgotten || answer === textOf(outcome), 'I22', () => {
      return `${node} responded to request ${client}:${sequence} with ${textOf(outcome)}, but the log has ${answer}`;
    });
  }

  #applied(
    request: LoggedRequest,
    outcome: CommandOutcome,
    { entry, hasChanged }: { readonly entry: Entry; readonly hasChanged: boolean },
  ): void {
    const { client, sequence } = request;
    const name = `request ${client}:${sequence}`;
    const known = this.#clientOf(client);
    known.firstOpen = Math.max(known.firstOpen, request.firstOpen);
    const { index, term } = entry;
    const answer = textOf(outcome);
    const first = known.remembered.get(sequence);
    if (sequence < known.firstOpen) {
      const isForgotten = outcome.type === 'requestForgotten' && !hasChanged;
      check(isForgotten, 'I22', () => `${name} is already closed but returned ${answer}`);
      return;
    }
    if (first === undefined) {
      const isAnswered = outcome.type !== 'requestForgotten' && outcome.type !== 'requestReused';
      check(isAnswered, 'I22', () => `${name} is new but returned ${answer}`);
      known.remembered.set(sequence, { answer, index, term });
      return;
    }
    check(
      !hasChanged,
      'I22',
      () => `${name} was applied twice, at indexes ${first.index} and ${index}`,
    );
    check(answer === first.answer, 'I22', () => {
      return `${name} first returned ${first.answer}, then ${answer}`;
    });
    const repetition = { firstIndex: first.index, isOfNewerTerm: term > first.term };
    if (!this.#repetitions.has(index)) this.#repetitions.set(index, repetition);
  }

  #clientOf(client: string): ClientRequests {
    const known = this.#clients.get(client);
    if (known !== undefined) return known;
    const newcomer = { firstOpen: 0, remembered: new Map() };
    this.#clients.set(client, newcomer);
    return newcomer;
  }
}

function textOf(outcome: CommandOutcome): string {
  return JSON.stringify(outcome);
}
