import { mokv } from '../../../src/api/gen/messages.js';
import type { ListedGuard } from '../../../src/client/keys/guard-client.ts';
import type {
  ContactListeners,
  HistoryMessage,
  Item,
  LeaseInfo,
  RangeEntry,
  WatchMessage,
} from '../../../src/client/kv-api.ts';
import { MokvError } from '../../../src/shared/errors.ts';
import { withBuiltIn } from '../../../src/shared/guards/guard.ts';
import { compilePattern } from '../../../src/shared/keys/key-pattern.ts';
import type { SourceClient } from '../../../src/tui/source/source-context.ts';
import { completeStatus } from '../client/complete-status.ts';

/** An injected failure. 'hang' makes the call hang until its deadline. */
type Failure = MokvError | 'hang' | undefined;

interface Call {
  readonly perfDeadline?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** A queue that feeds a fake stream until the test injects a failure. */
export class FakeFeed<Thing> {
  readonly #waiting: Thing[] = [];
  #failure: MokvError | undefined;
  #wake: () => void = () => undefined;

  push(...things: readonly Thing[]): void {
    this.#waiting.push(...things);
    this.#wake();
  }

  /** Fails the current stream. The next stream resumes reading from the queue. */
  fail(error: MokvError): void {
    this.#failure = error;
    this.#wake();
  }

  async *read(signal: AbortSignal | undefined): AsyncGenerator<Thing, void, void> {
    for (;;) {
      if (signal?.aborted) throw new MokvError('CANCELLED', 'interrupted');
      const failure = this.#failure;
      this.#failure = undefined;
      if (failure !== undefined) throw failure;
      yield* this.#waiting.splice(0);
      if (this.#failure !== undefined || signal?.aborted) continue;
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
        signal?.addEventListener('abort', () => resolve(), { once: true });
      });
    }
  }
}

/** A fake client for the dashboard's data source. Simulates three nodes whose responses the test controls. */
export class FakeSourceClient implements SourceClient {
  /** Status responses by node ID. Changes apply to subsequent calls. */
  readonly statuses = new Map<string, mokv.v1.IStatusResponse>();
  /** Failures to inject, keyed by method name with an optional argument, such as `statusAt n2`. */
  readonly failures = new Map<string, Failure>();
  readonly load = new Map<string, FakeFeed<mokv.v1.StatsBucket>>();
  readonly eventFeeds = new Map<string, FakeFeed<mokv.v1.ClusterEvent>>();
  readonly clientFeeds = new Map<string, FakeFeed<mokv.v1.ClientsReport>>();
  readonly watched = new FakeFeed<WatchMessage>();
  /** The connection listeners of every watch started so far. */
  readonly contacts: ContactListeners[] = [];
  readonly keys = new Map<string, Item>();
  readonly past: Item[] = [];
  readonly granted: LeaseInfo[] = [];
  readonly listedGuards: ListedGuard[] = [];
  pool: mokv.v1.IMembersResponse;
  /** Each call, with its argument. */
  readonly asked: string[] = [];
  /** The number of streams currently being read. */
  openStreams = 0;
  /** The node that handles calls with no explicit target. */
  connected = 'n1';
  /** Whether the leader can relay a member's status. */
  relays = false;
  /** The age that stale reads report. */
  ageMs = 0;
  /** The revision that range reads report. */
  revision = 1;

  constructor() {
    const ids = ['n1', 'n2', 'n3'];
    for (const id of ids) {
      this.load.set(id, new FakeFeed());
      this.eventFeeds.set(id, new FakeFeed());
      this.clientFeeds.set(id, new FakeFeed());
      this.statuses.set(id, { nodeId: id, ...clusterStatus, role: 'follower' });
    }
    this.statuses.set('n1', { ...this.statuses.get('n1'), role: 'leader', peers: examplePeers });
    this.pool = {
      nodeId: 'n1',
      encrypted: true,
      members: ids.map((name) => ({
        name,
        status: 'alive',
        addr: `10.0.0.1:840${name.slice(1)}`,
        tags: { rpc_addr: addressOf(name), mokv: '1.2.0' },
      })),
    };
  }

  readonly access: SourceClient['access'] = {
    whoAmI: async (call = {}) => {
      await this.#answer('whoAmI', '', call);
      return mokv.v1.WhoAmIResponse.create({ nodeId: this.connected });
    },
  };

  readonly cluster: SourceClient['cluster'] = {
    status: async (call = {}) => {
      await this.#answer('status', '', call);
      return completeStatus(this.statuses.get(this.connected));
    },
    leaderStatus: async (call) => {
      await this.#answer('leaderStatus', '', call);
      const leader = [...this.statuses.values()].find(({ role }) => role === 'leader');
      return completeStatus(leader);
    },
    statusAt: async (address, call) => {
      const id = idAt(address);
      await this.#answer('statusAt', id, call);
      return completeStatus(this.statuses.get(id));
    },
    relayedStatus: async (id, call) => {
      await this.#answer('relayedStatus', id, call);
      return this.relays ? completeStatus(this.statuses.get(id)) : undefined;
    },
    events: (_request, { at, signal } = {}) =>
      this.#stream('events', idOf(at), this.eventFeeds.get(idOf(at)), signal),
    stats: ({ seconds } = {}, { at, signal } = {}) =>
      this.#stream('stats', `${idOf(at)} ${seconds}`, this.load.get(idOf(at)), signal),
    clients: ({ at, signal } = {}) =>
      this.#stream('clients', idOf(at), this.clientFeeds.get(idOf(at)), signal),
    raftLog: async (count, { at, ...call } = {}) => {
      await this.#answer('raftLog', `${idOf(at)} ${count}`, call);
      const entries = [{ index: 9, term: 2, type: 'command', bytes: 12, commands: 1 }];
      return mokv.v1.RaftLogResponse.create({ firstIndex: 1, entries });
    },
    nodeInfo: async (_lines, { at, ...call } = {}) => {
      await this.#answer('nodeInfo', idOf(at), call);
      return mokv.v1.NodeInfoResponse.create({
        nodeId: idOf(at),
        configuration: { 'rpc-port': '8400', 'data-dir': '/d' },
        log: ['started'],
      });
    },
  };

  readonly guards: SourceClient['guards'] = {
    list: async (call = {}) => {
      await this.#answer('guards', '', call);
      return this.listedGuards;
    },
    listSecrets: async (call = {}) => {
      await this.#answer('secrets', '', call);
      return withBuiltIn(this.listedGuards);
    },
  };

  readonly gossip: SourceClient['gossip'] = {
    members: async (call) => {
      await this.#answer('members', '', call);
      return mokv.v1.MembersResponse.create(this.pool);
    },
  };

  async range(
    { prefix = '', start = '', end }: Parameters<SourceClient['range']>[0],
    options: Parameters<SourceClient['range']>[1] = {},
  ) {
    const {
      limit = 0,
      consistency,
      reverse = false,
      delimiter,
      match = '*',
      ignoreCase = false,
    } = options;
    await this.#answer(
      consistency === 'stale' ? 'staleRange' : 'range',
      `${prefix} ${limit}`,
      options,
    );
    const found = [...this.keys.values()]
      .filter(({ key }) => key.startsWith(prefix) && key >= start)
      .filter(({ key }) => compilePattern(match, { ignoreCase })(key))
      .filter(({ key }) => end === undefined || key < end)
      .toSorted((left, right) => (left.key < right.key ? -1 : 1));
    const entries = grouped(found, prefix, delimiter);
    const ordered = reverse ? entries.toReversed() : entries;
    return {
      entries: ordered.slice(0, limit || undefined),
      revision: this.revision,
      more: limit > 0 && ordered.length > limit,
      ageMs: consistency === 'stale' ? this.ageMs : undefined,
    };
  }

  async count({ prefix = '' }: Parameters<SourceClient['count']>[0], call: Call = {}) {
    await this.#answer('count', prefix, call);
    return {
      count: [...this.keys.keys()].filter((key) => key.startsWith(prefix)).length,
      revision: 1,
    };
  }

  watch(
    { prefix, start }: { prefix?: string | undefined; start?: string | undefined },
    call: Call & ContactListeners & { fromRevision?: number | undefined } = {},
  ) {
    this.contacts.push(call);
    const from = call.fromRevision === undefined ? '' : ` from ${call.fromRevision}`;
    return this.#stream('watch', `${prefix ?? start ?? ''}${from}`, this.watched, call.signal);
  }

  async *history(): AsyncGenerator<HistoryMessage, void, void> {
    for (const item of this.past) {
      const event = { type: 'set', item, previous: undefined } as const;
      yield { type: 'changes', revision: item.modRevision, events: [event] };
    }
  }

  async get(key: string, call: Call = {}) {
    await this.#answer('get', key, call);
    const item = this.keys.get(key);
    if (item === undefined) throw new MokvError('NOT_FOUND', `key "${key}" not found`);
    return { ...item, revision: 1, ageMs: undefined };
  }

  async leases({ leaseId }: { leaseId?: number | undefined } = {}) {
    if (leaseId !== undefined) return this.granted.filter(({ id }) => id === leaseId);
    return this.granted.map((lease) => ({ ...lease, keys: [] }));
  }

  /** Sets a key without notifying watches. */
  put(key: string, text: string, modRevision = 1): Item {
    const value = new TextEncoder().encode(text);
    const item = { key, value, modRevision, createRevision: 1, version: 1, leaseId: 0 };
    this.keys.set(key, { ...item, expiresAtMs: undefined });
    return { ...item, expiresAtMs: undefined };
  }

  async #answer(method: string, argument: string, { perfDeadline, signal }: Call): Promise<void> {
    this.asked.push(argument === '' ? method : `${method} ${argument}`);
    const failure = this.failures.get(`${method} ${argument}`) ?? this.failures.get(method);
    if (failure === 'hang') await silence(perfDeadline, signal);
    else if (failure !== undefined) throw failure;
  }

  async *#stream<Thing>(
    method: string,
    argument: string,
    feed: FakeFeed<Thing> | undefined,
    signal: AbortSignal | undefined,
  ): AsyncGenerator<Thing, void, void> {
    await this.#answer(method, argument, {});
    if (feed === undefined) throw new MokvError('UNAVAILABLE', 'there is no such node');
    this.openStreams += 1;
    try {
      yield* feed.read(signal);
    } finally {
      this.openStreams -= 1;
    }
  }
}

const examplePeers = ['n2', 'n3'].map((id) => ({
  ...{ id, state: 'pipeline', matchIndex: 9, nextIndex: 10, lastContactMs: 10 },
}));

const clusterStatus = {
  leaderId: 'n1',
  leaderAddr: '10.0.0.1:8400',
  version: '1.2.0',
  ready: true,
  ...{ term: 2, commitIndex: 9, appliedIndex: 9, lastIndex: 9 },
  servers: ['n1', 'n2', 'n3'].map((id) => ({ id, addr: addressOf(id), voter: true })),
};

function addressOf(id: string): string {
  return `10.0.0.${id.slice(1)}:8400`;
}

function idOf(at: { readonly host: string } | undefined): string {
  return idAt(at?.host ?? '');
}

function idAt(address: string): string {
  return `n${address.split(':')[0]?.split('.')[3]}`;
}

function grouped(
  items: readonly Item[],
  prefix: string,
  delimiter: string | undefined,
): RangeEntry[] {
  if (delimiter === undefined) return items.map((item) => ({ type: 'item', ...item }));
  const groups = Map.groupBy(items, ({ key }) => {
    const end = key.indexOf(delimiter, prefix.length);
    return end < 0 ? key : key.slice(0, end + delimiter.length);
  });
  return [...groups].flatMap(([name, some]): RangeEntry[] =>
    name.endsWith(delimiter)
      ? [{ type: 'group', prefix: name, keys: some.length }]
      : some.map((item) => ({ type: 'item', ...item })),
  );
}

function silence(
  perfDeadline: number | undefined,
  signal: AbortSignal | undefined,
): Promise<never> {
  return new Promise((_, reject) => {
    const end = (): void => {
      clearTimeout(timer);
      reject(new MokvError('DEADLINE_EXCEEDED', 'no answer in time'));
    };
    const timer =
      perfDeadline === undefined ? undefined : setTimeout(end, perfDeadline - performance.now());
    signal?.addEventListener('abort', end, { once: true });
  });
}
