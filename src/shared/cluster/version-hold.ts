import { type ErrorCode, MokvError } from '../errors.ts';
import { version as thisRelease } from '../version.ts';
import { clusterVersions } from './cluster-identity.ts';

/** The releases that a cluster can go back to from this one, oldest first, with their highest cluster versions. */
const releases: readonly (readonly [release: string, versionMax: number])[] = [['0.6.0', 14]];

/** Returns the oldest supported release that can run a cluster of this version. */
export function oldestReleaseFor(version: number = clusterVersions.first): string {
  return releases.find(([, versionMax]) => version <= versionMax)?.[0] ?? thisRelease;
}

export const endHoldHint =
  'once you no longer need to roll back, restart each member without MOKV_HOLD_VERSION';

/** Creates the error for a feature that needs a higher cluster version, if any members have hold-version. */
export function heldVersionError(
  code: ErrorCode,
  feature: string,
  holders: readonly string[],
): MokvError | undefined {
  if (holders.length === 0) return undefined;
  const message = `the cluster does not support ${feature} while hold-version is set on ${holders.join(', ')}`;
  return new MokvError(code, message, { hint: endHoldHint });
}
