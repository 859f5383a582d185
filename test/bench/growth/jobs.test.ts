import { expect, it } from 'vitest';
import { commandTable, folderCommandTable } from '../../../src/cli/command-table.ts';
import { groups } from './jobs.ts';

/** Commands that handle one thing, the few nodes of a cluster, or a list with a small cap. */
const ofFixedSize = [
  'serve dev init servers invite member leader gossip node wait leave',
  'status health check doctor raft bench incr ttl outcome',
  'version completion schema __stop cd pwd',
].flatMap((names) => names.split(' '));

const jobs = groups.flatMap((group) => Object.entries(group.jobs));

it('has a job for every command that handles many things', () => {
  const lines = jobs.map(([, { line }]) => `${line} `).join('');
  const withoutJob = [...commandTable, ...folderCommandTable]
    .map(({ name }) => name)
    .filter((name) => !new RegExp(`mokv (repl -c ")?${name} `).test(lines));
  expect(withoutJob.toSorted()).toEqual(ofFixedSize.toSorted());
});

it('gives each group and job a name of its own, for --only', () => {
  const names = [...groups.map(({ name }) => name), ...jobs.map(([name]) => name)];
  expect(names).toEqual([...new Set(names)]);
});
