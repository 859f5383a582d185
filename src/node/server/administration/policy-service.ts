import type { mokv } from '../../../api/gen/messages.js';
import { accessService } from '../../../api/services.ts';
import { MokvError } from '../../../shared/errors.ts';
import { sha256Of } from '../../../shared/sha256.ts';
import type { ClusterPolicy } from '../../kv/trust.ts';
import type { Authorization, NewRules } from '../access/authorization.ts';
import { insecureModeError } from '../access/insecure-access.ts';
import type { Policy } from '../access/policy.ts';
import { hasAdmin } from '../access/policy-explanation.ts';
import {
  clusterObject,
  fitsInRequest,
  policyBytesMax,
  policyChange,
} from '../access/policy-file.ts';
import type { AuditObject } from '../audit.ts';
import { invalid } from '../errors.ts';
import { type Rpc, unary } from '../grpc/rpc.ts';
import type { ServedCall } from '../grpc/served-call.ts';
import type { AccessWriter } from './access-writer.ts';
import { unmanagedWarning } from './propagation.ts';

export interface PolicyServiceOptions {
  readonly node: { readonly id: string };
  readonly authorization: Authorization;
  /** Undefined on a node without TLS. */
  readonly writer: Pick<AccessWriter, 'users' | 'write'> | undefined;
  /** On a managed member, tracks the cluster's version of the policy. */
  readonly shared: {
    tryToCatchUp(name: 'policy'): Promise<void>;
    compareWithMembers(name: 'policy'): (boolean | undefined)[];
    status(): mokv.v1.ISharedState | null;
  };
}

/** The mokv.v1.Access methods that read and replace the policy file. */
export function policyRpcs(options: PolicyServiceOptions): Rpc[] {
  const requires = { type: 'cluster', actions: ['admin'] } as const;
  const audit = { type: 'admin', objectOf: auditedPolicy } as const;
  return [
    unary({
      method: accessService.getPolicy,
      requires,
      audit: { type: 'unaudited' },
      handle: () => getPolicy(options),
    }),
    unary({
      method: accessService.setPolicy,
      requires,
      audit,
      handle: (request, call) => setPolicy(options, request, call),
    }),
    unary({
      method: accessService.commitPolicy,
      requires,
      audit,
      onLeader: true,
      isIdempotent: true,
      handle: (request, call) => commitPolicy(options, request, call),
    }),
  ];
}

function auditedPolicy({ policy, model, validateOnly }: mokv.v1.ISetPolicyRequest): AuditObject {
  return {
    policy_sha256: sha256Of(policy ?? ''),
    ...(model ? { model_sha256: sha256Of(model) } : {}),
    ...(validateOnly ? { dry_run: true } : {}),
  };
}

async function getPolicy({
  authorization,
  shared,
}: PolicyServiceOptions): Promise<mokv.v1.IGetPolicyResponse> {
  await shared.tryToCatchUp('policy');
  const { policy, model, policyFile, refusal = '' } = await authorization.files();
  const version = shared.status()?.policy?.version ?? null;
  const membersDiffer = shared.compareWithMembers('policy').includes(false);
  const digest = sha256Of(policy);
  return { policy, model, digest, file: policyFile, refusal, version, membersDiffer };
}

/** Writes this node's files. On a managed member, that is a local edit unless the policy has just been committed. */
async function setPolicy(
  options: PolicyServiceOptions,
  { policy, model, expectedDigest, validateOnly }: mokv.v1.SetPolicyRequest,
  call: ServedCall,
): Promise<mokv.v1.ISetPolicyResponse> {
  const { authorization, shared } = options;
  // Otherwise, an earlier version could still overwrite this edit.
  if (!validateOnly) await shared.tryToCatchUp('policy');
  const { policy: before } = await authorization.files();
  call.caller.reauthorize();
  // A dry run that sets `expectedDigest` is the preflight check for a real update.
  const checkWritable = !validateOnly || expectedDigest !== '';
  const rules = { policy, model: model ?? undefined, checkWritable };
  const compiled = await validate(options, rules, call.caller.user);
  // A managed member may already have installed this policy from the log.
  const expected = [expectedDigest, ...(shared.status() ? [sha256Of(policy)] : [])];
  if (expectedDigest !== '') await checkDigest(authorization, expected);
  if (!validateOnly) await authorization.replace(rules, call.caller);
  call.record.auditDetail = policyChange(before, policy);
  return toResponse(options, rules, compiled);
}

async function commitPolicy(
  options: PolicyServiceOptions,
  { policy, model }: mokv.v1.CommitPolicyRequest,
  call: ServedCall,
): Promise<mokv.v1.ISetPolicyResponse> {
  const { node, authorization, shared, writer } = options;
  if (writer === undefined) throw insecureModeError();
  await shared.tryToCatchUp('policy');
  const before = authorization.activeText;
  const rules = { policy, model: model ?? before.model };
  const compiled = await validate(options, rules, call.caller.user);
  const contents = { ...rules, digest: compiled.digest, author: call.caller.user };
  const { trust, warnings } = await writer.write(call, ({ subjects }) => ({
    trust: { policy: nextPolicy(subjects.trust.policy, contents) },
  }));
  call.record.auditDetail = {
    version: trust.policy.version,
    ...policyChange(before.policy, policy),
  };
  if (shared.status() === null) warnings.push(unmanagedWarning(node.id));
  return toResponse(options, rules, compiled, warnings);
}

/** A new version overwrites local edits, so it is needed even if the rules are the same. */
export function nextPolicy(
  last: ClusterPolicy | undefined,
  contents: Omit<ClusterPolicy, 'version'>,
): ClusterPolicy {
  return { ...contents, version: (last?.version ?? 0) + 1 };
}

/** To prevent a lockout, rejects a policy that revokes the caller's own admin permission. */
async function validate(
  { authorization, writer }: PolicyServiceOptions,
  rules: NewRules,
  user: string,
): Promise<Policy> {
  if (!fitsInRequest(rules.policy, rules.model))
    throw invalid(`the policy exceeds the limit of ${policyBytesMax} bytes`);
  const { subjects } = (writer?.users ?? authorization).policy;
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
  return compiled;
}

function toResponse(
  { authorization, writer }: PolicyServiceOptions,
  { policy, model }: NewRules,
  compiled: Policy,
  warnings: readonly string[] = [],
): mokv.v1.ISetPolicyResponse {
  const { subjects } = (writer?.users ?? authorization).policy;
  return {
    digest: sha256Of(policy),
    warnings: [
      ...compiled.file.warnings,
      ...[...subjects.values()]
        .filter(({ name, isRole }) => !isRole && compiled.isInFile(name))
        .map(
          ({ name }) =>
            `"${name}" is also a cluster user; these rules add to that user's permissions`,
        ),
      ...warnings,
    ],
    modelTaken: model !== undefined,
  };
}

async function checkDigest(
  authorization: Authorization,
  expected: readonly string[],
): Promise<void> {
  const { policy } = await authorization.files();
  if (expected.includes(sha256Of(policy))) return;
  throw new MokvError('CONDITION_FAILED', 'the policy was modified concurrently', {
    hint: "get the current policy with 'mokv acl policy get' and reapply your change",
  });
}
