import { describe, expect, it } from 'vitest';
import {
  alive,
  GossipCore,
  peerEndpoint,
  selfName,
  validVsn,
} from '../../../../../test/support/gossip/gossip-core.ts';
import { encodeSerfMessage } from '../codec/serf-codec.ts';
import type { KeyResponse, Query, QueryResponse } from '../messages.ts';

const payload = Buffer.from('?');

function asking(request: { wantsAck?: boolean } = {}) {
  const core = new GossipCore().receive(alive(2), alive(3)).advance(3000).forget();
  const id = core.call((now) => core.gossip.query({ name: 'uptime', payload, ...request }, now));
  const answer = (from: string, text: string, overrides: Partial<QueryResponse> = {}) =>
    core.receiveSerf({
      type: 'queryResponse',
      ltime: 1,
      id,
      from,
      isAck: false,
      payload: Buffer.from(text),
      ...overrides,
    });
  return { core, id, answer };
}

function sentQuery(core: GossipCore): Query | undefined {
  return core.advance(200).sentOf('query')[0]?.message;
}

describe('an outgoing query', () => {
  it('reaches all members, including this node', () => {
    const { core, id } = asking();
    expect(core.eventsOf('query').map(({ name, sourceNode }) => [name, sourceNode])).toEqual([
      ['uptime', selfName],
    ]);
    expect(sentQuery(core)).toMatchObject({ id, ltime: 1, sourceNode: selfName, timeoutMs: 3200 });
  });

  it('reports each response once, including its own, and then finishes', () => {
    const { core, id, answer } = asking({ wantsAck: true });
    answer('n2', 'two');
    answer('n2', 'two again');
    answer('n3', '', { isAck: true });
    answer('n3', 'another id', { id: id + 1 });
    answer('n3', 'another time', { ltime: 7 });
    core.call((now) => core.gossip.respond(1, Buffer.from('self'), now));
    core.advance(3200);
    answer('n3', 'late');
    const relevant = ['queryAck', 'queryResponse', 'queryFinished'];
    expect(core.events.filter(({ type }) => relevant.includes(type))).toEqual([
      { type: 'queryAck', id, from: selfName },
      { type: 'queryResponse', id, from: 'n2', payload: Buffer.from('two') },
      { type: 'queryAck', id, from: 'n3' },
      { type: 'queryResponse', id, from: selfName, payload: Buffer.from('self') },
      { type: 'queryFinished', id, acks: 2, responses: 2 },
    ]);
  });

  it('is rejected when it is too long, or when too many are in flight', () => {
    const { core } = asking();
    const long = () => core.gossip.query({ name: 'q', payload: Buffer.alloc(1024) }, core.now);
    expect(long).toThrow('(limit 1024)');
    const many = () => {
      for (let count = 0; count < 300; count += 1) {
        core.gossip.query({ name: 'q', payload }, core.now);
      }
    };
    expect(many).toThrow('too many gossip queries in flight (limit 256)');
  });

  it('must not have a name that is reserved for Serf', () => {
    const { core } = asking();
    const internal = () => core.gossip.query({ name: '_serf_use-key', payload }, core.now);
    expect(internal).toThrow('_serf_');
  });
});

describe('an outgoing key query', () => {
  it('reports the responses of the members', () => {
    const core = new GossipCore().receive(alive(2)).forget();
    const key = Buffer.alloc(16, 1);
    const id = core.call((now) => core.gossip.queryKeys('install', key, now));
    expect(core.eventsOf('keyQuery').map(({ operation }) => operation)).toEqual(['install']);
    const response: KeyResponse = {
      type: 'keyResponse',
      result: false,
      message: 'no keyring',
      keys: [],
      primaryKey: '',
    };
    const answer = { ltime: 1, id, from: 'n2', isAck: false, payload: encodeSerfMessage(response) };
    core.receiveSerf({ type: 'queryResponse', ...answer });
    core.call((now) => core.gossip.respondKeys(1, { ...response, result: true }, now));
    expect(core.eventsOf('keyResponse')).toEqual([
      { type: 'keyResponse', id, from: 'n2', response },
      { type: 'keyResponse', id, from: selfName, response: { ...response, result: true } },
    ]);
    const sent = sentQuery(core);
    expect([sent?.name, sent?.payload]).toEqual([
      '_serf_install-key',
      encodeSerfMessage({ type: 'keyRequest', key }),
    ]);
  });
});

const nothing = Buffer.alloc(0);

function query(overrides: Partial<Query> = {}): Query {
  return {
    type: 'query',
    ...peerEndpoint(8),
    ltime: 4,
    id: 99,
    sourceNode: 'n8',
    filters: [],
    wantsAck: false,
    noBroadcast: false,
    relayFactor: 0,
    timeoutMs: 3000,
    name: 'uptime',
    payload: Buffer.from('?'),
    ...overrides,
  };
}

function response(payload: Uint8Array, overrides: Partial<QueryResponse> = {}): QueryResponse {
  return {
    type: 'queryResponse',
    ltime: 4,
    id: 99,
    from: selfName,
    isAck: false,
    payload,
    ...overrides,
  };
}

function core(): GossipCore {
  return new GossipCore({ tags: new Map([['role', 'web-1']]) }).forget();
}

describe('an incoming query', () => {
  it('is reported once, and rebroadcast once', () => {
    const node = core().receiveSerf(query(), query());
    expect(node.events).toEqual([
      {
        type: 'query',
        queryId: 1,
        name: 'uptime',
        payload: Buffer.from('?'),
        sourceNode: 'n8',
        timeoutMs: 3000,
      },
    ]);
    const { queued, queryClock } = node.gossip.status();
    expect([queued.queries, queryClock]).toEqual([1, 5]);
  });

  it('is answered straight to its sender, once', () => {
    const node = core().receiveSerf(query());
    const answer = () => node.call((now) => node.gossip.respond(1, Buffer.from('5 days'), now));
    expect([answer(), answer()]).toEqual(['sent', 'tooLate']);
    expect(node.sent).toEqual([{ to: 8, messages: [response(Buffer.from('5 days'))] }]);
  });

  it('rejects a response that is too late or too large', () => {
    const late = core().receiveSerf(query()).advance(3000);
    expect(late.call((now) => late.gossip.respond(1, nothing, now))).toBe('tooLate');
    const long = core().receiveSerf(query());
    expect(long.call((now) => long.gossip.respond(1, Buffer.alloc(1000), now))).toBe('tooLong');
    expect(long.sent).toEqual([]);
  });

  it('is acknowledged in a separate packet if requested', () => {
    const node = core()
      .receive(alive(2))
      .receiveSerf(query({ wantsAck: true }));
    expect(node.sent).toEqual([{ to: 8, messages: [response(nothing, { isAck: true })] }]);
  });

  it('is not rebroadcast if noBroadcast is set', () => {
    const node = core().receiveSerf(query({ noBroadcast: true }));
    expect([node.events.length, node.gossip.status().queued.queries]).toEqual([1, 0]);
  });

  it.each([
    [true, [{ type: 'nodes', names: ['n3', selfName] }]],
    [false, [{ type: 'nodes', names: ['n3'] }]],
    [true, [{ type: 'tag', tag: 'role', expression: '^web-\\d$' }]],
    [false, [{ type: 'tag', tag: 'zone', expression: 'eu' }]],
    [false, [{ type: 'unknown', bytes: Buffer.of(9) }]],
    [
      false,
      [
        { type: 'nodes', names: [selfName] },
        { type: 'tag', tag: 'role', expression: 'db' },
      ],
    ],
  ] as const)(
    'targets this node (%s) with filters %j, and is always rebroadcast',
    (isForUs, filters) => {
      const node = core().receiveSerf(query({ filters, wantsAck: true }));
      expect([node.events.length, node.sent.length]).toEqual(isForUs ? [1, 1] : [0, 0]);
      expect(node.gossip.status().queued.queries).toBe(1);
    },
  );

  it('also has its response relayed through other members if requested', () => {
    const node = core().receive(alive(2), alive(3, 1, { vsn: Buffer.of(1, 4, 2, 2, 5, 5) }));
    node.receiveSerf(query({ relayFactor: 1 })).forget();
    node.call((now) => node.gossip.respond(1, nothing, now));
    expect(node.sent).toEqual([
      { to: 8, messages: [response(nothing)] },
      {
        to: 2,
        messages: [
          {
            type: 'relay',
            destination: peerEndpoint(8),
            destinationName: 'n8',
            message: encodeSerfMessage(response(nothing)),
          },
        ],
      },
    ]);
  });

  it('keeps a bounded number of queries open', () => {
    const node = core();
    for (let id = 1; id <= 1100; id += 1)
      node.receiveSerf(query({ id, ltime: 1 + Math.floor(id / 50) }));
    expect(node.call((now) => node.gossip.respond(1, nothing, now))).toBe('tooLate');
    expect(node.call((now) => node.gossip.respond(1100, nothing, now))).toBe('sent');
  });
});

describe('a relayed message', () => {
  it('is forwarded unchanged to its destination', () => {
    const message = encodeSerfMessage(response(nothing));
    const relay = { type: 'relay', destination: peerEndpoint(5), destinationName: 'n5', message };
    const node = core().receiveSerf(relay as { type: 'relay' } & typeof relay);
    expect(node.sent).toEqual([{ to: 5, messages: [response(nothing)] }]);
  });
});

describe('an internal query', () => {
  it('to ping gets only an ack', () => {
    const node = core().receiveSerf(query({ name: '_serf_ping', wantsAck: true }));
    expect([node.events, node.sent.length]).toEqual([[], 1]);
  });

  it("about a name returns the known member, unless it is this node's name", () => {
    const node = core().receive(alive(2)).forget();
    for (const [id, name] of ['n2', 'n9', selfName].entries()) {
      node.receiveSerf(query({ id, name: '_serf_conflict', payload: Buffer.from(name) }));
    }
    const member = { name: 'n2', ...peerEndpoint(2), tags: new Map(), status: 1, vsn: validVsn };
    const answers = node.sentOf('queryResponse').map(({ message }) => message.payload);
    expect(answers).toEqual([
      encodeSerfMessage({ type: 'conflictResponse', member }),
      encodeSerfMessage({ type: 'conflictResponse', member: undefined }),
    ]);
  });

  it.each([
    ['_serf_install-key', 'install'],
    ['_serf_use-key', 'use'],
    ['_serf_remove-key', 'remove'],
  ] as const)('%s is delegated to the keyring', (name, operation) => {
    const key = Buffer.alloc(16, 7);
    const payload = encodeSerfMessage({ type: 'keyRequest', key });
    const node = core().receiveSerf(query({ name, payload }));
    expect(node.events).toEqual([
      { type: 'keyQuery', queryId: 1, operation, key, sourceNode: 'n8' },
    ]);
  });

  it('to list keys returns as many keys as fit', () => {
    const node = core()
      .receiveSerf(query({ name: '_serf_list-keys' }))
      .forget();
    const keys = Array.from({ length: 50 }, (_, index) =>
      Buffer.alloc(32, index).toString('base64'),
    );
    const answer = {
      type: 'keyResponse',
      result: true,
      message: '',
      keys,
      primaryKey: 'p',
    } as const;
    expect(node.call((now) => node.gossip.respondKeys(1, answer, now))).toBe('sent');
    const message = 'Truncated key list response, showing first 18 of 50 keys';
    const fitting = { ...answer, message, keys: keys.slice(0, 18) };
    expect(node.sent).toEqual([{ to: 8, messages: [response(encodeSerfMessage(fitting))] }]);
  });

  it('of an unknown kind is not answered', () => {
    const node = core().receiveSerf(query({ name: '_serf_future' }));
    expect([node.events, node.sent]).toEqual([[], []]);
  });
});
