import type { ClientUsage } from '../../shared/cluster/client-load.ts';
import {
  count,
  formatAge,
  formatCount,
  formatMicros,
  formatRate,
  formatSize,
} from '../../shared/text/quantity.ts';
import { type HotKey, type KeyTarget, targetText } from './hot-keys.ts';
import { type Column, nameColumn, numberColumn, textColumn } from './table.ts';

/** The load of each client across the cluster. */
export interface Clients {
  /** The sum of all rows. */
  readonly total: ClientRow;
  /** Highest load first. */
  readonly rows: readonly ClientRow[];
  /** Most recent first. */
  readonly costly: readonly CostlyRow[];
  /** Nodes whose share is not included. */
  readonly missing: readonly { readonly id: string; readonly reason: string }[];
  /** Whether a node is yet to report its first rates. */
  readonly isMeasuring: boolean;
  /** Leases whose holder the leader does not know yet. */
  readonly unattributedLeases: number;
}

export interface ClientName {
  /** Empty if the client is not authenticated. */
  readonly user: string;
  readonly host: string;
  readonly program: string;
}

export interface ClientRow extends Pick<ClientUsage, 'watches' | 'leases'> {
  /** `allClients`, `otherClients`, or the value of `clientId`. */
  readonly id: string;
  /** Undefined for a sum of clients. */
  readonly name: ClientName | undefined;
  readonly apis: readonly string[];
  readonly connections: number;
  /** The address and port of the open connection with the most traffic and watches. */
  readonly busiestAddress: string | undefined;
  /** Undefined until a node has reported an interval. */
  readonly perSecond: ClientRates | undefined;
  /** Undefined without requests. */
  readonly p99Us: number | undefined;
  readonly keys: readonly HotKey[];
}

export type ClientRates = Readonly<
  Record<'requests' | 'errors' | 'receivedBytes' | 'sentBytes', number>
>;

/** One client's slow or large requests for the same keys, as seen by one node. */
export interface CostlyRow {
  readonly nodeId: string;
  /** Undefined for another user, unless the viewer is an administrator. */
  readonly name: ClientName | undefined;
  readonly method: string;
  readonly target: KeyTarget | undefined;
  readonly count: number;
  /** The maximum over those requests, like `bytes`. */
  readonly durationUs: number;
  readonly bytes: number;
  readonly endedAtMs: number;
}

export const allClients = '(all)';
const otherClients = '(others)';

export function clientId(name: ClientName | undefined): string {
  return name ? JSON.stringify([name.user, name.host, name.program]) : otherClients;
}

function userText({ user }: ClientName): string {
  return user || '(no user)';
}

export function clientText({ id, name }: ClientRow): string {
  if (name === undefined) return id === allClients ? 'all clients' : 'other clients';
  return `${userText(name)}@${name.host} ${name.program}`.trimEnd();
}

export const clientColumns: readonly Column<ClientRow>[] = [
  nameColumn('USER', 0, ({ id, name }) => (name ? userText(name) : id), {
    flexible: { min: 10 },
    tone: ({ name }) => (name ? 'normal' : 'strong'),
  }),
  textColumn('ADDRESS', 0, ({ name }) => name?.host ?? '', { flexible: { min: 15 } }),
  nameColumn('PROGRAM', 0, ({ name }) => name?.program ?? ''),
  textColumn('API', 3, ({ apis }) => apis.join(',')),
  numberColumn('CONNS', 2, ({ connections }) => connections, formatCount),
  numberColumn('REQ/s', 0, ({ perSecond }) => perSecond?.requests, formatRate),
  numberColumn('IN/s', 8, ({ perSecond }) => perSecond?.receivedBytes, formatSize),
  numberColumn('OUT/s', 9, ({ perSecond }) => perSecond?.sentBytes, formatSize),
  {
    ...numberColumn('ERR/s', 6, ({ perSecond }) => perSecond?.errors || undefined, formatRate),
    tone: ({ perSecond }) => (perSecond?.errors ? 'warning' : 'normal'),
  },
  numberColumn(
    'P99',
    4,
    ({ p99Us }) => p99Us,
    (us) => `~${formatMicros(us)}`,
  ),
  numberColumn('WATCH', 7, ({ watches }) => watches || undefined, formatCount),
  numberColumn('LEASE', 5, ({ leases }) => leases || undefined, formatCount),
  textColumn('BUSIEST', 1, ({ busiestAddress }) => busiestAddress ?? ''),
];

export function costlyColumns(nowMs: number): readonly Column<CostlyRow>[] {
  return [
    numberColumn('AGO', 6, ({ endedAtMs }) => Math.max(nowMs - endedAtMs, 0), formatAge),
    nameColumn('USER', 7, ({ name }) => (name ? userText(name) : otherClients), {
      flexible: { min: 8 },
    }),
    textColumn('ADDRESS', 4, ({ name }) => name?.host ?? ''),
    numberColumn('SIZE', 0, ({ bytes }) => bytes, formatSize),
    numberColumn('TIME', 0, ({ durationUs }) => durationUs, formatMicros),
    numberColumn('COUNT', 3, (row) => row.count, formatCount),
    textColumn('NODE', 1, ({ nodeId }) => nodeId),
    textColumn('OP', 5, ({ target }) => target?.operation ?? ''),
    nameColumn('KEYS', 0, keysText, { flexible: { min: 10 }, shorten: 'middle' }),
  ];
}

function keysText({ target, method }: CostlyRow): string {
  return target ? targetText(target) : `(${method.slice(method.lastIndexOf('.') + 1)})`;
}

/** Says what the numbers leave out. */
export function clientsRemarks({ missing, unattributedLeases }: Clients): readonly string[] {
  return [
    ...missing.map(({ id, reason }) => `without ${id}: ${reason}`),
    ...(unattributedLeases > 0 ? [`${count(unattributedLeases, 'lease')} of unknown clients`] : []),
  ];
}
