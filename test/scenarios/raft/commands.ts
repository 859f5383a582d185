import type { ConfigurationChange } from '../../../src/node/raft/membership/membership.ts';
import type { NodeConditions } from '../../../src/node/raft/state.ts';
import { invariant } from '../../../src/shared/invariant.ts';
import { entriesText, peerLines, progressLines, statusLine } from './transcript.ts';
import { addressOf, type World } from './world.ts';

type Command = (world: World, ...words: string[]) => void;

/** The commands that a scenario can contain. `words` are the rest of the line. */
export const commands: Readonly<Record<string, Command>> = {
  nodes: (world, ...names) => world.create(names),
  set(world, name, value) {
    invariant(name in world.settings, `unknown setting ${name}`);
    world.settings = { ...world.settings, [name as string]: JSON.parse(value as string) };
  },
  advance: (world, ms, ...ids) => world.advance(Number(ms), ids),
  run: (world, ms, ...ids) => world.elapse(Number(ms), ids),
  /** Like `run`, but records nothing. For setup that other transcripts already show. */
  skip(world, ms) {
    world.elapse(Number(ms), []);
    world.lines.length = 0;
  },
  pause: (world, ms, ...ids) => world.pause(Number(ms), ids),
  /** Repeats `count` times: pause every running node for `pauseMs`, then run for `runMs`. */
  throttle(world, count, pauseMs, runMs) {
    for (let round = 0; round < Number(count); round += 1) {
      world.pause(Number(pauseMs), []);
      world.elapse(Number(runMs), []);
    }
  },
  deliver: (world, ...pattern) => world.deliver(pattern.join(' ')),
  drop: (world, ...pattern) => world.drop(pattern.join(' ')),
  lose: (world, ...pattern) => world.lose(pattern.join(' ')),
  duplicate: (world, ...pattern) => world.duplicate(pattern.join(' ')),
  settle: (world) => world.settle(),
  cut: (world, ...ids) => world.cut(ids),
  sever: (world, one, other) => world.sever(one as string, other as string),
  heal: (world) => world.heal(),
  'hold-commits': (world) => world.holdCommits(),
  'send-commit': (world, id) => world.sendCommit(id as string),
  'hold-hedges': (world) => world.holdHedges(),
  'hedge-read': (world, id) => world.hedgeRead(id as string),
  slow: (world, id) => world.slow(id as string),
  fast: (world, id) => world.fast(id as string),
  'writes-take': (world, ms, ...ids) => {
    for (const id of ids) world.setWriteLatency(Number(ms), id);
  },
  narrow: (world, id) => world.narrow(id as string),
  written: (world, id) => world.finishWrite(id as string),
  crash: (world, id) => world.crash(id as string),
  restart: (world, id) => world.restart(id as string),
  wipe: (world, id) => world.wipe(id as string),
  'copy-disk': (world, id) => world.copyDisk(id as string),
  'roll-back': (world, id) => world.rollBack(id as string),
  boot: (world, id, disk) => world.boot(id as string, Number(disk)),
  install: (world, version, ...ids) => {
    for (const id of ids) world.install(id, Number(version));
  },
  /** Bootstraps a cluster. An argument such as `c@there` gives node c a non-default address. */
  bootstrap(world, id, ...others) {
    const servers = [id as string, ...others].map((word) => {
      const [name = '', address = addressOf(name)] = word.split('@');
      return { id: name, address, suffrage: 'voter' as const };
    });
    const isBootstrapped = world.run(id as string, (raft, now) => raft.bootstrap({ servers }, now));
    if (!isBootstrapped) world.lines.push(`${id} does not bootstrap`);
  },
  snapshot: (world, id) => world.snapshot(id as string),
  propose(world, id, ...texts) {
    const commands = texts.map((text) => Buffer.from(text));
    answer(
      world,
      world.run(id as string, (raft, now) => raft.propose(commands, now)),
    );
  },
  read(world, id, number) {
    world.run(id as string, (raft, now) => raft.readIndex(Number(number), now));
  },
  /** Asks the gate whether a change could commit. */
  check(world, id, type, server) {
    const change = { type, id: server, address: addressOf(server as string) };
    const found = world.run(id as string, (raft, now) =>
      raft.checkChange(change as ConfigurationChange, now),
    );
    if (found?.type === 'quorumMissing') world.lines.push(`${found.cause}: ${found.missing}`);
    else answer(world, found ?? { type: 'passed' });
  },
  /** Proposes a change without the gate, as hashicorp/raft does. */
  change(world, id, type, server) {
    const change = { type, id: server, address: addressOf(server as string) };
    answer(
      world,
      world.run(id as string, (raft, now) =>
        raft.changeConfiguration(change as ConfigurationChange, now),
      ),
    );
  },
  transfer(world, id, target) {
    answer(
      world,
      world.run(id as string, (raft, now) => raft.transferLeadership(target, now)),
    );
  },
  'transfer-by-hand': (world, id, target) => {
    world.run(id as string, (raft, now) => raft.transferLeadership(target, now, true));
  },
  drain: (world, ...ids) => setConditions(world, ids, { isDrained: true }),
  undrain: (world, ...ids) => setConditions(world, ids, { isDrained: false }),
  diverge: (world, ...ids) => setConditions(world, ids, { isDiverged: true }),
  priority: (world, value, ...ids) => setConditions(world, ids, { priority: Number(value) }),
  retire(world, id) {
    const isHandedOver = world.run(id as string, (raft, now) => raft.retire(now));
    world.lines.push(isHandedOver ? 'transferring' : 'nobody is to take over');
  },
  'step-down': (world, id) => {
    world.run(id as string, (raft, now) => raft.stepDown('the operator said so', now));
  },
  status(world, ...ids) {
    for (const id of ids) {
      const status = world.run(id, (raft, now) => raft.status(now));
      world.lines.push(statusLine(id, status), ...peerLines(status));
    }
  },
  progress(world, ...ids) {
    for (const id of ids) {
      const status = world.run(id, (raft, now) => raft.status(now));
      world.lines.push(...progressLines(id, status));
    }
  },
  disk(world, ...ids) {
    for (const id of ids) {
      const { hardState, snapshot, entries } = world.disk(id);
      const vote = hardState.votedFor === '' ? '' : ` vote ${hardState.votedFor}`;
      const blank = hardState.blank ? ' blank' : '';
      const heard = hardState.heardCommit ? ` heard ${hardState.heardCommit.index}` : '';
      const lost = hardState.holdsLostEntries ? ' holds lost entries' : '';
      const cluster = hardState.cluster === undefined ? '' : ` cluster ${hardState.cluster.id}`;
      const base = snapshot === undefined ? '' : ` snapshot ${snapshot.index}@${snapshot.term}`;
      world.lines.push(
        `${id} holds term ${hardState.term}${vote}${blank}${heard}${lost}${cluster}${base} ${entriesText(entries)}`,
      );
    }
  },
};

function setConditions(world: World, ids: string[], changed: Partial<NodeConditions>): void {
  for (const id of ids) world.run(id, (raft) => raft.setConditions(changed));
}

function answer(
  world: World,
  outcome: { readonly type: string; readonly index?: number; readonly reason?: string },
): void {
  if (outcome.type === 'proposed') return;
  world.lines.push([outcome.type, outcome.reason].filter((part) => part !== undefined).join(': '));
}
