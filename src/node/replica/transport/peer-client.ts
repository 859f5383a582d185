import { messageOf } from '../../../shared/errors.ts';
import { InvariantViolation } from '../../../shared/invariant.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import type { SnapshotMeta } from '../../raft/entry.ts';
import { type InstallSnapshot, isBusy, type RaftRequest } from '../../raft/messages.ts';
import { PeerConnection, type PeerConnectionOptions } from './peer-connection.ts';
import { type OutgoingSnapshot, sendSnapshot } from './snapshot-stream.ts';

export interface PeerClientOptions extends PeerConnectionOptions {
  openSnapshot(meta: SnapshotMeta): Promise<OutgoingSnapshot>;
}

/**
 * The connections to one peer: one for heartbeats, one for all other requests, and a new one for
 * each snapshot. Only one snapshot is sent at a time.
 */
export class PeerClient {
  readonly #options: PeerClientOptions;
  readonly #heartbeats: PeerConnection;
  readonly #log: PeerConnection;
  #transfer: AbortController | undefined;

  constructor(options: PeerClientOptions) {
    this.#options = options;
    this.#log = new PeerConnection(options);
    this.#heartbeats = new PeerConnection({
      ...options,
      onResponse: (response) => {
        // Extend the deadlines while the peer is making progress, however slow its link or disk is.
        if (isBusy(response)) this.#log.extendDeadlines();
        options.onResponse(response);
      },
    });
  }

  /** Whether nothing is in flight and no connection is open. */
  get isIdle(): boolean {
    return this.#heartbeats.isIdle && this.#log.isIdle && this.#transfer === undefined;
  }

  send(request: RaftRequest): void {
    switch (request.type) {
      case 'appendEntries':
        (request.heartbeat ? this.#heartbeats : this.#log).send(request);
        return;
      case 'requestVote':
      case 'preVote':
      case 'timeoutNow':
      case 'readIndex':
        this.#log.send(request);
        return;
      case 'installSnapshot':
        this.#startTransfer(request);
        return;
    }
  }

  resetBackoff(): void {
    this.#heartbeats.resetBackoff();
    this.#log.resetBackoff();
  }

  close(): void {
    this.#heartbeats.close();
    this.#log.close();
    this.#transfer?.abort();
  }

  #startTransfer(request: InstallSnapshot): void {
    if (this.#transfer !== undefined) {
      setImmediate(() => this.#options.onFailed(request));
      return;
    }
    const transfer = new AbortController();
    this.#transfer = transfer;
    const end = () => {
      this.#transfer = undefined;
      return !transfer.signal.aborted;
    };
    const { rpcTimeoutMs } = this.#options.settings;
    sendSnapshot(request, { ...this.#options, rpcTimeoutMs, signal: transfer.signal }).then(
      (response) => {
        if (!end()) return;
        if (response.type === 'answered') this.#options.onResponse(response.message);
        else
          this.#transferFailed(request, `the peer returned an error: ${quoted(response.reason)}`);
      },
      (error) => {
        if (error instanceof InvariantViolation) throw error;
        if (end()) this.#transferFailed(request, messageOf(error));
      },
    );
  }

  #transferFailed(request: InstallSnapshot, reason: string): void {
    this.#options.onBroken(`snapshot: ${reason}`);
    this.#options.onFailed(request);
  }
}

/**
 * Chooses the address to dial for a peer: the gossip address first, falling back to the configuration's address if that
 * fails. Either may be outdated, since gossip learns of a move from other nodes and the configuration learns of it from
 * the leader.
 */
export class PeerAddress {
  #failed: string | undefined;

  next(lastSeen: string | undefined, configured: string): string {
    const address = lastSeen ?? configured;
    return address === this.#failed ? configured : address;
  }

  /** Records that this address was unreachable or reached the wrong node. */
  failed(address: string): void {
    this.#failed = address;
  }
}
