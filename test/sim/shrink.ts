import type { ScheduledFault } from './faults/fault.ts';
import type { Profile } from './profile.ts';
import { run } from './run.ts';

const limits = {
  /** The maximum number of runs per shrink. */
  runsMax: 150,
} as const;

/**
 * Finds a smaller set of faults that violates the same invariant, by dropping whole fault classes and then using delta
 * debugging (Zeller 1999). Removing a fault changes the rest of the run, so the result may not be minimal.
 */
export async function shrink(
  profile: Profile,
  faults: readonly ScheduledFault[],
  invariant: string,
): Promise<readonly ScheduledFault[]> {
  let runs = 0;
  const fails = async (some: readonly ScheduledFault[]): Promise<boolean> => {
    if (runs >= limits.runsMax) return false;
    runs += 1;
    return (await run(profile, some)).violation?.invariant === invariant;
  };
  let kept = faults;
  for (const faultClass of new Set(faults.map((fault) => fault.faultClass))) {
    const fewer = kept.filter((fault) => fault.faultClass !== faultClass);
    if (fewer.length < kept.length && (await fails(fewer))) kept = fewer;
  }
  let parts = 2;
  while (kept.length > 1 && runs < limits.runsMax) {
    const fewer = await withoutOnePart(kept, parts, fails);
    if (fewer !== undefined) {
      kept = fewer;
      parts = Math.max(2, parts - 1);
    } else if (parts >= kept.length) break;
    else parts = Math.min(kept.length, parts * 2);
  }
  return kept.length === 1 && (await fails([])) ? [] : kept;
}

async function withoutOnePart(
  faults: readonly ScheduledFault[],
  parts: number,
  fails: (some: readonly ScheduledFault[]) => Promise<boolean>,
): Promise<readonly ScheduledFault[] | undefined> {
  const size = Math.ceil(faults.length / parts);
  for (let start = 0; start < faults.length; start += size) {
    const fewer = [...faults.slice(0, start), ...faults.slice(start + size)];
    if (await fails(fewer)) return fewer;
  }
  return undefined;
}
