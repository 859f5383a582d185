import type { KeysQuery } from '../lists/keys.ts';
import type { WatchQuery } from '../lists/watched.ts';
import type { DashboardState } from './state.ts';

const limits = { rowsMin: 10, rowsMax: 200 } as const;

/** Separates the levels of keys in the tree of the keys pane. */
export const delimiter = '/';

/** What the source requests besides the data that are always shown. */
export interface Subscriptions {
  readonly keys?: KeysQuery | undefined;
  readonly raft?: boolean;
  readonly changes?: WatchQuery | undefined;
  readonly leases?: boolean;
  readonly sessions?: boolean;
  readonly nodeDetail?: string | undefined;
  readonly keyDetail?: string | undefined;
}

/** For output without panes. */
export const noSubscriptions: Subscriptions = {};

/** A terminal of at least this size shows the keys in every view. */
export const roomySize = { columns: 100, rows: 30 } as const;

/** What the screen shows decides on the subscriptions. */
export function subscriptionsOf(state: DashboardState): Subscriptions {
  const { view, detail, size, watch } = state.ui;
  const isRoomy = size.columns >= roomySize.columns && size.rows >= roomySize.rows;
  const { prefix = '', fromRevision, since = '' } = watch ?? {};
  return {
    keys: view === 'keys' || view === 'nodes' || isRoomy ? keysQuery(state) : undefined,
    raft: view === 'raft',
    changes: watch && { prefix, fromRevision, since },
    leases: view === 'leases' || view === 'locks',
    sessions: view === 'sessions',
    nodeDetail: detail?.type === 'node' ? detail.id : undefined,
    keyDetail: detail?.type === 'key' ? detail.key : undefined,
  };
}

/** A search goes through all keys, wherever the user is in the tree. */
export function keysQuery({ ui: { keys, lists, size } }: DashboardState): KeysQuery {
  const rows = Math.min(Math.max(size.rows, limits.rowsMin), limits.rowsMax);
  const search = lists.keys.filter;
  const scope = search === '' ? keys : ({ prefix: '', layout: 'flat' } as const);
  const { anchor, values } = keys;
  return { prefix: scope.prefix, layout: scope.layout, search, anchor, rows, values };
}
