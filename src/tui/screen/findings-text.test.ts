import { describe, expect, it } from 'vitest';
import { completeStatus } from '../../../test/support/client/complete-status.ts';
import {
  arrive,
  exampleDashboard,
  exampleNowMs,
} from '../../../test/support/tui/example-dashboard.ts';
import { FakeSourceClient } from '../../../test/support/tui/fake-source-client.ts';
import { mokv } from '../../api/gen/messages.js';
import type { NodeResponses } from '../../client/administration/cluster-probe.ts';
import type { ClusterEvent } from '../../shared/events/cluster-event.ts';
import { encodeEvent } from '../../shared/events/event-codec.ts';
import { toEventRow } from '../lists/events.ts';
import { buildClusterState } from '../source/cluster-state.ts';
import { reduce } from '../state/store.ts';
import { screenText } from './dashboard.tsx';

describe.each([
  [80, 24, 'keys'],
  [120, 40, 'nodes'],
  [120, 40, 'events'],
] as const)('at %ix%i, the %s view', (columns, rows, view) => {
  /** Returns the screen when every node has this status and has reported this event. */
  function screenWith(status: mokv.v1.IStatusResponse, event?: ClusterEvent): string {
    const replies = [...new FakeSourceClient().statuses].map(([id, own]) => {
      const last = { value: completeStatus({ ...own, ...status }), atMs: exampleNowMs };
      return [id, { last, attempt: { type: 'answered', rttMs: 1 } }] satisfies [
        string,
        NodeResponses,
      ];
    });
    const first = replies[0]?.[1].last ?? expect.fail('no nodes');
    const results = { first, nodes: new Map(replies), pool: undefined };
    const events = replies.flatMap(([nodeId]) => {
      const wire = event && { ...encodeEvent(event), cause: '', nodeId, timeMs: exampleNowMs };
      return wire ? toEventRow(mokv.v1.ClusterEvent.create(wire)) : [];
    });
    const state = reduce(exampleDashboard({ size: { columns, rows } }), {
      type: 'viewChosen',
      view,
    });
    return screenText(
      arrive(state, exampleNowMs, [
        { type: 'cluster', value: buildClusterState(results, exampleNowMs) },
        { type: 'events', value: events },
      ]),
    );
  }

  it.each(['store-full', 'disk-full'])('spells out the %s alarm and its fix once', (kind) => {
    const message = 'out of room';
    const text = screenWith(
      { alarms: [{ kind, severity: 'critical', message, remedy: 'make room' }] },
      { code: 'alarm-raised', kind, message, state: 'raised' },
    );
    expect(text.match(/out of room|make room/g)).toEqual(['out of room', 'make room']);
  });

  it('spells out a late backup once', () => {
    const backup = {
      intervalMs: 3_600_000,
      lastSuccessMs: exampleNowMs - 7_200_000,
      lastSuccessNode: 'n1',
    };
    expect(screenWith({ backup }).match(/last backup/g)).toHaveLength(1);
  });
});
