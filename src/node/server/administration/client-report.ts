import type { mokv } from '../../../api/gen/messages.js';
import { loadOf } from '../../../shared/cluster/client-load.ts';
import { textOf } from '../../../shared/keys/byte-string.ts';
import { sum } from '../../../shared/sum.ts';
import type { Policy } from '../access/policy.ts';
import type { Measurement } from '../activity/client-activity.ts';
import type { ClientLoad, KeySample } from '../activity/client-load.ts';
import type { CostlyRequest } from '../activity/costly-requests.ts';
import { type KeyTarget, targetId } from '../activity/key-target.ts';
import type { Origin } from '../activity/origin.ts';

const limits = {
  /** Clients listed separately. Those with the least load share one entry. */
  clientsMax: 500,
  /** Keys listed for an entry. Only the shared entry can have more. */
  keysMax: 256,
} as const;

/** The user who reads a report. */
interface Viewer {
  readonly user: string;
  readonly policy: Policy;
}

/**
 * Builds the report that a user may see. Unless the user is an administrator, other users' clients share one anonymous
 * entry.
 */
export function* buildReport(
  { intervalMs, loads, unattributedLeases }: Measurement,
  costly: readonly CostlyRequest[],
  viewer: Viewer,
): Generator<void, mokv.v1.IClientsReport> {
  const isAdmin = viewer.policy.allowsCluster(viewer.user, 'admin');
  const isNamed = (origin: Origin | undefined): origin is Origin =>
    origin !== undefined && (isAdmin || origin.user === viewer.user);
  const visible = loads.filter(({ origin }) => isNamed(origin));
  if (visible.length > limits.clientsMax)
    visible.sort((one, other) => rank(other, intervalMs) - rank(one, intervalMs));
  const listed = new Set(visible.slice(0, limits.clientsMax));
  const clients: mokv.v1.IClientReport[] = [];
  for (const load of listed) {
    clients.push({
      client: load.origin ? toIdentity(load.origin) : null,
      apis: [...load.apis],
      busiestAddress: load.busiest?.address ?? '',
      busiestLoad: load.busiest?.load ?? 0,
      ...(yield* sumLoads([load], viewer)),
    });
  }
  const others = loads.filter((load) => !listed.has(load));
  if (others.length > 0) clients.push(yield* sumLoads(others, viewer));
  const nowMs = performance.now();
  return {
    intervalMs: Math.round(intervalMs),
    clients,
    unattributedLeases,
    costly: costly.map(({ origin, method, target, count, durationMs, bytes, endedMs }) => ({
      client: isNamed(origin) ? toIdentity(origin) : null,
      method,
      target: target ? toTargetMessage(target, viewer) : null,
      count,
      durationUs: Math.round(durationMs * 1000),
      bytes,
      agoMs: Math.round(nowMs - endedMs),
    })),
  };
}

function toIdentity({ user, host, program }: Origin): mokv.v1.IClientIdentity {
  return { user, host, program };
}

function rank(load: ClientLoad, intervalMs: number): number {
  const perSecond = 1000 / (intervalMs || 1);
  return loadOf({
    requestsPerSecond: load.requests * perSecond,
    bytesPerSecond: (load.receivedBytes + load.sentBytes) * perSecond,
    watches: load.watched.total,
    leases: load.leases,
  });
}

function* sumLoads(
  loads: readonly ClientLoad[],
  viewer: Viewer,
): Generator<void, mokv.v1.IClientReport> {
  const latencies: Record<string, number> = {};
  const [used, watched] = [new KeyTally(viewer), new KeyTally(viewer)];
  for (const load of loads) {
    for (const [bucket, count] of load.latencies)
      latencies[bucket] = (latencies[bucket] ?? 0) + count;
    used.add(load.used);
    yield watched.add(load.watched);
  }
  return {
    requests: sum(loads, ({ requests }) => requests),
    errors: sum(loads, ({ errors }) => errors),
    receivedBytes: sum(loads, ({ receivedBytes }) => receivedBytes),
    sentBytes: sum(loads, ({ sentBytes }) => sentBytes),
    connections: sum(loads, ({ connections }) => connections),
    watches: sum(loads, (load) => load.watched.total),
    leases: sum(loads, ({ leases }) => leases),
    latencies,
    used: used.top,
    watched: watched.top,
  };
}

/** Groups samples by target, and scales them up to the number of accesses that they stand for. */
class KeyTally {
  readonly #viewer: Viewer;
  readonly #counts = new Map<
    string,
    { target: mokv.v1.IKeyTarget; count: number; samples: number }
  >();

  constructor(viewer: Viewer) {
    this.#viewer = viewer;
  }

  add({ targets, total }: KeySample): void {
    for (const target of targets) this.#addOne(target, total / targets.length);
  }

  get top(): mokv.v1.IKeyCount[] {
    const counts = [...this.#counts.values()];
    return counts.sort((one, other) => other.count - one.count).slice(0, limits.keysMax);
  }

  #addOne(sampled: KeyTarget, weight: number): void {
    const target = toTargetMessage(sampled, this.#viewer);
    const id = target.kind === 'hidden' ? sampled.operation : targetId(sampled);
    const tally = this.#counts.get(id) ?? { target, count: 0, samples: 0 };
    tally.count += weight;
    tally.samples += 1;
    this.#counts.set(id, tally);
  }
}

/** Converts a target to a message. Names that the viewer may not read are withheld, even from an administrator. */
function toTargetMessage(target: KeyTarget, viewer: Viewer): mokv.v1.IKeyTarget {
  const { operation, kind, start, end } = target;
  if (!isVisible(target, viewer)) return { operation, kind: 'hidden', start: '', end: '' };
  return { operation, kind, start: textOf(start), end: textOf(end) };
}

/** Prefixes and bounds are checked like keys, because they are often the names of keys. */
function isVisible({ start, end }: KeyTarget, { user, policy }: Viewer): boolean {
  // The page that follows a key starts at its name plus a NUL byte.
  const names = [start, end].map(textOf).flatMap((name) => [name, name.replace(/\0+$/, '')]);
  return names.every((name) => name === '' || policy.allowsKey(user, 'consume', name));
}
