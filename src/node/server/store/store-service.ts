import { MokvError, messageOf } from '../../../shared/errors.ts';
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
import type { KeyRange } from '../../kv/key-range.ts';
import { treesOf } from '../../kv/store-state.ts';
import type { Reader } from '../../runtime/memory/pinned-views.ts';
import type { Authorization } from '../access/authorization.ts';
import type { Caller } from '../access/caller.ts';
import type { ClientActivity } from '../activity/client-activity.ts';
import type { AuditRecorder } from '../audit.ts';
import { checkNotDiverged } from '../errors.ts';
import type { LocalNode } from '../local-node.ts';
import type { ClientMemory } from '../memory/client-memory.ts';
import { UserSemaphore } from '../memory/user-semaphore.ts';
import { WatchHub } from '../watch/watch-hub.ts';
import {
  type KeyAccess,
  keyAccessesOf,
  type NamedRange,
  rangeAccessOf,
  readAccessOf,
  revealsData,
  type StoreCall,
} from './key-access.ts';
import { type AccessResult, auditAccesses, auditsKeys } from './key-audit.ts';
import {
  AdmittedOperation,
  checkAccesses,
  type ForbiddenKeys,
  ReadPermission,
} from './key-permissions.ts';
import { LeasePermissions } from './lease-permissions.ts';
import type { Listing } from './listing.ts';
import { outcomeToError } from './outcomes.ts';
import {
  latestSessions,
  type RequestId,
  requestKeyOf,
  type SessionList,
  validateRequestKey,
} from './sessions.ts';
import { StoreLeases } from './store-leases.ts';
import { checkOperation, type ServiceLimits } from './store-limits.ts';
import { type Consistency, type Found, type LookupResult, StoreReads } from './store-reads.ts';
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
  readonly activity: ClientActivity;
}

/** A command that changes keys. */
export type KeyCommand = Command & (Write | Transaction);

interface ListRequest {
  readonly range: NamedRange;
  readonly consistency?: Consistency;
  /**
   * Used to cancel the list call if its point-in-time view of the store keeps too much old data in memory. If omitted,
   * the caller must register the view with `node.views` itself.
   */
  readonly reader?: Reader;
}

/** Reads a key after a shared read barrier, usually synchronously. Fails with the same errors as `StoreService.get`. */
export type KeyReader = (key: ByteString) => Found | Promise<Found>;

/** An authorized watch. Counts toward the user's watch limit until disposed. */
export interface WatchPermit extends Disposable {
  readonly permission: ReadPermission;
  /** Audits the error that terminated the watch. */
  failed(error: unknown): void;
}

/**
 * The store interface shared by all APIs. Each method checks permissions, then limits, runs the operation and audits
 * the result. The API layers only translate messages and errors.
 */
export class StoreService {
  readonly node: LocalNode;
  readonly leases: StoreLeases;
  readonly retention: StoreRetention;
  readonly watchHub: WatchHub;
  /** Per-user limit on concurrent lists and other large scans. */
  readonly lists: UserSemaphore;
  readonly activity: ClientActivity;
  readonly #clients: Pick<ClientMemory, 'addWatch'>;
  readonly #reads: StoreReads;
  readonly #writes: StoreWrites;
  readonly #authorization: Pick<Authorization, 'policy'>;
  readonly #audit: AuditRecorder;

  constructor(options: StoreServiceOptions) {
    const { node, authorization, hasCaughtUp, audit, limits, clients, activity } = options;
    const permissions = new LeasePermissions(node, authorization);
    this.node = node;
    this.#authorization = authorization;
    this.#audit = audit;
    this.#clients = clients;
    this.activity = activity;
    this.#reads = new StoreReads(node, hasCaughtUp);
    this.#writes = new StoreWrites(node, limits, permissions);
    this.leases = new StoreLeases({
      node,
      permissions,
      audit,
      holders: activity.holders,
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

  get writes(): Pick<StoreWrites, 'checkGuards'> {
    return this.#writes;
  }

  /** Read barriers, for callers that need an up-to-date node but do not read keys. */
  get reads(): Pick<StoreReads, 'barrier' | 'barrierFor'> {
    return this.#reads;
  }

  /**
   * Authorizes and validates an operation without running it. Rejections are audited.
   * @throws PERMISSION_DENIED, or a validation error from `checkOperation`
   */
  admit(call: StoreCall, operation: TransactionOperation): readonly KeyAccess[] {
    const uses = keyAccessesOf(operation);
    try {
      this.#authorize(call, uses);
      checkOperation(operation);
      return uses;
    } catch (error) {
      this.#use(call, uses);
      auditAccesses(this.#audit, call.record, uses, { error });
      throw error;
    }
  }

  /**
   * Authorizes and validates an operation, then runs `work`, the API-specific setup that precedes it. If `work` fails,
   * the audit log records the operation as failed.
   */
  async prepare<Result>(
    call: StoreCall,
    operation: TransactionOperation,
    work: () => Promise<Result>,
  ): Promise<Result> {
    this.admit(call, operation);
    return work().catch((error: unknown) => {
      auditAccesses(this.#audit, call.record, keyAccessesOf(operation), { error });
      throw error;
    });
  }

  /**
   * Reads a key. Throws if `admit` rejects the read. Rejects with NOT_FOUND, or if this node cannot provide the
   * requested consistency.
   */
  get(call: StoreCall, key: ByteString, consistency: Consistency): Promise<Found> {
    return this.#get(call, key, (reader) => this.#reads.get(key, consistency, reader));
  }

  /** Reads a key linearizably, like `get`, but does not treat a missing key as an error. */
  lookUp(call: StoreCall, key: ByteString): Promise<LookupResult> {
    const reads = this.#reads;
    return this.#get(call, key, (reader) => reads.barrier().then(() => reads.lookUp(key, reader)));
  }

  /** Returns a reader that shares one barrier across many linearizable gets. If the barrier fails, they all fail. */
  reader(call: StoreCall): Promise<KeyReader> {
    return this.#reads.barrier().then(
      (): KeyReader => (key) =>
        this.#get(call, key, (reader) => this.#reads.getCurrent(key, reader)),
      (error: unknown): KeyReader =>
        (key) =>
          this.#get(call, key, () => Promise.reject(error)),
    );
  }

  /** Calls `send` with a consistent view of the range, filtered to the keys that the caller may read. */
  async list<Result>(
    call: StoreCall,
    { range, consistency = {}, reader }: ListRequest,
    send: (listing: Listing) => Promise<Result>,
  ): Promise<Result> {
    const uses = [rangeAccessOf(range)];
    this.#use(call, uses);
    try {
      const permission = new ReadPermission(this.#authorization, call.caller, range, 'omit');
      permission.reauthorize();
      using _slot = await this.lists.takeOrWait(call.caller.user);
      const allows = (key: ByteString): boolean => permission.allows(key);
      const read = await this.#reads.view(permission, consistency, range, allows);
      using _view = reader && this.node.views.read(treesOf(read.view), reader);
      const result = await send({ ...read, permission, pacer: this.node.pacer });
      // Otherwise, a list that has lost its permission halfway would look complete.
      permission.reauthorize();
      auditAccesses(this.#audit, call.record, uses, {});
      return result;
    } catch (error) {
      auditAccesses(this.#audit, call.record, uses, { error });
      throw error;
    }
  }

  /** Executes a read-only transaction. The caller must be allowed to read every key in its ranges. */
  query(call: StoreCall, query: Query, consistency: Consistency): Promise<CommandOutcome> {
    return new Promise((applied, failed) => {
      const listener = this.#admitWrite(call, query, { applied, failed });
      const reader = new AdmittedOperation(call, query, this.#authorization);
      if (listener)
        this.#reads.query(query, consistency, reader).then(listener.applied, listener.failed);
    });
  }

  /**
   * Executes a write and resolves with its outcome, even if the state machine rejected it (see outcomes.ts). Fails with
   * the errors of `admit` and `StoreWrites.propose`.
   */
  write(call: StoreCall, command: KeyCommand, sequence?: object): Promise<CommandOutcome> {
    return new Promise((applied, failed) =>
      this.begin(call, command, { applied, failed }, sequence),
    );
  }

  /** Callback version of `write`. Writes with the same `sequence` are applied in order. */
  begin(call: StoreCall, command: KeyCommand, listener: WriteListener, sequence?: object): void {
    const guarded = revealsData(command) ? this.#withholding(call, command, listener) : listener;
    const admitted = this.#admitWrite(call, command, guarded);
    if (admitted) this.#writes.begin(call.caller, command, admitted, sequence);
  }

  /** Dry run of a range delete. Requires the same permissions, but is not audited. */
  async dryRunDeleteRange(call: StoreCall, write: DeleteRangeWrite): Promise<CommandOutcome> {
    this.#authorize(call, keyAccessesOf(write));
    using _slot = this.lists.take(call.caller.user);
    const admitted = new AdmittedOperation(call, write, this.#authorization);
    const { view } = await this.#reads.view(admitted, {}, write);
    return {
      type: 'deleteRange',
      revision: view.revision,
      deleted: view.count(write.start, write.end),
    };
  }

  /** Authorizes a watch on `watchHub`. Watches can run for days, so they are audited when they open. */
  watch(call: StoreCall, range: NamedRange, forbidden: ForbiddenKeys): WatchPermit {
    const permission = new ReadPermission(this.#authorization, call.caller, range, forbidden);
    const record = (error?: unknown): void =>
      auditAccesses(this.#audit, call.record, [readAccessOf('watch', range)], { error });
    this.#use(call, [readAccessOf('watch', range)]);
    try {
      permission.reauthorize();
      checkNotDiverged(this.node);
      const counted = this.countWatch(call, range);
      record();
      this.activity.watchRequested(call.record, undefined);
      return { permission, failed: record, [Symbol.dispose]: counted[Symbol.dispose] };
    } catch (error) {
      record(error);
      this.activity.watchRequested(call.record, error instanceof MokvError ? error : {});
      throw error;
    }
  }

  /**
   * Counts any call that waits for store changes as a watch, until the result is disposed.
   * @throws RESOURCE_EXHAUSTED at the watch limits
   */
  countWatch(call: StoreCall, range: KeyRange): Disposable {
    const slot = this.#clients.addWatch(call.caller.user);
    const listed = this.activity.watchOpened(call.record, range);
    return {
      [Symbol.dispose]: () => {
        slot[Symbol.dispose]();
        listed[Symbol.dispose]();
      },
    };
  }

  /** Discards history before this revision. This is an admin action, authorized and audited by the interceptor. */
  compact(caller: Caller, revision: number): Promise<CommandOutcome> {
    return this.#writes.propose(caller, { type: 'compact', revision });
  }

  /** Returns the recorded outcome of one of the caller's requests, if it is still retained. */
  async outcomeOf(caller: Caller, requestId: RequestId): Promise<CommandOutcome | undefined> {
    const request = requestKeyOf(caller.user, requestId);
    const fault = validateRequestKey(request);
    if (fault !== undefined) throw fault;
    await this.#reads.barrier();
    return this.node.read(caller).outcomeOf(request);
  }

  /** Lists the caller's sessions, or all users' sessions if the caller has the `observe` permission. */
  async sessions(caller: Caller, limit: number): Promise<SessionList> {
    const { user } = caller;
    using _slot = this.lists.take(user);
    await this.#reads.barrier();
    const seesAll = this.#authorization.policy.allowsCluster(user, 'observe');
    return await latestSessions(this.node, caller, seesAll ? undefined : user, limit);
  }

  /** Call after all requests have completed. */
  close(): void {
    this.#reads.close();
    this.#writes.close();
  }

  /** Attributes keys to the caller. Called once per operation, when it runs or is rejected. */
  #use({ record }: StoreCall, uses: readonly KeyAccess[]): void {
    record.accesses = uses;
    this.activity.keysUsed(record, uses);
  }

  #authorize({ caller }: StoreCall, uses: readonly KeyAccess[]): void {
    caller.reauthorize();
    checkAccesses(this.#authorization.policy, caller.user, uses);
  }

  /** A write that was proposed before a withdrawal may commit after it, but must not return what it has read. */
  #withholding(call: StoreCall, command: KeyCommand, listener: WriteListener): WriteListener {
    const admitted = new AdmittedOperation(call, command, this.#authorization);
    return {
      applied: (outcome) => {
        try {
          admitted.reauthorize();
        } catch (cause) {
          const message = `the write may have been applied, but its result is withheld: ${messageOf(cause)}`;
          return listener.failed(new MokvError('OUTCOME_UNKNOWN', message, { cause }));
        }
        listener.applied(outcome);
      },
      failed: (error) => listener.failed(error),
    };
  }

  #get<Result extends LookupResult | Promise<LookupResult>>(
    call: StoreCall,
    key: ByteString,
    read: (reader: AdmittedOperation) => Result,
  ): Result | Promise<Awaited<Result>> {
    const get = { type: 'get', key } as const;
    this.#use(call, this.admit(call, get));
    const reader = new AdmittedOperation(call, get, this.#authorization);
    if (!this.#audit.reads?.overlaps(key)) return read(reader);
    const found = (async (): Promise<Awaited<Result>> => await read(reader))();
    const record = (result: AccessResult): void =>
      auditAccesses(this.#audit, call.record, [readAccessOf('get', key)], result);
    found.then(record, (error: unknown) => record({ error }));
    return found;
  }

  /**
   * Authorizes and validates a command, and returns a listener that also audits the outcome. If the command is
   * rejected, reports the error to `listener` and returns undefined.
   */
  #admitWrite(
    call: StoreCall,
    command: KeyCommand,
    listener: WriteListener,
  ): WriteListener | undefined {
    try {
      this.#use(call, this.admit(call, command));
    } catch (error) {
      listener.failed(error);
      return undefined;
    }
    return auditsKeys(this.#audit) ? this.#withAudit(call, command, listener) : listener;
  }

  #withAudit(call: StoreCall, command: KeyCommand, listener: WriteListener): WriteListener {
    return {
      applied: (outcome) => {
        const error = outcomeToError(outcome);
        const result = !error && 'revision' in outcome ? outcome : { error };
        auditAccesses(this.#audit, call.record, keyAccessesOf(command, outcome), result);
        listener.applied(outcome);
      },
      failed: (error) => {
        auditAccesses(this.#audit, call.record, keyAccessesOf(command), { error });
        listener.failed(error);
      },
    };
  }
}
