import { clip, printable } from '../../terminal/terminal-text.ts';
import {
  type ClientName,
  type ClientRow,
  type Clients,
  clientColumns,
  clientsRemarks,
  clientText,
  costlyColumns,
} from '../lists/clients.ts';
import { type HotKey, hotKeyColumns, type KeyTarget } from '../lists/hot-keys.ts';
import { tableLines } from '../lists/table.ts';
import type { DashboardState } from '../state/state.ts';
import { failureText } from '../state/status-text.ts';

const limits = {
  /** Rows of each table of keys or requests. JSON has all of them. */
  rowsMax: 10,
} as const;

/** Renders the Clients view as plain text, with the keys of the cluster and of the client with the most load. */
export function clientsText(state: DashboardState, width: number): readonly string[] {
  const { charset } = state.setup;
  const clients = state.clients.latest?.value;
  const failure = failureText(state.clients, state);
  if (clients === undefined || failure !== undefined)
    return [`clients: ${failure ?? 'no response'}`];
  const { total, rows, costly } = clients;
  const options = { width, charset };
  const section = (title: string, lines: readonly string[]): string[] =>
    lines.length === 0 ? [] : ['', printable(title, charset), ...lines];
  return [
    ...tableLines(clientColumns, { ...options, rows: [total, ...rows] }),
    ...clientsRemarks(clients).map((remark) => printable(`! ${remark}`, charset)),
    ...[total, ...rows.slice(0, 1)].flatMap((row) =>
      section(
        `Hot keys of ${clientText(row)}`,
        tableLines(hotKeyColumns, { ...options, rows: row.keys.slice(0, limits.rowsMax) }),
      ),
    ),
    ...section(
      'Slow or large requests',
      tableLines(costlyColumns(state.nowMs), { ...options, rows: costly.slice(0, limits.rowsMax) }),
    ),
  ].map((line) => clip(line, width, charset));
}

/** The fields that `--view clients` adds to the JSON output. */
export function clientsRecord(
  { total, rows, costly, missing, unattributedLeases }: Clients,
  stepMs: number,
): object {
  return {
    clients: rows.map(clientRecord),
    hot_keys: total.keys.map(hotKeyRecord),
    slow_requests: costly.map((request) => ({
      ...nameRecord(request.name),
      node: request.nodeId,
      method: request.method,
      keys: request.target ? targetRecord(request.target) : null,
      count: request.count,
      max_us: request.durationUs,
      max_bytes: request.bytes,
      time_ms: request.endedAtMs + stepMs,
    })),
    missing_nodes: missing,
    unattributed_leases: unattributedLeases,
  };
}

function clientRecord({
  name,
  apis,
  perSecond,
  p99Us,
  busiestAddress,
  keys,
  ...held
}: ClientRow): object {
  return {
    ...nameRecord(name),
    apis,
    connections: held.connections,
    busiest_connection: busiestAddress ?? null,
    requests_per_second: perSecond?.requests ?? null,
    errors_per_second: perSecond?.errors ?? null,
    received_bytes_per_second: perSecond?.receivedBytes ?? null,
    sent_bytes_per_second: perSecond?.sentBytes ?? null,
    p99_us: p99Us ?? null,
    watches: held.watches,
    leases: held.leases,
    hot_keys: keys.map(hotKeyRecord),
  };
}

function nameRecord(name: ClientName | undefined): object {
  return { user: name?.user ?? null, address: name?.host ?? null, program: name?.program ?? null };
}

function hotKeyRecord(key: HotKey): object {
  return {
    ...targetRecord(key),
    per_second: key.measure === 'rate' ? key.value : null,
    open_watches: key.measure === 'open' ? Math.round(key.value) : null,
    estimated: key.isEstimate,
  };
}

function targetRecord({ operation, kind, start, end }: KeyTarget): object {
  return { operation, kind, start: kind === 'hidden' ? null : start, end: end || null };
}
