import { describeOperation, type Operation } from '../history.ts';

/**
 * Returns why one key's sets and gets are not linearizable, or undefined if they are. Uses only calls and responses
 * (Gibbons and Korach, "Testing shared memories", 1997). `operations` must not contain deletes.
 *
 * Every value is written once, so a write and its reads form a cluster. A cluster whose operations do not all overlap
 * spans a forward zone. Forward zones must not overlap or contain a backward zone. O(n log n).
 */
export function zoneProblem(operations: readonly Operation[]): string | undefined {
  const clusters = clustersOf(operations);
  if (typeof clusters === 'string') return clusters;
  const zones = [...clusters.values()].map(zoneOf).sort((a, b) => a.start - b.start);
  let forward: Zone | undefined;
  for (const zone of zones.filter(({ isForward }) => isForward)) {
    if (forward !== undefined && zone.start < forward.end) {
      return `the values ${forward.value} and ${zone.value} were current during overlapping intervals`;
    }
    forward = zone;
  }
  return enclosedZone(zones);
}

interface Cluster {
  readonly value: string;
  readonly writeInvoked: number;
  readonly operations: Interval[];
}

interface Interval {
  readonly invoked: number;
  readonly returned: number;
}

interface Zone {
  readonly value: string;
  readonly isForward: boolean;
  readonly start: number;
  readonly end: number;
}

/** The state of the key before the first set. */
const initial = '(absent)';

function clustersOf(operations: readonly Operation[]): Map<string, Cluster> | string {
  const start = { invoked: Number.NEGATIVE_INFINITY, returned: Number.NEGATIVE_INFINITY };
  const clusters = new Map<string, Cluster>();
  clusters.set(initial, { value: initial, writeInvoked: start.invoked, operations: [start] });
  for (const { call, answer, invoked, returned } of operations) {
    if (call.type !== 'set' || answer.type === 'notApplied') continue;
    const cluster = {
      value: call.value,
      writeInvoked: invoked,
      operations: [{ invoked, returned }],
    };
    clusters.set(call.value, cluster);
  }
  const problem = addReads(operations, clusters);
  return problem ?? clusters;
}

/** Adds each read to its value's cluster. Drops unacknowledged writes that were never read, as they may have failed. */
function addReads(
  operations: readonly Operation[],
  clusters: Map<string, Cluster>,
): string | undefined {
  const read = new Set<string>();
  for (const operation of operations) {
    const { answer, invoked, returned } = operation;
    if (answer.type !== 'get') continue;
    const value = answer.item?.value ?? initial;
    const cluster = clusters.get(value);
    if (cluster === undefined)
      return `read of a value that was not written: ${describeOperation(operation)}`;
    if (returned < cluster.writeInvoked)
      return `read from the future: ${describeOperation(operation)}`;
    cluster.operations.push({ invoked, returned });
    read.add(value);
  }
  for (const { call, answer } of operations) {
    if (call.type === 'set' && answer.type === 'unknown' && !read.has(call.value)) {
      clusters.delete(call.value);
    }
  }
  return undefined;
}

function zoneOf({ value, operations }: Cluster): Zone {
  let firstReturn = Number.POSITIVE_INFINITY;
  let lastInvoke = Number.NEGATIVE_INFINITY;
  for (const { invoked, returned } of operations) {
    firstReturn = Math.min(firstReturn, returned);
    lastInvoke = Math.max(lastInvoke, invoked);
  }
  return firstReturn < lastInvoke
    ? { value, isForward: true, start: firstReturn, end: lastInvoke }
    : { value, isForward: false, start: lastInvoke, end: firstReturn };
}

/** Finds a backward zone inside a forward zone. Requires `zones` sorted by start, with disjoint forward zones. */
function enclosedZone(zones: readonly Zone[]): string | undefined {
  let forward: Zone | undefined;
  for (const zone of zones) {
    if (zone.isForward) forward = zone;
    else if (forward !== undefined && zone.start > forward.start && zone.end < forward.end) {
      return `the value ${zone.value} was set while ${forward.value} must have remained current`;
    }
  }
  return undefined;
}
