import { X509Certificate } from 'node:crypto';
import { canceled, distributing } from '../../../shared/cluster/rotation-steps.ts';
import type { ClusterRotation } from '../../kv/trust.ts';

/** What a member's cert-dir contains. CAs are identified by their SHA-256 fingerprints. */
export interface LocalAuthorities {
  /** The CA whose key is in ca-key.pem. */
  readonly signer: string;
  /** The CAs in ca.pem. */
  readonly trusted: readonly string[];
  /** The trusted CAs that issued server.pem and peer.pem. */
  readonly issuers: readonly string[];
  /** The rotation directory, which is `partial` if a crash interrupted its creation or deletion. */
  readonly rotation: LocalRotation | 'partial' | undefined;
  /** The CAs whose keys are among the files that `invite --replace` has set aside. */
  readonly keysSetAside: readonly string[];
}

interface LocalRotation {
  readonly old: string;
  readonly new: string;
  readonly hasNewKey: boolean;
  readonly signsForUsers: boolean;
}

/** A change to cert-dir. Each is safe to repeat after a crash. */
export type RotationAction =
  /** Adds the new CA to ca.pem. */
  | { readonly type: 'trust' }
  /** Creates the rotation directory. Only an administrator's request supplies the key for it. */
  | { readonly type: 'store-key' }
  | { readonly type: 'sign-for-users' }
  | { readonly type: 'sign-for-nodes' }
  /** Left to certificate renewal. */
  | { readonly type: 'reissue' }
  /** Removes a CA from ca.pem and crl.pem. */
  | { readonly type: 'distrust'; readonly authority: string }
  | { readonly type: 'delete-rotation' }
  | { readonly type: 'delete-keys-set-aside'; readonly authority: string };

/** Returns what brings a member closer to the cluster's rotation step, or undefined once it has applied the step. */
export function nextRotationAction(
  rotation: ClusterRotation | undefined,
  local: LocalAuthorities,
): RotationAction | undefined {
  if (rotation === undefined) return undefined;
  const { step, oldFingerprint: old, abandoned = [] } = rotation;
  const next = new X509Certificate(rotation.certificate).fingerprint256;
  // The CA has since been replaced by other means.
  if (local.signer !== old && local.signer !== next) return undefined;
  const stored = local.rotation === 'partial' ? undefined : local.rotation;
  // The member missed the previous rotation's `drop` if it still has the files that led to its current CA.
  const earlier = stored?.new === old ? [stored.old] : [];
  return (
    retire([...abandoned, ...earlier], local) ??
    (step !== canceled && local.signer === old ? adopt(step, next, local) : undefined) ??
    (step === 'issue' && local.issuers.includes(old) ? { type: 'reissue' } : undefined) ??
    (step === 'drop' ? retire([old], local) : undefined)
  );
}

function adopt(step: string, next: string, local: LocalAuthorities): RotationAction | undefined {
  const stored = local.rotation === 'partial' ? undefined : local.rotation;
  const hasKey = stored?.new === next && stored.hasNewKey;
  // Another attempt may still replace a CA that is being distributed, so the log alone does not make it trusted.
  if (!local.trusted.includes(next) && (hasKey || step !== distributing)) return { type: 'trust' };
  if (!hasKey) return { type: 'store-key' };
  if (step === distributing) return undefined;
  if (!stored.signsForUsers) return { type: 'sign-for-users' };
  return step === 'trust' ? undefined : { type: 'sign-for-nodes' };
}

/** Removes every trace of these CAs. The one that signs is kept, in case an offline step has switched to it. */
function retire(
  authorities: readonly string[],
  { signer, trusted, issuers, rotation, keysSetAside }: LocalAuthorities,
): RotationAction | undefined {
  if (rotation === 'partial') return { type: 'delete-rotation' };
  for (const authority of authorities.filter((one) => one !== signer)) {
    if (issuers.includes(authority)) return { type: 'reissue' };
    if (trusted.includes(authority)) return { type: 'distrust', authority };
    if (keysSetAside.includes(authority)) return { type: 'delete-keys-set-aside', authority };
    if (rotation?.old === authority || rotation?.new === authority)
      return { type: 'delete-rotation' };
  }
  return undefined;
}
