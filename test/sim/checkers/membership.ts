import {
  type Configuration,
  serverOf,
  votersOf,
} from '../../../src/node/raft/membership/configuration.ts';
import { faultTolerantVotersMin } from '../../../src/shared/cluster/majority.ts';
import type { SimMachine } from '../world.ts';

/** What the operator has asked for, beyond each machine's own setup. */
export interface Intentions {
  readonly invited: ReadonlySet<string>;
  /** The targets of commands that change a role. A failed command may have taken effect, so any role is right. */
  readonly overruled: ReadonlySet<string>;
  readonly formerMembers: ReadonlySet<string>;
}

/** I33: returns how a running machine differs from the member that it is meant to be, if one does. */
export function findWrongMember(
  machines: readonly SimMachine[],
  configuration: Configuration,
  { invited, overruled, formerMembers }: Intentions,
): string | undefined {
  const running = machines.filter(({ condition }) => condition === 'up' || condition === 'down');
  const voters = votersOf(configuration).map(({ id }) => id);
  const waiting = running.filter(
    ({ id }) => invited.has(id) && !overruled.has(id) && !formerMembers.has(id),
  );
  const possibleVoters = new Set([...voters, ...waiting.map(({ id }) => id)]).size;
  for (const { id, address, setup, isBlank } of running) {
    const server = serverOf(configuration, id);
    if (server === undefined) {
      if (formerMembers.has(id) || overruled.has(id)) continue;
      return `${id} has not joined`;
    }
    if (isBlank) return `${id} still counts as empty`;
    if (server.address !== address) return `${id} is listed at its old address`;
    if (overruled.has(id) || formerMembers.has(id)) continue;
    if (invited.has(id) && possibleVoters < faultTolerantVotersMin) continue;
    const wanted = setup.nonVoter ? 'nonvoter' : 'voter';
    if (server.suffrage !== wanted)
      return `${id} is a ${server.suffrage}, but meant to be a ${wanted}`;
  }
  return undefined;
}
