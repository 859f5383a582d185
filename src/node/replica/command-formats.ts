import { type CommandFormat, isBatch } from '../kv/commands/command-codec.ts';
import { type Entry, entryTypes } from '../raft/entry.ts';
import type { ServerId } from '../raft/membership/configuration.ts';
import type { Raft } from '../raft/raft.ts';

/**
 * Decides whether new entries may use the batch format. Go mökv nodes can read only single commands, so batching
 * requires a cluster without them (docs/internals/decisions.md, "Mixed clusters with mökv").
 */
export class CommandFormats {
  readonly #raft: Raft;
  readonly #readsBatches: (server: ServerId) => boolean;
  /** The log index of the last known batch-format entry, or 0 if there is none. */
  #lastBatchIndex = 0;
  /**
   * The log index of the Raft configuration that was active when the log was last scanned for batch entries. Limits the
   * scan to once per configuration change.
   */
  #searchedFor: number | undefined;

  constructor(raft: Raft, readsBatches: (server: ServerId) => boolean) {
    this.#raft = raft;
    this.#readsBatches = readsBatches;
  }

  /**
   * Returns `batch` if every server supports it, and `single` otherwise. A follower cannot tell what its peers support
   * and always returns `batch`, which is harmless because its proposals are rejected.
   */
  choose(): CommandFormat {
    if (!this.#raft.isLeader || this.#hasRecentBatch()) return 'batch';
    const { servers } = this.#raft.configuration;
    return servers.every(({ id }) => this.#readsBatches(id)) ? 'batch' : 'single';
  }

  onApplied(entry: Entry): void {
    if (hasBatch(entry)) this.#lastBatchIndex = entry.index;
  }

  /**
   * Whether a batch entry follows the last configuration change, which proves that every current server supports
   * batches.
   */
  #hasRecentBatch(): boolean {
    const { configurationIndex } = this.#raft;
    if (this.#lastBatchIndex > configurationIndex) return true;
    // Search the log, once per configuration, for batches applied before this process started.
    if (this.#searchedFor === configurationIndex) return false;
    this.#searchedFor = configurationIndex;
    this.#raft.someEntry((entry) => {
      if (hasBatch(entry)) this.#lastBatchIndex = entry.index;
      return false;
    });
    return this.#lastBatchIndex > configurationIndex;
  }
}

export function hasBatch({ type, data }: Entry): boolean {
  return type === entryTypes.command && isBatch(data);
}
