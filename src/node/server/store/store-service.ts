import type { ByteString } from '../../../shared/keys/byte-string.ts';
import type {
  Command,
  CommandOutcome,
  DeleteRangeWrite,
  Query,
  Transaction,
  TransactionOperation,
  Write,
} from '../../kv/commands/command.ts';
import { treesOf } from '../../kv/store-state.ts';
import type { Reader } from '../../memory/pinned-views.ts';
import type { Authorization } from '../access/authorization.ts';
import type { AuditRecorder } from '../audit.ts';
import type { LocalNode } from '../local-node.ts';
import type { ClientMemory } from '../memory/client-memory.ts';
import { UserSemaphore } from '../memory/user-semaphore.ts';
import { checkContents } from '../refusals.ts';
import { WatchHub } from '../watch/watch-hub.ts';
import { auditsKeys, type Ending, recordUses } from './key-audit.ts';
import { checkUses, type ForbiddenKeys, ReadRight } from './key-rights.ts';
import { type Caller, type NamedRange, readOf, usesOf } from './key-uses.ts';
import { LeaseRights } from './lease-rights.ts';
import type { Listing } from './listing.ts';
import { refusalOf } from './outcomes.ts';
import {
  faultOfRequest,
  latestSessions,
  type RequestId,
  requestKeyOf,
  type SessionList,
} from './sessions.ts';
import { StoreLeases } from './store-leases.ts';
import { checkOperation, type ServiceLimits } from './store-limits.ts';
import { type Consistency, type Found, type Seen, StoreReads } from './store-reads.ts';
import { StoreRetention } from './store-retention.ts';
import { StoreWrites, type WriteListener } from './store-writes.ts';

export interface StoreServiceOptions {
  readonly node: LocalNode;
  readonly authorization: Pick<Authorization, 'policy'>;
  /** Whether the node has applied everything that was acknowledged before it started. */
  readonly hasCaughtUp: () => boolean;
  readonly audit: AuditRecorder;
  readonly limits: ServiceLimits;
  readonly clients: ClientMemory;
}

/** A command that changes keys. */
export type KeyCommand = Command & (Write | Transaction);

interface ListRequest {
  readonly range: NamedRange;
  readonly consistency?: Consistency;
  /** Without it, the caller registers the view itself. */
  readonly reader?: Reader;
}

/** Reads keys after a barrier that they share, mostly at once. Fails like `StoreService.get`. */
export type KeyReader = (key: ByteString) => Found | Promise<Found>;

/** Counts as one of its user's watches until it is disposed of. */
export interface WatchPermit extends Disposable {
  readonly right: ReadRight;
  /** Records why the watch has ended against the will of its caller. */
  failed(error: unknown): void;
}

/**
 * The store as all APIs use it. Each method checks the rights of its caller first, then the limits, does the work,
 * and records in the audit log what became of it. An API only translates its messages and errors.
 */
export class StoreService {
  readonly node: LocalNode;
  readonly leases: StoreLeases;
  readonly retention: StoreRetention;
  readonly watchHub: WatchHub;
  /** Whatever goes through much of the store counts as a list. */
  readonly lists: UserSemaphore;
  /** Whatever waits for a change of the store counts as a watch. */
  readonly clients: Pick<ClientMemory, 'addWatch'>;
  readonly #reads: StoreReads;
  readonly #writes: StoreWrites;
  readonly #authorization: Pick<Authorization, 'policy'>;
  readonly #audit: AuditRecorder;

  constructor({ node, authorization, hasCaughtUp, audit, limits, clients }: StoreServiceOptions) {
    const rights = new LeaseRights(node, authorization);
    this.node = node;
    this.#authorization = authorization;
    this.#audit = audit;
    this.clients = clients;
    this.#reads = new StoreReads(node, hasCaughtUp);
    this.#writes = new StoreWrites(node, limits, rights);
    this.leases = new StoreLeases({
      node,
      rights,
      audit,
      reads: this.#reads,
      writes: this.#writes,
    });
    this.retention = new StoreRetention({
      node,
      authorization,
      reads: this.#reads,
      writes: this.#writes,
    });
    this.watchHub = new WatchHub(node, node.memory.floors.pinned);
    this.lists = new UserSemaphore({
      what: 'lists',
      perUserMax: limits.listsPerUserMax,
      perUserKey: 'lists-per-user-max',
    });
  }

  get pendingWrites(): number {
    return this.#writes.inFlight;
  }

  /** The barriers, for those who need a current node and read no key. */
  get reads(): Pick<StoreReads, 'barrier' | 'barrierFor'> {
    return this.#reads;
  }

  /** Checks an operation without doing it, and records a refusal. @throws PERMISSION_DENIED, and like `checkOperation` */
  admit(caller: Caller, operation: TransactionOperation): void {
    const uses = usesOf(operation);
    try {
      checkUses(this.#authorization.policy, caller.user, uses);
      checkOperation(operation);
    } catch (error) {
      recordUses(this.#audit, caller, uses, { error });
      throw error;
    }
  }

  /** Waits for what an API needs before an operation, if that is admitted. A failure is recorded as the operation's. */
  async prepare<Result>(
    caller: Caller,
    operation: TransactionOperation,
    work: () => Promise<Result>,
  ): Promise<Result> {
    this.admit(caller, operation);
    return work().catch((error: unknown) => {
      recordUses(this.#audit, caller, usesOf(operation), { error });
      throw error;
    });
  }

  /** Throws like `admit`. Rejects with NOT_FOUND, and when this node cannot answer with that consistency. */
  get(caller: Caller, key: ByteString, consistency: Consistency): Promise<Found> {
    return this.#get(caller, key, () => this.#reads.get(key, consistency, caller));
  }

  /** A linearizable `get` to which a missing key is no failure. */
  lookUp(caller: Caller, key: ByteString): Promise<Seen> {
    const reads = this.#reads;
    return this.#get(caller, key, () => reads.barrier().then(() => reads.lookUp(key, caller)));
  }

  /** Passes one barrier for many linearizable gets. If that fails, each of them does. */
  reader(caller: Caller): Promise<KeyReader> {
    return this.#reads.barrier().then(
      (): KeyReader => (key) => this.#get(caller, key, () => this.#reads.getPresent(key, caller)),
      (error: unknown): KeyReader =>
        (key) =>
          this.#get(caller, key, () => Promise.reject(error)),
    );
  }

  /** Has `send` go through one state of a range, without the keys that the caller may not read. */
  async list<Result>(
    caller: Caller,
    { range, consistency = {}, reader }: ListRequest,
    send: (listing: Listing) => Promise<Result>,
  ): Promise<Result> {
    const uses = [readOf('list', range)];
    try {
      const right = new ReadRight(this.#authorization, caller.user, range, 'leaveOut');
      right.check();
      using _place = await this.lists.takeInTurn(caller.user);
      const read = await this.#reads.view(consistency, range, (key) => right.allows(key));
      using _view = reader && this.node.views.read(treesOf(read.view), reader);
      const result = await send({ ...read, right, pacer: this.node.pacer });
      recordUses(this.#audit, caller, uses, {});
      return result;
    } catch (error) {
      recordUses(this.#audit, caller, uses, { error });
      throw error;
    }
  }

  /** Answers a transaction that only reads. Its ranges are refused unless the caller may read all of them. */
  query(caller: Caller, query: Query, consistency: Consistency): Promise<CommandOutcome> {
    return new Promise((applied, failed) => {
      const listener = this.#admitted(caller, query, { applied, failed });
      if (listener)
        this.#reads.query(query, consistency, caller).then(listener.applied, listener.failed);
    });
  }

  /** Resolves with the outcome, which may be a refusal (outcomes.ts). Rejects like `admit` and `StoreWrites.propose`. */
  write(caller: Caller, command: KeyCommand, sequence?: object): Promise<CommandOutcome> {
    return new Promise((applied, failed) =>
      this.begin(caller, command, { applied, failed }, sequence),
    );
  }

  /** Like `write`, without a promise. The writes of one `sequence` keep their order. */
  begin(caller: Caller, command: KeyCommand, listener: WriteListener, sequence?: object): void {
    const admitted = this.#admitted(caller, command, listener);
    if (admitted) this.#writes.begin(caller.user, command, admitted, sequence);
  }

  /** Says what the write would delete. It takes the rights to that write, and leaves no record. */
  async tryDeleteRange({ user }: Caller, write: DeleteRangeWrite): Promise<CommandOutcome> {
    checkUses(this.#authorization.policy, user, usesOf(write));
    using _place = this.lists.take(user);
    const { view } = await this.#reads.view({}, write);
    return {
      type: 'deleteRange',
      revision: view.revision,
      deleted: view.count(write.start, write.end),
    };
  }

  /** Lets the caller open a watch at `watchHub`. That may last for days, so it is recorded now. */
  watch(caller: Caller, range: NamedRange, forbidden: ForbiddenKeys): WatchPermit {
    const right = new ReadRight(this.#authorization, caller.user, range, forbidden);
    const record = (error?: unknown): void =>
      recordUses(this.#audit, caller, [readOf('watch', range)], { error });
    try {
      right.check();
      checkContents(this.node);
      const counted = this.clients.addWatch(caller.user);
      record();
      return { right, failed: record, [Symbol.dispose]: counted[Symbol.dispose] };
    } catch (error) {
      record(error);
      throw error;
    }
  }

  /** Forgets the history before this revision. That is administration, which the gate allows and records. */
  compact({ user }: Caller, revision: number): Promise<CommandOutcome> {
    return this.#writes.propose(user, { type: 'compact', revision });
  }

  /** What a request of this caller was answered, if the store remembers it. */
  async outcomeOf({ user }: Caller, requestId: RequestId): Promise<CommandOutcome | undefined> {
    const request = requestKeyOf(user, requestId);
    const fault = faultOfRequest(request);
    if (fault !== undefined) throw fault;
    await this.#reads.barrier();
    return this.node.outcomeOf(request);
  }

  /** Lists the sessions of the caller, or those of all users to one who may `observe` the cluster. */
  async sessions({ user }: Caller, limit: number): Promise<SessionList> {
    using _place = this.lists.take(user);
    await this.#reads.barrier();
    const seesAll = this.#authorization.policy.mayCluster(user, 'observe');
    return await latestSessions(this.node, seesAll ? undefined : user, limit);
  }

  /** To be called when the node has answered everybody. */
  close(): void {
    this.#reads.close();
    this.#writes.close();
  }

  #get<Answer extends Seen | Promise<Seen>>(
    caller: Caller,
    key: ByteString,
    read: () => Answer,
  ): Answer | Promise<Awaited<Answer>> {
    const get = { type: 'get', key } as const;
    this.admit(caller, get);
    if (!this.#audit.reads?.meets(key)) return read();
    const found = (async (): Promise<Awaited<Answer>> => await read())();
    const record = (ending: Ending): void => recordUses(this.#audit, caller, usesOf(get), ending);
    found.then(record, (error: unknown) => record({ error }));
    return found;
  }

  /** Returns a listener that also records the outcome. If the command is refused, tells the given one instead. */
  #admitted(
    caller: Caller,
    command: KeyCommand,
    listener: WriteListener,
  ): WriteListener | undefined {
    try {
      this.admit(caller, command);
    } catch (error) {
      listener.failed(error);
      return undefined;
    }
    if (!auditsKeys(this.#audit)) return listener;
    return {
      applied: (outcome) => {
        const error = refusalOf(outcome);
        const ending = !error && 'revision' in outcome ? outcome : { error };
        recordUses(this.#audit, caller, usesOf(command, outcome), ending);
        listener.applied(outcome);
      },
      failed: (error) => {
        recordUses(this.#audit, caller, usesOf(command), { error });
        listener.failed(error);
      },
    };
  }
}
