import type { Command, CommandOutcome, Write } from '../../../src/node/kv/commands/command.ts';
import type { StoreView } from '../../../src/node/kv/store-state.ts';
import { internal } from '../../../src/node/server/actor.ts';
import { namedRange } from '../../../src/node/server/store/key-access.ts';
import type { ByteString } from '../../../src/shared/keys/byte-string.ts';
import { limits as sizeLimits } from '../../../src/shared/keys/size-limits.ts';
import { check } from '../checkers/violation.ts';
import { unrecordedPrefix } from '../history.ts';
import { keyOf } from './answers.ts';
import type { ClientOptions } from './client.ts';
import { TreeMarks } from './tree-marks.ts';

const limits = {
  /**
   * Enough keys to reach every size threshold: a branch splits at 65 leaves (at most 3,600 keys), a lease counts as
   * large at 1,025 keys, and its expiry is a large revision for watches at 2,049 keys.
   */
  keys: 4096,
  /** Short enough that the lease expires soon after the last write, so the cluster is idle when the run ends. */
  ttlMs: 1500,
  thinkMeanMs: 60,
  restMs: 20_000,
  timeoutMs: 5000,
  leaderlessMs: 200,
  attemptsMax: 20,
  listedMax: 200,
} as const;

/** Yields batches of commands, and receives the outcome of each batch's last command, if known. */
type Script = Generator<readonly Command[], void, CommandOutcome | undefined>;

/**
 * Fills the store until its tree has three levels, revokes or expires a large lease, then deletes most keys. Between
 * steps, lists a range on a random node at the current or an earlier revision.
 */
export class BulkClient {
  readonly #options: ClientOptions;
  readonly #treeMarks: TreeMarks;
  #acknowledgedRevision = 0;
  #values = 0;
  #isStopped = false;

  constructor(options: ClientOptions) {
    this.#options = options;
    this.#treeMarks = new TreeMarks(options.world.marks);
    this.#after(options.rng.between(0, 2000), () => this.#advance(this.#script(), undefined));
  }

  stop(): void {
    this.#isStopped = true;
  }

  *#script(): Script {
    const { rng } = this.#options;
    // Any odd stride visits every key. A stride of 1 exercises splits at the end of a tree node.
    const stride = rng.chance(0.3) ? 1 : 2 * rng.integer(1, limits.keys / 2) + 1;
    const numbers = Array.from({ length: limits.keys }, (_, at) => (at * stride) % limits.keys);
    const unleased = numbers.filter((number) => number % 5 < 2);
    for (const part of partsOf(unleased, 1024)) yield this.#sets(part);
    const granted = yield [{ type: 'grantLease', ttlMs: limits.ttlMs, owner: keyOf('bulk') }];
    if (granted?.type === 'lease') {
      // Interleave leased keys with the others, so that dropping the lease removes only part of each leaf.
      const { leaseId } = granted;
      const leased = numbers.filter((number) => number % 5 >= 2);
      yield this.#sets(leased, { leaseId });
      yield this.#sets(leased.slice(0, 50));
      if (rng.chance(0.7)) yield [{ type: 'revokeLease', leaseId }];
      yield this.#sets(leased.slice(25, 150));
    }
    yield transactionsOf(
      numbers.slice(0, 256).map((number) => ({ type: 'delete', key: keyAt(number) })),
    );
    const borders = numbers.filter((number) => number % 64 === 0);
    for (const starts of partsOf(borders, 32)) {
      yield starts.map((start) => {
        const end = keyAt(start + rng.integer(50, 63));
        return { type: 'deleteRange', start: keyAt(start), end };
      });
    }
  }

  #sets(numbers: readonly number[], lease?: { readonly leaseId: number }): readonly Command[] {
    return transactionsOf(
      numbers.map((number) => {
        this.#values += 1;
        return { type: 'set', key: keyAt(number), value: Buffer.from(`${this.#values}`), ...lease };
      }),
    );
  }

  #advance(script: Script, outcome: CommandOutcome | undefined): void {
    const step = script.next(outcome);
    if (step.done) this.#after(limits.restMs, () => this.#advance(this.#script(), undefined));
    else this.#send(step.value, limits.attemptsMax, (next) => this.#advance(script, next));
  }

  /** Sends the commands with retries. Applying them twice is harmless. */
  #send(
    commands: readonly Command[],
    attempts: number,
    then: (outcome: CommandOutcome | undefined) => void,
  ): void {
    const { watch, rng } = this.#options;
    const process = watch.leaderOf();
    let isOpen = true;
    const settle = (outcome: CommandOutcome | undefined): void => {
      if (!isOpen) return;
      isOpen = false;
      this.#list();
      this.#after(rng.exponential(limits.thinkMeanMs), () => {
        if (process?.isAlive && process.replica.hasStore)
          this.#treeMarks.sample(process.replica.store);
        if (outcome !== undefined || attempts === 1) then(outcome);
        else this.#send(commands, attempts - 1, then);
      });
    };
    this.#after(process === undefined ? limits.leaderlessMs : limits.timeoutMs, () =>
      settle(undefined),
    );
    process?.run(() => {
      if (this.#isStopped) return;
      for (const command of commands) {
        process.replica.propose(command, (_, outcome) => {
          if (outcome !== undefined && 'revision' in outcome) {
            this.#acknowledgedRevision = Math.max(this.#acknowledgedRevision, outcome.revision);
          }
          if (command !== commands.at(-1)) return;
          if (process.replica.hasStore) this.#treeMarks.sample(process.replica.store);
          settle(outcome);
        });
      }
    });
  }

  #list(): void {
    const { rng, servers, world } = this.#options;
    const { process, id } = rng.pick(servers());
    const floor = this.#acknowledgedRevision;
    const revision = rng.chance(0.3) ? Math.max(floor - rng.integer(1, 12), 0) : 0;
    world.scheduler.soon(() =>
      process?.run(() => {
        process.call(
          () => process.reads.view(internal, { revision }, namedRange({})),
          (_, found) => {
            if (found === undefined) return;
            const { view } = found;
            const isRight = revision === 0 ? view.revision >= floor : view.revision === revision;
            check(
              isRight,
              'I14',
              () => `${id} listed keys at revision ${view.revision}, expected ${revision || floor}`,
            );
            world.marks.hit(revision === 0 ? 'rangeListed' : 'pastRangeListed');
            this.#checkRange(id, view);
          },
        );
      }),
    );
  }

  /** I25: a range returns, in order, exactly the keys implied by the committed events. */
  #checkRange(node: string, view: StoreView): void {
    const { rng, watch } = this.#options;
    const first = rng.integer(0, limits.keys - 1);
    const keys = Array.from({ length: limits.listedMax }, (_, at) => keyAt(first + at));
    const [start, end] = [keyAt(first), keyAt(first + limits.listedMax)];
    const present = (revisionOf: (key: ByteString) => number | undefined): string[] =>
      keys.flatMap((key) => (revisionOf(key) ? `${key}@${revisionOf(key)}` : []));
    const { history } = watch.committedLog;
    const expected = present((key) => history.itemAt(key, view.revision)?.modRevision);
    const listed = Array.from(
      view.entries(start, end),
      ([key, item]) => `${key}@${item.modRevision}`,
    );
    const got = present((key) => view.get(key)?.modRevision);
    check(
      `${listed}` === `${expected}` &&
        `${got}` === `${expected}` &&
        view.count(start, end) === expected.length,
      'I25',
      () => `${node}'s keys starting at ${start} differ from the log at revision ${view.revision}`,
    );
  }

  #after(delayMs: number, work: () => void): void {
    this.#options.world.scheduler.after(delayMs, () => {
      if (!this.#isStopped) work();
    });
  }
}

function keyAt(number: number): ByteString {
  return keyOf(`${unrecordedPrefix}/${String(number).padStart(4, '0')}`);
}

function transactionsOf(writes: readonly Write[]): readonly Command[] {
  return partsOf(writes, sizeLimits.shortTxnListMax).map((success) => ({
    type: 'txn',
    compares: [],
    success,
    failure: [],
  }));
}

function partsOf<Item>(items: readonly Item[], size: number): readonly (readonly Item[])[] {
  return Array.from({ length: Math.ceil(items.length / size) }, (_, part) =>
    items.slice(part * size, (part + 1) * size),
  );
}
