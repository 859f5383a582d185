import { gossipTags } from '../../../src/node/gossip/tags.ts';
import { isBootstrapPending } from '../../../src/node/membership/bootstrap.ts';
import { check } from '../checkers/violation.ts';
import type { Machine } from '../machine/machine.ts';
import type { Link } from '../network/links.ts';
import { createRng } from '../rng.ts';
import type { World } from '../world.ts';

const limits = {
  /** Shorter than any election, so that a second cluster is caught before it has a leader. */
  pollMs: 50,
  foundingMs: 60_000,
  /** The time allowed for a founder to record what it has seen. */
  recordingMs: 2000,
  outageMs: 6000,
  lateStartMsMax: 4000,
} as const;

/**
 * I36: the founders create one cluster, as long as one of them keeps a disk on which it has seen that cluster.
 *
 * A minority of the founders may have a firewall that passes only gossip, so that they never hear from a leader. Then
 * the power fails, and no founder comes back with data until the outage is over: each is down or lacks its volume.
 */
export async function loseFounders(world: World, founders: readonly Machine[]): Promise<void> {
  const { scheduler, network, profile } = world;
  const rng = createRng(profile.seed, 'lost founders');
  const runFor = (ms: number) => scheduler.runUntil(scheduler.now + ms);
  const shuffled = founders
    .map((machine) => ({ machine, order: rng.random() }))
    .sort((a, b) => a.order - b.order)
    .map(({ machine }) => machine);
  const minority = (founders.length - 1) >> 1;
  const walled = shuffled.slice(0, rng.integer(0, minority));
  const removeFirewall = network.links.block(linksOf(walled, founders), 1);
  await runFor(limits.pollMs);
  rng.pick(founders).crash(rng.between(0, limits.lateStartMsMax));

  while (!founders.every(knowsCluster)) {
    check(scheduler.now < limits.foundingMs, 'I19', () => 'the founders created no cluster');
    await runFor(limits.pollMs);
  }
  await runFor(limits.recordingMs);

  const wiped = shuffled.slice(1).filter(() => rng.chance(0.8));
  for (const machine of founders) {
    if (wiped.includes(machine)) machine.startWithoutVolume(limits.outageMs, 0);
    else if (!walled.includes(machine)) machine.crash(limits.outageMs);
    else if (rng.chance(0.7)) machine.crash(0);
  }
  removeFirewall();
  for (let ms = limits.pollMs; ms < limits.outageMs; ms += limits.pollMs) {
    await runFor(limits.pollMs);
    const again = wiped.find(hasJustFounded);
    check(!again, 'I36', () => `${again?.id} lost its volume and founded a second cluster`);
  }
  await runFor(2 * limits.pollMs);
}

function linksOf(some: readonly Machine[], all: readonly Machine[]): Link[] {
  return some.flatMap(({ number: one }) =>
    all.flatMap(({ number: other }): Link[] => [
      [one, other],
      [other, one],
    ]),
  );
}

function knowsCluster({ process }: Machine): boolean {
  const members = process?.membership?.pool.members() ?? [];
  return members.some(({ tags }) => tags.has(gossipTags.cluster));
}

function hasJustFounded({ process }: Machine): boolean {
  const status = process?.replica.status();
  return status !== undefined && !status.isBlank && isBootstrapPending(status);
}
