import { expect, it } from 'vitest';
import { commandsForEachTest } from '../../../../test/support/cli/command-cluster.ts';
import { MokvError } from '../../../shared/errors.ts';

const cluster = commandsForEachTest();

it('names no holder when --wait is over because the cluster does not answer', async () => {
  const noLeader = new MokvError('NO_LEADER', 'no leader is known');
  cluster.server.fate = () => (cluster.calls.includes('grantLease') ? noLeader : 'answer');
  expect(await cluster.run('lock a --wait 100ms --timeout 1s -- true')).toMatchObject({
    exit: 6,
    stderr: expect.stringContaining('mokv: no leader is known'),
  });
});
