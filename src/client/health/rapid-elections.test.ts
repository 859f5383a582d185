import { describe, expect, it } from 'vitest';
import {
  type ClusterFixture,
  node,
  now,
  peer,
  status,
  viewOf,
} from '../../../test/support/client/example-view.ts';
import { mokv } from '../../api/gen/messages.js';
import { encodeEvent } from '../../shared/events/event-codec.ts';
import { assess } from './assess.ts';
import { findRapidElections } from './rapid-elections.ts';

/** n1 and n2 win in turn, `gapMs` apart, and the last election is at `now`. */
function electionsIn(terms: readonly number[], gapMs = 250): mokv.v1.ClusterEvent[] {
  return terms.map((term, index) =>
    mokv.v1.ClusterEvent.create({
      ...encodeEvent({ code: 'leader-elected', leader: `n${2 - (term % 2)}`, term }),
      cause: '',
      nodeId: 'n1',
      timeMs: now - (terms.length - 1 - index) * gapMs,
    }),
  );
}

const terms = [2, 3, 4, 5, 6, 7];

describe('findRapidElections', () => {
  it.each([
    ['a rolling restart of five voters', electionsIn(terms.slice(1)), now],
    ['elections that are far apart', electionsIn(terms, 2500), now],
    ['elections that have stopped', electionsIn(terms), now + 3001],
    ['a node that skips terms', electionsIn([2, 900]), now],
    ['a node that keeps losing contact with one leader', electionsIn(terms.map(() => 7)), now],
    ['elections before the clock was set back', electionsIn(terms), now - 60_000],
  ])('ignores %s', (_, events, nowMs) => {
    expect(findRapidElections(events, nowMs)).toBeUndefined();
  });
});

describe('during rapid elections', () => {
  const rapidElections = findRapidElections(electionsIn(terms), now);
  const current = { term: 7, lagMs: 0, role: 'follower' };
  const leaderless = { ...current, ready: false, notReadyReason: 'no-leader' };
  const nodes = { n1: status, n2: node(2, current), n3: node(3, current) };
  const follower = { ...status, ...current, leaderId: 'n2', leaderContactMs: 5, peers: [] };
  const problemsOf = (change: Partial<ClusterFixture>) =>
    assess({ ...viewOf({ nodes, ...change }), rapidElections }).problems;
  const codesOf = (change: Partial<ClusterFixture>) => problemsOf(change).map(({ code }) => code);

  it.each<[string, Partial<ClusterFixture>]>([
    ['the leader has already stepped down', { status: follower }],
    ['no node has a leader', { status: { ...follower, ...leaderless, leaderId: '' } }],
    ['a follower has no leader', { nodes: { ...nodes, n2: node(2, leaderless) } }],
    [
      'the leader is too new to know its followers',
      {
        status: {
          ...status,
          peers: [peer(2, { withholdsVote: true }), peer(3, { lastContactMs: null })],
        },
      },
    ],
  ])('reports nothing else if %s', (_, change) => {
    expect(problemsOf(change)).toMatchObject([
      {
        code: 'rapid-elections',
        subjects: ['n1', 'n2'],
        evidence: expect.stringMatching(
          /^n1 saw 6 elections in 1.\ds \(terms 2 to 7\), won by n1, n2$/,
        ),
        fix: expect.stringContaining('mokv events'),
      },
    ]);
  });

  it('names the drained nodes', () => {
    const drained = { ...current, drained: true };
    expect(
      problemsOf({ nodes: { ...nodes, n2: node(2, drained), n3: node(3, drained) } }),
    ).toMatchObject([{ evidence: expect.stringContaining('; drained: n2, n3') }]);
  });

  it.each([
    ['is in an old term', { term: 1 }],
    ['has not caught up since it started', { lagMs: null }],
  ])('still reports a member that %s', (_, own) => {
    const change = {
      status: { ...status, peers: [peer(2), peer(3, { lastContactMs: null })] },
      nodes: { ...nodes, n3: node(3, { ...leaderless, ...own }) },
    };
    expect(codesOf(change)).toEqual(['partitioned', 'rapid-elections', 'quorum-at-risk']);
  });

  it('still reports a lost quorum, and a leader that this client cannot reach', () => {
    const alone = { ...follower, ...leaderless, leaderId: '' };
    expect(codesOf({ status: alone, nodes: { n1: alone } })).toContain('no-leader');
    expect(codesOf({ status: follower, nodes: { n1: follower } })).toContain('quorum-unknown');
  });

  it('does not call a former leader unreachable after a single election either', () => {
    const { problems } = assess(viewOf({ status: follower, nodes }));
    expect(problems).toMatchObject([{ code: 'no-leader', fix: 'mokv wait --leader' }]);
  });
});
