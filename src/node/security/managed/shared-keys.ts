import { fingerprintOf, keysDigest } from '../../../shared/cluster/gossip-keys.ts';
import { MokvError } from '../../../shared/errors.ts';
import { gossipTags } from '../../gossip/tags.ts';
import type { AuditLog } from '../audit/audit-log.ts';
import type { SharedItem } from './shared-state.ts';

/** This node's gossip keys, the primary first. Empty while it has none. */
export interface OwnKeys {
  readonly ownKeys: readonly Uint8Array[];
  replaceKeys(keys: readonly [Uint8Array, ...Uint8Array[]]): Promise<void>;
}

/** `fetch` resolves with those of the keys that a reachable member has. */
export function sharedKeys(
  gossip: OwnKeys,
  fetch: (fingerprints: string[]) => Promise<Uint8Array[]>,
  audit: Pick<AuditLog, 'recordNodeAction'>,
): SharedItem {
  const ownFingerprints = (): string[] => gossip.ownKeys.map(fingerprintOf);
  const lacking = (all: string[]): string[] =>
    all.filter((one) => !ownFingerprints().includes(one));
  return {
    label: 'gossip keys',
    tag: gossipTags.keys,
    versionIn: ({ gossipKeys: keys }) =>
      keys && {
        version: keys.version,
        digest: keysDigest(keys.fingerprints),
        // Dropping keys can bring nothing back, so a member follows an inherited version that only does that.
        isInherited: keys.version === 0 && lacking(keys.fingerprints).length > 0,
      },
    digest: () => (gossip.ownKeys.length === 0 ? undefined : keysDigest(ownFingerprints())),
    install: async ({ gossipKeys }) => {
      if (gossipKeys === undefined) return;
      const { version, fingerprints } = gossipKeys;
      const wanted = lacking(fingerprints);
      const known = [...gossip.ownKeys, ...(wanted.length > 0 ? await fetch(wanted) : [])];
      const found = fingerprints.map((one) => known.find((key) => fingerprintOf(key) === one));
      const [primary, ...others] = found;
      // A key that has been removed must go, even if another one is unavailable.
      if (primary)
        await gossip.replaceKeys([primary, ...others.flatMap((key) => (key ? [key] : []))]);
      if (found.includes(undefined)) throw missingKeyError();
      audit.recordNodeAction('InstallKeys', { version, fingerprints });
    },
    toChange: ({ gossipKeys }) => ({
      gossipKeys: { version: gossipKeys?.version ?? 0, fingerprints: ownFingerprints() },
    }),
  };
}

function missingKeyError(): MokvError {
  return new MokvError('NOT_FOUND', 'no reachable member has one of them', {
    hint: "start the members that are down; if none has it, install and use a new key with 'mokv gossip keys', and remove the old ones",
  });
}
