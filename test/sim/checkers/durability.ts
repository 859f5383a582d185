import type { AppendEntries, RaftMessage } from '../../../src/node/raft/messages.ts';
import type { LogView } from './log-view.ts';
import { check } from './violation.ts';

/** The last entry that a successful response to a request acknowledges. */
interface Proof {
  readonly index: number;
  readonly term: number;
}

/** I8: terms, votes and acknowledged entries are durable before a message relies on them. One instance per process. */
export class DurabilityChecker {
  readonly #node: string;
  readonly #proofs = new Map<number, Proof>();

  constructor(node: string) {
    this.#node = node;
  }

  received(message: RaftMessage): void {
    if (message.type === 'installSnapshot') this.#proofs.set(message.rpcId, message.snapshot);
    if (message.type === 'appendEntries' && !message.heartbeat) {
      this.#proofs.set(message.rpcId, proofOf(message));
    }
  }

  /** @param durable The node's durable state at the time the message is sent. */
  checkSent(message: RaftMessage, durable: LogView): void {
    const { hardState } = durable;
    const what = (): string => `${this.#node} sent ${message.type} in term ${message.term}`;
    if (this.#needsDurableTerm(message)) {
      check(
        message.term <= hardState.term,
        'I8',
        () => `${what()} with term ${hardState.term} on disk`,
      );
    }
    switch (message.type) {
      case 'requestVote':
        check(
          durable.has(message.lastLogIndex, message.lastLogTerm),
          'I8',
          () => `${what()} before persisting its last log entry`,
        );
        break;
      case 'requestVoteResponse':
        if (!message.granted) return;
        check(
          hardState.term > message.term || hardState.votedFor === message.to,
          'I8',
          () => `${what()} before persisting its vote`,
        );
        break;
      case 'appendEntriesResponse':
      case 'installSnapshotResponse':
        this.#acknowledges(message, durable, what);
        break;
      default:
    }
  }

  /** Whether the message needs a durable term: it asserts leadership, grants a vote or acknowledges entries. */
  #needsDurableTerm(message: RaftMessage): boolean {
    if (message.type === 'appendEntries' || message.type === 'installSnapshot') return true;
    if (message.type === 'requestVoteResponse') return message.granted;
    return 'success' in message && message.success && this.#proofs.has(message.rpcId);
  }

  #acknowledges(
    message: RaftMessage & { type: 'appendEntriesResponse' | 'installSnapshotResponse' },
    durable: LogView,
    what: () => string,
  ): void {
    const proof = this.#proofs.get(message.rpcId);
    this.#proofs.delete(message.rpcId);
    if (!message.success || proof === undefined) return;
    check(
      durable.has(proof.index, proof.term),
      'I8',
      () => `${what()} before persisting entry ${proof.index} of term ${proof.term}`,
    );
  }
}

function proofOf({ prevLogIndex, prevLogTerm, entries }: AppendEntries): Proof {
  const last = entries.at(-1);
  return last ?? { index: prevLogIndex, term: prevLogTerm };
}
