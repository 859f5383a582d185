import { expect, it } from 'vitest';
import { nodeForEachTest } from '../../../../test/support/cli/command-node.ts';
import { clearLine } from './progress.ts';

const node = nodeForEachTest({ sharesClient: true });
const text = 'a\x1b]0;title\x07\x9b2J\u202ez';
const terminal = { isTerminal: true, isStderrTty: true, typed: 'n\n' };
const decoded = (output: string): string => Buffer.from(output, 'latin1').toString();

const lines = [
  'retention set % --versions 3',
  'set d/% old% -m %',
  'set d/% % -m % --prev',
  'set l/% % --lease 1',
  'set e/NAME % -j --prev',
  'role add staff --read %',
  'user add %',
  'user add ann --write %',
  'acl policy get',
  'acl policy get -j',
  'gossip event % %',
  'events',
  'retention list',
  'retention remove %',
  'get d/%',
  'get d/% --meta',
  'get absent/%',
  'list --values',
  'list --meta',
  'list d/ -j',
  'ttl --prefix d/',
  'lease show 1',
  'incr d/%',
  'history d/%',
  'history d/% --diff',
  'history d/% -o plain',
  'export',
  'export d/ -o yaml',
  'export e/ -o env',
  'export e/ -o sh',
  'diff -r d/ e/',
  'copy -r d/ c/ --dry-run',
  'revert d/% --dry-run',
  'delete --prefix d/%',
];

it('escapes stored text on a terminal, but not in a pipe or under --raw', async () => {
  const policy = `${(await node.run('acl policy get')).stdout}p, guest, ${text}*, consume\n`;
  expect(await node.run('acl policy set -', { stdin: policy })).toMatchObject({ exit: 0 });
  await node.kv.grantLease(3_600_000);
  await node.kv.set('e/NAME', text);
  for (const line of lines) {
    const { stdout, stderr } = await node.run(line.replaceAll('%', text), terminal);
    const screen = decoded(stdout + stderr).replaceAll(clearLine, '');
    expect.soft(screen, line).not.toMatch(/(?![\n\t])[\p{Cc}\u202e]/u);
    if (!/^(set|gossip|user|role) /.test(line)) expect.soft(screen, line).toContain('title');
  }
  expect(decoded((await node.run('acl policy get')).stdout)).toBe(policy);
  for (const line of ['get e/NAME --raw', 'list e/ --values --raw'])
    expect(decoded((await node.run(line, terminal)).stdout)).toContain(text);
});
