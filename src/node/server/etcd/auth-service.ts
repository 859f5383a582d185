import { etcdserverpb as pb } from '../../../api/gen/etcd.js';
import { MokvError } from '../../../shared/errors.ts';
import { type Rpc, unary } from '../grpc/rpc.ts';
import { etcdError } from './errors.ts';
import type { EtcdContext } from './member.ts';
import { etcdMethod } from './method.ts';

const path = '/etcdserverpb.Auth';
const methodOf = (name: string) => etcdMethod(`${path}/${name}`, pb.AuthRequest, pb.AuthResponse);

export const authMethods = {
  status: etcdMethod(`${path}/AuthStatus`, pb.AuthRequest, pb.AuthStatusResponse),
  authenticate: methodOf('Authenticate'),
  /** They answer as an etcd does that has neither users nor roles. */
  withoutEffect: ['AuthDisable', 'UserList', 'RoleList'].map(methodOf),
  refused: [
    'AuthEnable',
    ...['UserAdd', 'UserGet', 'UserDelete', 'UserChangePassword'],
    ...['UserGrantRole', 'UserRevokeRole'],
    ...['RoleAdd', 'RoleGet', 'RoleDelete', 'RoleGrantPermission', 'RoleRevokePermission'],
  ].map(methodOf),
};

/** etcd's service Auth, disabled: the certificate names the user, and the policy has the rights. */
export function authRpcs({ member }: EtcdContext): Rpc[] {
  const requires = { type: 'authenticated' } as const;
  return [
    unary({
      method: authMethods.status,
      requires,
      handle: () => ({ header: member.header(), authRevision: 1 }),
    }),
    unary({
      method: authMethods.authenticate,
      requires,
      handle: () => {
        // On this error a client that has a password goes on without a token.
        throw etcdError('CONDITION_FAILED', 'authentication is not enabled');
      },
    }),
    ...authMethods.withoutEffect.map((method) =>
      unary({ method, requires, handle: () => ({ header: member.header() }) }),
    ),
    ...authMethods.refused.map((method) => unary({ method, requires, handle: refuse })),
  ];
}

function refuse(): never {
  throw new MokvError(
    'UNIMPLEMENTED',
    'mokv knows users by their certificates, without passwords',
    {
      hint: "'mokv cert client NAME' makes a user, and 'mokv acl' shows and changes the rights",
    },
  );
}
