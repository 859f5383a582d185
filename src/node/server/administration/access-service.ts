import type { mokv } from '../../../api/gen/messages.js';
import { accessService } from '../../../api/services.ts';
import { limits as sharedLimits } from '../../../shared/keys/size-limits.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { redactSecrets } from '../../../shared/text/secret-text.ts';
import type { Authorization } from '../access/authorization.ts';
import { grantCommand, policyLine } from '../access/denials.ts';
import type { Policy } from '../access/policy.ts';
import {
  type AccessQuery,
  explain,
  formatRule,
  permissionOrigin,
  policyLinesFor,
  prefixPatternOf,
  whoCan,
  whoCanPartly,
} from '../access/policy-explanation.ts';
import {
  actions,
  clusterActions,
  clusterObject,
  formatAction,
  parseAction,
  validateRuleObject,
} from '../access/policy-file.ts';
import type { ClusterUsers } from '../access/users/cluster-users.ts';
import { invalid } from '../errors.ts';
import { type Rpc, unary } from '../grpc/rpc.ts';
import type { LocalNode } from '../local-node.ts';

/** The mokv.v1.Access methods that explain the access rules. */
export function accessRpcs(
  node: LocalNode,
  authorization: Authorization,
  users: ClusterUsers | undefined,
): Rpc[] {
  const policySource = users ?? authorization;
  const requires = { type: 'cluster', actions: ['admin'] } as const;
  return [
    unary({
      method: accessService.whoAmI,
      requires: { type: 'authenticated' },
      handle: (_, { caller: { user, auth } }) => {
        users?.check(user);
        const { policy } = policySource;
        return {
          user,
          roles: policy.rolesOf(user),
          rules: policyLinesFor(policy, user),
          nodeId: node.id,
          tokenId: auth.token?.id ?? '',
          takesTokens: users?.acceptsTokens ?? false,
          hasClientAuth: users?.tokenSetting !== undefined,
        };
      },
    }),
    unary({
      method: accessService.explain,
      requires,
      audit: { type: 'unaudited' },
      handle: (request) => explainAccess(policySource.policy, request),
    }),
    unary({
      method: accessService.whoCan,
      requires,
      audit: { type: 'unaudited' },
      handle: (request) => usersWhoCan(policySource.policy, parseAccessQuery(request)),
    }),
  ];
}

function usersWhoCan(policy: Policy, query: Omit<AccessQuery, 'user'>): mokv.v1.IWhoCanResponse {
  const users = whoCan(policy, query);
  return {
    users,
    origins: users.map((user) => permissionOrigin(policy, { ...query, user })),
    isPrefix: prefixPatternOf(query.object) !== undefined,
    partial: whoCanPartly(policy, query),
  };
}

function explainAccess(policy: Policy, request: mokv.v1.ExplainRequest): mokv.v1.IExplainResponse {
  if (request.user === '') throw invalid('a user name is required');
  const query = { ...parseAccessQuery(request), user: redactSecrets(request.user) };
  const { nearest = '', ...verdict } = explain(policy, query);
  const { user, action } = query;
  const pattern = prefixPatternOf(query.object);
  const object = pattern ?? query.object;
  const grant =
    pattern && !validateRuleObject(pattern, action)
      ? formatRule({ subject: user, object, action, effect: 'allow' })
      : policyLine(user, action, object);
  return {
    ...verdict,
    nearest,
    grant,
    grantCommand: grantCommand(policy, { user, action, object }) ?? '',
  };
}

function parseAccessQuery(request: mokv.v1.WhoCanRequest): Omit<AccessQuery, 'user'> {
  const { object } = request;
  const action = parseAction(request.action);
  if (action === undefined) {
    throw invalid(
      `unknown action ${quoted(request.action)}: expected one of ${actions.map(formatAction).join(', ')}`,
    );
  }
  if (clusterActions.some((candidate) => candidate === action)) {
    if (object === '' || object === clusterObject) return { action, object: clusterObject };
    throw invalid(`the object for ${action} must be "${clusterObject}"`);
  }
  if (object === '') throw invalid(`a key is required for the ${action} action`);
  if (Buffer.byteLength(object) > sharedLimits.keyBytesMax) throw invalid('the key is too long');
  return { action, object };
}
