import { rm } from 'node:fs/promises';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { runCommand } from '../../../../test/support/cli/command-run.ts';
import { createIdentities, FakeServer } from '../../../../test/support/server/fake-server.ts';
import type { mokv } from '../../../api/gen/messages.js';
import { MokvError } from '../../../shared/errors.ts';

let home: string;

beforeAll(async () => {
  home = await createIdentities();
});

afterAll(() => rm(home, { recursive: true }));

const older = { path: '/b/older', savedBy: 'n2', timeMs: 1000, bytes: 10, revision: 0 };
const newer = { path: '/b/newer', savedBy: 'gone', timeMs: 2000, bytes: 20, revision: 5 };
const foreign = { path: '/b/foreign', savedBy: 'n1', timeMs: 3000, isOtherCluster: true };

it("lists a shared directory once, newest first, with other clusters' backups last", async () => {
  const shared = { directory: '/b', files: [foreign, older, newer] };
  const run = await startMembers(shared, { ...shared, omitted: 2 }, {});
  const { exit, stdout, stderr } = await run('ls');
  expect(stdout.replaceAll(/\t\d{4}-[^\t]+/g, '').split('\n')).toEqual([
    'n1\t20 B\t5\tthis\t/b/newer',
    'n2\t10 B\t0\tthis\t/b/older',
    'n1\t0 B\tunreadable\tother\t/b/foreign',
    '',
  ]);
  expect([exit, stderr]).toEqual([0, 'mokv: n2: omitted 2 more backups in /b\n']);
});

it('lists an intact copy of a truncated file too', async () => {
  const run = await startMembers({ files: [older] }, { files: [{ ...older, bytes: 3 }] });
  expect(JSON.parse((await run('list', '-j')).stdout).backups).toHaveLength(2);
});

it('prints the rest, and names the members that failed', async () => {
  const run = await startMembers(
    { directory: '/b', files: [newer] },
    new MokvError('DEADLINE_EXCEEDED', 'timed out reading backup-dir'),
    new MokvError('UNIMPLEMENTED', 'unknown method'),
  );
  const { exit, stdout, stderr } = await run('list', '-j');
  expect(JSON.parse(stdout)).toMatchObject({
    backups: [{ node: 'n1', path: '/b/newer', time_ms: 2000, file_bytes: 20, rev: 5 }],
    failed: [
      { id: 'n2', error: { code: 'DEADLINE_EXCEEDED' } },
      { id: 'n3', error: { code: 'UNIMPLEMENTED' } },
    ],
  });
  expect(stderr).toContain('n2: timed out reading backup-dir; also failed on n3');
  expect(exit).toBe(6);
});

it.each([
  ['', 'no member has backup-dir'],
  ['/b', 'no backup-dir has any backups'],
])('explains an empty list if backup-dir is "%s"', async (directory, why) => {
  const run = await startMembers({}, { directory });
  expect(await run('list')).toEqual({ exit: 0, stdout: '', stderr: expect.stringContaining(why) });
});

it.each(['snapshot inspect', 'snapshot restore -y', 'export --from-backup'])(
  '%s explains a path on another machine',
  async (command) => {
    const stderrOf = async (name: string) =>
      (await runCommand([...command.split(' '), `${home}/${name}`], { environment: { home } }))
        .stderr;
    expect(await stderrOf('mokv-c1-20260101T000000Z-1-n2.snap')).toContain('copy the backup from');
    expect(await stderrOf('typo.snap')).toMatch(/no such file or directory\n$/);
  },
);

async function startMembers(...answers: (mokv.v1.IListBackupsResponse | MokvError)[]) {
  const members = await Promise.all(answers.map(() => new FakeServer({ home }).start()));
  const servers = members.map(({ endpoint }, at) => ({ id: `n${at + 1}`, addr: endpoint }));
  for (const [at, member] of members.entries()) {
    onTestFinished(() => member.stop());
    member.status = { nodeId: `n${at + 1}`, role: 'candidate', servers };
    member.answers.listBackups = () => {
      if (answers[at] instanceof MokvError) throw answers[at];
      return answers[at] ?? {};
    };
  }
  const environment = { home, endpoints: `${servers[0]?.addr}` };
  return (...words: string[]) => runCommand(['snapshot', ...words], { environment });
}
