// A 30-second demo: three nodes in a temporary directory discover each other via gossip, serve keys over mutual TLS,
// reject an unauthorized user, and fail over without data loss. Exits with 0 only if every step produces the expected
// result.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { until } from '../test/support/poll.ts';
import type { CommandResult, NodeProcess } from '../test/support/processes/mokv-process.ts';
import {
  createGossipCluster,
  rolesOf,
  untilReady,
  untilVoters,
} from '../test/support/processes/node-clusters.ts';

const names = ['n1', 'n2', 'n3'];

const home = await mkdtemp(join(tmpdir(), 'mokv-demo-'));
const nodes = await createGossipCluster(home);
try {
  await demo();
} finally {
  await Promise.all(nodes.map((node) => node.end('SIGTERM')));
  await rm(home, { recursive: true });
}

async function demo(): Promise<void> {
  narrate('Starting three nodes. n2 and n3 discover n1 via gossip and join as voters.');
  for (const node of nodes) node.spawn();
  await untilReady(nodes);
  await untilVoters(nodes[0], names);
  const leader = await waitForLeader(nodes);
  const [follower = '', other = ''] = names.filter((name) => name !== leader);
  expectOutput(await runAndPrint(follower, ['member', 'list', '-o', 'table']), '3 voters');

  narrate(
    `${follower} forwards a write to the leader (${leader}). The value is immediately visible on ${other}.`,
  );
  expectOutput(await runAndPrint(follower, ['set', 'greeting', 'hello']), 'OK');
  expectOutput(await runAndPrint(other, ['get', 'greeting']), 'hello');

  narrate('The user "nobody" has a valid certificate but no permissions.');
  const denied = await runAndPrint(other, ['get', 'greeting'], 'nobody');
  if (denied.code !== 5) throw new Error(`expected exit code 5, got ${denied.code}`);

  narrate(`Killing the leader (${leader}) with SIGKILL. The other two nodes elect a new leader.`);
  await nodeOf(leader).end('SIGKILL');
  const survivors = [nodeOf(follower), nodeOf(other)];
  const next = await waitForLeader(survivors, leader);
  narrate(`${next} is the new leader.`);
  expectOutput(await runAndPrint(follower, ['get', 'greeting']), 'hello');
  expectOutput(await runAndPrint(other, ['set', 'meanwhile', 'still-here']), 'OK');

  narrate(`Restarting ${leader}. It rejoins as a follower and catches up.`);
  await nodeOf(leader).start();
  expectOutput(await runAndPrint(leader, ['list', '--values']), 'still-here');
  const roles = await rolesOf(nodeOf(leader));
  if (roles[leader] !== 'voter')
    throw new Error(`expected ${leader} to be a follower, got ${roles[leader]}`);

  narrate('No acknowledged writes were lost. Next, read README.md or run bin/mokv dev');
}

/** Waits until all given nodes agree on a leader other than the previous one. */
function waitForLeader(members: readonly NodeProcess[], previousLeader = ''): Promise<string> {
  return until('a leader', async () => {
    const results = await Promise.all(members.map((node) => node.run(['leader', 'show', '-j'])));
    const ids = new Set(
      results.map(({ code, stdout }) => (code === 0 ? JSON.parse(stdout).id : '')),
    );
    const [id = ''] = ids;
    return ids.size === 1 && id !== '' && id !== previousLeader ? (id as string) : undefined;
  });
}

function nodeOf(name: string): NodeProcess {
  const node = nodes[names.indexOf(name)];
  if (node === undefined) throw new Error(`unknown node ${name}`);
  return node;
}

async function runAndPrint(
  name: string,
  args: readonly string[],
  user = 'root',
): Promise<CommandResult> {
  const node = nodeOf(name);
  process.stdout.write(`  $ mokv ${args.join(' ')}   # on ${name}, as ${user}\n`);
  const result = await node.run(args, { env: node.credentials(user) });
  const text = (result.stdout + result.stderr).trimEnd();
  process.stdout.write(text === '' ? '' : `${text.replace(/^/gm, '    ')}\n`);
  return result;
}

function expectOutput(result: CommandResult, text: string): void {
  if (result.code === 0 && result.stdout.includes(text)) return;
  throw new Error(
    `expected "${text}", got exit code ${result.code}: ${result.stdout}${result.stderr}`,
  );
}

function narrate(line: string): void {
  process.stdout.write(`\n${line}\n`);
}
