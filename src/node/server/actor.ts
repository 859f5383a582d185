/**
 * On whose behalf the node acts: a `Caller`, or `internal`. Every proposal, membership change and read of the store
 * takes one and reauthorizes it in the same step, so a handler that has waited cannot act on withdrawn access.
 */
export interface Actor {
  /** @throws PERMISSION_DENIED, or UNAVAILABLE so that a client with a new credential can resume */
  reauthorize(): void;
}

/** The node itself, for work that no client has asked for or whose result no client sees. */
export const internal: Actor = { reauthorize: () => {} };
