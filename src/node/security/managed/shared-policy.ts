import { MokvError, messageOf } from '../../../shared/errors.ts';
import { gossipTags } from '../../gossip/tags.ts';
import type { Authorization } from '../../server/access/authorization.ts';
import { fitsInRequest, policyChange } from '../../server/access/policy-file.ts';
import type { LocalNode } from '../../server/local-node.ts';
import type { AuditLog } from '../audit/audit-log.ts';
import type { InstalledVersions } from './installed-versions.ts';
import type { SharedItems, SharedState } from './shared-state.ts';

export function sharedPolicy(
  node: Pick<LocalNode, 'clusterId'>,
  authorization: Authorization,
  audit: Pick<AuditLog, 'recordNodeAction'>,
): SharedItems['policy'] {
  return {
    label: 'policy',
    tag: gossipTags.policy,
    versionIn: ({ policy }) =>
      policy && {
        version: policy.version,
        digest: policy.digest,
        clusterId: node.clusterId,
        isInherited: policy.author === '',
      },
    digest: () => authorization.policy.digest,
    install: ({ policy: wanted }) => {
      if (wanted === undefined) return;
      const change = policyChange(authorization.activeText.policy, wanted.policy);
      authorization.activate(wanted, wanted.author);
      audit.recordNodeAction('InstallPolicy', { version: wanted.version, ...change });
    },
    save: () =>
      authorization.save().catch((cause: unknown) => {
        const hint =
          "the node enforces it from memory and retries; make the file and its directory writable, and don't edit the old file, which would bring back its rules";
        throw new MokvError('CONFIG', messageOf(cause), { hint, cause });
      }),
    toChange: ({ policy: last }, installed) => {
      const { policy, model } = authorization.activeText;
      // A restored cluster continues from this member's version, so that the others can tell whose rules are newer.
      const { version = installed?.version ?? 0, author = '' } = last ?? {};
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
      policy: shared.clusterVersionOf('policy') ?? { version: 0, digest: own.digest },
      gossipKeys: keys && (keys.installed ?? { version: 0, digest: keys.digest }),
    },
  };
}

export function describePolicyDifference(shared: SharedState): string | undefined {
  if (!shared.compareWithMembers('policy').includes(false)) return undefined;
  const source = shared.trust.policy ? "the cluster's, without local edits" : "the leader's";
  return `the members' access rules differ (see 'mokv doctor'); the new node gets ${source}`;
}
