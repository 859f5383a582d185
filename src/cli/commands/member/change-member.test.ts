import { beforeEach, describe, expect, it } from 'vitest';
import { afterTarget } from '../../../../test/support/cli/command-run.ts';
import { fourServersForEachTest } from '../../../../test/support/cli/four-servers.ts';
import { stallProofClockForFile } from '../../../../test/support/stall-proof-clock.ts';

stallProofClockForFile();

const cluster = fourServersForEachTest();
const { run: mokv } = cluster;

describe('member remove', () => {
  const arithmetic = '2 of them up and caught up, 2 needed';
  const consequence = `removing n3 leaves 2 voters, which can lose 0; ${arithmetic}`;

  beforeEach(() => {
    cluster.contact('n3', 12);
    cluster.server.answers.okToStop = () => ({ ok: true, voters: 3, healthy: 2, quorum: 2 });
  });

  it.each([
    ['n3', consequence],
    ['n1', `removing n1, the leader, leaves 2 voters, which can lose 0; ${arithmetic}`],
    ['n4', `removing n4, a non-voter, leaves 3 voters, which can lose 1; ${arithmetic}`],
  ])('%s --dry-run only previews the result', async (name, text) => {
    const line = `member remove ${name} --dry-run`;
    expect(await mokv(line)).toEqual({ exit: 0, stdout: `${text}\n`, stderr: '' });
    expect(cluster.server.calls).toEqual(['status', 'okToStop']);
  });

  it.each([
    { who: 'the only holder', flag: '--dry-run', members: ['n3'], warns: true },
    { who: 'a member that may be a holder', flag: '-y', members: [], warns: true },
    { who: 'one of two holders', flag: '--dry-run', members: ['n2', 'n3'], warns: false },
    {
      who: 'a holder of the newest version',
      flag: '-y',
      members: ['n3'],
      warns: false,
      version: 14,
    },
  ])(
    'knows whether removing $who can end the way back',
    async ({ flag, members, warns, version = 12 }) => {
      const versions = { clusterVersion: version, clusterVersionMax: 14, versionHold: { members } };
      cluster.server.status = { ...cluster.server.status, ...versions };
      cluster.server.answers.removeMember = () => ({});
      const { exit, stderr } = await mokv(`member remove n3 ${flag}`);
      expect([exit, stderr.includes('never go back to mokv 0.6.0')]).toEqual([0, warns]);
    },
  );

  it('--dry-run supports JSON output', async () => {
    expect(JSON.parse((await mokv('member remove n3 --dry-run -j')).stdout)).toEqual({
      id: 'n3',
      ok: true,
      quorum: { voters: 2, needed: 2, can_lose: 0 },
      healthy: 2,
    });
  });

  it('--dry-run exits 8 if the remaining voters do not form a quorum', async () => {
    cluster.contact('n2', 2000);
    cluster.server.answers.okToStop = () => ({ ok: false, voters: 3, healthy: 1, quorum: 2 });
    expect(await mokv('member remove n3 --dry-run')).toEqual({
      exit: 8,
      stdout: `${consequence.replace('; 2 of', '; 1 of')}\n`,
      stderr:
        'mokv: the cluster would lose quorum\nhint: bring a voter back online or add one first\n',
    });
  });

  it('--dry-run matches the real removal, which succeeds if a voter is only lagging', async () => {
    cluster.server.answers.okToStop = () => ({ ok: false, voters: 3, healthy: 1, quorum: 2 });
    expect(await mokv('member remove n3 --dry-run')).toEqual({
      exit: 0,
      stdout: `${consequence.replace('; 2 of', '; 1 of')}: writes will block until another voter catches up\n`,
      stderr: '',
    });
  });

  it('reports that no voters would remain', async () => {
    cluster.server.status = {
      ...cluster.server.status,
      servers: [{ id: 'n1', addr: 'h:1', voter: true }],
    };
    expect(await mokv('member remove n1 --dry-run')).toMatchObject({
      exit: 8,
      stdout: 'removing n1, the leader, leaves no voters\n',
    });
  });

  it('fails without sending anything if it cannot prompt', async () => {
    expect(await mokv('member remove n3')).toEqual({
      exit: 2,
      stdout: '',
      stderr:
        'mokv: removing a member requires confirmation, but stdin is not a terminal\n' +
        'hint: pass -y to confirm, or --dry-run (if supported) to preview the changes\n',
    });
    expect(cluster.server.calls).toEqual([]);
  });

  it('prompts on a terminal and continues after yes', async () => {
    expect(await mokv('member remove n3', { typed: 'y\n' })).toEqual({
      exit: 0,
      stdout: 'OK\n',
      stderr: afterTarget(`${consequence}. Remove 1 member? [y/N] `),
    });
    expect(cluster.server.changes.at(-1)).toMatchObject(['removeMember', { id: 'n3' }]);
  });

  it.each(['n\n', '\n', 'yesterday\n'])('does nothing after %j', async (typed) => {
    const { exit, stderr } = await mokv('member remove n3', { typed });
    expect({ exit, stderr }).toEqual({
      exit: 9,
      stderr: afterTarget(`${consequence}. Remove 1 member? [y/N] mokv: nothing was changed\n`),
    });
    expect(cluster.server.calls).not.toContain('removeMember');
  });

  it('does nothing if interrupted at the prompt', async () => {
    const interruption = new AbortController();
    let shown = { text: '' };
    const running = mokv('member remove n3', {
      typed: '',
      signal: interruption.signal,
      started: ({ stderr }) => {
        shown = stderr;
      },
    });
    await expect.poll(() => shown.text).toContain('[y/N]');
    interruption.abort('SIGINT');
    expect(await running).toMatchObject({ exit: 130, stdout: '' });
    expect(cluster.server.calls).not.toContain('removeMember');
  });

  it('does not prompt with -y', async () => {
    expect(await mokv('member remove n3 -y')).toEqual({ exit: 0, stdout: 'OK\n', stderr: '' });
    expect(cluster.server.calls).toEqual(['status', 'status', 'removeMember']);
  });

  it.each([
    ['-y', [], 'backup-dir, backup-command, so scheduled backups stop without it'],
    ['--dry-run', ['backup-dir'], 'backup-command'],
    ['-y', ['backup-dir', 'backup-command'], undefined],
  ])('%s names the backup settings that members with %j lack', async (flag, settings, lost) => {
    const members = [
      { id: 'n1', settings },
      { id: 'n3', settings: ['backup-dir', 'backup-command'] },
    ];
    cluster.server.status = { ...cluster.server.status, backupCoverage: { members } };
    const { stderr } = await mokv(`member remove n3 ${flag}`);
    expect(stderr.split('\n')[0]).toBe(lost ? `mokv: only n3 has ${lost}` : '');
  });

  it('checks that the member exists before prompting', async () => {
    expect(await mokv('member remove n9', { typed: 'y\n' })).toEqual({
      exit: 3,
      stdout: '',
      stderr:
        'mokv: member "n9" not found (members: n1, n2, n3, n4)\n' +
        "hint: run 'mokv member list' to see all members\n",
    });
  });
});

describe('member replace', () => {
  beforeEach(() => {
    cluster.server.answers.okToStop = () => ({ ok: true, voters: 3, healthy: 2, quorum: 2 });
    const tags = { rpc_addr: 'h:5' };
    cluster.server.pool = { nodeId: 'n1', members: [{ name: 'n5', status: 'alive', tags }] };
  });

  it('adds the new member before removing the old one', async () => {
    expect(await mokv('member replace n3 n5 h:6 -y')).toEqual({
      exit: 0,
      stdout: 'OK\n',
      stderr: '',
    });
    expect(cluster.server.changes).toMatchObject([
      ['addMember', { id: 'n5', addr: 'h:6', nonVoter: false }],
      ['removeMember', { id: 'n3' }],
    ]);
  });

  it("uses the new node's advertised address, and prompts", async () => {
    const { exit, stderr } = await mokv('member replace n3 n5', { typed: 'n\n' });
    expect({ exit, stderr }).toEqual({
      exit: 9,
      stderr: afterTarget('Add n5 at h:5, then remove n3? [y/N] mokv: nothing was changed\n'),
    });
    expect(await mokv('member replace n3 n6 -y')).toMatchObject({ exit: 3 });
    expect(await mokv('member replace n3 n3 -y')).toMatchObject({ exit: 2 });
    expect(await mokv('member replace n3 n5')).toMatchObject({ exit: 2 });
    expect(cluster.server.calls).not.toContain('addMember');
  });

  it('--dry-run changes nothing', async () => {
    const { exit, stdout } = await mokv('member replace n3 n5 --dry-run -j');
    expect({ exit, ...JSON.parse(stdout) }).toMatchObject({
      exit: 0,
      old: 'n3',
      new: 'n5',
      addr: 'h:5',
      ok: true,
    });
    expect(cluster.server.calls).not.toContain('addMember');
  });
});
