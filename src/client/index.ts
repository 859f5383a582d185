// biome-ignore-all lint/performance/noBarrelFile: this file defines the package's public exports.
/** The mokv client library. */
export type { MemberState } from '../shared/cluster/member-state.ts';
export { type ErrorCode, MokvError } from '../shared/errors.ts';
export { escapePattern } from '../shared/keys/key-pattern.ts';
export type { ValueType } from '../shared/keys/value-type.ts';
export type { HostPort } from '../shared/net/host-port.ts';
export type { PastTime } from '../shared/time/past-time.ts';
export type { AccessClient, SubjectChange } from './administration/access-client.ts';
export type { ClusterClient, MembersView } from './administration/cluster-client.ts';
export type { GossipClient } from './administration/gossip-client.ts';
export type { CallRecord } from './client-call.ts';
export {
  type ConnectOptions,
  type ContextOptions,
  connect,
  type Pem,
  type PlainTextOptions,
  type TlsOptions,
  type TokenOptions,
} from './connect.ts';
export type { MemberRecord } from './health/members.ts';
export type { FollowedMap, FollowOptions } from './keys/followed-map.ts';
export type {
  GuardClient,
  GuardRules,
  ListedGuard,
  SetGuardOptions,
  SetGuardResult,
} from './keys/guard-client.ts';
export type { KvView, UpdateOptions, ViewOptions } from './keys/kv-view.ts';
export type {
  ForgetResult,
  RetentionClient,
  RetentionLimits,
  RetentionRule,
} from './keys/retention-client.ts';
export type { StandardSchema } from './keys/value-codec.ts';
export type * from './kv-api.ts';
export type { ClientOptions, KvClient } from './kv-client.ts';
export { campaign, type ElectedLeader, type Leadership, observe } from './locks/election.ts';
export { type HeldLock, lock, type PlaceOptions, tryLock } from './locks/lock.ts';
export type { ClientState } from './routing/client-state.ts';
export type { AttemptTrace } from './routing/routing-options.ts';
