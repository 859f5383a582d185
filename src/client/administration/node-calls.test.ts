import { expect, it, vi } from 'vitest';
import { clusterService } from '../../api/services.ts';
import { MokvError } from '../../shared/errors.ts';
import { formatHostPort, parseEndpoint } from '../../shared/net/host-port.ts';
import { droppedConnection } from '../connection/connection-pool.ts';
import { callKinds } from '../routing/call-kinds.ts';
import { ScheduledCalls } from '../scheduler/scheduled-calls.ts';
import { NodeAddresses, NodeCalls } from './node-calls.ts';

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

it('says that the connection to a discovered node was dropped, so that callers can retry', async () => {
  const endpoints = [parseEndpoint('a:1')];
  const routed = new ScheduledCalls(endpoints, 'insecure');
  const metadata = { reason: droppedConnection } as const;
  vi.spyOn(routed, 'open').mockRejectedValue(new MokvError('UNAVAILABLE', 'gone', { metadata }));
  const calls = new NodeCalls(routed, endpoints);
  const status = calls.unary(clusterService.status, {}, callKinds.query, {
    at: parseEndpoint('b:1'),
  });
  await expect(status).rejects.toMatchObject({ metadata });
});
