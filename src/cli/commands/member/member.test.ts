import { describe, expect, it } from 'vitest';
import { fourServersForEachTest } from '../../../../test/support/cli/four-servers.ts';
import { stallProofClockForFile } from '../../../../test/support/stall-proof-clock.ts';
import { MokvError } from '../../../shared/errors.ts';

stallProofClockForFile();

const cluster = fourServersForEachTest();
const { run: mokv } = cluster;

describe('member add, promote and demote', () => {
  it.each<[string, readonly [string, object], string]>([
    [
      'member add n5 h:5',
      ['addMember', { id: 'n5', addr: 'h:5' }],
      '{"id":"n5","addr":"h:5","voter":true}\n',
    ],
    [
      'member add n5 h:5 --non-voter',
      ['addMember', { id: 'n5', addr: 'h:5', nonVoter: true }],
      '{"id":"n5","addr":"h:5","voter":false}\n',
    ],
    ['member promote n4', ['promoteMember', { id: 'n4' }], '{"id":"n4","voter":true}\n'],
    ['member demote n3', ['demoteMember', { id: 'n3' }], '{"id":"n3","voter":false}\n'],
  ])('%s sends the request', async (line, [method, request], record) => {
    expect(await mokv(line)).toEqual({ exit: 0, stdout: 'OK\n', stderr: '' });
    expect(await mokv(`${line} -j`)).toEqual({ exit: 0, stdout: record, stderr: '' });
    expect(cluster.server.changes).toMatchObject([
      [method, request],
      [method, request],
    ]);
  });

  const absent = new MokvError('UNAVAILABLE', 'n5 is not at h:5: refused', {
    metadata: { reason: 'absent-member' },
  });

  it('report an unreachable node once, and add it when it starts', async () => {
    const refusals = [absent, absent];
    cluster.server.behavior = () => refusals.pop() ?? 'respond';
    expect(await mokv('member add n5 h:5')).toEqual({
      exit: 0,
      stdout: 'OK\n',
      stderr: expect.stringMatching(
        /^mokv: n5 is not at h:5: refused; waiting \d+ s for it to start\n$/,
      ),
    });
  });

  it('fail with that reason if there is no time to wait', async () => {
    cluster.server.behavior = () => absent;
    expect(await mokv('member add n5 h:5 --timeout 2s')).toEqual({
      exit: 6,
      stdout: '',
      stderr: 'mokv: n5 is not at h:5: refused\n',
    });
  });

  it("fail with the server's error", async () => {
    cluster.server.behavior = () =>
      new MokvError('CONDITION_FAILED', 'without n2 the cluster would lose quorum', {
        hint: 'add one',
      });
    expect(await mokv('member demote n2')).toEqual({
      exit: 4,
      stdout: '',
      stderr: 'mokv: without n2 the cluster would lose quorum\nhint: add one\n',
    });
    cluster.server.behavior = () => new MokvError('NOT_FOUND', 'member "n9" not found');
    expect((await mokv('member promote n9')).exit).toBe(3);
  });
});

describe('member add, promote and demote --dry-run', () => {
  it.each([
    [
      'add n5 h:5',
      'with n5 as voter: 4 voters, needs 3, can lose 1; 3 would tolerate as many failures',
    ],
    ['add n5 h:5 --non-voter', 'with n5 as non-voter: 3 voters, needs 2, can lose 1'],
    [
      'promote n4',
      'with n4 as voter: 4 voters, needs 3, can lose 1; 3 would tolerate as many failures',
    ],
    ['promote n2', 'with n2 as voter: 3 voters, needs 2, can lose 1'],
  ])('%s previews the result', async (words, text) => {
    const result = await mokv(`member ${words} --dry-run`);
    expect(result).toEqual({ exit: 0, stdout: `${text}\n`, stderr: '' });
    expect(cluster.server.calls).toEqual(['status']);
  });

  it('demote gets member health from the leader', async () => {
    cluster.contact('n2', 2000);
    cluster.server.answers.okToStop = () => ({ ok: true, voters: 3, healthy: 1, quorum: 2 });
    expect(await mokv('member demote n3 --dry-run')).toMatchObject({
      exit: 8,
      stdout:
        'demoting n3 leaves 2 voters, which can lose 0; 1 of them up and caught up, 2 needed\n',
    });
  });

  it('checks that the member exists', async () => {
    expect(await mokv('member promote n9 --dry-run')).toMatchObject({ exit: 3 });
  });
});

it.each([
  [
    'member',
    'member requires a subcommand: list, add, remove, promote, demote, replace',
    "run 'mokv member --help'",
  ],
  ['member lits', 'unknown command "member lits"', "did you mean 'mokv member list'?"],
  ['member frobnicate', 'unknown command "member frobnicate"', "run 'mokv member --help'"],
])('%s is rejected', async (line, message, hint) => {
  expect(await mokv(line)).toEqual({
    exit: 2,
    stdout: '',
    stderr: `mokv: ${message}\nhint: ${hint}\n`,
  });
});
