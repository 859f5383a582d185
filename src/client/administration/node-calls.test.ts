import { expect, it } from 'vitest';
import { formatHostPort, parseEndpoint } from '../../shared/net/host-port.ts';
import { NodeAddresses } from './node-calls.ts';

it('maps nodes to client addresses, unless several share an address', () => {
  const addresses = new NodeAddresses([parseEndpoint('c:1')]);
  const addressOf = (address: string) => formatHostPort(addresses.of(parseEndpoint(address)));
  expect(addressOf('a:1')).toBe('a:1');
  addresses.update([
    { id: 'a', addr: 'a:1', clientAddr: 'out:1' },
    { id: 'b', addr: 'b:1', clientAddr: '' },
    { id: 'c', addr: 'c:1', clientAddr: 'out:3' },
    { id: 'd', addr: 'd:1', clientAddr: 'lb:443' },
    { id: 'e', addr: 'e:1', clientAddr: 'lb:443' },
  ]);
  expect(['a:1', 'b:1', 'c:1', 'd:1', 'e:1'].map(addressOf)).toEqual([
    'out:1',
    'b:1',
    'c:1',
    'd:1',
    'e:1',
  ]);
});
