import { internal } from '../../../src/node/server/actor.ts';
import { propose } from '../../../src/node/server/local-node.ts';
import { peerState } from '../../../src/shared/cluster/member-state.ts';
// A mokv node without gRPC (Raft, storage, state machine and transport), controlled like the Go test node. It retains
// very little log so that tests can force snapshots.

import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { flushCompileCache } from 'node:module';
import { createServer, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { parseArgs } from 'node:util';
import type { Store } from '../../../src/node/kv/store.ts';
import { MemberChanges } from '../../../src/node/membership/member-changes.ts';
import type { SnapshotMeta } from '../../../src/node/raft/entry.ts';
import { Raft } from '../../../src/node/raft/raft.ts';
import { defaultRaftSettings } from '../../../src/node/raft/settings.ts';
import { Replica } from '../../../src/node/replica/replica.ts';
import { startTicking } from '../../../src/node/replica/ticker.ts';
import { RaftTransport } from '../../../src/node/replica/transport/raft-transport.ts';
import { Pacer } from '../../../src/node/runtime/pacer/pacer.ts';
import { ChangeFeed, createLocalNode } from '../../../src/node/start/local-node.ts';
import { loadStore, replicaDisk } from '../../../src/node/start/replica-disk.ts';
import { openStorage } from '../../../src/node/storage/open-storage.ts';
import type { Storage } from '../../../src/node/storage/storage.ts';
import { clusterVersions } from '../../../src/shared/cluster/cluster-identity.ts';
import { messageOf } from '../../../src/shared/errors.ts';
import { byteStringOfText, bytesOf } from '../../../src/shared/keys/byte-string.ts';
import { until } from '../../support/poll.ts';
import { bootstrapWrite } from '../../support/raft/raft-disk.ts';
import { memoryPool } from '../../support/server/memory-pool.ts';
import { fixedQuota } from '../../support/server/quota.ts';
import { noSpools } from '../../support/server/spools.ts';
import { peersOnly } from '../../support/transport/test-transport.ts';
import type { Contents, ControlRequest, NodeState } from './control-protocol.ts';

interface Options {
  readonly id: string;
  readonly address: string;
  readonly dir: string;
  readonly bootstrap: boolean;
  readonly electionTimeoutMs: number;
  readonly snapshotThreshold: number;
  readonly trailingEntries: number;
  readonly tls: { readonly cert: Buffer; readonly key: Buffer; readonly ca: Buffer };
}

const now = () => performance.now();

async function main(options: Options): Promise<void> {
  const node = await startNode(options);
  for await (const line of createInterface(process.stdin)) {
    const request = JSON.parse(line) as ControlRequest;
    execute(node, request).then(
      (result) => answer({ id: request.id, result }),
      (error) => answer({ id: request.id, error: messageOf(error) }),
    );
  }
  process.exit(0);
}

async function parseOptions(): Promise<Options> {
  const text = { type: 'string', default: '' } as const;
  const { values } = parseArgs({
    options: {
      ...{ id: text, addr: text, dir: text, cert: text, key: text, ca: text },
      bootstrap: { type: 'boolean', default: false },
      'election-timeout': text,
      'snapshot-threshold': text,
      'trailing-logs': text,
    },
  });
  return {
    id: values.id,
    address: values.addr,
    dir: values.dir,
    bootstrap: values.bootstrap,
    electionTimeoutMs: Number.parseInt(values['election-timeout'], 10),
    snapshotThreshold: Number.parseInt(values['snapshot-threshold'], 10),
    trailingEntries: Number.parseInt(values['trailing-logs'], 10),
    tls: {
      cert: await readFile(values.cert),
      key: await readFile(values.key),
      ca: await readFile(values.ca),
    },
  };
}

type Node = Awaited<ReturnType<typeof startNode>>;

async function startNode(options: Options) {
  const { storage, durable } = await openOrFound(options);
  const settings = {
    ...defaultRaftSettings,
    electionTimeoutMs: options.electionTimeoutMs,
    heartbeatIntervalMs: options.electionTimeoutMs / 10,
    leaderLeaseTimeoutMs: options.electionTimeoutMs / 2,
    trailingEntries: options.trailingEntries,
  };
  const { id, address } = options;
  const raft = new Raft({
    ...{ id, address, settings, durable },
    random: Math.random,
    clusterVersion: clusterVersions.current,
    now: now(),
  });
  const transport: RaftTransport = new RaftTransport({
    lastSeen: () => undefined,
    ...{ id, address, settings },
    security: peersOnly(options.tls),
    random: Math.random,
    acceptCalls: ({ socket }) => socket.destroy(),
    openSnapshot: async (meta) => ({
      sizeBytes: await storage.snapshotSize(meta),
      chunks: storage.readSnapshot(meta),
    }),
    receiveSnapshot: (meta, _, chunks) => receiveSnapshot(storage, meta, chunks),
    willReject: (request) => replica.willReject(request),
    onMessage: (message) => replica.receive(message),
    onDisconnected: (peer) => replica.peerDisconnected(peer),
    onFailed: (to, rpcId) => replica.rpcFailed(to, rpcId),
    log,
  });
  const pacer = new Pacer();
  const replica = new Replica({
    id,
    raft,
    store: await loadStore(storage, durable.snapshot),
    memory: memoryPool(),
    snapshotLimits: {
      logBytesMin: Number.MAX_SAFE_INTEGER,
      logBytesMax: Number.MAX_SAFE_INTEGER,
      logEntriesMax: options.snapshotThreshold,
    },
    ports: {
      now,
      wallClock: Date.now,
      defer: setImmediate,
      later: (delayMs, work) => setTimeout(work, delayMs),
      pacer,
      disk: replicaDisk(storage, pacer),
      send: (message) => transport.send(message),
      readsBatches: (peer) => transport.speaksMokv(peer),
      observer: {
        raftEvent: log,
        writeDurable: () => {},
        snapshotSaved: ({ index }) => log({ type: 'snapshotSaved', index }),
        snapshotRestored: ({ index }) => log({ type: 'snapshotRestored', index }),
        changed: () => undefined,
        storeReplaced: () => undefined,
      },
      fail,
    },
  });
  startTicking(now, replica);
  await listen(options.address, transport);
  return {
    replica,
    port: createLocalNode(id, replica, new ChangeFeed(), {
      quota: fixedQuota(() => replica.summary),
      clientAddressOf: (server) => server.address,
      spools: noSpools,
      isDiverged: () => false,
    }),
    membership: new MemberChanges(replica, (peer, term) => transport.probe(peer, term)),
  };
}

async function openOrFound({ id, address, dir, bootstrap }: Options) {
  const opened = await openStorage({ dir, nodeId: id, onFailure: fail });
  if (!bootstrap || !opened.firstStart) return opened;
  await opened.storage.write(bootstrapWrite({ servers: [{ id, address, suffrage: 'voter' }] }));
  await opened.storage.close();
  return openStorage({ dir, nodeId: id, onFailure: fail });
}

async function receiveSnapshot(
  storage: Storage,
  meta: SnapshotMeta,
  chunks: AsyncIterable<Uint8Array>,
): Promise<void> {
  const sink = await storage.createSnapshot(meta);
  try {
    for await (const chunk of chunks) await sink.write(chunk);
    await sink.commit();
  } finally {
    await sink.abort();
  }
}

/** Replaces the port multiplexer of a full node. */
async function listen(address: string, transport: RaftTransport): Promise<void> {
  const { hostname, port } = new URL(`tcp://${address}`);
  const server = createServer((socket: Socket) => {
    socket.on('error', () => {}); // handled through 'close'
    socket.once('readable', () => {
      const first: Buffer | null = socket.read(1);
      if (first?.[0] === 1) transport.accept(socket);
      else socket.destroy();
    });
  });
  server.listen(Number(port), hostname);
  await once(server, 'listening');
}

async function execute(node: Node, request: ControlRequest): Promise<unknown> {
  const { key = '', value = '', server = '', address = '' } = request;
  switch (request.command) {
    case 'set': {
      const bytes = Buffer.from(value, 'base64');
      await propose(node.port, internal, { type: 'set', key: byteStringOfText(key), value: bytes });
      return undefined;
    }
    case 'delete':
      await propose(node.port, internal, { type: 'delete', key: byteStringOfText(key) });
      return undefined;
    case 'append':
      throw new Error('only Go nodes can append raw entries');
    case 'dump':
      return dump(node.replica.store);
    case 'state':
      return stateOf(node);
    case 'add-voter':
      return node.membership.add(internal, { id: server, address, nonVoter: false });
    case 'add-nonvoter':
      return node.membership.add(internal, { id: server, address, nonVoter: true });
    case 'demote':
      return node.membership.demote(internal, server);
    case 'remove':
      return remove(node, server);
    case 'transfer':
      return node.membership.transferLeadership(internal, server);
  }
}

/**
 * Bypasses MemberChanges, which would transfer leadership first. The Raft core lets a leader remove itself, as
 * hashicorp/raft does.
 */
async function remove({ replica }: Node, id: string): Promise<void> {
  const answer = await until('the voters to store a no-op', () => {
    const attempt = replica.changeConfiguration({ type: 'removeServer', id });
    return attempt.type === 'quorumMissing' ? undefined : attempt;
  });
  if (answer.type !== 'proposed') throw new Error(JSON.stringify(answer));
  const applied = Promise.withResolvers<void>();
  replica.awaitApplied(answer, (error) => {
    if (error === undefined) applied.resolve();
    else applied.reject(error);
  });
  await applied.promise;
}

function dump(store: Store): Contents {
  const entries = [...store.view().entries()];
  return Object.fromEntries(
    entries.map(([key, { value }]) => [bytesOf(key).toString(), bytesOf(value).toString('base64')]),
  );
}

function stateOf({ replica }: Node): NodeState {
  const { role, term, leader, commitIndex, lastIndex, snapshotIndex, configuration, peers } =
    replica.status();
  const { appliedIndex } = replica.store;
  return {
    ...{ role, term, commitIndex, appliedIndex, lastIndex, snapshotIndex },
    leader: leader?.id ?? '',
    servers: configuration.servers,
    responsive: peers.filter((peer) => peerState(peer) !== 'unreachable').map(({ id }) => id),
  };
}

function answer(response: object): void {
  process.stdout.write(`${JSON.stringify(response)}\n`);
}

function log(event: object): void {
  process.stderr.write(`${JSON.stringify(event)}\n`);
}

function fail(error: unknown): void {
  process.stderr.write(`failed: ${error instanceof Error ? error.stack : String(error)}\n`);
  process.exit(70);
}

// Node.js normally writes the compile cache on exit, but tests kill this process.
flushCompileCache();
await main(await parseOptions());
