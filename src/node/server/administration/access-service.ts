import type { mokv } from '../../../api/gen/messages.js';
import { accessService } from '../../../api/services.ts';
import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/quoted.ts';
import { sha256Of } from '../../../shared/sha256.ts';
import { limits as sharedLimits } from '../../../shared/size-limits.ts';
import { type Authorization, policyLine } from '../access/authorization.ts';
import {
  explain,
  isAction,
  linesAbout,
  type Question,
  whoCan,
} from '../access/policy-explanation.ts';
import {
  actions,
  clusterActions,
  clusterObject,
  policyChange,
  rolesOf,
} from '../access/policy-file.ts';
import { type Rpc, unary } from '../grpc/rpc.ts';
import { invalid } from '../refusals.ts';

const limits = { policyBytesMax: 3 * 1024 * 1024 } as const;

/** The service mokv.v1.Access, which shows and changes the access rules. */
export function accessRpcs(nodeId: string, authorization: Authorization): Rpc[] {
  const requires = { type: 'cluster', actions: ['admin'] } as const;
  return [
    unary({
      method: accessService.whoAmI,
      requires: { type: 'authenticated' },
      handle: (_, { user }) => whoAmI(nodeId, authorization, user),
    }),
    unary({
      method: accessService.explain,
      requires,
      audit: { type: 'look' },
      handle: (request) => explanation(authorization, request),
    }),
    unary({
      method: accessService.whoCan,
      requires,
      audit: { type: 'look' },
      handle: (request) => ({ users: whoCan(authorization.policy, checked(request)) }),
    }),
    unary({
      method: accessService.getPolicy,
      requires,
      audit: { type: 'look' },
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
        const answer = await setPolicy(authorization, request, call.user);
        call.auditDetail = policyChange(policy, request.policy);
        return answer;
      },
    }),
  ];
}

function whoAmI(nodeId: string, { policy }: Authorization, user: string): mokv.v1.IWhoAmIResponse {
  const roles = [...rolesOf(policy.file.roles, user)].filter((role) => role !== user);
  return { user, roles, rules: linesAbout(policy, user), nodeId };
}

function explanation(
  { policy }: Authorization,
  request: mokv.v1.ExplainRequest,
): mokv.v1.IExplainResponse {
  if (request.user === '') throw invalid('a user must be named');
  const question = { ...checked(request), user: request.user };
  const { allowed, roles, rules, nearest } = explain(policy, question);
  const grant = policyLine(question.user, question.action, question.object);
  return { allowed, roles: [...roles], rules: [...rules], nearest: nearest ?? '', grant };
}

function checked(request: {
  readonly action: string;
  readonly object: string;
}): Omit<Question, 'user'> {
  const { action, object } = request;
  if (!isAction(action)) {
    throw invalid(`unknown action ${quoted(action)}: one of ${actions.join(', ')}`);
  }
  if (clusterActions.some((candidate) => candidate === action)) {
    if (object === '' || object === clusterObject) return { action, object: clusterObject };
    throw invalid(`the object of ${action} is "${clusterObject}"`);
  }
  if (object === '') throw invalid(`the key to ${action} must be named`);
  if (Buffer.byteLength(object) > sharedLimits.keyBytesMax) throw invalid('the key is too long');
  return { action, object };
}

async function policyText(authorization: Authorization): Promise<mokv.v1.IGetPolicyResponse> {
  const { policy, model, policyFile, refusal = '' } = await authorization.files();
  return { policy, model, digest: sha256Of(policy), file: policyFile, refusal };
}

/**
 * Sets a new policy, but refuses one that takes the admin right from its author: without an admin nobody could change it
 * back.
 */
async function setPolicy(
  authorization: Authorization,
  request: mokv.v1.SetPolicyRequest,
  user: string,
): Promise<mokv.v1.ISetPolicyResponse> {
  const { policy: text, expectedDigest, validateOnly } = request;
  const model = request.model ?? undefined;
  if (Buffer.byteLength(text) + Buffer.byteLength(model ?? '') > limits.policyBytesMax) {
    throw invalid(`a policy has at most ${limits.policyBytesMax} bytes`);
  }
  // Whoever names the policy that it replaces is about to do so, and should learn now that the files are read-only.
  const rules = { policy: text, model, isToBeWritten: !validateOnly || expectedDigest !== '' };
  const compiled = await authorization.compile(rules).catch((error: unknown) => {
    if (!(error instanceof MokvError)) throw error;
    const code = error.code === 'FILE_PERMISSION' ? 'CONDITION_FAILED' : 'INVALID_ARGUMENT';
    throw new MokvError(code, error.message, { hint: error.hint, cause: error });
  });
  if (!compiled.mayCluster(user, 'admin')) {
    throw new MokvError('CONDITION_FAILED', `under this policy "${user}" could not set another`, {
      hint: `keep the line: p, ${user}, ${clusterObject}, admin`,
    });
  }
  if (expectedDigest !== '') await checkDigest(authorization, expectedDigest);
  if (!validateOnly) await authorization.replace(rules, user);
  return {
    digest: sha256Of(text),
    warnings: [...compiled.file.warnings],
    modelTaken: model !== undefined,
  };
}

async function checkDigest(authorization: Authorization, expected: string): Promise<void> {
  const { policy } = await authorization.files();
  if (sha256Of(policy) === expected) return;
  throw new MokvError('CONDITION_FAILED', 'the policy has changed in the meantime', {
    hint: "look at it with 'mokv acl policy get' and change it anew",
  });
}
