import { type CommandFormat, isBatch } from '../kv/commands/command-codec.ts';
import { type Entry, entryTypes } from '../raft/entry.ts';
import type { ServerId } from '../raft/membership/configuration.ts';
import type { Raft } from '../raft/raft.ts';

/**
 * Decides whether the next entries may have batches. Nodes of mökv read only single commands, so batches need a cluster
 * without them (docs/internals/decisions.md, "Clusters with nodes of mökv").
 */
export class CommandFormats {
  readonly #raft: Raft;
  readonly #readsBatches: (server: ServerId) => boolean;
  /** The index of the last known batch; 0: none. */
  #lastBatchIndex = 0;
  /** The index of the configuration for which the log was searched for batches. */
  #searchedFor: number | undefined;

  constructor(raft: Raft, readsBatches: (server: ServerId) => boolean) {
    this.#raft = raft;
    this.#readsBatches = readsBatches;
  }

  /** A follower has no connections to judge by, and need not: its proposals are refused. */
  choose(): CommandFormat {
    if (!this.#raft.isLeader || this.#hasRecentBatch()) return 'batch';
    const { servers } = this.#raft.configuration;
    return servers.every(({ id }) => this.#readsBatches(id)) ? 'batch' : 'single';
  }

  applied(entry: Entry): void {
    if (hasBatch(entry)) this.#lastBatchIndex = entry.index;
  }

  /** A batch after the last change of the configuration proves that all its servers read batches. */
  #hasRecentBatch(): boolean {
    const { configurationIndex } = this.#raft;
    if (this.#lastBatchIndex > configurationIndex) return true;
    // Entries that were applied before this start are searched in the log, once for each configuration.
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
