import { expect, it } from 'vitest';
import { mokv } from '../../../api/gen/messages.js';
import { assess } from '../assess.ts';
import { versionHoldOf } from './version-hold.ts';

const servers = ['n1', 'n2', 'n3'].map((id) => ({ id, addr: `${id}:1`, voter: true }));

/** `known` has the holders that each responding node lists, or undefined for a node of 0.5. n1 leads. */
function viewOf(known: Record<string, string[] | undefined>, clusterVersion = 12) {
  const statuses = Object.entries(known).map(([nodeId, members]) =>
    mokv.v1.StatusResponse.create({
      ...{ nodeId, role: nodeId === 'n1' ? 'leader' : 'follower', leaderId: 'n1', servers },
      ...{ clusterVersion, clusterVersionMax: 14, managed: true },
      versionHold: members ? { members, release: 'from the leader' } : null,
    }),
  );
  const nodes = new Map(statuses.map((status) => [status.nodeId, status]));
  return { status: statuses[0] as mokv.v1.StatusResponse, pool: undefined, nodes, now: 0 };
}

it.each([
  ['nobody holds', { n1: [], n2: [], n3: [] }, undefined],
  [
    'a member has been down since before the election',
    { n1: [], n2: [] },
    { members: [], unreachable: ['n3'], release: 'from the leader' },
  ],
  [
    'a holder is down',
    { n1: ['n3'], n2: [] },
    { members: ['n3'], unreachable: [], release: 'from the leader' },
  ],
  ['the leader has outdated news', { n1: ['n2'], n2: [], n3: [] }, undefined],
  [
    'the leader is older',
    { n1: undefined, n2: ['n2'] },
    { members: ['n2'], unreachable: [], release: '0.6.0' },
  ],
])('finds the hold if %s', (_, known, hold) => {
  expect(versionHoldOf(viewOf(known))).toEqual(hold);
});

it('finds none if a member is down at the newest version', () => {
  expect(versionHoldOf(viewOf({ n1: [], n2: [] }, 14))).toBeUndefined();
});

it.each([
  [12, 'the features and safety fixes of version 14 are off'],
  [14, 'no feature is off'],
])('has a notice with the cost of a hold at version %i', (version, cost) => {
  const { findings } = assess(viewOf({ n1: ['n1', 'n2'] }, version));
  expect(findings.filter(({ code }) => code === 'version-held')).toMatchObject([
    { severity: 'notice', subjects: ['n1', 'n2'], evidence: expect.stringContaining(cost) },
  ]);
});

it('names the upgraded managed members that lack the setting', () => {
  const { findings } = assess(viewOf({ n1: ['n1'], n2: [], n3: undefined }));
  expect(findings.find(({ code }) => code === 'version-held')?.evidence).toMatch(
    /; without hold-version, n2 may remember settings/,
  );
});
