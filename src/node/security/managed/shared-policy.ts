import { gossipTags } from '../../gossip/tags.ts';
import type { Authorization } from '../../server/access/authorization.ts';
import { fitsInRequest, policyChange } from '../../server/access/policy-file.ts';
import type { AuditLog } from '../audit/audit-log.ts';
import type { InstalledVersions } from './installed-versions.ts';
import type { SharedItem, SharedState } from './shared-state.ts';

export function sharedPolicy(
  authorization: Authorization,
  audit: Pick<AuditLog, 'recordNodeAction'>,
): SharedItem {
  return {
    label: 'policy',
    tag: gossipTags.policy,
    versionIn: ({ policy }) => policy && { version: policy.version, digest: policy.digest },
    digest: () => authorization.policy.digest,
    install: async ({ policy: wanted }) => {
      if (wanted === undefined) return;
      const { version, author } = wanted;
      const before = authorization.activeText.policy;
      await authorization.replace(wanted, author).catch((error: unknown) => {
        // A read-only file may differ only in comments or order.
        if (authorization.policy.digest !== wanted.digest) throw error;
      });
      const change = policyChange(before, wanted.policy);
      audit.recordNodeAction('InstallPolicy', { version, ...change });
    },
    toChange: ({ policy: last }) => {
      const { policy, model } = authorization.activeText;
      const { version = 0, author = '' } = last ?? {};
      const { digest } = authorization.policy;
      return fitsInRequest(policy, model)
        ? { policy: { version, digest, policy, model, author } }
        : undefined;
    },
  };
}

export interface InheritedState {
  /** Undefined if the new node gets this node's own files. */
  readonly rules: { readonly policy: string; readonly model: string } | undefined;
  readonly installed: InstalledVersions;
}

/**
 * Decides what an invited node starts with. It gets the cluster's policy, and not this node's edits, unless all running
 * members have made them. The gossip keys are always this node's, because the log has only their fingerprints.
 */
export async function inheritedState(shared: SharedState): Promise<InheritedState | undefined> {
  await Promise.all([shared.tryToCatchUp('policy'), shared.tryToCatchUp('gossipKeys')]);
  const [own, keys] = [shared.copyOf('policy'), shared.copyOf('gossipKeys')];
  if (own === undefined) return undefined;
  const { policy } = shared.trust;
  const isCommonEdit =
    shared.stateOf('policy') === 'edited' && !shared.compareWithMembers('policy').includes(false);
  return {
    rules: isCommonEdit ? undefined : policy,
    installed: {
      policy: { version: policy?.version ?? 0, digest: (policy ?? own).digest },
      gossipKeys: keys && (keys.installed ?? { version: 0, digest: keys.digest }),
    },
  };
}

export function describePolicyDifference(shared: SharedState): string | undefined {
  if (!shared.compareWithMembers('policy').includes(false)) return undefined;
  const source = shared.trust.policy ? "the cluster's, without local edits" : "the leader's";
  return `the members' access rules differ (see 'mokv doctor'); the new node gets ${source}`;
}
