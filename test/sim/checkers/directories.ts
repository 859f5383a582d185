import type { Raft } from '../../../src/node/raft/raft.ts';
import { check } from './violation.ts';

/** I32: a node stops as replaced only if another data directory was committed for its name after its own. */
export class Directories {
  readonly #latest = new Map<string, string>();

  committed(leader: Raft): void {
    const { servers } = leader.configurationAt(leader.commitIndex).configuration;
    for (const { id, directoryId } of servers)
      if (directoryId !== undefined) this.#latest.set(id, directoryId);
  }

  stopped(node: string, directoryId: string | undefined): void {
    const latest = this.#latest.get(node);
    check(
      latest !== undefined && latest !== directoryId,
      'I32',
      () => `${node} stopped as replaced, although it runs on its current data directory`,
    );
  }
}
