import type { mokv } from '../../../api/gen/messages.js';
import { accessService } from '../../../api/services.ts';
import { MokvError } from '../../../shared/errors.ts';
import { limits as sharedLimits } from '../../../shared/keys/size-limits.ts';
import { sha256Of } from '../../../shared/sha256.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { redactSecrets } from '../../../shared/text/secret-text.ts';
import { type Authorization, grantCommand, policyLine } from '../access/authorization.ts';
import type { Policy } from '../access/policy.ts';
import {
  type AccessQuery,
  explain,
  formatRule,
  hasAdmin,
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
  policyChange,
  validateRuleObject,
} from '../access/policy-file.ts';
import type { ClusterUsers } from '../access/users/cluster-users.ts';
import { invalid } from '../errors.ts';
import { type Rpc, unary } from '../grpc/rpc.ts';
import type { LocalNode } from '../local-node.ts';

const limits = { policyBytesMax: 3 * 1024 * 1024 } as const;

/** Implements mokv.v1.Access, which inspects and updates the access rules. */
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
      handle: (_, { user, identity }) => {
        users?.check(user);
        const { policy } = policySource;
        return {
          user,
          roles: policy.rolesOf(user),
          rules: policyLinesFor(policy, user),
          nodeId: node.id,
          tokenId: identity.auth.token?.id ?? '',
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
    unary({
      method: accessService.getPolicy,
      requires,
      audit: { type: 'unaudited' },
      handle: () => policyText(authorization),
    }),
    unary({
      method: accessService.setPolicy,
      requires,
      audit: {
        type: 'admin',
        objectOf: ({ policy, model, validateOnly }) => ({
          policy_sha256: sha256Of(policy),
          ...(model ? { model_sha256: sha256Of(model) } : {}),
          ...(validateOnly ? { dry_run: true } : {}),
        }),
      },
      handle: async (request, call) => {
        const { policy } = await authorization.files();
        const response = await setPolicy(authorization, request, call.user, policySource.policy);
        call.auditDetail = policyChange(policy, request.policy);
        return response;
      },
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

async function policyText(authorization: Authorization): Promise<mokv.v1.IGetPolicyResponse> {
  const { policy, model, policyFile, refusal = '' } = await authorization.files();
  return { policy, model, digest: sha256Of(policy), file: policyFile, refusal };
}

/** Sets a new policy. To prevent a lockout, rejects one that revokes the caller's own admin permission. */
async function setPolicy(
  authorization: Authorization,
  request: mokv.v1.SetPolicyRequest,
  user: string,
  { subjects }: Policy,
): Promise<mokv.v1.ISetPolicyResponse> {
  const { policy: text, expectedDigest, validateOnly } = request;
  const model = request.model ?? undefined;
  if (Buffer.byteLength(text) + Buffer.byteLength(model ?? '') > limits.policyBytesMax) {
    throw invalid(`the policy exceeds the limit of ${limits.policyBytesMax} bytes`);
  }
  // Check that the policy files are writable, except in a standalone dry run. A dry run that sets `expectedDigest` is
  // the preflight check for a real update.
  const rules = { policy: text, model, checkWritable: !validateOnly || expectedDigest !== '' };
  const compiled = await authorization.compile(rules).catch((error: unknown) => {
    if (!(error instanceof MokvError)) throw error;
    const code = error.code === 'FILE_PERMISSION' ? 'CONDITION_FAILED' : 'INVALID_ARGUMENT';
    throw new MokvError(code, error.message, { hint: error.hint, cause: error });
  });
  if (!compiled.with(subjects).allowsCluster(user, 'admin')) {
    throw new MokvError(
      'CONDITION_FAILED',
      `this policy would revoke the admin permission of the current user "${user}"`,
      {
        hint: `keep the line: p, ${user}, ${clusterObject}, admin`,
      },
    );
  }
  if (
    !compiled.allowsCluster(user, 'admin') &&
    !hasAdmin(compiled, new Set(['root']), authorization.policy)
  ) {
    throw new MokvError(
      'CONDITION_FAILED',
      'the policy file must define an administrator, because cluster users are unavailable without a quorum',
      {
        hint: `include an admin rule in the policy, for example: p, root, ${clusterObject}, admin`,
      },
    );
  }
  if (expectedDigest !== '') await checkDigest(authorization, expectedDigest);
  if (!validateOnly) await authorization.replace(rules, user);
  return {
    digest: sha256Of(text),
    warnings: [
      ...compiled.file.warnings,
      ...[...subjects.values()]
        .filter(({ name, isRole }) => !isRole && compiled.isInFile(name))
        .map(
          ({ name }) =>
            `"${name}" is also a cluster user; these rules add to that user's permissions`,
        ),
    ],
    modelTaken: model !== undefined,
  };
}

async function checkDigest(authorization: Authorization, expected: string): Promise<void> {
  const { policy } = await authorization.files();
  if (sha256Of(policy) === expected) return;
  throw new MokvError('CONDITION_FAILED', 'the policy was modified concurrently', {
    hint: "get the current policy with 'mokv acl policy get' and reapply your change",
  });
}
