import { clusterVersions } from '../../shared/cluster/cluster-identity.ts';
import type { NodeConfig } from '../config/node-config.ts';
import type { Member } from '../gossip/core/output.ts';
import { gossipTags } from '../gossip/tags.ts';
import {
  areSameLimits,
  defaultStateLimits,
  type StateLimits,
  type StoreCeiling,
  stateBytesMin,
} from '../kv/state-limits.ts';
import type { StoreSummary } from '../kv/store-summary.ts';
import type { Replica } from '../replica/replica.ts';
import { Interval } from '../runtime/interval.ts';
import type { Logger } from '../runtime/logger.ts';
import {
  computeMemberBudget,
  type MemberBudget,
  withoutClients,
} from '../runtime/memory/member-budget.ts';
import type { StoreQuota } from '../runtime/memory/store-quota.ts';
import { type Admission, type Exemption, exemptions } from './admission.ts';
import type { GossipAccess } from './gossip-access.ts';
import { isInOtherCluster } from './member-tags.ts';
import type { GossipPool } from './own-tags.ts';

const limits = {
  pollMs: 250,
  /**
   * Maximum step by which one log entry lowers the size limit for the history or client sessions. Lowering a limit
   * evicts data, and evicting this many bytes blocks each node for tens of milliseconds.
   */
  shrinkBytesMax: 16 * 1024 * 1024,
  /**
   * The leader commits the store's memory ceiling (`StoreCeiling`) to the Raft log once the store uses this fraction of
   * the ceiling. The ceiling bounds growth caused by deletes, which add retained versions. A smaller store does not
   * need it: even with the smallest keys and the longest change note, deletes increase memory use by less than 16x.
   */
  ceilingShareMin: 1 / 16,
} as const;

/** A member's memory budget for the store, and its size limits for history and client sessions. */
interface MemberMemory extends StateLimits {
  readonly budget: MemberBudget;
  readonly isSessionsLimitSet: boolean;
  /** 0 if the member has no `store-bytes-max`, or is too old to advertise it. */
  readonly storeBytesMax: number;
}

/** Encodes the `memory` gossip tag. */
export function encodeMemoryTag(
  { stateLimits, isSessionsLimitSet, storeBytesMax }: NodeConfig,
  { present, max, heapBytes }: MemberBudget,
  exemption: Exemption | undefined,
): string {
  if (exemption !== undefined) return exemption;
  return [
    present.storeBytes,
    heapBytes,
    stateLimits.historyBytes,
    stateLimits.sessionsBytes,
    Number(isSessionsLimitSet),
    present.withRestoreBytes,
    max.storeBytes,
    max.withRestoreBytes,
    // All tags together must fit in 512 bytes.
    ...(storeBytesMax ? [storeBytesMax.toString(36)] : []),
  ].join(',');
}

/** Parses a member's `memory` gossip tag. Returns undefined if it has no valid budget, as with Go mökv. */
function parseMemoryTag(member: string, tag = ''): MemberMemory | undefined {
  const numbers = tag.split(',').map((text) => (/^\d{1,15}$/.test(text) ? Number(text) : 0));
  const [bytes = 0, heapBytes = 0, historyBytes = 0, sessionsBytes = 0, isSet] = numbers;
  const [withRestoreBytes, bytesMax, withRestoreBytesMax] = numbers.slice(5);
  const storeBytesMax = Math.max(Number.parseInt(tag.split(',')[8] ?? '', 36) || 0, 0);
  if (!(bytes && heapBytes && withRestoreBytes && bytesMax && withRestoreBytesMax))
    return undefined;
  if (Math.min(historyBytes, sessionsBytes) < stateBytesMin) return undefined;
  const budget = {
    member,
    heapBytes,
    present: { storeBytes: bytes, withRestoreBytes },
    max: { storeBytes: bytesMax, withRestoreBytes: withRestoreBytesMax },
  };
  return { budget, historyBytes, sessionsBytes, isSessionsLimitSet: isSet === 1, storeBytesMax };
}

export interface MemberMemoryOptions {
  readonly config: NodeConfig;
  readonly pool: Pick<GossipPool, 'members'>;
  readonly gossip: Pick<GossipAccess, 'setTag' | 'subscribe'>;
  readonly replica: Pick<Replica, 'status' | 'summary' | 'propose' | 'memory' | 'setConditions'>;
  readonly quota: StoreQuota;
  readonly admission: Pick<Admission, 'exemption' | 'update'>;
  readonly log: Logger;
}

/**
 * Keeps the replicated state small enough for the member with the least memory. Nodes exchange their memory budgets
 * over gossip, and the leader commits the lowest limits to the Raft log.
 * @returns a function that stops polling.
 */
export function trackMemberMemory(options: MemberMemoryOptions): () => void {
  const { config, pool, gossip, replica, quota, admission, log } = options;
  const id = config.nodeName;
  /**
   * The last memory budget reported by each member. Members that are down are kept, because the store must still fit in
   * their memory when they return.
   */
  const known = new Map<string, MemberMemory>();
  /** The other members whose memory does not limit the cluster. */
  let exempt: readonly string[] = [];
  let isProposing = false;
  let ownTag = encodeMemoryTag(config, quota.own, admission.exemption);
  const advertise = (): void => {
    quota.own = computeMemberBudget(id, replica.memory, config.memory);
    quota.isExempt = admission.exemption !== undefined && quota.others.length > 0;
    const tag = encodeMemoryTag(config, quota.own, admission.exemption);
    if (tag !== ownTag) gossip.setTag(gossipTags.memory, tag);
    ownTag = tag;
  };
  /** @returns the names of the Raft members */
  const learn = (): string[] => {
    const { configuration, cluster } = replica.status();
    const members = configuration.servers.map((server) => server.id);
    const peers = pool.members().filter((one) => !isInOtherCluster(one, cluster?.id));
    const alive = new Set(peers.filter(({ status }) => status === 'alive').map(({ name }) => name));
    for (const member of peers) {
      const memory = parseMemoryTag(member.name, member.tags.get(gossipTags.memory));
      if (member.status === 'left') known.delete(member.name);
      else if (memory) known.set(member.name, memory);
    }
    exempt = peers.filter((one) => one.name !== id && isExempt(one)).map(({ name }) => name);
    for (const name of known.keys())
      if (!members.includes(name) || exempt.includes(name)) known.delete(name);
    const others = [...known].filter(([name]) => name !== id);
    quota.others = others.map(([name, { budget }]) =>
      alive.has(name) ? budget : withoutClients(budget),
    );
    quota.otherSettings = new Map(
      others
        .map(([name, { storeBytesMax }]) => [name, storeBytesMax] as const)
        .filter(([name, bytes]) => bytes > 0 && alive.has(name)),
    );
    return members;
  };
  const poll = (): void => {
    const members = learn();
    const { role } = replica.status();
    admission.update(replica, quota);
    advertise();
    const { clusterVersion, limits: active } = replica.summary;
    if (role !== 'leader' || isProposing || clusterVersion < clusterVersions.longRun) return;
    const wanted = members
      .filter((name) => !exempt.includes(name))
      .map((name) => requestedLimits(known.get(name), replica.summary));
    const ceiling = nextCeiling(replica.summary, quota);
    const next = { ...nextLimits(active, wanted), ...(ceiling && { ceiling }) };
    if (areSameLimits(next, active)) return;
    isProposing = true;
    replica.propose({ type: 'setLimits', limits: next }, (error) => {
      isProposing = false;
      if (error === undefined) log.info({ ...next }, 'history and sessions have new limits');
    });
  };
  const timer = new Interval(poll, limits.pollMs).unref();
  // A node that has just started may lead before its first poll.
  learn();
  const unsubscribe = gossip.subscribe({ received: learn, ended: () => undefined });
  return () => {
    timer.close();
    unsubscribe();
  };
}

function isExempt({ tags }: Member): boolean {
  return exemptions.some((exemption) => exemption === tags.get(gossipTags.memory));
}

/**
 * Returns the size limits for history and client sessions that a member requires. If the member's session limit was
 * derived from its memory rather than configured, the cluster keeps the default limit until the session data actually
 * exceeds the member's limit, which is rare.
 */
function requestedLimits(
  member: MemberMemory | undefined,
  { limits: active, sessionsBytes }: StoreSummary,
): StateLimits {
  if (member === undefined) return active;
  const hasDefault = active.sessionsBytes === defaultStateLimits.sessionsBytes;
  const mayStay = hasDefault && !member.isSessionsLimitSet && sessionsBytes <= member.sessionsBytes;
  return mayStay ? { ...member, sessionsBytes: active.sessionsBytes } : member;
}

/**
 * Returns the store's memory ceiling (`StoreCeiling`) to commit to the Raft log, or undefined if none is needed yet. A
 * small store without retention rules cannot reach the ceiling, so the log entry is skipped.
 */
function nextCeiling(
  store: StoreSummary,
  { ceiling, hasRules }: StoreQuota,
): StoreCeiling | undefined {
  if (ceiling === undefined || store.clusterVersion < clusterVersions.exactWrites) return undefined;
  const isNeeded =
    store.limits.ceiling !== undefined ||
    hasRules ||
    store.footprint.bytes > limits.ceilingShareMin * ceiling.bytes;
  return isNeeded ? ceiling : undefined;
}

function nextLimits(active: StateLimits, wanted: readonly StateLimits[]): StateLimits {
  const next = (name: 'historyBytes' | 'sessionsBytes'): number =>
    Math.max(Math.min(...wanted.map((one) => one[name])), active[name] - limits.shrinkBytesMax);
  return { historyBytes: next('historyBytes'), sessionsBytes: next('sessionsBytes') };
}
