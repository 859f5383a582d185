import { etcdserverpb as pb } from '../../../api/gen/etcd.js';
import { MokvError } from '../../../shared/errors.ts';
import { publicUnary, type Rpc, unary } from '../grpc/rpc.ts';
import { etcdError } from './errors.ts';
import type { EtcdContext } from './member.ts';
import { etcdMethod } from './method.ts';

const path = '/etcdserverpb.Auth';
/**
 * Defines an etcd Auth method that ignores its request. The request is not decoded, because the only available message
 * type, `AuthRequest`, matches only the Authenticate method.
 */
const stubMethod = (name: string) => ({
  ...etcdMethod(`${path}/${name}`, pb.AuthRequest, pb.AuthResponse),
  requestDeserialize: () => new pb.AuthRequest(),
});

/** The mokv equivalent of each unsupported method, for error hints. */
const alternatives = {
  AuthEnable: "'mokv token enable'",
  AuthDisable: "'mokv token disable'",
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
const noOpMethods = ['AuthDisable', 'UserList', 'RoleList'];

export const authMethods = {
  status: etcdMethod(`${path}/AuthStatus`, pb.AuthRequest, pb.AuthStatusResponse),
  authenticate: etcdMethod(`${path}/Authenticate`, pb.AuthRequest, pb.AuthResponse),
  /** With token auth disabled, these methods respond like an etcd with no users or roles. */
  noOpMethods: noOpMethods.map(stubMethod),
  refused: Object.keys(alternatives)
    .filter((name) => !noOpMethods.includes(name))
    .map(stubMethod),
};

/** Implements etcd's Auth service for login only. Users are managed through mokv's own API. */
export function authRpcs({ member, users }: EtcdContext): Rpc[] {
  const requires = { type: 'public' } as const;
  return [
    publicUnary({
      method: authMethods.status,
      requires,
      handle: () => ({
        header: member.header(),
        enabled: users?.acceptsTokens === true,
        authRevision: 1,
      }),
    }),
    publicUnary({
      method: authMethods.authenticate,
      requires,
      handle: async (request, call) => {
        // On this error, etcd clients configured with a password continue without a token.
        if (!users?.acceptsTokens)
          throw etcdError('CONDITION_FAILED', 'authentication is not enabled');
        const login = users.logIn(request, call);
        call.trackLogin(login);
        const token = await login;
        if (token === undefined) throw users.loginError(request.name);
        call.record.auditAuthentication(request.name, { user: request.name });
        return { header: member.header(), token };
      },
    }),
    ...Object.entries(alternatives).map(([name, alternative]) =>
      unary({
        method: stubMethod(name),
        requires: { type: 'authenticated' },
        handle: () => {
          if (!users?.acceptsTokens && noOpMethods.includes(name))
            return { header: member.header() };
          throw new MokvError(
            'UNIMPLEMENTED',
            "users and roles are not managed through etcd's API",
            { hint: `use ${alternative}` },
          );
        },
      }),
    ),
  ];
}
