import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { dashboardSchema } from '../../../src/cli/commands/top/top-schema.ts';
import { schemaParts } from '../../../src/cli/framework/output/schema-parts.ts';
import { until } from '../../support/poll.ts';
import type { NodeProcess } from '../../support/processes/mokv-process.ts';
import { startThreeNodes } from '../../support/processes/node-clusters.ts';

const binary = fileURLToPath(new URL('../../../dist/mokv.js', import.meta.url));

let home: string;
let nodes: readonly NodeProcess[];

beforeAll(async () => {
  home = await mkdtemp(join(tmpdir(), 'mokv-top-test-'));
  nodes = await startThreeNodes(home);
});

afterAll(async () => {
  await Promise.all(nodes.map((node) => node.end('SIGKILL')));
  await rm(home, { recursive: true });
});

interface Running {
  readonly child: ChildProcessWithoutNullStreams;
  readonly stdout: () => string;
  /** Resolves with the exit code or terminating signal. */
  readonly ended: Promise<number | string>;
}

/** Starts a long-running `mokv top` with its output piped. */
function start(args: readonly string[], env: Readonly<Record<string, string>> = {}): Running {
  const endpoints = nodes.map(({ endpoint }) => endpoint).join();
  const child = spawn(process.execPath, [binary, 'top', ...args], {
    env: { PATH: process.env.PATH, HOME: home, MOKV_ENDPOINTS: endpoints, ...env },
  });
  let stdout = '';
  child.stdout.on('data', (chunk: Buffer) => {
    stdout += chunk.toString();
  });
  const ended = once(child, 'close').then(([code, signal]) => code ?? signal);
  return { child, stdout: () => stdout, ended };
}

function first(): NodeProcess {
  const [node] = nodes;
  if (node === undefined) throw new Error('there is no node');
  return node;
}

it('--once shows the leader, followers and load', async () => {
  // The nodes were added manually, so wait until they discover each other's gossip addresses through Raft.
  expect(await first().run(['wait', '--nodes', '3'])).toMatchObject({ code: 0 });
  await first().run(['set', 'cfg/a', '1']);
  const { code, stdout, stderr } = await first().run(['top', '--once', '--ascii']);
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
  const lines = stdout.split('\n');
  expect(lines[0]).toMatch(/ > n1 {2}leader n\d {2}term \d+ .*quorum 3\/3, can lose 1/);
  const rows = lines.filter((line) => /^n\d/.test(line)).map((line) => line.trim().split(/ {2,}/));
  // A busy node has a warning in place of its star.
  expect(rows.map(([, raft, gossip]) => `${raft?.replace(/^\W+/, '')} ${gossip}`).sort()).toEqual([
    'follower alive',
    'follower alive',
    'leader alive',
  ]);
  expect(stdout).toMatch(/^set +\S+\/s +p50/m);
  // Only the latest events are shown, and on a busy machine those may all be slow writes.
  expect(stdout).toMatch(/^TIME +TYPE +EVENT.*\n\d\d:\d\d:\d\d +[a-z-]+ +\S/m);
});

it('the load counts each key written by a transaction once', async () => {
  const file = join(home, 'keys.json');
  await writeFile(
    file,
    JSON.stringify(Object.fromEntries(Array.from({ length: 500 }, (_, at) => [`k${at}`, 'v']))),
  );
  const top = start(['-o', 'json', '-d', '0.5']);
  await until('the first document', () => top.stdout() || undefined);
  await first().run(['apply', file, '--prefix', 'many/', '-y']);
  const rates = (): number[] =>
    Array.from(top.stdout().matchAll(/"keys_written_per_second": ?([\d.]+)/g), ([, rate]) =>
      Number(rate),
    );
  await until('the writes in the load', () => rates().find((rate) => rate >= 100));
  top.child.kill('SIGTERM');
  await top.ended;
  // The rate is averaged over 5 seconds, or less if the cluster has just started.
  expect(Math.max(...rates())).toBeLessThan(300);
});

it('batch mode prints a header and the requested number of lines', async () => {
  const { code, stdout } = await first().run(['top', '-b', '-n', '3', '-d', '0.5']);
  const [header, ...lines] = stdout.trimEnd().split('\n');
  expect(code).toBe(0);
  expect(header).toMatch(/TIME +LEADER +TERM +COMMIT/);
  expect(lines.length).toBe(3);
  for (const line of lines) expect(line).toMatch(/^\d\d:\d\d:\d\d +n\d +\d+ +\d+ +3\/3/);
  const quiet = await first().run(['top', '-b', '-n', '1', '-q']);
  expect(quiet.stdout).not.toContain('LEADER');
});

it('JSON output prints one document per line, matching the schema', async () => {
  const { stdout } = await first().run(['top', '-o', 'json', '-n', '2', '-d', '500ms']);
  const documents = stdout
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line));
  expect(documents.length).toBe(2);
  for (const document of documents) {
    expect(dashboardSchema(schemaParts).parse(document)).toEqual(document);
    expect(document).toMatchObject({ connection: 'live', cluster: { quorum: { healthy: 3 } } });
  }
});

it('prints lines when piped under TERM=dumb, and exits when stdout is closed', async () => {
  const piped = start([], { TERM: 'dumb' });
  await until('a line', () => /\d\d:\d\d:\d\d +n\d/.test(piped.stdout()) || undefined);
  piped.child.stdout.destroy();
  expect(await piped.ended).toBe(0);
});

it('exits 130 on Ctrl-C', async () => {
  const running = start(['-b', '-d', '0.5']);
  await until('a line', () => /\d\d:\d\d:\d\d +n\d/.test(running.stdout()) || undefined);
  running.child.kill('SIGINT');
  expect(await running.ended).toBe(130);
});

it('denies a user without the observe permission', async () => {
  const { code, stdout, stderr } = await first().run(['top', '--once'], {
    env: first().credentials('nobody'),
  });
  expect({ code, stdout }).toEqual({ code: 5, stdout: '' });
  expect(stderr).toMatch(/nobody/);
});

it('shows a lost leader in every format, and --check exits 8', async () => {
  const heard = start(['-d', '0.5'], { INK_SCREEN_READER: 'true' });
  const leaderIn = (text: string) => /(?<!event: )(n\d) is the leader in term/.exec(text)?.[1];
  const leader = await until('the leader', () => leaderIn(heard.stdout()));
  const told = heard.stdout().length;
  await nodes[Number(leader.slice(1)) - 1]?.end('SIGKILL');
  await until('the next leader', () => leaderIn(heard.stdout().slice(told)));
  await until('what is lost', () => heard.stdout().includes('quorum 2/3, can lose 0') || undefined);
  heard.child.kill('SIGTERM');
  expect(await heard.ended).toBe(143);

  const other = nodes.find((_, at) => `n${at + 1}` !== leader);
  const check = await other?.run(['top', '--check', '-o', 'json']);
  expect(check).toMatchObject({ code: 8 });
  expect(JSON.parse(check?.stdout ?? '')).toMatchObject({ healthy: false });
  expect(check?.stderr).toContain(`${leader}, a voter, is unreachable`);
});

it('reports an unreachable cluster as unavailable', async () => {
  const { code, stdout } = await first().run(['top', '--once', '--timeout', '1s'], {
    env: { MOKV_ENDPOINTS: '127.0.0.1:9' },
  });
  expect({ code, stdout }).toEqual({ code: 6, stdout: '' });
});
