import { expect, it } from 'vitest';
import { callerNamed } from '../../../../test/support/server/fake-ports.ts';
import { namedRange } from '../store/key-access.ts';
import { allowAll, anonymousAuthentication } from './insecure-access.ts';

const noCertificate = { getAuthContext: () => ({}) };

it('treats all callers as one user with full access', async () => {
  const { policy } = allowAll();
  const user = anonymousAuthentication.userOf(noCertificate);
  expect([
    ...(['produce', 'consume'] as const).map((action) => policy.allowsKey(user, action, 'any/key')),
    ...(['produce', 'consume'] as const).map((action) =>
      policy.allowsRange(user, action, namedRange({})),
    ),
    ...(['admin', 'observe'] as const).map((action) => policy.allowsCluster(user, action)),
  ]).toEqual([true, true, true, true, true, true]);
});

it('its rules can be read and reloaded, and not replaced', async () => {
  const authorization = allowAll();
  await authorization.reload();
  const { policy } = await authorization.files();
  expect(policy.split('\n')).toContain('p, anonymous, cluster, admin');
  const refused = {
    code: 'CONDITION_FAILED',
    message: 'this node runs with --insecure, so it has no users or permissions',
  };
  await expect(authorization.compile({ policy })).rejects.toMatchObject(refused);
  await expect(authorization.replace({ policy }, callerNamed('root'))).rejects.toMatchObject(
    refused,
  );
});
