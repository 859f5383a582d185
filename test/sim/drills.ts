import { isVoter } from '../../src/node/raft/membership/configuration.ts';
import { internal } from '../../src/node/server/actor.ts';
import { majorityOf } from '../../src/shared/cluster/majority.ts';
import { check } from './checkers/violation.ts';
import { keyOf } from './clients/answers.ts';
import { unrecordedPrefix } from './history.ts';
import type { Machine } from './machine/machine.ts';
import { type Link, packetBytesMax } from './network/links.ts';
import { runTrial, settle, type TrialOptions } from './trial.ts';
import type { RunningProcess, SimMachine } from './world.ts';

/** In election timeouts. */
const limits = { step: 10, command: 30 } as const;

/**
 * Runs the sequences of faults that random faults can't produce, because they are survivable only in this order and
 * with no other fault. `heal` clears all faults.
 */
export async function runDrills(options: TrialOptions, heal: () => void): Promise<void> {
  for (const drill of [rollBackDisks, changeVotersBesideHungDisks]) {
    const leader = await settle(options);
    options.watch.lags.faultInjected(true);
    await drill(options, leader);
    heal();
  }
  await settle(options);
}

/**
 * I4: the followers that hold a write go back to earlier disks, and the leader fails. Either they or the other
 * followers have heard of the commit, so nobody may lead until the leader is back.
 */
async function rollBackDisks(options: TrialOptions, leader: RunningProcess): Promise<void> {
  const { world, watch, machines, rng } = options;
  const { links } = world.network;
  const followers = followersOf(leader, options);
  const holders = followers.slice(0, majorityOf(followers.length + 1) - 1);
  const laggers = followers.slice(holders.length);
  const { term } = leader.raft;
  // A disk must not forget a vote, which nobody could detect.
  const isSameTerm = () => watch.leaderOf() === leader && leader.raft.term === term;
  const rollBacks = holders.map((machine) => machine.copyDisk());
  await settle(options);
  const witnesses = laggers.length > 0 && rng.chance(0.5) ? laggers : holders;
  const reconnect = links.block(followers.flatMap((one) => linksFrom(one, followers)));
  const opened = [
    links.block(linksFrom(leader.machine, laggers), witnesses === laggers ? packetBytesMax : -1),
  ];
  const index = await writeLargeValue(options, leader);
  if (index === undefined) return;
  const haveHeard = () =>
    witnesses.every(({ process }) => process && watch.viewOf(process).heardIndex >= index);
  if (!(await waitFor(options, haveHeard)) || !isSameTerm()) return;
  opened.push(links.block(linksFrom(leader.machine, holders), packetBytesMax));
  for (const rollBack of rollBacks) rollBack();
  if (!(await waitFor(options, haveHeard))) {
    for (const open of opened) open();
    await settle(options);
    return;
  }
  machines[leader.machine.number]?.crash(Number.MAX_SAFE_INTEGER);
  reconnect();
  await runFor(options, limits.step);
  // What the witnesses know must survive a restart.
  for (const machine of followers) machine.crash(0);
  await runFor(options, limits.step);
  world.marks.hit('disksRolledBack');
}

/** I26: with as many hung disks as the cluster tolerates, no change of voters stops the writes. */
async function changeVotersBesideHungDisks(
  options: TrialOptions,
  leader: RunningProcess,
): Promise<void> {
  const { world, rng } = options;
  const followers = followersOf(leader, options);
  const hung = followers.slice(0, Math.max(Math.floor(followers.length / 2), 1));
  const target = followers.at(-1);
  if (target === undefined) return;
  for (const { faults } of hung) faults.stalledUntil = Number.MAX_SAFE_INTEGER;
  if (followers.length % 2 === 0 && rng.chance(0.5)) {
    const { electionTimeoutMs } = world.profile.settings;
    target.startWithoutVolume(limits.step * electionTimeoutMs, 0);
    await runFor(options, limits.command);
  } else {
    await demote(options, leader, target);
  }
  await runTrial(options, options.watch.leaderOf() ?? leader);
}

/** I37: one of two voters can be demoted although its disk hangs. */
async function demote(options: TrialOptions, leader: RunningProcess, { id }: Machine) {
  const isOneOfTwo = followersOf(leader, options).length === 1;
  let outcome: Error | 'demoted' | undefined;
  leader.call(
    async () => leader.membership?.changes.demote(internal, id),
    (error) => {
      outcome = error ?? 'demoted';
    },
  );
  await waitFor(options, () => outcome !== undefined, limits.command);
  options.world.marks.hit(outcome === 'demoted' ? 'demotedBesideHungDisk' : 'changeRefused');
  check(
    outcome === 'demoted' || !isOneOfTwo || options.watch.leaderOf() !== leader,
    'I37',
    () => `${id}, one of two voters, could not be demoted while its disk hung: ${outcome}`,
  );
}

/** Returns the other voters, in random order. */
function followersOf(leader: RunningProcess, { machines, rng }: TrialOptions): readonly Machine[] {
  return machines
    .filter(({ id }) => id !== leader.machine.id && isVoter(leader.raft.configuration, id))
    .map((machine) => ({ machine, place: rng.random() }))
    .sort((one, other) => one.place - other.place)
    .map(({ machine }) => machine);
}

function linksFrom(from: SimMachine, to: readonly SimMachine[]): readonly Link[] {
  return to.map(({ number }) => [from.number, number]);
}

/** Resolves with a commit index that covers the write, or with undefined if it failed. */
async function writeLargeValue(
  options: TrialOptions,
  { replica, raft }: RunningProcess,
): Promise<number | undefined> {
  const key = keyOf(`${unrecordedPrefix}=`);
  let index: number | undefined;
  replica.propose({ type: 'set', key, value: Buffer.alloc(packetBytesMax) }, (error) => {
    if (error === undefined) index = raft.commitIndex;
  });
  await waitFor(options, () => index !== undefined);
  return index;
}

async function waitFor(
  options: TrialOptions,
  condition: () => boolean,
  timeouts: number = limits.step,
): Promise<boolean> {
  for (let tenths = 0; tenths < 10 * timeouts && !condition(); tenths += 1)
    await runFor(options, 0.1);
  return condition();
}

async function runFor({ world }: TrialOptions, timeouts: number): Promise<void> {
  const { scheduler, profile } = world;
  await scheduler.runUntil(scheduler.now + timeouts * profile.settings.electionTimeoutMs);
}
