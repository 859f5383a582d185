import { expect, it } from 'vitest';
import { PeerAddress } from './peer-client.ts';

it('a peer is dialed at the address in the pool and, when that fails, at the one in the configuration', () => {
  const address = new PeerAddress();
  expect(address.next(undefined, 'old:1')).toBe('old:1');
  expect(address.next('new:1', 'old:1')).toBe('new:1');
  address.failed('new:1');
  expect(address.next('new:1', 'old:1')).toBe('old:1');
  address.failed('old:1');
  expect(address.next('new:1', 'old:1')).toBe('new:1');
  address.failed('new:1');
  expect(address.next('newer:1', 'old:1')).toBe('newer:1');
});
