/** Gossip tag names. Go mökv nodes set only `rpc_addr`. */
export const gossipTags = {
  rpcAddress: 'rpc_addr',
  /** The client address, if it differs from the RPC address. */
  clientAddress: 'client_addr',
  version: 'mokv',
  commit: 'commit',
  /** Set by an empty node that requests to join as a voter. The value is a token unique to each startup. */
  join: 'join',
  /** Set instead of `join` by a node that wants to stay a non-voter. */
  joinNonVoter: 'join_nonvoter',
  /** Set by a founding member until it knows that its cluster exists. The value is a hash of the `founders` list. */
  founding: 'founding',
  /** The node's cluster ID. A leader ignores members of other clusters. */
  cluster: 'cluster',
  /**
   * Set by a leader to acknowledge the nodes that it has added: a comma-separated list of the tokens from their `join`
   * tags. A node removes its `join` tag when it sees its token here.
   */
  joined: 'joined',
  /** Set by nodes with backup-dir: last success, last failure, and whether a backup is running (backup/schedule.ts). */
  backup: 'backup',
  /** Which backup settings the node has (backup/coverage.ts). Unlike `backup`, it is set from the first message on. */
  backupSettings: 'backup_set',
  /** Hashes of the node's store at a log index, used to detect divergence (verification/contents-report.ts). */
  contents: 'contents',
  /** The node's memory budget (member-memory.ts). */
  memory: 'memory',
  /** `full` while the node has the disk-full alarm. Peers keep the tags of a failed member, so this explains its exit. */
  disk: 'disk',
  /** Set by managed members: digests of their access rules and gossip keys (managed/shared-state.ts). */
  policy: 'policy',
  keys: 'keys',
} as const;
