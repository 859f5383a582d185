import { formatHostPort, isLoopback } from '../../shared/host-port.ts';
import type { NodeConfig } from './node-config.ts';

const limits = {
  /**
   * Bytes of heap and buffers for each byte of keys and values. It is about 2.5 with values of 128 B, and less
   * with longer ones.
   */
  heapBytesPerByte: 2.5,
} as const;

/** The warnings of a node without TLS at its start, one line each. */
export function plainTextWarnings({ bindAddress, rpcAddress }: NodeConfig): readonly string[] {
  const meaning =
    'insecure: no TLS, no certificates, no access control; whoever reaches the port reads and changes everything';
  if (isLoopback(bindAddress.host)) return [meaning];
  const [rpc, gossip] = [formatHostPort(rpcAddress), formatHostPort(bindAddress)];
  return [meaning, `insecure: ${rpc} (and gossip on ${gossip}) is open to other machines`];
}

const mebibyte = 1024 * 1024;

/**
 * Explains that a store of this size does not fit into the heap, and what to do. Undefined if it fits or has no limit.
 * V8 ends a process whose heap is full, and its limit can only be set when the process starts.
 */
export function heapShortage(storeBytesMax: number, heapBytesMax: number): string | undefined {
  const neededBytes = storeBytesMax * limits.heapBytesPerByte;
  if (neededBytes <= heapBytesMax) return undefined;
  const needed = Math.ceil(neededBytes / mebibyte);
  const have = Math.floor(heapBytesMax / mebibyte);
  return `store-bytes-max ${storeBytesMax} needs a heap of about ${needed} MiB, this process has ${have}: start it with NODE_OPTIONS=--max-old-space-size=${needed}`;
}
