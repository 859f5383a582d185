import { modelText } from '../../../pki/default-acl.ts';
import { MokvError } from '../../../shared/errors.ts';
import type { Authentication } from './authentication.ts';
import type { Authorization } from './authorization.ts';
import { compilePolicy } from './policy.ts';

/** The user for all calls on a node without TLS. */
export const anonymousUser = 'anonymous';

export const anonymousAuthentication: Pick<Authentication, 'userOf'> = {
  userOf: (call) => {
    const { refusal } = call.getAuthContext();
    if (refusal !== undefined) throw refusal;
    return anonymousUser;
  },
};

/**
 * Fixed policy for a node without TLS: the anonymous user has full access. Using a policy keeps authorization, limits
 * and logging on the same code path as with TLS.
 */
export function allowAll(): Authorization {
  const text = {
    modelFile: 'the built-in model',
    model: modelText,
    policyFile: '(none: the node runs with --insecure)',
    policy: [
      `p, ${anonymousUser}, *, produce`,
      `p, ${anonymousUser}, *, consume`,
      `p, ${anonymousUser}, cluster, admin`,
      `p, ${anonymousUser}, cluster, observe`,
      '',
    ].join('\n'),
  };
  const policy = compilePolicy(text);
  return {
    policy,
    activeRules: { digest: policy.digest, refusal: undefined, hasAdmin: true },
    activeText: text,
    reload: async () => undefined,
    files: async () => text,
    compile: () => Promise.reject(insecureModeError()),
    replace: () => Promise.reject(insecureModeError()),
    activate: () => undefined,
    save: async () => undefined,
    close: () => undefined,
  };
}

export function insecureModeError(): MokvError {
  return new MokvError(
    'CONDITION_FAILED',
    'this node runs with --insecure, so it has no users or permissions',
    {
      hint: 'to enable access control, run the node with certificates and a policy file',
    },
  );
}
