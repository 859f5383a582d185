import type { mokv } from '../../../api/gen/messages.js';
import { keysService } from '../../../api/services.ts';
import { race } from '../../../shared/async/abort.ts';
import { clusterVersions } from '../../../shared/cluster/cluster-identity.ts';
import { clusterVersionError } from '../../../shared/cluster/leader-errors.ts';
import { ignoreMokvError, MokvError } from '../../../shared/errors.ts';
import {
  checkGuardName,
  type Guard,
  guardLimits,
  hasRules,
  isBuiltIn,
  noRules,
  withBuiltIn,
} from '../../../shared/guards/guard.ts';
import { count, formatBytes } from '../../../shared/text/quantity.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { rangeOfGuard } from '../../kv/key-range.ts';
import {
  encodedTrustBytes,
  type Trust,
  type TrustChange,
  withTrustChange,
} from '../../kv/trust.ts';
import type { Authorization } from '../access/authorization.ts';
import type { Caller } from '../access/caller.ts';
import { invalid } from '../errors.ts';
import { type Rpc, unary } from '../grpc/rpc.ts';
import type { ServedCall } from '../grpc/served-call.ts';
import { type LocalNode, reachesVersion } from '../local-node.ts';
import { findInvalidKeys, type InvalidKeys } from '../store/guarded-keys.ts';
import type { AccessWriter } from './access-writer.ts';

const limits = {
  /** How long a request for the secrets waits for the leader. Stale reads work without one, and need masking too. */
  secretsWaitMs: 500,
} as const;

interface Dependencies {
  readonly node: LocalNode;
  readonly writer: Pick<AccessWriter, 'commit' | 'readState' | 'versionHolders'>;
  readonly authorization: Pick<Authorization, 'policy'>;
}

/** The mokv.v1.KV methods that list and change guards. */
export function guardRpcs(deps: Dependencies): Rpc[] {
  return [
    unary({
      method: keysService.guards,
      onLeader: ({ secretsOnly }) => !secretsOnly,
      isIdempotent: true,
      requires: { type: 'anyGrant' },
      handle: ({ secretsOnly }, { caller }) => listGuards(deps, caller, secretsOnly),
    }),
    unary({
      method: keysService.setGuard,
      onLeader: true,
      requires: { type: 'cluster', actions: ['admin'] },
      audit: {
        type: 'admin',
        objectOf: ({ name, quotaBytes, schema, secret, force, dryRun }) => ({
          guard: name,
          ...(typeof quotaBytes === 'number' && { quota_bytes: quotaBytes }),
          ...(typeof schema === 'string' && { schema: schema !== '' }),
          ...(typeof secret === 'boolean' && { secret }),
          ...(force && { force }),
          ...(dryRun && { dry_run: true }),
        }),
      },
      handle: (request, call) => setGuard(deps, request, call),
    }),
  ];
}

async function listGuards(
  { node, authorization }: Dependencies,
  caller: Caller,
  secretsOnly: boolean,
): Promise<mokv.v1.IGuardsResponse> {
  if (!secretsOnly) await node.readBarrier();
  else if (node.leader !== undefined)
    await race(
      node.readBarrier().catch(ignoreMokvError),
      AbortSignal.timeout(limits.secretsWaitMs),
    );
  const [{ policy }, { user }] = [authorization, caller];
  const seesAll = policy.allowsCluster(user, 'admin');
  const mayUse = ({ name }: Guard): boolean =>
    (['consume', 'produce'] as const).some((action) =>
      policy.allowsAnyInRange(user, action, rangeOfGuard(name)),
    );
  const guards = withBuiltIn(node.summary.subjects.trust.guards.values()).filter(
    (guard) =>
      (guard.secret || !secretsOnly) && (seesAll || isBuiltIn(guard.name) || mayUse(guard)),
  );
  return {
    guards: guards.map((guard) =>
      secretsOnly ? { guard: { name: guard.name, secret: true } } : withUsage(node, caller, guard),
    ),
  };
}

async function setGuard(
  { node, writer }: Dependencies,
  request: mokv.v1.SetGuardRequest,
  call: ServedCall,
): Promise<mokv.v1.ISetGuardResponse> {
  const { name, quotaBytes, schema, format, force, dryRun } = request;
  const { caller } = call;
  checkGuardName({ name, quotaBytes: quotaBytes ?? 0 });
  if (format && !schema) throw invalid('a format needs a schema');
  let { guard } = decide((await writer.readState(caller)).subjects.trust, request);
  if (!(await reachesVersion(node, clusterVersions.guards)))
    throw clusterVersionError('guards', writer.versionHolders);
  const { revision } = node.summary;
  const scan = (afterRevision: number): Promise<InvalidKeys> =>
    findInvalidKeys(node, call, { name, schema: schema ?? '', format }, afterRevision);
  let found = await scan(0);
  if (!dryRun) {
    if (!force) checkExisting(node, caller, request, found);
    ({ guard } = await writer.commit(caller, ({ subjects }) => decide(subjects.trust, request)));
    // Writes were not checked during the scan.
    if (found.invalidKeys === 0) found = await scan(revision);
  }
  return { guard: withUsage(node, caller, guard), ...found };
}

/** Returns the guard after the request, and the change that stores it. */
function decide(
  trust: Trust,
  { name, quotaBytes, schema, format, secret }: mokv.v1.SetGuardRequest,
): { guard: Guard; trust: TrustChange } {
  const guard = {
    ...(withBuiltIn(trust.guards.values()).find((one) => one.name === name) ?? noRules),
    name,
    ...(typeof quotaBytes === 'number' && { quotaBytes }),
    ...(typeof schema === 'string' && { schema, format }),
    ...(typeof secret === 'boolean' && { secret }),
  };
  if (!(hasRules(guard) || isBuiltIn(name))) return { guard, trust: { removeGuards: [name] } };
  const change = { guards: [guard] };
  checkLimits(trust, withTrustChange(trust, change));
  return { guard, trust: change };
}

/** A restore adds the guards of a backup, and may leave more than the limits allow. Those can still be changed. */
function checkLimits(before: Trust, after: Trust): void {
  const { guardsMax, totalBytesMax } = guardLimits;
  const countOf = ({ guards }: Trust): number =>
    [...guards.keys()].filter((name) => !isBuiltIn(name)).length;
  const bytesOf = ({ guards }: Trust): number =>
    encodedTrustBytes({ guards: [...guards.values()] });
  const isWithin = (sizeOf: typeof countOf, max: number): boolean =>
    sizeOf(after) <= Math.max(max, sizeOf(before));
  if (isWithin(countOf, guardsMax) && isWithin(bytesOf, totalBytesMax)) return;
  throw new MokvError(
    'RESOURCE_EXHAUSTED',
    `a cluster can have ${guardsMax} guards, with ${formatBytes(totalBytesMax)} of names and schemas in all`,
    { hint: 'nothing was changed; remove a guard, or use one pattern for several' },
  );
}

function checkExisting(
  node: LocalNode,
  caller: Caller,
  { name, quotaBytes }: mokv.v1.SetGuardRequest,
  { invalidKeys, failures: [first] }: InvalidKeys,
): void {
  const usedBytes = quotaBytes ? node.read(caller).bytesIn(rangeOfGuard(name)) : 0;
  const message = first
    ? `the schema rejects ${count(invalidKeys, 'existing key')}, such as ${quoted(first.key)}: ${first.problem}`
    : `${quoted(name)} already holds ${formatBytes(usedBytes)}, more than a quota of ${formatBytes(quotaBytes ?? 0)}`;
  if (first === undefined && usedBytes <= (quotaBytes ?? 0)) return;
  throw new MokvError('CONDITION_FAILED', message, {
    hint: 'nothing was changed; with --force, the existing keys stay and the guard applies to new writes',
    metadata: { reason: 'existing-keys' },
  });
}

function withUsage(node: LocalNode, caller: Caller, guard: Guard): mokv.v1.IListedGuard {
  if (guard.quotaBytes === 0) return { guard };
  const [store, range] = [node.read(caller), rangeOfGuard(guard.name)];
  const retainedBytes = store.retention.kept.bytesIn(range);
  return { guard, usedBytes: store.bytesIn(range), retainedBytes };
}
