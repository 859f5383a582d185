/**
 * All cluster events, keyed by code. Each entry has the wire `type`, the `text` template, and any fields not in the
 * text. Types and texts are documented as stable, so neither may change. To change the displayed
 * wording, edit format-event.ts.
 */
export const catalog = {
  started: ['start', '{node} started, mokv {build}'],
  'voting-enabled': ['start', '{node} votes from now on'],
  stopping: ['stop', '{node} stops'],
  drained: ['drain', '{node} is drained'],
  undrained: ['drain', '{node} is no longer drained'],
  reloaded: ['reload', 'certificates and access control files reloaded'],

  'leader-elected': ['leader', '{leader} leads term {term}'],
  'leader-lost': ['leader', 'no leader is known in term {term}', 'leader', 'silent_ms'],
  campaigning: ['election', '{node} stands for election in term {term}', 'handover_from'],
  'stepped-down': ['step-down', '{node} leads no more', 'term'],
  deposed: ['step-down', '{node} leads no more', 'term'],
  transferred: ['transfer', 'leadership was handed to {node}', 'actor'],

  'members-listed': ['configuration', 'the configuration is {members}', 'index'],
  'member-added': ['configuration', '{node} ({role}) was added', 'index'],
  'member-changed': ['configuration', '{node} ({role}) now', 'index'],
  'member-moved': ['configuration', '{node} is at {address}', 'index'],
  'member-removed': ['configuration', '{node} was removed', 'index'],
  'gossip-joined': ['member-join', '{node} joined the pool', 'address'],
  'gossip-failed': ['member-failed', '{node} failed: no member could reach it', 'address'],
  'gossip-left': ['member-left', '{node} left the pool', 'address'],

  'slow-write': ['slow', 'a synced write to the log took {duration_ms} ms'],
  stalled: ['slow', '{node} was unresponsive for {duration_ms} ms'],
  'snapshot-saved': ['snapshot', 'snapshot at {index} saved in {duration_ms} ms'],
  'snapshot-installed': ['restore', 'snapshot at {index} received and restored'],
  restored: [
    'restore',
    '{keys} keys of a snapshot took the place of the store at revision {revision}',
    'actor',
  ],
  'restored-with-users': [
    'restore',
    '{keys} keys and the users of a snapshot took the place of the store at revision {revision}',
    'actor',
  ],
  'backup-saved': ['backup', 'revision {revision} was saved to {file}', 'keys'],
  'backup-command-succeeded': ['backup', 'backup-command has succeeded for {file}'],

  'call-denied': ['denied', 'user "{user}" was denied {method}', 'peer'],
  'call-rejected': ['denied', '{message}', 'user', 'method', 'peer'],
  'certificate-revoked': ['denied', '{message}: its connections were closed', 'connections'],

  'alarm-cleared': ['alarm', 'ended: {message}', 'kind', 'state', 'subject'],
  'alarm-raised': ['alarm', '{message}', 'kind', 'state', 'subject'],
  'entries-lost': [
    'alarm',
    '{peer} lost entries: it had acknowledged {acknowledged} and ends at {index}',
  ],
  'peer-outdated': [
    'alarm',
    '{peer} runs an older mokv, which cannot follow cluster version {version}: start the newer one there',
  ],
  'foreign-cluster': [
    'alarm',
    '{peer} at {address} belongs to {other}, this node to cluster {cluster}: they exchange nothing',
  ],
  'self-removed': [
    'alarm',
    "this node was removed from the cluster, says {peer}: stop it, or have 'mokv member add' take it in again",
  ],
  'audit-failed': ['alarm', 'audit records are not written: {message}'],
  'audit-resumed': ['alarm', 'audit records are written again'],
  'backup-failed': ['alarm', '{message}'],
} as const;

/** Event fields with numeric values. All other fields are strings. */
export const numericFields = [
  'term',
  'index',
  'revision',
  'keys',
  'connections',
  'acknowledged',
  'version',
  'duration_ms',
  'silent_ms',
] as const;

export const optionalFields = ['silent_ms', 'handover_from', 'subject'] as const;

export const placeholder = /\{(\w+)\}/g;

type Catalog = typeof catalog;
type Optional = (typeof optionalFields)[number];
type Value<Name> = Name extends (typeof numericFields)[number] ? number : string;
type Placeholders<Text> = Text extends `${string}{${infer Name}}${infer Rest}`
  ? Name | Placeholders<Rest>
  : never;
type FieldNames<Entry> = Entry extends readonly [string, infer Text, ...infer Others]
  ? (Placeholders<Text> | Others[number]) & string
  : never;
type Fields<Names extends string> = { readonly [Name in Exclude<Names, Optional>]: Value<Name> } & {
  readonly [Name in Names & Optional]?: Value<Name> | undefined;
};

export type CatalogEvent = {
  [Code in keyof Catalog]: { readonly code: Code } & Fields<FieldNames<Catalog[Code]>>;
}[keyof Catalog];

/** The part of an audit record that is visible to users with the `observe` permission. */
export interface AdminAction {
  readonly code: 'admin';
  /** The RPC path, `node/...` for a node's automatic action, or `data/...` for an offline command. */
  readonly method: string;
  readonly outcome: string;
  /**
   * Who performed the action: a mokv user for an RPC, a node for an automatic action, or an OS user for an offline
   * command.
   */
  readonly actor: string;
  /** The actor's address or host. Undefined for a node. */
  readonly origin?: string | undefined;
  readonly object: Readonly<Record<string, string>>;
}

/** `cause` is free text, for display only. */
export type ClusterEvent = (CatalogEvent | AdminAction) & { readonly cause?: string | undefined };

/** An event in the form stored by nodes and sent by the Events RPC. */
export interface WireEvent {
  readonly type: string;
  readonly text: string;
  readonly cause?: string | undefined;
  readonly fields?: Readonly<Record<string, string>>;
}

export function methodName({ method }: Pick<AdminAction, 'method'>): string {
  return method.slice(method.lastIndexOf('/') + 1);
}
