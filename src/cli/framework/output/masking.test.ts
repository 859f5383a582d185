import { tracingChannel } from 'node:diagnostics_channel';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { nodeForFile } from '../../../../test/support/cli/command-node.ts';
import { type CommandRun, commandContext } from '../../../../test/support/cli/command-run.ts';
import { until } from '../../../../test/support/poll.ts';
import type { CallRecord } from '../../../client/client-call.ts';
import { run } from '../../dispatch.ts';

const node = nodeForFile();
const other = nodeForFile();
const note = 'mokv: secrets are masked; add --reveal to show them\n';
const terminal = { isTerminal: true };
const decoded = (text: string): string => Buffer.from(text, 'latin1').toString();

async function outputOf(line: string, options?: CommandRun): Promise<string> {
  return decoded((await node.run(line, options)).stdout);
}

beforeAll(async () => {
  await node.kv.guards.set('shop/*/dsn', { secret: true });
  await node.kv.set('shop/eu/dsn', 'hidden-1');
  await node.kv.set('shop/eu/dsn', 'hidden-2');
  await node.kv.set('shop/eu/password', 'hidden-3');
  await node.kv.set('shop/eu/url', `x://u:hidden${'n'.repeat(1000)}@db`);
  await node.kv.set('shop/eu/pool', '20');
});

it.each([
  'list shop/ --values',
  'list shop/ --values -o plain',
  'get --prefix shop/',
  'get --match shop/*/dsn',
  'history shop/eu/dsn',
  'history --prefix shop/ -o plain',
  'history --prefix shop/ --diff',
  'watch shop/ --initial --count 4',
  'revert shop/eu/dsn --dry-run',
  'copy -r shop/eu/ old/ --dry-run',
  'rename -r shop/eu/ old/ --dry-run',
  'diff -r shop/eu/ old/',
  'diff -r old/ shop/eu/',
])('masks %s at a terminal, unless --reveal is given', async (line) => {
  const masked = await node.run(line, terminal);
  expect(decoded(masked.stdout)).toContain('••••');
  expect(masked.stdout).not.toContain('hidden');
  const revealed = await node.run(`${line} --reveal`, terminal);
  expect(revealed.stdout).toContain('hidden');
  expect(revealed.stderr).not.toContain(note);
});

it.each([
  ['get shop/eu/dsn', terminal],
  ['get shop/eu/password shop/eu/pool', terminal],
  ['export --prefix shop/', terminal],
  ['list shop/ --values -j', terminal],
  ['list shop/ --values --raw', terminal],
  ['diff -r shop/eu/ old/ -j', terminal],
  ['list shop/ --values', {}],
  ['history shop/eu/dsn', {}],
  ['watch shop/ --initial --count 4', {}],
])('prints exact values for %s (%j)', async (line, options) => {
  const { stdout } = await node.run(line, options);
  expect(stdout).toContain('hidden');
  expect(decoded(stdout)).not.toContain('••••');
});

describe('without a terminal', () => {
  it('diff masks a secret that is only in the store, and shows that another one changed', async () => {
    const stdin = JSON.stringify({ dsn: 'hidden-4', pool: '30' });
    expect(await outputOf('diff - --prefix shop/eu/ --prune', { stdin })).toBe(
      [
        '~ shop/eu/dsn\t•••• -> •••• (changed)',
        '~ shop/eu/pool\t"20" -> "30"',
        '- shop/eu/password\t••••',
        '- shop/eu/url\t"x://u:••••@db"',
        '0 to create, 2 to update, 2 to delete, 0 unchanged\n',
      ].join('\n'),
    );
  });

  it('history --diff is masked, even if raw output is the default', async () => {
    const text = await outputOf('history shop/eu/dsn --diff', { environment: { output: 'raw' } });
    expect(text).toContain('•••• -> •••• (changed)');
    expect(text).not.toContain('hidden');
  });
});

it('mentions --reveal, and fetches the guards, only if it has to', async () => {
  const stderrOf = async (line: string, options: CommandRun): Promise<string> => {
    const context = commandContext(line.split(' '), { ...options, environment: node.environment });
    await run(context);
    return context.stderr.text;
  };
  expect(await stderrOf('list shop/ --values', terminal)).toBe(note);
  expect(await stderrOf('list shop/ --values -q', terminal)).toBe('');
  expect(await stderrOf('list shop/eu/pool --values', terminal)).toBe('');
  const methods: string[] = [];
  const { start } = tracingChannel('mokv:call');
  const onCall = (call: unknown): void => void methods.push((call as CallRecord).method);
  start.subscribe(onCall);
  onTestFinished(() => void start.unsubscribe(onCall));
  await stderrOf('list shop/ --values', {});
  for (const line of ['list shop/', 'get shop/eu/dsn']) await stderrOf(line, terminal);
  expect(methods).not.toContain('guards');
  await stderrOf('diff -r shop/eu/ old/', {});
  expect(methods.filter((method) => method === 'guards')).toHaveLength(1);
});

it('applies the guards of both clusters to both names', async () => {
  const home = await mkdtemp(join(tmpdir(), 'mokv-masking-'));
  onTestFinished(() => rm(home, { recursive: true }));
  const environment = { home };
  for (const [name, { environment: one }] of Object.entries({ a: node, b: other })) {
    const flags = `-e ${one.endpoints} --cacert ${one.cacert} --cert ${one.cert} --key ${one.key}`;
    const context = commandContext(`context add ${name} ${flags}`.split(' '), { environment });
    expect([await run(context), context.stderr.text]).toEqual([0, expect.anything()]);
  }
  await other.kv.guards.set('shop/eu/pool', { secret: true });
  const line = 'diff -r shop/eu/ new/ --from-context a --to-context b';
  const context = commandContext(line.split(' '), { environment });
  await run(context);
  expect(decoded(context.stdout.text)).toMatch(/new\/dsn\t••••\n.*new\/pool\t••••\n/s);
});

it('applies a guard that is set while watch runs', async () => {
  const stop = new AbortController();
  const options = { ...terminal, environment: node.environment, signal: stop.signal };
  const context = commandContext(['watch', 'live/'], options);
  const exit = run(context);
  onTestFinished(async () => {
    stop.abort('SIGINT');
    await exit;
  });
  const expectShown = (text: string) =>
    until(text, async () => {
      await node.kv.set('live/a', 'visible');
      return decoded(context.stdout.text).includes(`live/a\t${text}`) || undefined;
    });
  await expectShown('visible');
  await node.kv.guards.set('live/', { secret: true });
  await expectShown('••••');
  expect(decoded(context.stdout.text).trimEnd().split('\n').at(-1)).not.toContain('visible');
});
