import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { connect } from '../../../src/client/index.ts';
import { etcdProgram } from '../../interop/etcd/programs.ts';
import type { TlsFiles } from '../load/plan.ts';
import type { Clientv3Credentials } from '../systems/clientv3-program.ts';
import type { System } from '../systems/system.ts';

const [name, password, prefix] = ['fleet', 'a long fleet password', 'fleet/'];

/** Creates the user that all clients log in as. `root` is an admin certificate. */
export async function createFleetUser(
  system: System,
  root: TlsFiles,
): Promise<Clientv3Credentials> {
  const endpoint = `127.0.0.1:${(await system.leader()).port}`;
  const user = `${name}:${password}`;
  if (system.name === 'mokv') {
    await using client = await connect(endpoint, root);
    const grant = ['read', 'write'].map((action) => ({ action, object: `${prefix}*` }));
    await client.access.changeSubject({ name, add: true, password, grant });
    return { ca: root.ca, user };
  }
  const etcdctl = await etcdProgram('etcdctl');
  const files = [`--cacert=${root.ca}`, `--cert=${root.cert}`, `--key=${root.key}`];
  for (const words of [
    ['user', 'add', 'root', '--no-password'],
    ['user', 'grant-role', 'root', 'root'],
    ['user', 'add', user],
    ['role', 'add', name],
    ['role', 'grant-permission', name, '--prefix', 'readwrite', prefix],
    ['user', 'grant-role', name, name],
    ['auth', 'enable'],
  ]) {
    await promisify(execFile)(etcdctl, [`--endpoints=https://${endpoint}`, ...files, ...words]);
  }
  // The benchmark's own calls use a certificate, so etcd requires one from every client. The login still determines the
  // user.
  return { ...root, user };
}
