// Random commands against a real node. For more seeds:
//   MOKV_TEST_SEED=100 SEEDS=50 npx vitest run --project long trees/model
import { setImmediate as nextTurn } from 'node:timers/promises';
import { beforeEach, expect, it } from 'vitest';
import { nodeForEachTest } from '../../support/cli/command-node.ts';
import { isLongRun } from '../../support/run-length.ts';
import { seededRandom, testSeed } from '../../support/seeded-random.ts';
import {
  type Action,
  Actions,
  type Entry,
  type Keys,
  type PastState,
  select,
  trees,
} from './actions.ts';

let clockOffsetMs = 0;

// A node captures `Date.now` at startup, so this hook must run first.
beforeEach(() => {
  const { now } = Date;
  Date.now = () => now() + clockOffsetMs;
  return () => {
    Date.now = now;
  };
});

const node = nodeForEachTest({ sharesClient: true });
const steps = isLongRun ? 40 : 16;
const dayMs = 86_400_000;
const seeds = Array.from({ length: Number(process.env.SEEDS ?? 2) }, (_, at) => testSeed + 1 + at);

it.each(seeds)(
  'commands change exactly what was asked for, seed %i',
  { timeout: 180_000 },
  async (seed) => {
    const actions = new Actions(seededRandom(seed));
    // Even seeds occasionally clear the history, so that commands must rely on retained versions.
    const forgets = seed % 2 === 0;
    if (forgets) await node.kv.retention.set('', { versions: 1000 });
    for (const tree of [...trees, ...trees]) await node.kv.set(actions.key(tree), actions.value());
    const past: PastState[] = [];
    let effective = 0;
    for (let step = 0; step < steps; step += 1) {
      await disturb(actions);
      const before = await observe();
      past.push(before);
      const action = actions.next(before.keys, past);
      const readable = actions.chance(0.25)
        ? trees.map((tree) => tree + actions.pick(['', 'db/']))
        : undefined;
      const after = await checkAction(action, before, readable);
      if (forgets && actions.chance(0.3)) await node.forgetHistory();
      if (after.revision === before.revision) continue;
      effective += 1;
      if (actions.chance(0.5)) await checkUndo(action, before, after, actions.chance(0.5));
    }
    expect(effective).toBeGreaterThan(steps / 4);
  },
);

/** Simulates other clients' writes and clock jumps between commands. */
async function disturb(actions: Actions): Promise<void> {
  if (actions.chance(0.1)) await node.kv.set(actions.key(), actions.value(), { ttlMs: 30 * dayMs });
  if (actions.chance(0.1)) {
    const { id: leaseId } = await node.kv.grantLease(30 * dayMs);
    await node.kv.set(actions.key(), actions.value(), { leaseId });
  }
  if (actions.chance(0.1)) {
    const key = actions.key();
    // Keep backward jumps small, or the certificates would not be valid yet.
    clockOffsetMs = actions.pick([-4, 120]) * 60_000;
    const shiftedMs = Date.now();
    const answeredMs = await node.kv
      .set(key, actions.value())
      .then(() => Date.now())
      .finally(() => {
        clockOffsetMs = 0;
      });
    const { author } = await node.kv.get(key);
    // Timestamps don't follow a forward jump while anything can expire.
    expect(author?.timeMs).toBeGreaterThan(Math.min(shiftedMs, Date.now()) - 60_000);
    expect(author?.timeMs).toBeLessThan(answeredMs + 60_000);
  }
}

async function observe(): Promise<PastState> {
  const { entries, revision } = await node.kv.range({});
  const keys: Record<string, Entry> = {};
  for (const { key, value, leaseId, expiresAtMs } of entries.filter((one) => one.type === 'item')) {
    const expiry = leaseId ? 'lease' : expiresAtMs && 'ttl';
    keys[key] = { value: Buffer.from(value).toString(), ...(expiry && { expiry }) };
  }
  const timeMs = Date.now();
  // Wait for the clock to advance, so that later changes get a different timestamp.
  while (Date.now() === timeMs) await nextTurn();
  return { keys, revision, timeMs };
}

async function checkAction(
  action: Action,
  before: PastState,
  readable?: readonly string[],
): Promise<PastState> {
  const { line, stdin = '', named, expected, refusals, mayLeave } = action;
  const run = (flags: string) =>
    readable
      ? node.runReading(readable, `${line} ${flags}`, { stdin })
      : node.run(`${line} ${flags}`, { stdin });
  const preview = line.startsWith('set') ? undefined : await run('-j --dry-run');
  expect((await observe()).revision, `${line} --dry-run`).toBe(before.revision);
  const { exit, stderr } = await run('-j');
  const after = await observe();
  const context = `${line} ${stdin} at revision ${before.revision}, reading ${readable ?? 'all'}\n${stderr}`;
  if (exit !== 0) {
    expect(after.revision, context).toBe(before.revision);
    if (!(readable && exit === 5)) expect(refusals?.test(stderr), context).toBe(true);
    return after;
  }
  // Timestamps must track the wall clock even after a jump, with up to a second of skew.
  for (const timeMs of await timestampsSince(before)) {
    expect(timeMs, context).toBeGreaterThanOrEqual(before.timeMs);
    expect(timeMs, context).toBeLessThanOrEqual(after.timeMs + 1000);
  }
  const effect = differences(before.keys, after.keys);
  expect(
    effect.filter((key) => !named.some((name) => key.startsWith(name))),
    context,
  ).toEqual([]);
  const left = select(
    before.keys,
    (key) =>
      Boolean(mayLeave?.includes(key)) &&
      stderr.includes(`"${key}" was not reverted because it had a lease`),
  );
  if (expected) expect(after.keys, context).toEqual({ ...expected, ...left });
  if (preview === undefined) return after;
  expect(preview.exit, context).toBe(0);
  const plan = JSON.parse(preview.stdout);
  if (plan.changes) expect(new Set(plan.changes), context).toEqual(await writesSince(before));
  else expect(plan.deleted, context).toBe(effect.length);
  return after;
}

/** Reverts the action, either by revision or as the latest change under its prefix, and checks the result. */
async function checkUndo(
  { line, named }: Action,
  before: PastState,
  after: PastState,
  byTree: boolean,
): Promise<void> {
  const isPermanent = (key: string) => !before.keys[key]?.expiry && !after.keys[key]?.expiry;
  const isUnleased = (key: string) =>
    before.keys[key]?.expiry !== 'lease' && after.keys[key]?.expiry !== 'lease';
  const changed = differences(before.keys, after.keys);
  if (!changed.some(isUnleased)) return;
  // A change to only keys with a TTL could be a heartbeat, so it must be named by its revision.
  const tree =
    byTree &&
    changed.some(isPermanent) &&
    trees.find((one) => named.every((name) => name.startsWith(one)));
  const undo = `revert -y ${tree ? `--prefix ${tree}` : `--undo ${await lastKnownRevision(before)} --whole`}`;
  const { exit, stderr } = await node.run(undo);
  const context = `${line} at revision ${before.revision}, then ${undo}\n${stderr}`;
  expect(exit, context).toBe(0);
  const restored = {
    ...select(after.keys, (key) => !isUnleased(key)),
    ...select(before.keys, isUnleased),
  };
  expect((await observe()).keys, context).toEqual(restored);
}

/** Returns the last revision in the history. Retained versions omit revisions that only deleted a leased key. */
async function lastKnownRevision({ revision }: PastState): Promise<number> {
  let last = 0;
  for await (const message of node.kv.history({}, { fromRevision: revision + 1 }))
    last = message.revision;
  return last;
}

async function timestampsSince({ revision }: PastState): Promise<number[]> {
  const { entries } = await node.kv.range({}, { authors: true });
  return entries.flatMap((one) =>
    one.type === 'item' && one.modRevision > revision ? (one.author?.timeMs ?? 0) : [],
  );
}

function differences(before: Keys, after: Keys) {
  return Object.keys({ ...before, ...after }).filter(
    (key) => JSON.stringify(before[key]) !== JSON.stringify(after[key]),
  );
}

/** Reads the writes from the history, so that rewriting an unchanged value also counts. */
async function writesSince({ revision }: PastState): Promise<Set<object>> {
  const writes = new Set<object>();
  for await (const message of node.kv.history({}, { fromRevision: revision + 1 })) {
    for (const event of message.type === 'changes' ? message.events : []) {
      if (event.type === 'delete') writes.add({ action: 'delete', key: event.key });
      else
        writes.add({ action: event.item.version === 1 ? 'create' : 'update', key: event.item.key });
    }
  }
  return writes;
}
