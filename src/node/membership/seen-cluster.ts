import { join } from 'node:path';
import { ignoreMokvError, messageOf } from '../../shared/errors.ts';
import { readSmallText } from '../../shared/files/small-file.ts';
import { bootstrapEntriesMax } from '../raft/membership/bootstrap.ts';
import type { RaftMessage } from '../raft/messages.ts';
import type { Logger } from '../runtime/logger.ts';
import { writeDataFile } from '../storage/directory.ts';
import type { JoinProblem } from './join-checks/seed-problems.ts';

export function seenClusterFileIn(dataDir: string): string {
  return join(dataDir, 'seen-cluster');
}

/**
 * The first cluster ID that this node saw in gossip or in a Raft message. The cluster has had a leader, so it may have
 * acknowledged writes, and this node must not create another. Older releases ignore the file.
 */
export class SeenCluster {
  id: string | undefined;
  /** Set once the ID has kept this node from bootstrapping. */
  problem: JoinProblem | undefined;
  readonly #path: string;
  readonly #isSaved: boolean;

  constructor(dataDir: string, savedId: string | undefined) {
    this.id = savedId;
    this.#isSaved = savedId !== undefined;
    this.#path = seenClusterFileIn(dataDir);
  }

  static async open(dataDir: string): Promise<SeenCluster> {
    const savedId = await readSmallText(seenClusterFileIn(dataDir)).catch(ignoreMokvError);
    return new SeenCluster(dataDir, savedId);
  }

  hear(message: RaftMessage): void {
    // Each founder campaigns with an ID of its own, and may need this node to bootstrap before anyone can win.
    const isProposal = 'lastLogTerm' in message && message.lastLogIndex <= bootstrapEntriesMax;
    if (!isProposal) this.id ??= message.clusterId;
  }

  /** Saves the ID and tells the operator. Only a node that would otherwise bootstrap calls this. */
  endFounding(id: string, log: Logger): void {
    this.id = id;
    this.problem = {
      reason: `this node has seen cluster ${id}, so it will not create a new one`,
      hint: `start that cluster's members; to start over with an empty store instead, stop all nodes, delete ${this.#path} on each node that has it, and start them again`,
    };
    log.info(this.problem, 'waits for the existing cluster');
    if (this.#isSaved) return;
    writeDataFile(this.#path, id).catch((error: unknown) =>
      log.warn({ reason: messageOf(error) }, 'cannot record the existing cluster'),
    );
  }
}
