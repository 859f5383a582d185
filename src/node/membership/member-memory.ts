import { clusterVersions } from '../../shared/cluster-identity.ts';
import { Interval } from '../../shared/interval.ts';
import type { Logger } from '../../shared/logger.ts';
import type { NodeConfig } from '../config/node-config.ts';
import type { Footprint } from '../kv/footprint.ts';
import {
  areSameLimits,
  defaultStateLimits,
  type StateLimits,
  stateBytesMin,
} from '../kv/state-limits.ts';
import { storeBudgetOf } from '../memory/budget.ts';
import type { StoreQuota } from '../memory/store-quota.ts';
import type { Replica } from '../replica/replica.ts';
import type { StoreSummary } from '../replica/store-summary.ts';
import { gossipTags, isOfOtherCluster, joinTokenOf } from './reconcile-steps.ts';
import type { GossipPool } from './reconciler.ts';

const limits = {
  pollMs: 250,
  /** To forget this much takes every node some tens of milliseconds, in one step. */
  shrinkBytesMax: 16 * 1024 * 1024,
} as const;

/** What a member has room for: the budget of its store, and its limits for history and sessions. */
interface MemberMemory extends Footprint, StateLimits {
  readonly isSessionsLimitSet: boolean;
}

export function memoryTagOf({ memory, stateLimits, isSessionsLimitSet }: NodeConfig): string {
  const { bytes, heapBytes } = storeBudgetOf(memory, stateLimits);
  const { historyBytes, sessionsBytes } = stateLimits;
  return [bytes, heapBytes, historyBytes, sessionsBytes, Number(isSessionsLimitSet)].join(',');
}

/** Undefined for a member that does not tell, such as one of an older release. */
function memoryOfTag(tag = ''): MemberMemory | undefined {
  const numbers = tag.split(',').map((text) => (/^\d{1,15}$/.test(text) ? Number(text) : 0));
  const [bytes = 0, heapBytes = 0, historyBytes = 0, sessionsBytes = 0, isSet] = numbers;
  const isValid =
    bytes > 0 && heapBytes > 0 && Math.min(historyBytes, sessionsBytes) >= stateBytesMin;
  if (!isValid) return undefined;
  return { bytes, heapBytes, historyBytes, sessionsBytes, isSessionsLimitSet: isSet === 1 };
}

export interface MemberMemoryOptions {
  readonly id: string;
  readonly pool: Pick<GossipPool, 'members'>;
  readonly replica: Pick<Replica, 'status' | 'summary' | 'propose'>;
  readonly quota: Pick<StoreQuota, 'others'>;
  readonly log: Logger;
}

/**
 * Keeps the cluster within the memory of its smallest member: the quota learns the budgets of all, and the leader logs
 * the lowest limits for history and sessions. @returns a function that ends this.
 */
export function followMemberMemory(options: MemberMemoryOptions): () => void {
  const { id, pool, replica, quota, log } = options;
  /** A member that is down keeps its last word, because it must hold the store when it is back. */
  const known = new Map<string, MemberMemory>();
  let isProposing = false;
  const learn = (members: readonly string[], clusterId: string | undefined): void => {
    for (const member of pool.members().filter((one) => !isOfOtherCluster(one, clusterId))) {
      const memory = memoryOfTag(member.tags.get(gossipTags.memory));
      if (member.status === 'left') known.delete(member.name);
      // A node that is too small to join must not stop the writes of the cluster while it tries.
      else if (memory && joinTokenOf(member) === undefined) known.set(member.name, memory);
    }
    for (const name of known.keys()) if (!members.includes(name)) known.delete(name);
    quota.others = [...known].flatMap(([member, memory]) =>
      member === id ? [] : { member, ...memory },
    );
  };
  const poll = (): void => {
    const { configuration, cluster, role } = replica.status();
    const members = configuration.servers.map((server) => server.id);
    learn(members, cluster?.id);
    const { clusterVersion, limits: inForce } = replica.summary;
    if (role !== 'leader' || isProposing || clusterVersion < clusterVersions.longRun) return;
    const next = nextLimits(
      inForce,
      members.map((name) => wantedBy(known.get(name), replica.summary)),
    );
    if (areSameLimits(next, inForce)) return;
    isProposing = true;
    replica.propose({ type: 'setLimits', limits: next }, (error) => {
      isProposing = false;
      if (error === undefined) log.info({ ...next }, 'history and sessions have new limits');
    });
  };
  const timer = new Interval(poll, limits.pollMs).unref();
  return () => timer.close();
}

/** Sessions seldom fill. So a small member that was told nothing leaves them their default until they outgrow its room. */
function wantedBy(
  member: MemberMemory | undefined,
  { limits: inForce, sessionsBytes }: StoreSummary,
): StateLimits {
  if (member === undefined) return inForce;
  const hasDefault = inForce.sessionsBytes === defaultStateLimits.sessionsBytes;
  const mayStay = hasDefault && !member.isSessionsLimitSet && sessionsBytes <= member.sessionsBytes;
  return mayStay ? { ...member, sessionsBytes: inForce.sessionsBytes } : member;
}

function nextLimits(inForce: StateLimits, wanted: readonly StateLimits[]): StateLimits {
  const next = (name: keyof StateLimits): number =>
    Math.max(Math.min(...wanted.map((one) => one[name])), inForce[name] - limits.shrinkBytesMax);
  return { historyBytes: next('historyBytes'), sessionsBytes: next('sessionsBytes') };
}
