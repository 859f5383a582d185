import {
  type Configuration,
  isVoter,
  serverOf,
} from '../../../src/node/raft/membership/configuration.ts';
import { faultTolerantVotersMin } from '../../../src/shared/cluster/majority.ts';
import type { RunningProcess, SimMachine, World } from '../world.ts';
import { check } from './violation.ts';

/** What the operator has asked for, beyond each machine's own setup. */
export interface Intentions {
  readonly invited: ReadonlySet<string>;
  /**
   * Former members, and the targets of commands that change a role. A command that failed may have taken effect, so
   * any role is right for these.
   */
  readonly overruled: ReadonlySet<string>;
}

/** I33: returns how a running machine differs from the member that it is meant to be, if one does. */
export function findWrongMember(
  machines: readonly SimMachine[],
  configuration: Configuration,
  { invited, overruled }: Intentions,
): string | undefined {
  const running = machines.filter(({ condition }) => condition === 'up' || condition === 'down');
  const possibleVoters = machines.filter(
    (one) =>
      isVoter(configuration, one.id) ||
      (running.includes(one) && invited.has(one.id) && !overruled.has(one.id)),
  );
  const findProblem = ({ id, address, setup, isBlank }: SimMachine): string | undefined => {
    const server = serverOf(configuration, id);
    if (server === undefined) return overruled.has(id) ? undefined : `${id} has not joined`;
    if (isBlank) return `${id} still counts as empty`;
    if (server.address !== address) return `${id} is listed at its old address`;
    const mustWait = invited.has(id) && possibleVoters.length < faultTolerantVotersMin;
    const wanted = setup.nonVoter ? 'nonvoter' : 'voter';
    const isRight = server.suffrage === wanted || overruled.has(id) || mustWait;
    return isRight ? undefined : `${id} is a ${server.suffrage}, but meant to be a ${wanted}`;
  };
  return running.map(findProblem).find((problem) => problem !== undefined);
}

/** I34: returns a voter that should lead instead, because it is not drained or has a higher priority. */
export function findBetterLeader(
  machines: readonly SimMachine[],
  leader: RunningProcess,
): string | undefined {
  const isBetter = ({ id, process, setup }: SimMachine): boolean => {
    if (process?.isDrained !== false || !isVoter(leader.raft.configuration, id)) return false;
    return leader.isDrained || (!leader.isChosen && setup.priority > leader.machine.setup.priority);
  };
  return machines.find(isBetter)?.id;
}

/** I34: an undrained leader hands over by itself only to a higher priority, and not if an operator chose it. */
export function checkHandover(
  { machines, marks }: World,
  leader: RunningProcess,
  to: string,
): void {
  const { id, setup } = leader.machine;
  const isPreferred = machines.some((one) => one.id === to && one.setup.priority > setup.priority);
  check(
    leader.isDrained || (isPreferred && !leader.isChosen),
    'I34',
    () => `${id} handed the leadership to ${to} for no reason`,
  );
  marks.hit(leader.isDrained ? 'handedOverForDrain' : 'handedOverForPriority');
}
