/** Limits that clients and nodes both check, so that wrong input fails before it is sent. */
export const limits = {
  keyBytesMax: 4096,
  valueBytesMax: 1536 * 1024,
  /** Comparisons of a transaction, and operations of each of its two lists. */
  txnListMax: 128,
  /** All keys and values of a transaction: one entry of the log holds them, and every peer takes it whole. */
  txnBytesMax: 2 * 1024 * 1024,
} as const;
