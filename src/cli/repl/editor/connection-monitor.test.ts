import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { commandContext } from '../../../../test/support/cli/command-run.ts';
import { resolveConnection } from '../../../client/contexts/resolve-connection.ts';
import { startNode } from '../../../node/embed.ts';
import { formatHostPort } from '../../../shared/net/host-port.ts';
import { ClientPool } from '../../framework/client-pool.ts';
import { ConnectionMonitor } from './prompt.ts';

it('the prompt stops asking for the status after a denial, until the credentials change', async () => {
  await using node = await startNode({ logger: () => undefined });
  const cacert = node.certificates?.ca ?? '';
  const [cert, key] = ['', '-key'].map((end) => join(dirname(cacert), `nobody-client${end}.pem`));
  const denials: unknown[] = [];
  const clients = new ClientPool(undefined, ({ failure }) => {
    if (failure?.code === 'PERMISSION_DENIED') denials.push(failure);
  });
  const environment = { endpoints: formatHostPort(node.address), cacert, cert, key };
  const context = { ...commandContext([], { environment }), clients };
  const session = { context, connection: await resolveConnection(context.environment, {}) };
  const monitor = new ConnectionMonitor(session, () => undefined);
  try {
    await monitor.refresh();
    await monitor.refresh();
    expect(denials).toHaveLength(1);
    session.connection = { ...session.connection };
    await monitor.refresh();
    expect(denials).toHaveLength(2);
  } finally {
    monitor.close();
    await clients.close();
  }
});
