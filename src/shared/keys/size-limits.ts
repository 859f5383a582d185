/** Limits enforced by both clients and nodes, so that invalid input fails before it is sent. */
export const limits = {
  keyBytesMax: 4096,
  valueBytesMax: 1536 * 1024,
  /** Maximum comparisons in a transaction, and maximum operations in each branch. */
  txnListMax: 4096,
  /**
   * Maximum number of potentially expensive operations in a list: reads, touches, range deletes, and writes that return
   * the previous item.
   */
  shortTxnListMax: 128,
  /** Total size of a transaction's keys and values, which are replicated as a single log entry. */
  txnBytesMax: 2 * 1024 * 1024,
  /** Maximum number of keys in the input of `mokv apply` or `mokv diff`, which is held in memory. */
  fileKeysMax: 100_000,
  /** Maximum size of a tree that a command holds in memory. A plan for two such trees fits in Node's default heap. */
  treeKeysMax: 1_000_000,
  treeBytesMax: 1024 * 1024 * 1024,
  /**
   * Maximum number of lines, words or JSON tokens in one command or record. Once parsed, each takes far more memory
   * than its source text.
   */
  recordPartsMax: 1_000_000,
  noteBytesMax: 256,
  /** Maximum versions per key that a retention rule can keep. */
  versionsMax: 1000,
} as const;
