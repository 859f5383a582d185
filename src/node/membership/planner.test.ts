import { describe, expect, it } from 'vitest';
import { leaderStatus, poolMember } from '../../../test/support/raft/leader-status.ts';
import type { Member, MemberStatus } from '../gossip/core/output.ts';
import type { Server } from '../raft/membership/configuration.ts';
import type { PeerStatus, RaftStatus } from '../raft/status.ts';
import { type ClusterView, membersToPrune, nextStep } from './planner.ts';

/** A leader's situation. Servers are written as `n1`, a non-voter as `(n2)` and a staging one as `(n2^)`. */
interface Situation extends Partial<Pick<ClusterView, 'members' | 'invited' | 'verified'>> {
  readonly servers?: string;
  readonly peers?: Readonly<Record<string, Partial<PeerStatus>>>;
  readonly status?: Partial<RaftStatus>;
  readonly unchangedMs?: number;
}

const [absent, staging, nonVoter] = ['n1 n3', 'n1 (n2^) n3', 'n1 (n2) n3'];
const rejects = { acceptsHeartbeats: false, isResponsive: false };
const blank = { n2: { ...rejects, isBlank: true } };
const down = { lastContactMs: 9000, isResponsive: false };
const unrecorded = { unrecorded: ['n2'] };
const asks = [node('n2', { join: 't' })];
const asksNotToVote = [node('n2', { join_nonvoter: 't' })];
const moved = [node('n2', { rpc_addr: 'a:1' })];

function cases(rows: [what: string, Situation, step: string | undefined][]): void {
  it.each(rows)('%s', (_, situation, step) => expect(planned(situation)).toBe(step));
}

describe('a node outside the configuration', () => {
  const servers = absent;
  const expelled = { expelled: new Set(['n2']) };
  cases([
    ['proves its identity first', { servers, members: asks, verified: new Map() }, 'verify n2'],
    ['is added as meant to vote', { servers, members: asks }, 'add n2^'],
    ['may ask to stay a non-voter', { servers, members: asksNotToVote }, 'add n2'],
    ['need not ask if it runs mökv', { servers, members: [poolMember('n2', {})] }, 'add n2^'],
    [
      'need not ask if it is invited',
      { servers, members: [node('n2')], invited: ['n2'] },
      'add n2',
    ],
    ['must ask otherwise', { servers, members: [node('n2')] }, undefined],
    ['must be alive', { servers, members: [node('n2', { join: 't' }, 'failed')] }, undefined],
    ['is refused after an expulsion', { servers, members: asks, status: expelled }, 'refuse n2'],
    [
      'may be invited back',
      { servers, members: asks, status: expelled, invited: ['n2'] },
      'add n2',
    ],
    [
      'waits for other changes',
      { servers, members: asks, status: { acceptsChange: false } },
      undefined,
    ],
  ]);
});

describe('a staging member', () => {
  const servers = staging;
  cases([
    ['is promoted, even without gossip', { servers }, 'promote n2'],
    ['is promoted before its request is acknowledged', { servers, members: asks }, 'promote n2'],
    ['is recorded first', { servers, peers: blank, status: unrecorded }, 'record n2'],
    ['waits while it is empty', { servers, peers: blank, members: asks }, undefined],
    ['waits while it lags', { servers, peers: { n2: { isCurrent: false } } }, undefined],
    ['waits while it is silent', { servers, peers: { n2: { isResponsive: false } } }, undefined],
    ['waits for its last entry', { servers, peers: { n2: { matchIndex: 0 } } }, undefined],
    ['waits while it is new', { servers, members: [node('n2', { memory: 'new' })] }, undefined],
    ['may ask to stay a non-voter', { servers, members: asksNotToVote }, 'stage n2'],
  ]);
});

describe('a non-voter', () => {
  const servers = nonVoter;
  cases([
    ['stays one', { servers, members: [node('n2')] }, undefined],
    ['stays one after losing its disk', { servers, members: asks }, 'acknowledge n2'],
    [
      'is meant to vote if it asks while mökv may be a member',
      { servers, members: asks, status: { cluster: undefined } },
      'stage n2^',
    ],
    ['that asks to be one is acknowledged', { servers, members: asksNotToVote }, 'acknowledge n2'],
  ]);
});

describe('a voter', () => {
  const acknowledged = [...asks, node('n3', { joined: 's,t' })];
  cases([
    ['with a new directory is demoted', { peers: blank, status: unrecorded }, 'readd n2^'],
    ['with its first directory is recorded', { status: unrecorded }, 'record n2'],
    ['that asks to join and cannot vote is demoted', { members: asks, peers: blank }, 'readd n2^'],
    ['that has just asked is not', { members: asks, peers: blank, unchangedMs: 2999 }, undefined],
    ['that is out of reach is not', { members: asks, peers: { n2: down } }, undefined],
    ['that votes is only acknowledged', { members: asks }, 'acknowledge n2'],
    [
      'that anyone has acknowledged is left alone',
      { members: acknowledged, peers: blank },
      undefined,
    ],
    ['may ask to be a non-voter', { members: asksNotToVote }, 'readd n2'],
    ['that failed stays', { members: [node('n2', {}, 'failed')] }, undefined],
    ['that is about to leave stays', { members: [node('n2', {}, 'leaving')] }, undefined],
    ['that left is removed', { members: [node('n2', {}, 'left')] }, 'remove n2'],
    ['that left stays while it leads', { members: [node('n1', {}, 'left')] }, undefined],
  ]);
});

describe('a member at a new address', () => {
  const swapped = [node('n1', { rpc_addr: 'n2:1' }), node('n2', { rpc_addr: 'n1:1' })];
  const blocked = [...moved, node('n1', { rpc_addr: 'n3:1' })];
  const empty = [node('n2', { rpc_addr: 'a:1', join: 't' })];
  cases([
    ['proves its identity there', { members: moved, verified: new Map() }, 'verify n2'],
    ['is followed', { members: moved }, 'move n2'],
    ['may swap with another', { members: swapped }, 'move n1 n2'],
    ['does not take along one whose address is taken', { members: blocked }, 'move n1'],
    [
      'is demoted first if it is empty',
      { servers: 'n1 n2', members: empty, peers: blank },
      'readd n2^',
    ],
    [
      'may be a duplicate if it is empty',
      { members: empty, peers: blank, unchangedMs: 0 },
      undefined,
    ],
  ]);
});

describe('invited nodes', () => {
  const two = { servers: 'n1 (n2) (n3)', invited: ['n2', 'n3'], members: [node('n2'), node('n3')] };
  const absentees = Array.from({ length: 17 }, (_, index) => `absent${index}`);
  cases([
    ['are promoted once there can be three voters', two, 'promoteInvited n2'],
    ['wait for each other', { ...two, peers: { n3: { isCurrent: false } } }, undefined],
    ['wait for gossip', { ...two, members: [node('n2')] }, undefined],
    ['are promoted by the next leader', { ...two, servers: 'n1 (n2) n3' }, 'promoteInvited n2'],
    ['are forgotten once they vote', { invited: ['n2'] }, 'forget n2'],
    ['are forgotten if they ask not to vote', { ...two, members: asksNotToVote }, 'forget n2'],
    [
      'are forgotten, oldest first, if too many never arrive',
      { invited: absentees },
      'forget absent0',
    ],
    ['are otherwise remembered', { invited: absentees.slice(1) }, undefined],
  ]);
});

describe('a removed member', () => {
  const removed = { removedMembers: new Map([['n2', 5]]) };
  const failed = [node('n2', {}, 'failed')];
  const asked = [node('n2', { join: 't' }, 'failed')];
  it.each<[string, Situation, string[]]>([
    ['is pruned once it has failed', { members: failed }, ['n2']],
    ['is pruned once it has left', { members: [node('n2', {}, 'left')] }, ['n2']],
    ['stays while it is alive', { members: [node('n2')] }, []],
    ['stays while it is leaving', { members: [node('n2', {}, 'leaving')] }, []],
    ['stays if it has been added again', { members: failed, servers: nonVoter }, []],
    ['stays if it is invited back', { members: failed, invited: ['n2'] }, []],
    ['stays if it has asked to join', { members: asked }, []],
    [
      'is pruned if it has asked in vain',
      { members: asked, status: { ...removed, expelled: new Set(['n2']) } },
      ['n2'],
    ],
    ['is not confused with one that was never added', { members: failed, status: {} }, []],
  ])('%s', (_, situation, ids) => {
    expect(membersToPrune(viewOf({ servers: absent, status: removed, ...situation }))).toEqual(ids);
  });
});

it('skips the steps that are not due', () => {
  const view = viewOf({ servers: absent, members: [...asks, node('n4', { join: 'u' })] });
  expect(nextStep(view, ({ id }) => id !== 'n2')).toMatchObject({ type: 'add', id: 'n4' });
});

/** Returns the next step's type and members, with `^` if it leaves the member staging. */
function planned(situation: Situation): string | undefined {
  const step = nextStep(viewOf(situation), () => true);
  if (step === undefined) return undefined;
  const change = 'change' in step ? step.change : undefined;
  const ids = change?.type === 'moveServers' ? [...change.addresses.keys()].join(' ') : step.id;
  return `${step.type} ${ids}${change && 'isStaging' in change && change.isStaging ? '^' : ''}`;
}

function viewOf(situation: Situation): ClusterView {
  const { members = [], invited = [], unchangedMs = 3000, peers } = situation;
  const servers = (situation.servers ?? 'n1 n2 n3').split(' ').map(serverNamed);
  const ids = servers.map(({ id }) => id);
  const addresses = members.map(
    ({ name, tags }) => [name, { address: tags.get('rpc_addr') ?? '' }] as const,
  );
  return {
    status: { ...leaderStatus('n1', ids, peers), configuration: { servers }, ...situation.status },
    members,
    invited,
    verified: situation.verified ?? new Map(addresses),
    unchangedMs: () => unchangedMs,
    removeDeadAfterMs: undefined,
  };
}

function serverNamed(name: string): Server {
  const id = name.replace(/[()^]/g, '');
  const suffrage = name.startsWith('(') ? 'nonvoter' : 'voter';
  return { id, address: `${id}:1`, suffrage, ...(name.includes('^') && { isStaging: true }) };
}

function node(name: string, tags = {}, status: MemberStatus = 'alive'): Member {
  return poolMember(name, { mokv: '1.0.0', ...tags }, status);
}
