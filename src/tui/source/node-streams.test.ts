import { expect, it } from 'vitest';
import { mokv } from '../../api/gen/messages.js';
import type { EventRow } from '../lists/events.ts';
import { NodeStreams } from './node-streams.ts';
import type { SourceContext } from './source-context.ts';

it("shows each event once after a node's clock was set back, also across a restart", async () => {
  const event = (timeMs: number, cursor: number, text: string) =>
    mokv.v1.ClusterEvent.create({ nodeId: 'n1', type: 'leader', timeMs, cursor, text });
  const connections = [
    [event(9000, 1, 'a'), event(5000, 2, 'b')],
    [event(9000, 1, 'a'), event(5000, 2, 'b'), event(5001, 3, 'c')],
    [event(5000, 1, 'b'), event(1000, 2, 'd')],
  ];
  const shown: string[] = [];
  const context = {
    client: { cluster: { events: () => connections.shift() } },
    updates: { addEvent: ({ text }: EventRow) => shown.push(text) },
  } as unknown as SourceContext;
  const streams = new NodeStreams(context, 'n1', { host: 'n1', port: 1 });
  while (connections.length > 0)
    await streams.followEvents(() => undefined, new AbortController().signal);
  expect(shown).toEqual(['a', 'b', 'c', 'd']);
});
