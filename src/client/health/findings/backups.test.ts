import { expect, it } from 'vitest';
import { mokv } from '../../../api/gen/messages.js';
import { clusterChecks } from '../../../cli/commands/check/cluster-checks.ts';
import { assess } from '../assess.ts';

const now = Date.UTC(2026, 0, 10);
const hourMs = 3_600_000;
const failure = 'backup-command exited with code 3: denied';

it.each<[string, (mokv.v1.IBackupStatus | null)[], string | undefined]>([
  ['no backup-dir', [null, null], undefined],
  [
    'the newest backup across all nodes',
    [aged(90), null, aged(3)],
    'ok last backup 3h0m ago by n2',
  ],
  ['a backup from the previous period', [aged(25)], 'ok last backup 1d1h ago by n2'],
  ['a late backup', [aged(37)], 'warning last backup 1d13h ago by n2, expected every 1d0h'],
  [
    'several missed backups',
    [aged(73)],
    'critical last backup 3d1h ago by n2, expected every 1d0h',
  ],
  ['that no backup exists yet', [{}], 'warning no backup has succeeded yet'],
  [
    'a failure with no successful backup',
    [{ failure }],
    `critical no backup has succeeded yet; on n1 ${failure}`,
  ],
  [
    'a failure alongside a successful backup',
    [aged(3), { failure }],
    `warning last backup 3h0m ago by n2; on n2 ${failure}`,
  ],
  [
    'a backup with a future timestamp',
    [aged(-48)],
    'warning the last backup, by n2, is dated in the future (2026-01-12T00:00:00.000Z); check the clocks',
  ],
])('reports %s', (_, backups, expected) => {
  const check = backupCheck(viewOf(backups, []));
  expect(check && `${check.state} ${check.text}`).toBe(expected);
});

it('does not assume backups are disabled when all nodes with backup-dir are unreachable', () => {
  const members = [{ name: 'n3', status: 'failed', tags: { backup: '0,0,0' } }];
  expect(backupCheck(viewOf([null], members))).toEqual({
    name: 'backup',
    state: 'warning',
    text: 'no node with backup-dir is responding: n3',
    value: -1,
  });
});

const stopped = 'backup-stopped: scheduled backups have stopped: no member has backup-dir';

it.each<[string, mokv.v1.IBackupCoverage, (mokv.v1.IBackupStatus | null)[], string[]]>([
  ['no member has backup-dir', {}, [null], [stopped]],
  ['only a removed node has backup-dir', {}, [null, aged(1)], [stopped]],
  ['a member has just restarted with backup-dir', {}, [aged(1, 'n1')], []],
  ['the warning was dismissed', { dismissed: true }, [null, aged(99)], []],
  [
    'gossip has forgotten the member with backup-dir',
    { members: [{ id: 'n4' }] },
    [null],
    ['backup-late: no node with backup-dir is responding: n4'],
  ],
])('assesses a cluster that had backups when %s', (_, backupCoverage, backups, expected) => {
  const removed = { name: 'n3', status: 'failed', tags: { backup: '0,0,0' } };
  const status = new mokv.v1.StatusResponse({ backupCoverage, servers: [{ id: 'n1' }] });
  const { findings } = assess({ ...viewOf(backups, [removed]), status });
  const found = findings.filter(({ check }) => check === 'backup');
  expect(found.map(({ code, what }) => `${code}: ${what}`)).toEqual(expected);
});

it('only notes that restored data has no backups, until a member has backup-dir', () => {
  const backupCoverage = { dismissed: true, restored: true };
  const status = new mokv.v1.StatusResponse({ backupCoverage, servers: [{ id: 'n1' }] });
  const findingsOf = (backup: mokv.v1.IBackupStatus | null) =>
    assess({ ...viewOf([backup], []), status }).findings.filter(({ check }) => check === 'backup');
  expect(findingsOf(null)).toMatchObject([{ code: 'backup-stopped', severity: 'notice' }]);
  expect(backupCheck({ ...viewOf([null], []), status })).toBeUndefined();
  expect(findingsOf(aged(1, 'n1'))).toEqual([]);
});

it.each<[string, string, mokv.v1.IBackupMember[], string[]]>([
  ['is on a member that responds', 'n1', [{ id: 'n1' }, { id: 'n2' }], []],
  ['is on a member that only the leader reaches', 'n2', [{ id: 'n1' }, { id: 'n2' }], []],
  ['is on a member that is down', 'n3', [{ id: 'n1' }, { id: 'n3' }], ['backup-unreachable']],
  ['is on a removed node', 'n4', [{ id: 'n1' }, { id: 'n2' }], ['backup-unreachable']],
  ['is on the only member with backup-dir', 'n1', [{ id: 'n1' }], ['backup-single-node']],
  ['is uploaded by that member', 'n1', [{ id: 'n1', settings: ['backup-command'] }], []],
])('passes the check, and notes any risk, if the last backup %s', (_, node, members, codes) => {
  const view = viewOf([aged(1, node)], []);
  view.status.backupCoverage = { members };
  const found = assess(view).findings.filter(({ check }) => check === 'backup');
  expect(found).toMatchObject(codes.map((code) => ({ code, severity: 'notice' })));
  expect(backupCheck(view)?.state).toBe('ok');
});

it('does not mark the cluster unhealthy', () => {
  const { findings, problems } = assess(viewOf([{ failure }], []));
  expect(findings.map(({ code }) => code)).toContain('backup-failed');
  expect(problems.filter(({ check }) => check === 'backup')).toEqual([]);
});

function backupCheck(view: ReturnType<typeof viewOf>) {
  return clusterChecks(assess(view), { maxContact: 2000 }).find(({ name }) => name === 'backup');
}

function aged(hours: number, lastSuccessNode = 'n2'): mokv.v1.IBackupStatus {
  return { lastSuccessMs: now - hours * hourMs, lastSuccessNode };
}

function viewOf(backups: (mokv.v1.IBackupStatus | null)[], members: mokv.v1.IPoolMember[]) {
  const nodes = backups.map((one, index) => {
    const backup = one && { intervalMs: 24 * hourMs, ...one };
    return [`n${index + 1}`, new mokv.v1.StatusResponse({ backup })] as const;
  });
  const pool = new mokv.v1.MembersResponse({ members });
  const servers = [{ id: 'n1' }, { id: 'n2' }, { id: 'n3' }];
  const status = new mokv.v1.StatusResponse({ servers, peers: [{ id: 'n2', lastContactMs: 1 }] });
  return { status, pool, nodes: new Map(nodes), now };
}
