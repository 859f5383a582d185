import type { Consistency } from '../../client/kv-api.ts';
import type { WatchQuery } from '../lists/changes.ts';
import type { KeysQuery } from '../lists/keys.ts';
import type { NodeRow } from '../lists/nodes.ts';
import { selectedEntry } from './lists.ts';
import { isViewDenied } from './permissions.ts';
import { keysQuery, openChange } from './selectors.ts';
import { consistencyOf } from './staleness.ts';
import type { DashboardState, OpenChange } from './state.ts';

/** Data to fetch in addition to the cluster status, load and events, which are always fetched. */
export interface Subscriptions {
  readonly keys?: KeysQuery | undefined;
  readonly folder?: FolderQuery | undefined;
  readonly secrets?: boolean;
  readonly quotas?: boolean;
  readonly raft?: boolean;
  readonly changes?: WatchQuery | undefined;
  readonly leases?: boolean;
  /** The nodes to ask about their clients. */
  readonly clients?: readonly Pick<NodeRow, 'id' | 'addr'>[] | undefined;
  readonly nodeDetail?: string | undefined;
  readonly keyDetail?: string | undefined;
  readonly diff?: OpenChange | undefined;
}

export interface FolderQuery extends Pick<KeysQuery, 'prefix' | 'rows' | 'values'> {
  readonly consistency: Consistency;
}

/** The subscriptions of plain-text output, which can show only the summary or the clients. */
export function textSubscriptionsOf({ ui, cluster }: DashboardState): Subscriptions {
  const nodes = ui.view === 'clients' ? cluster.latest?.value.nodes : undefined;
  // A removed node stays in the gossip pool for a while.
  const members = nodes
    ?.filter(({ raft, gossip }) => raft !== undefined || gossip === 'alive')
    .map(({ id, addr }) => ({ id, addr }));
  return { clients: members?.sort((one, other) => (one.id < other.id ? -1 : 1)) };
}

/** Derives the subscriptions from the visible panes. */
export function subscriptionsOf(state: DashboardState): Subscriptions {
  const { view, detail, watch } = state.ui;
  const { prefix = '', fromRevision, since = '' } = watch ?? {};
  const query = keysQuery(state);
  const hasPreview = view === 'keys' || view === 'nodes';
  const entry = hasPreview ? selectedEntry(state) : undefined;
  // If the key list came from a stale read, assume an outage and use a stale read for the folder preview too.
  // `consistencyOf` cannot detect the outage if the user lacks permission to read the cluster status.
  const consistency = state.keys.latest?.isStale ? 'stale' : consistencyOf(state);
  return {
    folder:
      entry?.type === 'group'
        ? { prefix: entry.prefix, rows: query.rows, values: query.values, consistency }
        : undefined,
    // A denied key list waits for the permission, which also opens other views.
    keys: hasPreview || isViewDenied(state, 'keys') ? query : undefined,
    secrets: true,
    quotas: hasPreview,
    raft: view === 'raft',
    changes: watch && { prefix, fromRevision, since },
    leases: view === 'leases' || view === 'locks',
    ...textSubscriptionsOf(state),
    nodeDetail: detail?.type === 'node' ? detail.id : undefined,
    keyDetail: detail?.type === 'key' ? detail.key : undefined,
    diff: openChange(state),
  };
}
