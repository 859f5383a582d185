import { expect, it } from 'vitest';
import {
  collapseElections,
  ElectionFilter,
  formatRepeats,
  type Repeated,
} from './repeated-elections.ts';

const at = (second: number, node: string, type: string, text = type) => ({
  timeMs: second * 1000,
  node,
  type,
  text,
});
type Event = ReturnType<typeof at>;

const format = (row: Repeated<Event>): string =>
  `${row.event.timeMs / 1000} ${row.event.node} ${row.event.text}${formatRepeats(row)}`;

it("merges a node's elections across other events, but not across a leader or a new term", () => {
  const events = [
    at(1, 'n1', 'election'),
    at(2, 'n2', 'election'),
    at(3, 'n1', 'member-failed'),
    at(4, 'n1', 'election'),
    at(5, 'n1', 'leader'),
    at(6, 'n1', 'leader'),
    at(7, 'n1', 'election'),
    at(8, 'n1', 'election', 'next term'),
    at(9, 'n2', 'election'),
  ];
  expect(collapseElections(events, ({ node }) => node).map(format)).toEqual([
    '1 n1 election, 2 times in 3s',
    '2 n2 election, 2 times in 7s',
    '3 n1 member-failed',
    '5 n1 leader',
    '6 n1 leader',
    '7 n1 election',
    '8 n1 next term',
  ]);
});

it('summarizes a stream once a minute, and accounts for every election when a leader is found', () => {
  const filter = new ElectionFilter<Event>();
  const elections = Array.from({ length: 40 }, (_, count) => at(2 * count, 'n1', 'election'));
  const events = [...elections, at(79, 'n1', 'alarm'), at(80, 'n1', 'leader')];
  expect(events.flatMap((event) => filter.add(event)).map(format)).toEqual([
    '0 n1 election',
    '2 n1 election, 31 times in 1m',
    '79 n1 alarm',
    '64 n1 election, 8 times in 14s',
    '80 n1 leader',
  ]);
});
