import { count } from '../../shared/text/quantity.ts';
import {
  allClients,
  type ClientRow,
  type CostlyRow,
  clientId,
  clientText,
  costlyColumns,
} from '../lists/clients.ts';
import { hotKeyColumns } from '../lists/hot-keys.ts';
import { plainList, selectedIdOf } from '../state/lists.ts';
import type { DashboardState } from '../state/state.ts';
import { paneStatus } from '../state/status-text.ts';
import type { Area } from './layout.ts';
import type { ListPaneProps } from './list-pane.tsx';
import { sidePaneProps } from './list-props.ts';

/** The two panes that describe the row selected in the Clients view. */
export type ClientPane = 'hotKeys' | 'costly';

export function clientPaneProps(
  state: DashboardState,
  kind: ClientPane,
  area: Area,
): ListPaneProps {
  const client = selectedClient(state);
  const { staleMs } = paneStatus(state, 'clients');
  const pane = { id: kind, area, staleMs, failure: undefined };
  const whose = client ? [clientText(client)] : [];
  if (kind === 'hotKeys') {
    const { keys = [], busiestAddress, connections = 0, perSecond } = client ?? {};
    const busiest = `busiest of ${count(connections, 'connection')}: ${busiestAddress}`;
    return {
      ...sidePaneProps(state, plainList(state, keys, hotKeyColumns), {
        ...pane,
        empty: perSecond ? 'no keys in use' : '',
      }),
      title: 'Hot keys',
      remarks: [...whose, keys.some(({ isEstimate }) => isEstimate) && '~ estimated'],
      place:
        busiestAddress &&
        (connections > 1 && area.width > busiest.length + 6 ? busiest : busiestAddress),
    };
  }
  const list = plainList(state, costlyRows(state), costlyColumns(state.nowMs));
  return {
    ...sidePaneProps(state, list, { ...pane, empty: '' }),
    title: 'Slow or large',
    remarks: whose,
  };
}

/** Returns the slow or large requests of the selected client. */
export function costlyRows(state: DashboardState): readonly CostlyRow[] {
  const id = selectedIdOf(state, 'clients');
  const rows = state.clients.latest?.value.costly ?? [];
  return rows.filter(({ name }) => id === allClients || id === clientId(name));
}

function selectedClient(state: DashboardState): ClientRow | undefined {
  const { total, rows = [] } = state.clients.latest?.value ?? {};
  const id = selectedIdOf(state, 'clients');
  return id === allClients ? total : rows.find((row) => row.id === id);
}
