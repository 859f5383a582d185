import { mokv } from '../../api/gen/messages.js';
import { latencyBoundUs, loadOf } from '../../shared/cluster/client-load.ts';
import {
  allClients,
  type ClientName,
  type ClientRates,
  type ClientRow,
  type Clients,
  type CostlyRow,
  clientId,
} from '../lists/clients.ts';
import { type HotKey, hottestKeys, type KeyTarget } from '../lists/hot-keys.ts';

/** A node's recent reports, oldest first. There is at least one. */
export type NodeReports = readonly {
  readonly report: mokv.v1.ClientsReport;
  readonly receivedAtMs: number;
}[];

/** One client's entry in one report. */
interface Share {
  readonly entry: mokv.v1.ClientReport;
  /** Converts a count to its contribution to the rate per second over all of that node's reports. */
  readonly scale: number;
  /** Connections, watches and leases are taken from a node's latest report only. */
  readonly isLatest: boolean;
}

/** Adds up the nodes' reports for each client. */
export function sumReports(
  nodes: ReadonlyMap<string, NodeReports>,
): Omit<Clients, 'missing' | 'isMeasuring'> {
  const shares = [...nodes.values()].flatMap(sharesOf);
  const isMeasured = shares.some(({ scale }) => scale > 0);
  const byClient = Map.groupBy(shares, ({ entry }) => clientId(nameOf(entry.client)));
  const rows = [...byClient].map(([id, own]) => ({
    ...sumShares(own, isMeasured),
    ...describe(own),
    id,
  }));
  const latest = [...nodes].flatMap(([nodeId, reports]) =>
    reports.slice(-1).map((last) => ({ nodeId, ...last })),
  );
  return {
    total: { ...sumShares(shares, isMeasured), ...describe([]), id: allClients },
    rows: rows.sort((one, other) => rank(other) - rank(one) || (one.id < other.id ? -1 : 1)),
    costly: latest
      .flatMap(({ nodeId, report, receivedAtMs }) =>
        report.costly.map((request) => toCostlyRow(nodeId, request, receivedAtMs)),
      )
      .sort((one, other) => other.endedAtMs - one.endedAtMs),
    unattributedLeases: Math.max(0, ...latest.map(({ report }) => report.unattributedLeases)),
  };
}

function sharesOf(reports: NodeReports): Share[] {
  const totalMs = reports.reduce((sum, { report }) => sum + report.intervalMs, 0);
  return reports.flatMap(({ report }, at) =>
    report.clients.map((entry) => ({
      entry: new mokv.v1.ClientReport(entry),
      scale: totalMs && 1000 / totalMs,
      isLatest: at === reports.length - 1,
    })),
  );
}

type Description = Pick<ClientRow, 'name' | 'apis' | 'busiestAddress'>;

function describe(shares: readonly Share[]): Description {
  const [busiest] = shares
    .filter(({ entry, isLatest }) => isLatest && entry.busiestAddress !== '')
    .sort((one, other) => other.entry.busiestLoad - one.entry.busiestLoad);
  return {
    name: nameOf(shares[0]?.entry.client),
    apis: [...new Set(shares.flatMap(({ entry }) => entry.apis))].sort(),
    busiestAddress: busiest?.entry.busiestAddress,
  };
}

function sumShares(
  shares: readonly Share[],
  isMeasured: boolean,
): Omit<ClientRow, 'id' | keyof Description> {
  const held = (field: 'connections' | 'watches' | 'leases'): number =>
    shares.reduce((sum, { entry, isLatest }) => sum + (isLatest ? entry[field] : 0), 0);
  const rate = (field: keyof ClientRates): number =>
    shares.reduce((sum, { entry, scale }) => sum + entry[field] * scale, 0);
  const perSecond = {
    requests: rate('requests'),
    errors: rate('errors'),
    receivedBytes: rate('receivedBytes'),
    sentBytes: rate('sentBytes'),
  };
  return {
    connections: held('connections'),
    watches: held('watches'),
    leases: held('leases'),
    perSecond: isMeasured ? perSecond : undefined,
    p99Us: p99Of(shares),
    keys: hottestKeys(
      shares.flatMap(({ entry, scale, isLatest }) => [
        ...entry.used.map((count) => toHotKey(count, 'rate', scale)),
        ...(isLatest ? entry.watched.map((count) => toHotKey(count, 'open', 1)) : []),
      ]),
    ),
  };
}

function p99Of(shares: readonly Share[]): number | undefined {
  const buckets = shares
    .flatMap(({ entry }) => Object.entries(entry.latencies))
    .sort(([one], [other]) => Number(other) - Number(one));
  let slowerMax = Math.floor(buckets.reduce((sum, [, count]) => sum + count, 0) / 100);
  for (const [bucket, count] of buckets) {
    slowerMax -= count;
    if (slowerMax < 0) return latencyBoundUs(Number(bucket));
  }
  return undefined;
}

function rank({ perSecond, watches, leases }: ClientRow): number {
  const { requests = 0, receivedBytes = 0, sentBytes = 0 } = perSecond ?? {};
  const bytesPerSecond = receivedBytes + sentBytes;
  return loadOf({ requestsPerSecond: requests, bytesPerSecond, watches, leases });
}

function nameOf(client: mokv.v1.IClientIdentity | null | undefined): ClientName | undefined {
  if (!client) return undefined;
  const { user, host, program } = new mokv.v1.ClientIdentity(client);
  return { user, host, program };
}

function toTarget(target: mokv.v1.IKeyTarget): KeyTarget {
  const { operation, kind, start, end } = new mokv.v1.KeyTarget(target);
  return { operation, kind, start, end };
}

function toHotKey(counted: mokv.v1.IKeyCount, measure: HotKey['measure'], scale: number): HotKey {
  const { target, count, samples } = new mokv.v1.KeyCount(counted);
  const isEstimate = count !== samples;
  return { ...toTarget(target ?? {}), measure, value: count * scale, samples, isEstimate };
}

function toCostlyRow(nodeId: string, request: mokv.v1.ICostlyRequest, atMs: number): CostlyRow {
  const { client, method, target, count, durationUs, bytes, agoMs } = new mokv.v1.CostlyRequest(
    request,
  );
  return {
    nodeId,
    name: nameOf(client),
    method,
    target: target ? toTarget(target) : undefined,
    count,
    durationUs,
    bytes,
    endedAtMs: atMs - agoMs,
  };
}
