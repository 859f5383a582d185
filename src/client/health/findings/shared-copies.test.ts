import { expect, it } from 'vitest';
import { node, status, viewOf } from '../../../../test/support/client/example-view.ts';
import { assess } from '../assess.ts';

/** Each member is "STATE VERSION CONTENTS". */
function findings(...members: string[]) {
  const statuses = members.map((text, index) => {
    const [state = '', version, digest = ''] = text.split(' ');
    const copy = { state, version: Number(version) };
    return node(index + 1, {
      accessRules: { digest, hasAdmin: true },
      gossipKeys: { fingerprints: ['primary', digest] },
      sharedState: { policy: copy, gossipKeys: copy },
    });
  });
  const nodes = Object.fromEntries(statuses.map((one) => [one.nodeId, one]));
  return assess(viewOf({ status: { ...status, managed: true }, nodes })).findings;
}

it.each([
  [['edited 1 a', 'edited 1 a', 'edited 1 a'], []],
  [['current 2 new', 'behind 1 old', 'current 1 old'], ['access rules on n2, n3 are out of date']],
  [['current 2 new', 'edited 2 old', 'edited 2 old'], ['on n2, n3 differ from the last']],
  [['unrecorded 0 a', 'unrecorded 0 b', 'unrecorded 0 b'], ['differ between n1, n2, n3']],
  [
    ['current 2 a', 'edited 2 b', 'edited 1 b'],
    ['on n3 are out of date', 'on n2 differ from the last'],
  ],
])('names the members that differ, and never trusts the majority: %j', (members, texts) => {
  const found = findings(...members);
  const rules = found.filter(({ code }) => code === 'policies-differ');
  expect(rules.map(({ what }) => what)).toEqual(texts.map((one) => expect.stringContaining(one)));
  expect(found.filter(({ code }) => code === 'gossip-keys-differ')).toMatchObject(
    rules.map(({ subjects }) => ({ subjects, severity: 'notice' })),
  );
  expect(found.map(({ fix }) => fix).join()).not.toMatch(/sync|copy/);
});

it('does not advise waiting if the leader was restored with outdated rules', () => {
  const found = findings('current 1 old', 'current 2 new', 'current 2 new');
  expect(found.find(({ code }) => code === 'policies-differ')).toMatchObject({
    subjects: ['n1'],
    fix: expect.stringContaining('mokv acl policy get --node n2'),
  });
});

it('gives that fix also once the restored member is a follower, but not while it installs', () => {
  const fixes = (last: string) =>
    findings('current 2 new', 'current 2 new', last)
      .map(({ fix }) => fix)
      .join();
  expect(fixes('current 1 old')).toMatch(
    /acl policy get --node n1.*gossip keys use|gossip keys use.*acl policy get --node n1/,
  );
  expect(fixes('behind 1 old')).not.toMatch(/acl policy|keys use/);
});
