import type { RevisionChange } from '../../../src/node/kv/history.ts';
import { ChangeStream } from '../checkers/change-stream.ts';
import { Violation } from '../checkers/violation.ts';
import type { RunningProcess } from '../world.ts';
import type { ClientOptions } from './client.ts';

const limits = {
  /** From client to server or back. */
  latencyMeanMs: 0.3,
  /** The average time until the client notices that its connection has ended, and dials again. */
  noticeMs: 100,
  /** The chance, at each check, that the client changes to another server without need. */
  leaveChance: 0.01,
} as const;

/** A watch on one process, served as in src/node/server/watch/watcher.ts. */
interface Session {
  readonly process: RunningProcess;
  /** The server has sent all changes up to this revision. */
  sentRevision: number;
  unfollow(): void;
  isEnded: boolean;
}

type ChangeWatcherOptions = Pick<ClientOptions, 'number' | 'dice' | 'world' | 'watch' | 'servers'>;

/**
 * Watches all keys: first the history of a store, then the feed of the process. When its connection
 * ends, it continues on another server after the last revision that it has received. When no server
 * remembers the next change, it starts again with the state of one of them.
 */
export class ChangeWatcher {
  readonly #options: ChangeWatcherOptions;
  readonly #stream: ChangeStream;
  #session: Session | undefined;
  #lastNode: string | undefined;
  /** Servers that have answered COMPACTED since the last change was received. */
  readonly #forgetful = new Set<string>();
  #lastArrival = 0;

  constructor(options: ChangeWatcherOptions) {
    this.#options = options;
    const { history } = options.watch.committedLog;
    this.#stream = new ChangeStream(`watcher ${options.number}`, history);
    this.#lookLater();
  }

  /** I17: a server that has applied the whole log has sent all of its changes. */
  checkEnd(): void {
    const session = this.#session;
    if (session === undefined || session.isEnded || !session.process.isAlive) return;
    const { revision } = session.process.replica.store;
    if (session.sentRevision >= revision) return;
    const { id } = session.process.machine;
    throw new Violation(
      'I17',
      `${id} is at revision ${revision}, told were ${session.sentRevision}`,
    );
  }

  #lookLater(): void {
    const { world, dice } = this.#options;
    world.scheduler.after(dice.exponential(limits.noticeMs), () => {
      const session = this.#session;
      const hasEnded = session === undefined || session.isEnded || !session.process.isAlive;
      if (hasEnded || dice.chance(limits.leaveChance)) this.#connect();
      this.#lookLater();
    });
  }

  #connect(): void {
    const { world, dice, servers } = this.#options;
    this.#session?.unfollow();
    this.#session = undefined;
    const known = servers();
    const wanted = known.filter(({ id }) => !this.#forgetful.has(id));
    const { process } = dice.pick(wanted.length > 0 ? wanted : known);
    const beginsAnew = wanted.length === 0;
    world.scheduler.after(dice.exponential(limits.latencyMeanMs), () => {
      process?.run(() => {
        if (this.#session !== undefined) return;
        if (beginsAnew) this.#beginAnew(process);
        else this.#resume(process);
      });
    });
  }

  #resume(process: RunningProcess): void {
    const { world, watch } = this.#options;
    const { history } = process.replica.store;
    const { id } = process.machine;
    const { revision } = this.#stream;
    if (revision < history.compactedRevision) {
      world.marks.hit('watcherCompacted');
      const { snapshotIndex } = watch.viewOf(process);
      this.#stream.compacted(id, history.compactedRevision, snapshotIndex);
      this.#forgetful.add(id);
      return;
    }
    if (revision > 0 && id !== this.#lastNode) world.marks.hit('watcherResumedElsewhere');
    const session = this.#open(process, revision);
    this.#send(session, [...history.since(revision + 1)]);
  }

  #beginAnew(process: RunningProcess): void {
    const view = process.replica.store.view();
    // The node may lag behind what the client has received from another server.
    if (view.revision < this.#stream.revision) return;
    this.#options.watch.committedLog.compare(process.machine.id, view);
    this.#stream.beganAnew(view.revision);
    this.#open(process, view.revision);
  }

  #open(process: RunningProcess, revision: number): Session {
    const unfollow = process.changes.follow({
      changed: (changes) => this.#send(session, changes),
      // This node does not know the changes in between. It answers COMPACTED, and the client
      // continues elsewhere.
      restored: () => {
        session.isEnded = true;
        unfollow();
      },
    });
    const session: Session = { process, sentRevision: revision, unfollow, isEnded: false };
    this.#session = session;
    this.#lastNode = process.machine.id;
    this.#lastArrival = this.#options.world.scheduler.now;
    this.#forgetful.clear();
    return session;
  }

  /** Sends the changes that the client has not received, in their order. */
  #send(session: Session, changes: readonly RevisionChange[]): void {
    const { world, dice } = this.#options;
    const news = changes.filter(({ revision }) => revision > session.sentRevision);
    const last = news.at(-1);
    if (last === undefined) return;
    session.sentRevision = last.revision;
    const { scheduler } = world;
    const arrival = scheduler.now + dice.exponential(limits.latencyMeanMs);
    this.#lastArrival = Math.max(this.#lastArrival, arrival);
    scheduler.after(this.#lastArrival - scheduler.now, () => {
      if (this.#session !== session) return;
      for (const change of news) {
        if ([...change.events].some(({ expired }) => expired)) world.marks.hit('watchedKeyExpired');
        this.#stream.delivered(change);
      }
    });
  }
}
