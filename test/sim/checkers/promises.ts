import type { AppendEntries, RaftMessage } from '../../../src/node/raft/messages.ts';
import type { LogView } from './log-view.ts';
import { check } from './violation.ts';

/** The last entry that a successful response to a request acknowledges. */
interface Proof {
  readonly index: number;
  readonly term: number;
}

/**
 * I8: what a node promises is on its disk before the message leaves. There is one object for each
 * process.
 */
export class Promises {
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

  /** @param durable what the node's disk holds when the message leaves */
  leaves(message: RaftMessage, durable: LogView): void {
    const { hardState } = durable;
    const what = (): string => `${this.#node} sends ${message.type} of term ${message.term}`;
    if (this.#restsOnTerm(message)) {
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
          () => `${what()} before the log that it names is on disk`,
        );
        break;
      case 'requestVoteResponse':
        if (!message.granted) return;
        check(
          hardState.term > message.term || hardState.votedFor === message.to,
          'I8',
          () => `${what()} before the vote is on disk`,
        );
        break;
      case 'appendEntriesResponse':
      case 'installSnapshotResponse':
        this.#acknowledges(message, durable, what);
        break;
      default:
    }
  }

  /** Whether the message leads, votes or acknowledges in its term. */
  #restsOnTerm(message: RaftMessage): boolean {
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
      () => `${what()} before entry ${proof.index} of term ${proof.term} is on disk`,
    );
  }
}

function proofOf({ prevLogIndex, prevLogTerm, entries }: AppendEntries): Proof {
  const last = entries.at(-1);
  return last ?? { index: prevLogIndex, term: prevLogTerm };
}
