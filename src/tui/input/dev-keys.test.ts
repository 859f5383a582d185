import { expect, it } from 'vitest';
import {
  arrive,
  exampleCluster,
  exampleDashboard,
  exampleNowMs,
} from '../../../test/support/tui/example-dashboard.ts';
import { selectedIdOf } from '../state/lists.ts';
import type { Setup, View } from '../state/state.ts';
import { reduce } from '../state/store.ts';
import { keyActions } from './key-actions.ts';
import { screenCommandActions } from './screen-commands.ts';

function dashboard(host: Setup['host'], view: View = 'keys') {
  const state = reduce(exampleDashboard({ size: { columns: 80, rows: 24 }, setup: { host } }), {
    type: 'viewChosen',
    view,
  });
  return reduce(state, { type: 'selectionMoved', to: 'down', page: 1 });
}

const control = (verb: string, name?: string) => ({
  type: 'effect',
  effect: { type: 'controlNode', verb, name },
});

it('K kills the selected node, or else the leader, and U starts all nodes that are down', () => {
  expect(keyActions(dashboard('dev', 'nodes'), 'K')).toEqual([control('kill', 'n2')]);
  expect(keyActions(dashboard('dev'), 'K')).toEqual([control('kill', 'n1')]);
  expect(keyActions(dashboard('dev', 'nodes'), 'U')).toEqual([control('start')]);
});

it('K and the cursor follow the leader until the user selects a node', () => {
  const withLeader = (leaderId: string | undefined) =>
    arrive(
      exampleDashboard({ size: { columns: 80, rows: 24 }, setup: { host: 'dev' } }),
      exampleNowMs,
      [{ type: 'cluster', value: { ...exampleCluster, leaderId } }],
    );
  expect(selectedIdOf(withLeader('n2'), 'nodes')).toBe('n2');
  expect(keyActions(withLeader('n2'), 'K')).toEqual([control('kill', 'n2')]);
  expect(keyActions(withLeader(undefined), 'K')).toMatchObject([{ type: 'noticed' }]);
});

it('the console accepts K and U as commands', () => {
  expect(screenCommandActions(dashboard('dev'), 'K')).toEqual([control('kill', 'n1')]);
  expect(screenCommandActions(dashboard('dev'), 'U')).toEqual([control('start')]);
  expect(screenCommandActions(dashboard(undefined), 'K')).toBeUndefined();
});

it('the console acts on the named nodes, or else on the leader', () => {
  const actions = (line: string) => screenCommandActions(dashboard('dev'), line);
  expect(actions('stop n2 n3')).toEqual([control('stop', 'n2'), control('stop', 'n3')]);
  expect(actions('restart')).toEqual([control('restart', 'n1')]);
});

it.each([undefined, 'serve', 'repl'] as const)('nothing controls processes under %s', (host) => {
  const state = dashboard(host, 'nodes');
  expect([...keyActions(state, 'K'), ...keyActions(state, 'U')]).toEqual([]);
  expect(screenCommandActions(state, 'kill n1')).toBeUndefined();
});
