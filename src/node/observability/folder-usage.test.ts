import { expect, it } from 'vitest';
import { FakeNode } from '../../../test/support/server/fake-node.ts';
import { noRules } from '../../shared/guards/guard.ts';
import { byteStringOfText } from '../../shared/keys/byte-string.ts';
import type { TrustChange } from '../kv/trust.ts';
import { findLargestFolders, measureQuotas, quotaMetrics } from './folder-usage.ts';

/** Creates `count` keys of 100 bytes, value included, for each pattern, in which # stands for a number. */
function nodeWith(counts: Record<string, number>, node = new FakeNode()): FakeNode {
  for (const [pattern, count] of Object.entries(counts)) {
    const keys = Array.from({ length: count }, (_, at) => pattern.replace('#', `${at}`));
    node.putAll(keys.map((key) => [key, 'v'.repeat(100 - Buffer.byteLength(key))]));
  }
  return node;
}

it.each<[string, Record<string, number>, string[]]>([
  ['an empty store', {}, []],
  ['keys without a folder', { 'k#': 500 }, []],
  ['the largest first', { 'a/#': 200, 'é/#': 700, 'c/#': 1 }, ['é/ 70000', 'a/ 20000']],
  [
    'the subfolders of a shared folder',
    { 'teams/pay/#': 600, 'teams/shop/#': 300 },
    ['teams/ 90000', 'teams/pay/ 60000', 'teams/shop/ 30000'],
  ],
  [
    'only the subfolder that holds nearly everything',
    { 'config/prod/pay/#/x': 990, 'config/dev/#': 5 },
    ['config/prod/pay/ 99000'],
  ],
  ['one large folder among many small ones', { '#/k': 20_000, '5x/#': 1000 }, ['5x/ 100000']],
  [
    'at most five',
    { 'a/#': 100, 'b/#': 200, 'c/#': 300, 'd/#': 400, 'e/#': 500, 'f/#': 600 },
    ['f/ 60000', 'e/ 50000', 'd/ 40000', 'c/ 30000', 'b/ 20000'],
  ],
])('finds the largest folders: %s', (_, counts, expected) => {
  const folders = findLargestFolders(nodeWith(counts).view());
  expect(folders.map(({ prefix, usedBytes }) => `${prefix} ${usedBytes}`)).toEqual(expected);
});

it('finds a folder that has only retained versions', () => {
  const node = new FakeNode();
  const prefix = byteStringOfText('gone/');
  node.apply({ type: 'setRetention', prefix, versions: 5, deletedMs: 60_000 });
  nodeWith({ 'gone/#': 500, 'live/#': 100 }, node);
  node.apply({ type: 'deleteRange', start: prefix, end: byteStringOfText('h') });
  expect(findLargestFolders(node.view())).toEqual([
    { prefix: 'gone/', usedBytes: 0, retainedBytes: node.summary.retention.kept.bytes },
    { prefix: 'live/', usedBytes: 10_000, retainedBytes: 0 },
  ]);
});

it('exports the usage and limit of a quota for as long as it exists', () => {
  const node = nodeWith({ 'pay/#': 2, 'shop/#': 1 });
  const families = quotaMetrics(() => measureQuotas(node.subjects.trust, node.summary));
  const scrape = () => families.flatMap<unknown>(({ read }) => read());
  const change = (trust: TrustChange) => {
    const { version } = node.subjects;
    node.apply({ type: 'setSubject', version, name: '', subject: undefined, loginKey: '', trust });
  };
  const samples = (...values: number[]) =>
    values.map((value) => ({ labels: { prefix: 'pay/' }, value }));
  const guards = [
    { ...noRules, name: 'pay/', quotaBytes: 1000 },
    { ...noRules, name: 'shop/', secret: true },
  ];
  change({ guards });
  expect(scrape()).toEqual(samples(200, 1000));
  nodeWith({ 'pay/new': 1 }, node);
  expect(scrape()).toEqual(samples(300, 1000));
  change({ removeGuards: ['pay/'] });
  expect(scrape()).toEqual([]);
});
