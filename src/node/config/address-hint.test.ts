import { expect, it } from 'vitest';
import { gossipAddressHint } from './address-hint.ts';

it.each([
  [['n1:8401', 'n2'], 'add the gossip port: n2:8401'],
  [['::'], 'add the gossip port: [::]:8401'],
  [['https://n1:7946/'], 'use an address, not a URL: n1:7946'],
  [['n1:8401 n2:8401'], 'separate addresses with commas'],
  [[':8401'], expect.stringContaining('add a host')],
  [['n1:99999'], undefined],
])('names the mistake in %j', (items, hint) => {
  expect(gossipAddressHint(items)).toEqual(hint);
});
