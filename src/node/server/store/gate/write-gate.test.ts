import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { applyAt, newStore } from '../../../../../test/support/kv/past-model.ts';
import { restartOf } from '../../../../../test/support/kv/store-model.ts';
import { MokvError } from '../../../../shared/errors.ts';
import { type Guard, noRules } from '../../../../shared/guards/guard.ts';
import { byteStringOfText as keyOf } from '../../../../shared/keys/byte-string.ts';
import type { Command } from '../../../kv/commands/command.ts';
import { rangeOfPrefix } from '../../../kv/key-range.ts';
import type { Proposal } from '../../../kv/write-check.ts';
import { limits as reserve } from './lock-reserve.ts';
import { WriteGate } from './write-gate.ts';

/** A leader whose entries are applied when the test says so. */
class Leader {
  store = newStore();
  isFull = false;
  readonly log: Proposal[][] = [];
  rounds = 0;
  readonly #gate = new WriteGate(() =>
    this.isFull
      ? new MokvError('RESOURCE_EXHAUSTED', 'full', { metadata: { reason: 'store-full' } })
      : undefined,
  );

  guard(name: string, rules: Partial<Guard>): this {
    const { version } = this.store.subjects;
    const trust = { guards: [{ ...noRules, name, ...rules }] };
    this.force({ type: 'setSubject', version, name: '', subject: undefined, loginKey: '', trust });
    return this;
  }

  force(...commands: Command[]): this {
    applyAt(this.store, 1, ...commands);
    return this;
  }

  /** The result of each command is filled in when it is known. */
  propose(...commands: Command[]): string[] {
    const results = commands.map(() => 'in flight');
    const waiting = commands.map(
      (command, at): Proposal => ({
        command,
        done: (error, outcome) => {
          results[at] =
            error instanceof MokvError ? `${error.metadata.reason}` : `${outcome?.type}`;
        },
      }),
    );
    const { store } = this;
    const lastIndex = store.appliedIndex + this.log.length;
    const round = { store, term: 1, lastIndex, clusterVersion: store.clusterVersion, waiting };
    let check = this.#gate.begin(round);
    for (this.rounds = 1; check.mustWait; this.rounds += 1) check = this.#gate.begin(round);
    this.log.push(waiting.flatMap((one) => check.admit(one) ?? []));
    return results;
  }

  applyNext(): void {
    for (const entry of this.log.splice(0, 1)) {
      const { outcomes } = applyAt(this.store, 1, ...entry.map(({ command }) => command));
      for (const [at, { done }] of entry.entries()) done(undefined, outcomes[at]);
    }
  }

  write(...commands: Command[]): string[] {
    const results = this.propose(...commands);
    while (this.log.length > 0) this.applyNext();
    return results;
  }
}

/** The key and the value have `bytes` in all. */
const sized = (key: string, bytes: number) =>
  ({ type: 'set', key: keyOf(key), value: Buffer.alloc(bytes - key.length) }) as const;
const set = (key: string, text: string) => ({ ...sized(key, 99), value: Buffer.from(text) });
const remove = (key: string) => ({ type: 'delete', key: keyOf(key) }) as const;
const clear = (prefix: string) =>
  ({ type: 'deleteRange', ...rangeOfPrefix(keyOf(prefix)) }) as const;
const add = (key: string, increment: bigint) => ({ ...set(key, ''), increment });
type Txn = Extract<Command, { type: 'txn' }>;
const txn = (success: Txn['success'], failure: Txn['failure'] = []): Txn => ({
  type: 'txn',
  compares: [],
  success,
  failure,
});
const withId = (command: Command, sequence: number, firstOpen = 1): Command => ({
  ...command,
  request: { client: keyOf('root\0c'), sequence, firstOpen },
});

describe('a quota', () => {
  const withQuota = (quotaBytes: number) => new Leader().guard('p/', { quotaBytes });

  it('can be filled exactly, and limits only its prefix', () => {
    const results = withQuota(100).write(sized('p/a', 100), sized('p/b', 3), sized('q', 500));
    expect(results).toEqual(['set', 'quota', 'set']);
  });

  it('applies together with the quotas of enclosing prefixes', () => {
    const leader = withQuota(100).guard('p/é/', { quotaBytes: 1000 });
    expect(leader.write(set('p/é/a', 'x'.repeat(100)))).toEqual(['quota']);
  });

  it('counts the writes of earlier rounds until they are applied, and each key once', () => {
    const leader = withQuota(100);
    leader.propose(sized('p/a', 60));
    expect(leader.write(sized('p/b', 41), sized('p/a', 60), sized('p/b', 40))).toEqual([
      'quota',
      'set',
      'set',
    ]);
    leader.write(remove('p/a'));
    expect(leader.write(sized('p/c', 60))).toEqual(['set']);
  });

  it.each<[string, Command, string]>([
    ['the same size', sized('p/a', 50), 'set'],
    ['one more byte', sized('p/a', 51), 'quota'],
    ['a delete', remove('p/a'), 'delete'],
    ['a new expiry', { type: 'touch', key: keyOf('p/a'), ttlMs: 5 }, 'touch'],
    ['a rename', txn([remove('p/a'), sized('p/b', 50)]), 'txn'],
    ['a replaced folder', txn([clear('p/'), sized('p/a', 30), sized('p/b', 24)]), 'txn'],
    ['a folder that grows', txn([clear('p/'), clear('p/'), sized('p/a', 55)]), 'quota'],
    ['growth in the other branch', txn([], [sized('p/b', 3)]), 'quota'],
    ['growth in a nested branch', txn([txn([remove('p/a')]), sized('p/b', 3)]), 'quota'],
    ['an increment of the same length', add('p/n', 1n), 'set'],
    ['an increment that adds a digit', add('p/n', 5n), 'quota'],
  ])('that is exceeded answers %s', (_, command, result) => {
    const leader = withQuota(10).force(sized('p/a', 50), set('p/n', '5'));
    expect(leader.write(command)).toEqual([result]);
  });

  it('lets only one of two renames reuse the space', () => {
    const rename = (to: string) => txn([remove('p/a'), sized(to, 50)]);
    const leader = withQuota(50).force(sized('p/a', 50));
    expect(leader.write(rename('p/b'), rename('p/c'))).toEqual(['txn', 'quota']);
  });

  it('is never passed, whatever is in flight', async () => {
    const key = fc.constantFrom('p/a', 'p/b', 'p/c/d', 'p/c/e', 'q');
    const write = fc.oneof(
      {
        weight: 4,
        arbitrary: fc.tuple(key, fc.integer({ min: 5, max: 40 })).map((one) => sized(...one)),
      },
      { weight: 1, arbitrary: key.map(remove) },
      { weight: 1, arbitrary: fc.constantFrom('', 'p/', 'p/c/').map(clear) },
    );
    const branching = (operation: fc.Arbitrary<Txn['success'][number]>) =>
      fc
        .tuple(fc.array(operation, { maxLength: 3 }), fc.array(operation, { maxLength: 3 }), key)
        .map(([success, failure, name]) => ({
          ...txn(success, failure),
          compares: [{ key: keyOf(name), version: 0 }],
        }));
    const command = fc.oneof(write, branching(fc.oneof(write, write, branching(write))));
    const steps = fc.array(fc.tuple(command, fc.nat(2)), { minLength: 20, maxLength: 40 });
    const seen = new Set<string>();
    await fc.assert(
      fc.property(fc.integer({ min: 20, max: 120 }), steps, (quota, all) => {
        const leader = withQuota(quota).force(sized('p/a', 40), sized('p/c/d', 30));
        const usage = () => leader.store.bytesIn(rangeOfPrefix(keyOf('p/')));
        const apply = () => {
          const before = usage();
          leader.applyNext();
          expect(usage()).toBeLessThanOrEqual(Math.max(quota, before));
        };
        const results = all.map(([one, applied]) => {
          for (let count = 0; count < applied; count += 1) apply();
          return leader.propose(one);
        });
        while (leader.log.length > 0) apply();
        for (const [result = ''] of results) seen.add(result);
      }),
      { numRuns: 200 },
    );
    expect([...seen].sort()).toEqual(['delete', 'deleteRange', 'quota', 'set', 'txn']);
  });
});

describe('a schema', () => {
  const withSchema = () => new Leader().guard('*/port', { schema: '{"type":"integer"}' });

  it.each<[Command, string]>([
    [set('a/port', '80'), 'set'],
    [set('a/port', 'banana'), 'schema'],
    [set('a/ports', 'banana'), 'set'],
    [txn([], [txn([], [set('a/port', 'banana')])]), 'schema'],
    [add('a/port', 1n), 'schema'],
    [remove('a/port'), 'delete'],
  ])('checks write %#', (command, result) => {
    expect(withSchema().write(command)).toEqual([result]);
  });

  it('spreads a large transaction over several rounds', () => {
    const leader = withSchema();
    const sets = Array.from({ length: 4000 }, (_, at) => set(`${at}/port`, '1'));
    expect(leader.write(txn([...sets, set('z/port', 'x')]))).toEqual(['schema']);
    expect(leader.rounds).toBeGreaterThan(1);
  });

  it('counts the work of small values that are slow to check', () => {
    const nested = { items: { $ref: '#' } };
    const schema = JSON.stringify({ allOf: [nested, nested] });
    const leader = new Leader().guard('a', { schema });
    const slow = () => set('a', `${'['.repeat(40)}${']'.repeat(40)}`);
    expect(new Set(leader.write(...Array.from({ length: 10 }, slow)))).toEqual(new Set(['schema']));
    expect(leader.rounds).toBeGreaterThanOrEqual(5);
  });

  it('that does not compile refuses writes, and does not throw', () => {
    expect(new Leader().guard('a', { schema: '{' }).write(set('a', '1'))).toEqual(['schema']);
  });
});

describe('a retry', () => {
  it('gets its first result, whether that is applied or in flight', () => {
    const leader = new Leader().guard('p/', { quotaBytes: 100 });
    const first = withId(txn([sized('p/a', 60), remove('p/b')]), 1);
    leader.propose(first, sized('p/c', 40));
    leader.applyNext();
    leader.propose(remove('p/a'));
    leader.guard('p/', { quotaBytes: 1 });
    expect([leader.write(first), leader.write(first)]).toEqual([['txn'], ['txn']]);
    expect(leader.store.get(keyOf('p/a'))).toBeUndefined();
  });

  it("of a refused write is not applied after its client's next write, even after a restart", () => {
    const leader = new Leader().guard('p/', { quotaBytes: 100 });
    const writes = [withId(sized('p/a', 200), 1), withId(sized('p/a', 10), 2)];
    expect([leader.write(...writes), leader.write(...writes)]).toEqual([
      ['quota', 'set'],
      ['quota', 'set'],
    ]);
    leader.store = restartOf(leader.guard('p/', { quotaBytes: 1000 }).store);
    expect(leader.write(...writes)).toEqual(['refused', 'set']);
    expect(leader.store.bytes).toBe(10);
  });

  it('with an ID that the user chose succeeds once there is space', () => {
    const leader = new Leader().guard('p/', { quotaBytes: 100 });
    const write = withId(sized('p/a', 200), 7, 0);
    expect(leader.write(write)).toEqual(['quota']);
    leader.store = restartOf(leader.guard('p/', { quotaBytes: 1000 }).store);
    expect(leader.write(write)).toEqual(['set']);
  });
});

describe('a full store', () => {
  const grant: Command = { type: 'grantLease', ttlMs: 1000, owner: keyOf('root') };
  const lock = (key: string) => ({ ...sized(key, 50), leaseId: 1 });
  const full = (...commands: Command[]) => {
    const leader = new Leader().force(...commands);
    leader.isFull = true;
    return leader;
  };

  it('accepts what does not grow it', () => {
    const results = full(sized('a', 50)).write(sized('a', 50), sized('a', 51), sized('b', 1));
    expect(results).toEqual(['set', 'store-full', 'store-full']);
  });

  it('counts retained versions, until the oldest is dropped', () => {
    const rule: Command = { type: 'setRetention', prefix: keyOf('a'), versions: 2, deletedMs: 0 };
    const touch: Command = { type: 'touch', key: keyOf('a'), ttlMs: 0 };
    const leader = full(rule, sized('a', 50));
    expect(leader.write(sized('a', 50), touch)).toEqual(['store-full', 'store-full']);
    leader.force(sized('a', 60));
    expect(leader.write(sized('a', 51), sized('a', 50))).toEqual(['store-full', 'set']);
  });

  it('has a limited reserve for locks, which released locks return to', () => {
    const leader = full(grant);
    const locks = Array.from({ length: reserve.countMax }, (_, at) => lock(`locks/${at}`));
    const taken = leader.propose(...locks);
    expect(leader.write(lock('more'))).toEqual(['store-full']);
    expect(new Set(taken)).toEqual(new Set(['set']));
    leader.write(remove('locks/0'));
    const large = { ...sized('large', reserve.keyBytesMax + 1), leaseId: 1 };
    expect(leader.write(large, txn([lock('more')]))).toEqual(['store-full', 'txn']);
  });

  it('grants a limited number of leases', () => {
    const leader = full();
    const granted = leader.write(...Array.from({ length: reserve.countMax }, () => grant));
    expect([new Set(granted), leader.write(grant)]).toEqual([new Set(['lease']), ['store-full']]);
  });
});
