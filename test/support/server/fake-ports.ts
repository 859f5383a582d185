import type { mokv } from '../../../src/api/gen/messages.js';
import { Store } from '../../../src/node/kv/store.ts';
import type { Authorization } from '../../../src/node/server/access/authorization.ts';
import { Caller } from '../../../src/node/server/access/caller.ts';
import { allowAll } from '../../../src/node/server/access/insecure-access.ts';
import { Origin } from '../../../src/node/server/activity/origin.ts';
import type { Actor } from '../../../src/node/server/actor.ts';
import type {
  ClusterMembership,
  NewMember,
  NodeAdministration,
  NodeFacts,
} from '../../../src/node/server/administration/cluster-service.ts';
import type {
  GossipOperations,
  KeyChanges,
  PoolChange,
  PoolKeyOperation,
  PoolListener,
  PoolMember,
} from '../../../src/node/server/administration/gossip-service.ts';
import type { LogInspection } from '../../../src/node/server/administration/observation-service.ts';
import type { AuditedAction, AuditRecorder } from '../../../src/node/server/audit.ts';
import { KeyScope } from '../../../src/node/server/audit.ts';
import type { ServiceLimits } from '../../../src/node/server/store/store-limits.ts';
import type { StopVerdict } from '../../../src/shared/cluster/member-state.ts';
import { MokvError } from '../../../src/shared/errors.ts';

/** Accepts and records every admin operation. */
export class FakeAdministration implements NodeAdministration {
  readonly done: string[] = [];
  isDrained = false;
  logLevel = 'info';

  async drain(_: Actor, drained: boolean): Promise<void> {
    this.isDrained = drained;
  }

  async compact(): Promise<number> {
    this.done.push('compact');
    return 7;
  }

  async reload(): Promise<void> {
    this.done.push('reload');
  }

  setLogLevel(level: string): void {
    this.logLevel = level;
  }

  async facts(): Promise<NodeFacts> {
    return { configuration: { 'node-name': 'n1' }, certificates: [] };
  }

  logLines(count: number): readonly string[] {
    return ['one', '{"level":"debug","key":"secret"}', 'three'].slice(-count);
  }
}

/** Collects audit records in memory. */
export class FakeAudit implements AuditRecorder {
  readonly writes: KeyScope | undefined;
  readonly reads: KeyScope | undefined;
  readonly acts: AuditedAction[] = [];

  constructor(writes: readonly string[] = [], reads: readonly string[] = []) {
    this.writes = KeyScope.of(writes);
    this.reads = KeyScope.of(reads);
  }

  record(act: AuditedAction): void {
    this.acts.push(act);
  }

  /** One line per record, with the user, kind, method, object and outcome. */
  get lines(): readonly string[] {
    return this.acts.map(({ caller, kind, method, operation, object, outcome }) => {
      const name = `${method.slice(method.lastIndexOf('/') + 1)}${operation ? `:${operation}` : ''}`;
      return `${caller.user} ${kind} ${name} ${JSON.stringify(object)} ${outcome}`;
    });
  }
}

/** A single-member gossip pool that records all calls. */
export class FakeGossip implements GossipOperations {
  readonly id = 'n1';
  readonly changes: string[] = [];
  readonly listeners = new Set<PoolListener<PoolChange>>();

  keyFingerprints(): string[] {
    return ['0123456789abcdef'];
  }

  members(): readonly PoolMember[] {
    const tags = new Map([['rpc_addr', '127.0.0.1:1']]);
    const member = { name: 'n1', address: '127.0.0.1:2', status: 'alive', tags } as const;
    return [{ ...member, incarnation: 3, rttMs: undefined }];
  }

  rttMs(from: string, to: string): number {
    return from === to ? 0 : 1.5;
  }

  async join(addresses: readonly string[]): Promise<mokv.v1.IJoinResult[]> {
    this.changes.push(`join ${addresses.join(' ')}`);
    return addresses.map((addr) => ({ addr, failure: '' }));
  }

  forceLeave(name: string, prune: boolean): void {
    this.changes.push(`force ${name} to leave${prune ? ' and forget it' : ''}`);
  }

  async leave(): Promise<void> {
    this.changes.push('leave');
  }

  async keys(operation: PoolKeyOperation, key: Uint8Array): Promise<mokv.v1.IKeyAnswer[]> {
    this.changes.push(`${operation} ${key.length} bytes`);
    const keys = [Buffer.from(key).toString('base64')];
    return [{ name: 'n1', ok: true, message: '', keys, primaryKey: '' }];
  }

  sendEvent(name: string, payload: Uint8Array): void {
    this.changes.push(`event ${name} ${payload.length}`);
  }

  query(
    name: string,
    payload: Uint8Array,
    listener: PoolListener<mokv.v1.IQueryAnswer>,
  ): () => void {
    listener.received({ type: 'ack', name: this.id });
    const answer = Buffer.from(`${name} ${Buffer.from(payload)}`);
    listener.received({ type: 'response', name: this.id, payload: answer });
    setImmediate(() => listener.ended());
    return () => undefined;
  }

  subscribe(listener: PoolListener<PoolChange>): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }
}

/** A fake log with a single entry at index 1. */
export class FakeInspection implements LogInspection {
  hashAt(index: number): number | undefined {
    return index === 1 ? 0xabc : undefined;
  }

  async whenApplied(): Promise<void> {}

  lastEntries(): ReturnType<LogInspection['lastEntries']> {
    const entry = { index: 1, term: 1, type: 'command', bytes: 10, commands: 2 } as const;
    return { entries: [entry], firstIndex: 1 };
  }
}

/** Accepts and records every membership change. */
export class FakeMembership implements ClusterMembership {
  readonly changes: string[] = [];

  async add(_: Actor, { id, address, nonVoter }: NewMember): Promise<void> {
    this.changes.push(`add ${id} ${address} ${nonVoter ? 'nonvoter' : 'voter'}`);
  }

  async promote(_: Actor, id: string): Promise<void> {
    this.changes.push(`promote ${id}`);
  }

  async demote(_: Actor, id: string): Promise<void> {
    this.changes.push(`demote ${id}`);
  }

  async remove(_: Actor, id: string): Promise<void> {
    this.changes.push(`remove ${id}`);
  }

  async transferLeadership(_: Actor, target: string | undefined): Promise<string> {
    this.changes.push(`transfer ${target ?? 'to the best'}`);
    return target ?? 'n2';
  }

  async stepDown(): Promise<void> {
    this.changes.push('step down');
  }

  okToStop(ids: readonly string[]): StopVerdict {
    this.changes.push(`ok to stop ${ids.join(' ')}`);
    return { ok: true, reason: 'nothing is at stake here', voters: 3, healthy: 2, quorum: 2 };
  }
}

/** Delegates to an authorization that is opened later. */
export function lazyAuthorization(opened: () => Authorization): Authorization {
  return {
    get policy() {
      return opened().policy;
    },
    get activeRules() {
      return opened().activeRules;
    },
    get activeText() {
      return opened().activeText;
    },
    reload: () => opened().reload(),
    files: () => opened().files(),
    compile: (rules) => opened().compile(rules),
    replace: (rules, author) => opened().replace(rules, author),
    activate: (rules, author) => opened().activate(rules, author),
    save: () => opened().save(),
    close: () => undefined,
  };
}

/** For a single node, which has no other member to call. */
export const noMembers = { execute: () => Promise.reject(new Error('there is no other member')) };

/** A caller whose access is never withdrawn. */
export function callerNamed(user: string): Caller {
  const rules = { node: { summary: new Store() }, authorization: allowAll() };
  return new Caller(rules, new Origin(user, '127.0.0.1:1', ''), {}, { type: 'authenticated' });
}

export const withdrawn: Actor = {
  reauthorize: () => {
    throw new MokvError('PERMISSION_DENIED', 'access was withdrawn');
  },
};

/** The test server is unmanaged, so its policy and gossip keys are its own. */
export const unsharedState = {
  status: () => null,
  compareWithMembers: () => [],
  tryToCatchUp: async () => undefined,
};

export const localKeyChanges: KeyChanges = {
  areShared: () => false,
  run: async (change) => ({ answers: await change.send() }),
};

export const serviceLimits: ServiceLimits = {
  writesPerUserMax: 4096,
  listsPerUserMax: 4,
  watchesPerUserMax: 10_000,
  watchesMax: 20_000,
};
