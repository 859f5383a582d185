import { randomBytes } from 'node:crypto';
import { mokv } from '../../../api/gen/messages.js';
import { keysService } from '../../../api/services.ts';
import { clusterVersions } from '../../../shared/cluster/cluster-identity.ts';
import { type ByteString, textOf } from '../../../shared/keys/byte-string.ts';
import { formatChangesetId } from '../../../shared/keys/changeset.ts';
import { covers, rangeOfKey } from '../../kv/key-range.ts';
import { toSpansMessage } from '../../kv/retention/leased-spans.ts';
import { isGap, type RetainedVersion } from '../../kv/retention/retained-record.ts';
import type { Item } from '../../kv/tree/items.ts';
import { pacing } from '../../runtime/pacer/pacer.ts';
import { type Rpc, serverStream, unary } from '../grpc/rpc.ts';
import { reachesVersion, type StoreClock, usableClusterVersion } from '../local-node.ts';
import { namedRange } from '../store/key-access.ts';
import { toAuditObject } from '../store/key-audit.ts';
import type { Listing } from '../store/listing.ts';
import { revisionAt } from '../store/revision-at.ts';
import type { StoreService } from '../store/store-service.ts';
import { rangeRules } from './key-rpc.ts';
import type { ListStream } from './range-keys.ts';
import { toStoreKey } from './requests.ts';
import { entryMessage } from './responses.ts';
import { deletionMessage } from './watch-messages.ts';

const limits = {
  /** Buffered results are flushed as one response message at this size. */
  chunkBytesMin: 64 * 1024,
  /** Approximate encoding overhead for a version and its deletion event, excluding keys and value. */
  versionBytes: 256,
} as const;

/** The mokv.v1.KV methods for key history and retention. */
export function retentionRpcs(store: StoreService): Rpc[] {
  const { node, retention } = store;
  const requires = { type: 'cluster', actions: ['admin'] } as const;
  // Only the leader knows whether a lower version is about to be raised.
  const needsLeader = ({ checksValueTypes }: mokv.v1.NewChangesetRequest): boolean =>
    checksValueTypes && usableClusterVersion(node) < clusterVersions.valueTypes;
  return [
    unary({
      method: keysService.newChangeset,
      requires: { type: 'anyGrant' },
      onLeader: needsLeader,
      isIdempotent: true,
      handle: async (request) => {
        if (needsLeader(request)) await node.readBarrier();
        // A changeset ID embeds a revision that is a lower bound for the revisions of the changeset's writes. A lagging
        // node's revision is still a valid lower bound, so it needs no read barrier.
        const id = formatChangesetId(node.summary.revision, randomBytes(3).toString('base64url'));
        if (!request.checksValueTypes) return { id };
        return { id, recordsValueTypes: await reachesVersion(node, clusterVersions.valueTypes) };
      },
    }),
    serverStream({
      method: keysService.versions,
      awaitsLog: () => true,
      ...rangeRules('list'),
      handle: ({ range, fromRevision }, stream, call) =>
        store.list(call, { range: namedRange(range), reader: stream.reader }, (listing) =>
          sendVersions(listing, fromRevision, node, stream),
        ),
    }),
    unary({
      method: keysService.revisionAt,
      onLeader: true,
      isIdempotent: true,
      ...rangeRules('list'),
      handle: ({ range, timeMs, agoMs, nowMs }, call) =>
        store.list(call, { range: namedRange(range) }, async (listing) => {
          const time = typeof timeMs === 'number' ? { timeMs } : { agoMs: agoMs ?? 0 };
          return { revision: await revisionAt(node, listing, time, nowMs), unambiguous: true };
        }),
    }),
    unary({
      method: keysService.retention,
      onLeader: 'ifNeeded',
      requires: { type: 'anyGrant' },
      handle: async (_, call) => {
        const rules = await retention.rules(call.caller);
        return { rules: rules.map((rule) => ({ ...rule, prefix: textOf(rule.prefix) })) };
      },
    }),
    unary({
      method: keysService.setRetention,
      onLeader: true,
      requires,
      audit: { type: 'admin', objectOf: ({ prefix, versions }) => ({ prefix, versions }) },
      handle: ({ prefix, versions, deletedMs }, call) =>
        retention.set(call.caller, { prefix: toStoreKey(prefix), versions, deletedMs }),
    }),
    unary({
      method: keysService.purge,
      onLeader: true,
      requires,
      audit: { type: 'admin', objectOf: ({ range }) => toAuditObject({ keys: namedRange(range) }) },
      handle: ({ range }, call) => retention.purge(call.caller, namedRange(range)),
    }),
  ];
}

type Version = RetainedVersion | { readonly key: ByteString; readonly item: Item };

async function sendVersions(
  listing: Listing,
  fromRevision: number,
  clock: StoreClock,
  stream: ListStream<mokv.v1.IVersionsResponse>,
): Promise<void> {
  const { view, permission, pacer } = listing;
  const slices = pacer.slices('bulk');
  const empty = () => new mokv.v1.VersionsResponse({ revision: view.revision });
  let [message, bytes] = [empty(), 0];
  for (const version of versionsOf(listing)) {
    const { key, item } = version;
    if (slices.isOver()) await slices.next();
    if (stream.cancelled) return;
    if (isBefore(version, fromRevision) || !permission.allows(key)) continue;
    if (item.value.length > pacing.smallBytesMax) await stream.waitForCapacity(item.value.length);
    addVersion(message, version, clock);
    bytes += 2 * key.length + item.value.length + limits.versionBytes;
    if (bytes < limits.chunkBytesMin) continue;
    if (!stream.write(message, bytes)) await stream.drained();
    [message, bytes] = [empty(), 0];
  }
  message.leased = readableSpans(listing);
  stream.write(message, bytes);
}

function readableSpans({ view, permission }: Listing): mokv.v1.ILeasedSpans | null {
  const { leased } = view.retention;
  if (leased === undefined) return null;
  const spans = leased.spans.filter(
    ({ key }) => covers(permission.range, rangeOfKey(key)) && permission.allows(key),
  );
  return toSpansMessage({ ...leased, spans });
}

function isBefore(version: Version, revision: number): boolean {
  const last = 'end' in version ? version.endRevision : version.item.modRevision;
  return last < revision && !isGap(version);
}

function* versionsOf({ view, permission }: Listing): Generator<Version> {
  yield* view.retention.kept.in(permission.range);
  for (const { start, end } of view.retention.partsOf(permission.range)) {
    for (const [key, item] of view.entries(start, end)) yield { key, item };
  }
}

function addVersion(message: mokv.v1.VersionsResponse, version: Version, clock: StoreClock): void {
  const { key, item } = version;
  if (isGap(version)) message.cutKeys.push(textOf(key));
  else message.events.push({ item: entryMessage(key, item, clock) });
  if (!('end' in version) || version.end === 'replaced') return;
  const { endRevision: revision, endStamp: stamp, end } = version;
  message.events.push(deletionMessage({ key, revision, stamp, expired: end === 'expired' }));
}
