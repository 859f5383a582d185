/** Limits that clients and nodes both check, so that wrong input fails before it is sent. */
export const limits = {
  keyBytesMax: 4096,
  valueBytesMax: 1536 * 1024,
  /** Comparisons of a transaction, and operations of each of its two lists. */
  txnListMax: 4096,
  /**
   * The same in etcd's API and on servers of 0.2.0. A longer list has at most so many operations whose work does not
   * follow from their size: those that get, touch, delete a range or return the previous item.
   */
  shortTxnListMax: 128,
  /** All keys and values of a transaction: one entry of the log holds them, and every peer takes it whole. */
  txnBytesMax: 2 * 1024 * 1024,
  /** Keys in the input of `apply` or `diff`, which is held in memory. */
  fileKeysMax: 100_000,
  /** Lines, words or JSON tokens of one command or record. Each takes far more memory than its characters. */
  recordPartsMax: 1_000_000,
  noteBytesMax: 256,
  /** How many versions a rule of retention can keep of each key. */
  versionsMax: 1000,
} as const;
