/** What nodes and the dashboard must agree on to add up the reports of `Cluster.Clients`. */

/** How often a node reports the load of its clients. */
export const clientReportMs = 2000;

/** Latency buckets are about 9% wide. */
const bucketsPerDoubling = 8;

/** The first bucket whose upper bound is at least this latency. */
export function latencyBucket(us: number): number {
  return Math.ceil(Math.log2(Math.max(us, 1)) * bucketsPerDoubling);
}

export function latencyBoundUs(bucket: number): number {
  return Math.round(2 ** (bucket / bucketsPerDoubling));
}

export interface ClientUsage {
  readonly requestsPerSecond: number;
  readonly bytesPerSecond: number;
  readonly watches: number;
  readonly leases: number;
}

/** Ranks clients by one number, in which a request per second weighs as much as 4 KiB/s, 10 watches or 10 leases. */
export function loadOf({
  requestsPerSecond,
  bytesPerSecond,
  watches,
  leases,
}: ClientUsage): number {
  return requestsPerSecond + bytesPerSecond / 4096 + (watches + leases) / 10;
}
