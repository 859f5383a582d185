import { describe, expect, it } from 'vitest';
import {
  arrive,
  exampleDashboard,
  exampleNowMs,
} from '../../../test/support/tui/example-dashboard.ts';
import { screenText } from '../screen/dashboard.tsx';
import { listPaneProps } from '../screen/list-props.ts';
import type { Part } from './model.ts';
import type { DashboardState, View } from './state.ts';
import { reduce } from './store.ts';

const message = 'user "pay" may not do that';

function denied(view: View, ...parts: readonly Part[]): DashboardState {
  const state = reduce(exampleDashboard({ size: { columns: 80, rows: 24 } }), {
    type: 'viewChosen',
    view,
  });
  const failure = { type: 'denied', message } as const;
  return arrive(
    state,
    exampleNowMs,
    parts.map((part) => ({ type: 'failure', part, failure })),
  );
}

describe('without the observe permission', () => {
  it('the keys get the rows of the nodes, and the tabs show which views are closed', () => {
    const text = screenText(denied('keys', 'cluster'));
    expect(text.split('\n')[1]).toContain('[4] Keys');
    expect(text).toContain(
      '(Nodes) (Load) (Events) 4 Keys (Raft) 6 Changes 7 Leases 8 Locks (Clients)',
    );
    expect(text).not.toMatch(/may not|leader|ops\/s/);
  });

  it('choosing a closed view names the permission, and Tab skips it', () => {
    const state = denied('keys', 'cluster');
    expect(reduce(state, { type: 'viewChosen', view: 'raft' }).ui).toMatchObject({
      view: 'keys',
      notice: { severity: 'info', text: 'the Raft view needs the observe permission' },
    });
    const stepped = ([1, -1] as const).map((by) => reduce(state, { type: 'viewStepped', by }));
    expect(stepped.map(({ ui }) => ui.view)).toEqual(['changes', 'locks']);
  });

  it.each(['nodes', 'load', 'events', 'raft', 'clients'] as const)(
    'the %s view is left',
    (view) => {
      expect(denied(view, 'cluster').ui.view).toBe('keys');
    },
  );

  it.each(['keys', 'leases'] as const)('the %s view reports an outage once', (view) => {
    const lost = { type: 'disconnected', reason: 'connection refused', retryAtMs: 0 } as const;
    const text = screenText(arrive(denied(view, 'cluster'), exampleNowMs, [lost]));
    expect(text.match(/connection refused/g)).toHaveLength(1);
  });
});

it('without the read permission, the Nodes view has the events instead of the keys', () => {
  const text = screenText(denied('keys', 'keys'));
  expect(text).toMatch(/\[1] Nodes.*\[3] Events.*\(Keys\) 5 Raft \(Changes\) 7 Leases \(Locks\)/s);
  expect(text).not.toContain(message);
});

it.each([
  ['keys', ['keys', 'cluster']],
  ['leases', ['leases']],
  ['changes', ['changes']],
] as const)('a denied %s pane says so without the color of a fault', (view, parts) => {
  const { notes } = listPaneProps(denied(view, ...parts), view, { width: 80, height: 10 });
  expect(notes).toEqual([[{ text: message, tone: 'dim' }]]);
});
