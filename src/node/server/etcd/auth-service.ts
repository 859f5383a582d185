import { etcdserverpb as pb } from '../../../api/gen/etcd.js';
import { MokvError } from '../../../shared/errors.ts';
import { credentialReasons } from '../access/users/cluster-users.ts';
import { type Rpc, unary } from '../grpc/rpc.ts';
import { etcdError } from './errors.ts';
import type { EtcdContext } from './member.ts';
import { etcdMethod } from './method.ts';

const path = '/etcdserverpb.Auth';
/** Its request is not read: it has other fields than that of Authenticate. */
const methodOf = (name: string) => ({
  ...etcdMethod(`${path}/${name}`, pb.AuthRequest, pb.AuthResponse),
  requestDeserialize: () => new pb.AuthRequest(),
});

/** How mokv does what these methods do. */
const ways = {
  AuthEnable: 'client-auth: [certificate, token] in the configuration of the nodes',
  AuthDisable: 'client-auth: [certificate] in the configuration of the nodes',
  UserAdd: "'mokv user add NAME'",
  UserGet: "'mokv user show NAME'",
  UserList: "'mokv user list'",
  UserDelete: "'mokv user remove NAME'",
  UserChangePassword: "'mokv user passwd NAME'",
  UserGrantRole: "'mokv user grant NAME --role ROLE'",
  UserRevokeRole: "'mokv user revoke NAME --role ROLE'",
  RoleAdd: "'mokv role add NAME'",
  RoleGet: "'mokv role show NAME'",
  RoleList: "'mokv role list'",
  RoleDelete: "'mokv role remove NAME'",
  RoleGrantPermission: "'mokv role grant NAME --read PREFIX/ --write PREFIX/'",
  RoleRevokePermission: "'mokv role revoke NAME --read PREFIX/ --write PREFIX/'",
};
const withoutEffect = ['AuthDisable', 'UserList', 'RoleList'];

export const authMethods = {
  status: etcdMethod(`${path}/AuthStatus`, pb.AuthRequest, pb.AuthStatusResponse),
  authenticate: etcdMethod(`${path}/Authenticate`, pb.AuthRequest, pb.AuthResponse),
  /** Without tokens they answer as an etcd does that has neither users nor roles. */
  withoutEffect: withoutEffect.map(methodOf),
  refused: Object.keys(ways)
    .filter((name) => !withoutEffect.includes(name))
    .map(methodOf),
};

/** etcd's service Auth. Users log in with it, and are managed with mokv's own API. */
export function authRpcs({ member, users }: EtcdContext): Rpc[] {
  const enabled = users?.takesTokens === true;
  const requires = { type: 'anybody' } as const;
  return [
    unary({
      method: authMethods.status,
      requires,
      handle: () => ({ header: member.header(), enabled, authRevision: 1 }),
    }),
    unary({
      method: authMethods.authenticate,
      requires,
      handle: async (request, call) => {
        // On this error a client that has a password goes on without a token.
        if (!enabled) throw etcdError('CONDITION_FAILED', 'authentication is not enabled');
        const login = users.logIn(request, call);
        call.trackLogin(login);
        const token = await login;
        if (token !== undefined) return { header: member.header(), token };
        throw new MokvError('UNAUTHENTICATED', 'a login has a wrong name or password', {
          metadata: { reason: credentialReasons.password },
        });
      },
    }),
    ...Object.entries(ways).map(([name, way]) =>
      unary({
        method: methodOf(name),
        requires: { type: 'authenticated' },
        handle: () => {
          if (!enabled && withoutEffect.includes(name)) return { header: member.header() };
          throw new MokvError(
            'UNIMPLEMENTED',
            "users and roles are not managed through etcd's API",
            { hint: `use ${way}` },
          );
        },
      }),
    ),
  ];
}
