import { isDeepStrictEqual } from 'node:util';
import { clusterVersions } from '../../../shared/cluster/cluster-identity.ts';
import type { Member } from '../../gossip/core/output.ts';
import { gossipTags } from '../../gossip/tags.ts';
import type { BackupCoverage } from '../../kv/trust.ts';
import { isInOtherCluster } from '../../membership/member-tags.ts';
import type { Caller } from '../../server/access/caller.ts';
import { internal } from '../../server/actor.ts';
import type { AccessWriter } from '../../server/administration/access-writer.ts';
import { isLeader } from '../../server/grpc/leader-calls.ts';
import type { LocalNode } from '../../server/local-node.ts';
import {
  dismissCoverage,
  nextCoverage,
  type ObservedMember,
  parseSettingsTag,
} from './coverage.ts';

interface Pool {
  readonly knownMembers: readonly Pick<Member, 'name' | 'status' | 'tags'>[];
}

/** Keeps the replicated record of which members save backups, so that the cluster notices when none is left. */
export class CoverageRecorder {
  readonly #node: LocalNode;
  readonly #pool: Pool;
  readonly #writer: Pick<AccessWriter, 'commit'>;

  constructor(node: LocalNode, pool: Pool, writer: Pick<AccessWriter, 'commit'>) {
    this.#node = node;
    this.#pool = pool;
    this.#writer = writer;
  }

  /** The record, updated with what this node knows from gossip. */
  get current(): BackupCoverage | undefined {
    return nextCoverage(this.#node.summary.subjects.trust.backups, this.#observe());
  }

  /**
   * How many running members have backup-dir. Undefined if the cluster expects no backups, or if this node has no
   * leader and so may be cut off from those members.
   */
  get runningMembers(): number | undefined {
    if (this.current?.dismissed !== false || this.#node.leader === undefined) return undefined;
    return this.#observe().filter(({ settings }) => settings?.length).length;
  }

  /** On the leader, commits the record if it is outdated. */
  async update(): Promise<void> {
    if (isLeader(this.#node) && this.#changeTo(this.current))
      await this.#writer.commit(internal, () => ({ trust: this.#changeTo(this.current) }));
  }

  async dismiss(caller: Caller): Promise<void> {
    await this.#writer.commit(caller, () => ({
      trust: this.#changeTo(dismissCoverage(this.current)),
    }));
  }

  #observe(): ObservedMember[] {
    const running = this.#pool.knownMembers.filter(
      (member) => member.status === 'alive' && !isInOtherCluster(member, this.#node.clusterId),
    );
    return this.#node.status().raft.configuration.servers.map(({ id }) => {
      const tags = running.find(({ name }) => name === id)?.tags;
      return { id, settings: tags && parseSettingsTag(tags.get(gossipTags.backupSettings) ?? '') };
    });
  }

  /** Never raises a single node's cluster version, which would prevent a rollback before its first write. */
  #changeTo(backups: BackupCoverage | undefined): { backups: BackupCoverage } | undefined {
    const { clusterVersion, subjects } = this.#node.summary;
    if (backups === undefined || clusterVersion < clusterVersions.sharedState) return undefined;
    return isDeepStrictEqual(backups, subjects.trust.backups) ? undefined : { backups };
  }
}
