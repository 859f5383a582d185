/** The memory that something takes, at most. */
export interface Footprint {
  readonly bytes: number;
  /** The part of `bytes` that lies on V8's heap. */
  readonly heapBytes: number;
}

/** What a footprint follows from. A write that is under way, or a backup, knows only `keys` and `bytes`. */
export interface Contents {
  readonly keys: number;
  /** The size of the keys and values. */
  readonly bytes: number;
  readonly leases?: number;
}

const costs = {
  keyBytes: 60,
  keyHeapBytes: 20,
  leaseHeapBytes: 600,
} as const;

export function footprintOf({ keys, bytes, leases = 0 }: Contents): Footprint {
  const heapBytes = keys * costs.keyHeapBytes + leases * costs.leaseHeapBytes;
  return { bytes: bytes + keys * costs.keyBytes + heapBytes, heapBytes };
}
