import { describe, expect, it } from 'vitest';
import type { Member, MemberStatus } from '../gossip/core/output.ts';
import { gossipTags } from '../gossip/tags.ts';
import type { Server } from '../raft/membership/configuration.ts';
import { batchableMoves, nextStep, type Step } from './reconcile-steps.ts';

const voter: Server = { id: 'n2', address: '10.0.0.2:8400', suffrage: 'voter' };
const others: readonly Server[] = [
  { id: 'n1', address: '10.0.0.1:8400', suffrage: 'voter' },
  { id: 'n3', address: '10.0.0.3:8400', suffrage: 'voter' },
];
const address = voter.address;

describe('batched moves', () => {
  const servers = [...others, voter];

  it('let two servers swap addresses', () => {
    const moves = new Map([
      ['n1', '10.0.0.2:8400'],
      ['n2', '10.0.0.1:8400'],
    ]);
    expect(batchableMoves(moves, { servers })).toEqual(moves);
  });

  it('exclude moves to an occupied address, and moves that depend on them', () => {
    const moves = new Map([
      ['n1', '10.0.0.2:8400'],
      ['n2', '10.0.0.3:8400'],
    ]);
    expect(batchableMoves(moves, { servers })).toEqual(new Map());
  });
});

describe('the next reconciliation step', () => {
  it.each<[what: string, member: Member, server: Server | undefined, step: Step | undefined]>([
    ['adds a node that requests to join', node({ join: 't' }), undefined, add()],
    [
      'adds a node as a non-voter on request',
      node({ join_nonvoter: 't' }),
      undefined,
      { ...add(), nonVoter: true },
    ],
    ['adds a mökv node, which cannot request to join', node({ mokv: undefined }), undefined, add()],
    ['skips a node without a join request', node({}), undefined, undefined],
    [
      'skips a node without an address',
      node({ rpc_addr: undefined, join: 't' }),
      undefined,
      undefined,
    ],
    [
      'resumes adding a non-voter with a pending join request',
      node({ join: 't' }),
      nonVoter(),
      add(),
    ],
    ['leaves a non-voter without a join request unchanged', node({}), nonVoter(), undefined],
    ['leaves a voter unchanged', node({}), voter, undefined],
    [
      're-adds a voter that requests to join',
      node({ join: 't' }),
      voter,
      { ...add(), type: 'readd' },
    ],
    [
      'treats a voter whose data directory is being replaced as a voter',
      node({ join: 't' }),
      { ...nonVoter(), isReturning: true },
      { ...add(), type: 'readd' },
    ],
    ['updates the address of a voter that moved', node({ rpc_addr: 'a:1' }), voter, moveTo('a:1')],
    [
      'updates the address of a non-voter that moved',
      node({ rpc_addr: 'a:1' }),
      nonVoter(),
      moveTo('a:1'),
    ],
    ['keeps a voter that failed', node({ join: 't' }, 'failed'), voter, undefined],
    ['keeps a voter that is about to leave', node({}, 'leaving'), voter, undefined],
    ['removes a voter that has left', node({}, 'left'), voter, { type: 'remove', id: 'n2' }],
    [
      'removes a non-voter that has left',
      node({}, 'left'),
      nonVoter(),
      { type: 'remove', id: 'n2' },
    ],
    [
      'ignores a node that has left and was already removed',
      node({ join: 't' }, 'left'),
      undefined,
      undefined,
    ],
    [
      'does not add a node that failed before joining',
      node({ join: 't' }, 'failed'),
      undefined,
      undefined,
    ],
  ])('%s', (_, member, server, step) => {
    const servers = server === undefined ? others : [...others, server];
    expect(nextStep([member], 'n1', { servers }, () => true)).toEqual(step);
  });

  it('accepts a join acknowledgment from any member', () => {
    const members = [
      node({ join: 't2' }),
      node({ rpc_addr: '10.0.0.3:8400', joined: 't1,t2' }, 'alive', 'n3'),
    ];
    expect(nextStep(members, 'n1', { servers: [...others, voter] }, () => true)).toBeUndefined();
    const another = [
      node({ join: 't3' }),
      node({ rpc_addr: '10.0.0.3:8400', joined: 't1,t2' }, 'alive', 'n3'),
    ];
    expect(nextStep(another, 'n1', { servers: [...others, voter] }, () => true)).toEqual({
      ...add(),
      type: 'readd',
    });
  });

  it('applies to the leader only if it has moved', () => {
    const leader = (tags: Readonly<Record<string, string>>) =>
      nextStep([node(tags)], 'n2', { servers: [voter] }, () => true);
    expect([leader({ join: 't' }), leader({ rpc_addr: 'a:1' })]).toEqual([
      undefined,
      moveTo('a:1'),
    ]);
  });

  it('skips steps that are not due', () => {
    const members = [node({ join: 't2' }), node({ join: 't4' }, 'alive', 'n4')];
    const step = nextStep(members, 'n1', { servers: others }, ({ id }) => id !== 'n2');
    expect(step).toEqual({ ...add(), id: 'n4' });
  });
});

/** A mokv node at the address of the voter. A change to undefined removes a tag. */
function node(
  changes: Readonly<Record<string, string | undefined>>,
  status: MemberStatus = 'alive',
  name = 'n2',
): Member {
  const all = { [gossipTags.rpcAddress]: address, [gossipTags.version]: '1.0.0', ...changes };
  const tags = Object.entries(all).flatMap(([key, value]) =>
    value === undefined ? [] : [[key, value] as const],
  );
  const place = { address: Uint8Array.of(10, 0, 0, 2), port: 8401 };
  const versions = { statusLTime: 1, incarnation: 1, vsn: new Uint8Array(6) };
  return { name, status, tags: new Map(tags), ...place, ...versions };
}

function add(): Extract<Step, { readonly type: 'add' }> {
  return { type: 'add', id: 'n2', address, nonVoter: false };
}

function moveTo(place: string): Step {
  return { type: 'move', id: 'n2', address: place };
}

function nonVoter(): Server {
  return { ...voter, suffrage: 'nonvoter' };
}
