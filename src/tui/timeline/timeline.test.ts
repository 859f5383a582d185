import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import type { EventRow } from '../lists/events.ts';
import { formatEntry } from './entry-text.ts';
import { buildTimeline } from './timeline.ts';

const startMs = new Date(2026, 0, 1, 14).getTime();
const recorded = readFileSync(
  new URL('../../../test/support/tui/recorded-events.txt', import.meta.url),
  'utf8',
)
  .split('\n')
  .filter((line) => /^\d/.test(line));

it('reports starts, failures, transfers, quorum loss and membership changes', () => {
  expect(timelineTexts(recorded)).toMatchInlineSnapshot(`
    [
      "n1, n2, n3 started",
      "n3 elected at 14:00:02",
      "n3 is unreachable; n2 elected at 14:00:08, after 0.2 s without a leader",
      "n3 started again",
      "n2 is unreachable; n3 elected at 14:00:30, after 1.1 s without a leader",
      "n2 temporarily fell behind",
      "n2 is back",
      "n1 is unreachable",
      "n1 started again",
      "n1 is unreachable",
      "n1 temporarily fell behind",
      "n1 is back",
      "n3 transferred leadership to n1 (requested by anonymous)",
      "n1 was restarted; n2 took over as leader",
      "n1 was stopped",
      "n1 started again",
      "n2 transferred leadership to n1",
      "n2 is drained (requested by anonymous)",
      "n2 is no longer drained (requested by anonymous)",
      "n1 stepped down (no quorum answered within the lease)",
      "n1 cannot reach n2",
      "n1 cannot reach n3",
      "n2 started again",
      "n1 elected at 14:02:13",
      "n3 started again",
      "n4 started",
      "n4 joined as a voter",
      "n4 was removed (requested by anonymous)",
    ]
  `);
});

it('measures the loss of quorum, and no other outage', () => {
  const { outages } = buildTimeline(eventsOf(recorded), ['n1', 'n2', 'n3']);
  expect(outages.flatMap(({ fromMs, toMs }) => (toMs ? [toMs - fromMs] : []))).toEqual([16_543]);
});

it('builds the timeline from the fields, without reading the text', () => {
  const events = eventsOf(recorded);
  const groups = (rows: EventRow[]) =>
    entriesOf(rows).map(({ tone, events }) => [tone, events.map(({ id }) => id)]);
  expect(groups(events.map((row) => ({ ...row, text: '?', cause: row.cause && '?' })))).toEqual(
    groups(events),
  );
});

it('assigns each event to exactly one entry, for any range of events', () => {
  const all = eventsOf(recorded);
  for (const events of all.flatMap((_, at) => [all.slice(at), all.slice(0, at)])) {
    const timeline = entriesOf(events);
    expect(timeline.flatMap((line) => line.events.map(({ id }) => id)).sort()).toEqual(
      events.map(({ id }) => id).sort(),
    );
    expect(timeline.filter(({ text }) => /^$|undefined|NaN|Infinity/.test(text))).toEqual([]);
  }
});

it("keeps an entry's ID as it grows", () => {
  const [before, after] = [8600, 15_000].map(
    (ms) => entriesOf(eventsOf(recorded).filter(({ timeMs }) => timeMs < startMs + ms))[0],
  );
  expect(before).toMatchObject({ id: after?.id, text: 'n1, n2 lost contact with leader n3' });
});

it('does not count the time for which one follower was cut off as an outage', () => {
  expect(
    timelineTexts([
      '0|n2|leader|n1 leads term 2||code=leader-elected&leader=n1&term=2',
      '5000|n3|leader|no leader is known in term 2||code=leader-lost&term=2&leader=&silent_ms=1000',
      '9000|n3|leader|n1 leads term 2||code=leader-elected&leader=n1&term=2',
      '20000|n3|leader|no leader is known in term 2||code=leader-lost&term=2&leader=&silent_ms=1000',
      '90000|n2|leader|no leader is known in term 2||code=leader-lost&term=2&leader=&silent_ms=100',
      '90200|n2|leader|n2 leads term 3|a majority voted for it|code=leader-elected&leader=n2&term=3',
    ]),
  ).toEqual([
    'n1 is the leader',
    'n3 lost contact with leader n1 for 5 s',
    'n3 lost contact with leader n1',
    'n2 elected at 14:01:30, after 0.3 s without a leader',
  ]);
});

it('ignores stale heartbeats reported by a paused follower', () => {
  expect(
    timelineTexts([
      '0|n1,n2|leader|n1 leads term 2||code=leader-elected&leader=n1&term=2',
      '5000|n1|step-down|n1 leads no more|no quorum answered within the lease|code=stepped-down&node=n1&term=2',
      '5000|n1|leader|no leader is known in term 2||code=leader-lost&term=2&leader=&silent_ms=500',
      '25900|n2|leader|no leader is known in term 2||code=leader-lost&term=2&leader=&silent_ms=50',
      '25900|n2|election|n2 stands for election in term 2|nothing was heard of a leader|code=campaigning&node=n2&term=2',
      '26000|n2|leader|n2 leads term 3|a majority voted for it|code=leader-elected&leader=n2&term=3',
    ]),
  ).toEqual([
    'n1 is the leader',
    'n1 stepped down (no quorum answered within the lease)',
    'n2 elected at 14:00:26',
  ]);
});

it('omits a duration reported only by a lagging node', () => {
  expect(
    timelineTexts([
      '0|n2|leader|n1 leads term 2||code=leader-elected&leader=n1&term=2',
      '9000|n2|alarm|it is behind||code=alarm-raised&message=it+is+behind&kind=behind&state=raised',
      '9020|n2|leader|no leader is known in term 2||code=leader-lost&term=2&leader=&silent_ms=6',
      '9100|n2|leader|n2 leads term 3|a majority voted for it|code=leader-elected&leader=n2&term=3',
    ]),
  ).toContain('n2 elected at 14:00:09');
});

it('does not report a restarted leader as unreachable', () => {
  expect(
    timelineTexts([
      '0|n2|leader|n1 leads term 2||code=leader-elected&leader=n1&term=2',
      '7000|n1|start|n1 started, mokv 0.6.0||code=started&node=n1&build=0.6.0',
      '9000|n2|election|n2 stands for election in term 2|nothing was heard of a leader|code=campaigning&node=n2&term=2',
      '9100|n2|leader|n2 leads term 3|a majority voted for it|code=leader-elected&leader=n2&term=3',
    ]),
  ).toEqual(['n1 is the leader', 'n1 started', 'n2 elected at 14:00:09']);
});

it('says that a link came back, not a node, if only one node had missed it', () => {
  expect(
    timelineTexts([
      '0|n2|member-failed|n1 failed||code=gossip-failed&node=n1&address=h:1',
      '500|n1,n3|member-failed|n2 failed||code=gossip-failed&node=n2&address=h:1',
      '15000|n3|member-failed|n1 failed||code=gossip-failed&node=n1&address=h:1',
      '40000|n1,n3|member-join|n2 joined||code=gossip-joined&node=n2&address=h:1',
      '40100|n2|member-join|n1 joined||code=gossip-joined&node=n1&address=h:1',
      '60000|n3|member-join|n1 joined||code=gossip-joined&node=n1&address=h:1',
    ]),
  ).toEqual([
    'n2 cannot reach n1',
    'n2 is unreachable',
    'n3 cannot reach n1',
    'n2 is back',
    'n2 can reach n1 again',
    'n3 can reach n1 again',
  ]);
});

it('gives the time without a leader if only a follower remembers the election', () => {
  expect(
    timelineTexts([
      '0|n2|leader|n1 leads term 4||code=leader-elected&leader=n1&term=4',
      '9000|n2|leader|no leader is known in term 4||code=leader-lost&term=4&leader=&silent_ms=1000',
      '66000|n2|leader|n3 leads term 5||code=leader-elected&leader=n3&term=5',
    ]),
  ).toContain('n3 is the leader; n2 had none for 58 s');
});

it('does not say that the replacement of a removed node started again', () => {
  expect(
    timelineTexts([
      '0|n1|start|n1 started, mokv 0.6.0||code=started&node=n1&build=0.6.0',
      '60000|n2,n3|configuration|n1 was removed||code=member-removed&node=n1&index=9',
      '90000|n1|start|n1 started, mokv 0.6.0||code=started&node=n1&build=0.6.0',
    ]),
  ).toEqual(['n1 started', 'n1 was removed', 'n1 started']);
});

it('counts repeats, clears alarms, and passes unknown events through', () => {
  expect(
    timelineTexts([
      '1|n1|denied|user "a" was denied Get||code=call-denied&user=a&method=Get&peer=h:1',
      '2|n1|denied|user "b" was denied Get||code=call-denied&user=b&method=Get&peer=h:1',
      '3|n2|denied|user "a" was denied Set||code=call-denied&user=a&method=Set&peer=h:1',
      '4|n1|slow|a write took 600 ms',
      '5|n1|slow|a write took 700 ms',
      '6|n1|eclipse|it is dark|the moon',
      '1000|n2|alarm|its disk is slow||code=alarm-raised&message=its+disk+is+slow&kind=disk-slow&state=raised',
      '9000|n2|alarm|ended: its disk is slow||code=alarm-cleared&message=its+disk+is+slow&kind=disk-slow&state=ended',
    ]),
  ).toEqual([
    'user "b" was denied a request (get)',
    '2 denials, last: user "a" was denied a request (set)',
    '2 slow writes, last at 14:00:00: n1: a write took 700 ms',
    'it is dark (the moon)',
    'cleared after 8 s: n2: its disk is slow',
  ]);
});

it('shows an event of an unknown type in the normal tone', () => {
  const event = { id: '1', timeMs: startMs, seenBy: ['n1'], type: 'constructor', text: 'new' };
  expect(entriesOf([event])).toMatchObject([{ tone: 'normal' }]);
});

function entriesOf(events: readonly EventRow[]) {
  return buildTimeline(events, ['n1', 'n2', 'n3']).entries.map((entry) => ({
    ...entry,
    ...formatEntry(entry),
  }));
}

/** Input and output are both oldest first. */
function timelineTexts(lines: readonly string[]): string[] {
  return entriesOf(eventsOf(lines))
    .map(({ text }) => text)
    .reverse();
}

function eventsOf(lines: readonly string[]): EventRow[] {
  return lines.toReversed().map((id) => {
    const [ms, nodes = '', type = '', text = '', cause, fields] = id.split('|');
    return {
      id,
      timeMs: startMs + Number(ms),
      seenBy: nodes.split(','),
      type,
      text,
      cause: cause || undefined,
      fields: Object.fromEntries(new URLSearchParams(fields)),
    };
  });
}
