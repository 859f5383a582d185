/** Limits enforced by both clients and nodes, so that invalid input fails before it is sent. */
export const limits = {
  keyBytesMax: 4096,
  valueBytesMax: 1536 * 1024,
  /** Maximum comparisons in a transaction, and maximum operations in each branch. */
  txnListMax: 4096,
  /**
   * The transaction list limit for the etcd API and 0.2.0 servers. In longer lists, it also caps operations whose cost
   * is not bounded by their size: gets, touches, range deletes and those that return the previous item.
   */
  shortTxnListMax: 128,
  /** Total size of a transaction's keys and values, which are replicated as a single log entry. */
  txnBytesMax: 2 * 1024 * 1024,
  /** Keys in the input of `apply` or `diff`, which is held in memory. */
  fileKeysMax: 100_000,
  /** Lines, words or JSON tokens of one command or record. Each takes far more memory than its characters. */
  recordPartsMax: 1_000_000,
  noteBytesMax: 256,
  /** Maximum versions per key that a retention rule can keep. */
  versionsMax: 1000,
} as const;
