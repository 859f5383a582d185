import { limits as configFile } from '../../src/node/config/config-file.ts';
import { computeFleetLimits, type FleetLimits } from '../../src/node/config/fleet-limits.ts';
import { limits as sessions } from '../../src/node/kv/client-sessions.ts';
import { limits as history } from '../../src/node/kv/history/history.ts';
import { limits as retention } from '../../src/node/kv/retention/retention.ts';
import { defaultStateLimits } from '../../src/node/kv/state-limits.ts';
import { subjectsBytesMax } from '../../src/node/kv/subjects.ts';
import { limits as transaction } from '../../src/node/kv/transaction.ts';
import { limits as invitations } from '../../src/node/membership/invitations/invitation-service.ts';
import { clockSkewMsMax } from '../../src/node/membership/invitations/redemption.ts';
import { computeBudget } from '../../src/node/runtime/memory/budget.ts';
import { limits as revocations } from '../../src/node/server/administration/revocation-changes.ts';
import { limits as users } from '../../src/node/server/administration/subject-service.ts';
import { limits as etcdLeases } from '../../src/node/server/etcd/lease-service.ts';
import { messageLimits as etcdMessages } from '../../src/node/server/etcd/method.ts';
import { limits as etcdOperations } from '../../src/node/server/etcd/operations.ts';
import { limits as etcdTransactions } from '../../src/node/server/etcd/transaction-rules.ts';
import { limits as json } from '../../src/node/server/gateway/object-splitter.ts';
import { limits as frames } from '../../src/node/server/grpc/message-frames.ts';
import { limits as responses } from '../../src/node/server/grpc/response-stream.ts';
import { unauthenticatedLimits as unauthenticated } from '../../src/node/server/grpc/unauthenticated-connection.ts';
import { limits as batch } from '../../src/node/server/mokv/batches/batch.ts';
import { limits as leases } from '../../src/node/server/mokv/lease-rpcs.ts';
import { limits as listing } from '../../src/node/server/store/listing.ts';
import { limits as requestIds } from '../../src/node/server/store/sessions.ts';
import { limits as store } from '../../src/node/server/store/store-limits.ts';
import { retainedDeletionsMax } from '../../src/node/server/store/store-writes.ts';
import { waitMs } from '../../src/node/server/store/timeout-queue.ts';
import { documentCharsMax } from '../../src/shared/files/input.ts';
import { limits as smallFiles } from '../../src/shared/files/small-file.ts';
import { limits as text } from '../../src/shared/formats/text.ts';
import { limits as yaml } from '../../src/shared/formats/yaml.ts';
import { guardLimits as guards } from '../../src/shared/guards/guard.ts';
import { schemaLimits as schemas } from '../../src/shared/guards/schema-work.ts';
import { limits as sizes } from '../../src/shared/keys/size-limits.ts';
import { count } from '../../src/shared/text/quantity.ts';
import { limits as templates } from '../../src/supervisor/templates/step-budget.ts';
import { limits as properties } from '../../src/trees/formats/read-properties.ts';
import { limits as toml } from '../../src/trees/formats/read-toml.ts';
import { code, table } from './markdown.ts';

const mebibyte = 1024 * 1024;
const invalid = code('INVALID_ARGUMENT');
const exhausted = code('RESOURCE_EXHAUSTED');
const tooManyOperations = code('too many operations in txn request');

export function limitsPage(): string {
  return `# Limits

Limits are fixed unless a [setting](configuration.md) is shown; use the same value on every node. mokv is designed for
clusters of 1 to 7 nodes. See also its [design limitations](../internals/invariants.md#known-limits).

## Common limits

${limitTable([
  ['Key', `${bytes(sizes.keyBytesMax)} of UTF-8 (any bytes in the etcd API), not empty`, invalid],
  ['Value', bytes(sizes.valueBytesMax), exhausted],
  ['Request', bytes(frames.messageBytesMax), exhausted],
  [
    'Store (`store-bytes-max`)',
    "The smallest member's [budget](../running/memory.md#capacity)",
    `${exhausted} for writes that grow it`,
  ],
  [
    'History (`history-bytes-max`)',
    `${bytes(defaultStateLimits.historyBytes)} or ${number(history.revisionsMax)} revisions; raising the setting raises both`,
    code('COMPACTED'),
  ],
  ['Comparisons, or operations in one branch of a transaction', number(sizes.txnListMax), invalid],
  [
    'Reads, touches, range deletes and previous items in one branch',
    number(sizes.shortTxnListMax),
    invalid,
  ],
  ['Transaction keys and values', bytes(sizes.txnBytesMax), exhausted],
  ['Operations in a batch or pipeline message', number(batch.operationsMax), invalid],
  ['Batch response', bytes(batch.responseBytesMax), 'Excess results fail individually'],
  ['Key TTL', duration(store.ttlMsMax), invalid],
  ['Lease TTL', `${duration(leases.ttlMsMin)} to ${duration(leases.ttlMsMax)}`, invalid],
  ['Leases or lease keys per response', number(leases.listMax), 'Truncated'],
  ['Change note', bytes(sizes.noteBytesMax), invalid],
  ['Key pattern', bytes(listing.patternBytesMax), invalid],
  ['Value search text', bytes(listing.containedBytesMax), invalid],
  [
    'Retention rules',
    `${number(retention.rulesMax)}, each with up to ${number(sizes.versionsMax)} versions per key`,
    invalid,
  ],
  ['Keys under retention deleted by one operation', number(retainedDeletionsMax), invalid],
  [
    'Guards',
    `${number(guards.guardsMax)}, with ${bytes(guards.totalBytesMax)} of names and schemas in all`,
    exhausted,
  ],
  ['Guard name', bytes(guards.nameBytesMax), invalid],
  ['Schema', `${bytes(schemas.schemaBytesMax)} as JSON, and ${schemas.depthMax} levels`, invalid],
  [
    'Patterns in a schema',
    `${number(schemas.patternCharsMax)} characters each, and ${number(schemas.patternSizeMax)} RE2 instructions in all`,
    invalid,
  ],
  [
    'Value with a schema',
    `${bytes(schemas.valueBytesMax)}, ${schemas.depthMax} levels, and ${number(schemas.aliasesMax)} YAML aliases or merged keys`,
    invalid,
  ],
  [
    'Checking one value',
    `${number(schemas.stepsMax)} steps, about 5 for each rule applied`,
    invalid,
  ],
  ['Name in a request ID', bytes(requestIds.clientNameBytesMax), invalid],
  [
    'Cached responses per request ID name',
    `${number(sessions.requestsMax)} or ${bytes(sessions.clientBytesMax)}`,
    'Retries of the oldest fail with `OUTCOME_UNKNOWN`',
  ],
  [
    'All cached responses (`sessions-bytes-max`)',
    `Up to ${bytes(defaultStateLimits.sessionsBytes)}, with at least ${bytes(sessions.bytesPerClient)} per name`,
    'The oldest names are evicted and later forgotten; a retry is then a new write',
  ],
  [
    'Waiting for a read or commit',
    `The request's deadline, at most ${duration(waitMs)}`,
    '`DEADLINE_EXCEEDED`; `OUTCOME_UNKNOWN` for writes',
  ],
])}

Consecutive [request IDs](apis.md#request-ids) such as \`NAME/1\` and \`NAME/2\` count as one name. Any other ID that you
choose counts as a name of its own.

## Client limits

These defaults depend on the node's memory, and \`mokv serve --check-config\` prints them. Excess lists are queued
briefly. Otherwise, a client over a limit gets ${exhausted} or HTTP 429. In the etcd API, a limit of the
node, unlike one of a user, gives \`UNAVAILABLE\` or HTTP 503, so that etcd's Go client tries another node. At a
connection limit, a write gets the only message on which it does: \`there is no connection available\`.

${clientTable()}

- Connections are also capped below the open file limit (\`ulimit -Hn\`). etcd's Go client connects to every endpoint, so
  size each node for all clients.
- Each watch on an etcd stream, and each active \`Lock\`, \`Campaign\` or \`Observe\`, counts as a watch.
- With \`--insecure\`, all clients count as one user, so raise \`watches-per-user-max\` to \`watches-max\`.
- Clients share memory with the store, so a node with a large store accepts fewer. **Setting \`connections-max\` or
  \`watches-max\` too high can exhaust the node's memory.**

## Users

${table(
  ['Item', 'Limit'],
  [
    ['Users, roles, rules and tokens', `${bytes(subjectsBytesMax)} (several thousand users)`],
    ['Password', bytes(users.passwordBytesMax)],
    ['Token note', bytes(users.noteBytesMax)],
    [
      'Revoked certificates and names',
      `${number(revocations.revocationsMax)}; then the oldest of unused names are dropped`,
    ],
    [
      'Invitations',
      `${number(invitations.unusedMax)} unused, each valid for up to ${duration(invitations.ttlMsMax)}`,
    ],
    ['Clock skew of an invited node', duration(clockSkewMsMax)],
    ['Request without credentials', bytes(unauthenticated.requestBytesMax)],
    ['Failed logins per connection', number(unauthenticated.failedLoginsMax)],
    ['Time to authenticate after a rejection', duration(unauthenticated.deadlineMs)],
  ],
)}

Idle unauthenticated connections are evicted to make room for new clients. If the log shows
\`unauthenticated connection evicted\`, raise the [client limits](#client-limits).

## Files

${table(
  ['Input', 'Limit'],
  [
    ['Config file', bytes(configFile.configFileBytesMax)],
    ["A node's certificate or CA file", bytes(smallFiles.pemBytesMax)],
    ['CRL, policy or contexts file', bytes(smallFiles.bytesMax)],
    ['`apply`, `diff` or `txn` document', characters(documentCharsMax)],
    ['Keys for `apply` or `diff`', number(sizes.fileKeysMax)],
    [
      'Each tree in `apply`, `diff`, `copy`, `rename` or `revert`',
      `${number(sizes.treeKeysMax)} keys and ${bytes(sizes.treeBytesMax)}`,
    ],
    ['`export -o yaml`, `env` or `sh`', 'The same, and 512 MiB of output'],
    ['Line of an `import`, a `batch` or a script', characters(text.lineCharsMax)],
    ['`.properties`', characters(properties.charsMax)],
    ['TOML', characters(toml.charsMax)],
    ['Nesting of YAML or JSON, also for `--field`', `${yaml.depthMax} levels`],
    ['Template of `mokv run`', `${number(templates.stepsMax)} tags, loop iterations and lookups`],
  ],
)}

Parsers also reject extreme nesting and expansion.

## etcd API

${limitTable([
  ['Request', bytes(etcdMessages.requestBytesMax), code('request is too large')],
  [
    'JSON request',
    `${bytes(json.objectBytesMax)} or ${number(json.partsMax)} elements`,
    'Rejected',
  ],
  [
    'Response',
    `${bytes(etcdMessages.responseBytesMax)}, memory permitting`,
    `${exhausted}; \`request timed out\` for an applied write`,
  ],
  [
    'Operations and comparisons in a nested transaction',
    `${number(etcdTransactions.partsMax)}, or ${number(etcdTransactions.expensivePartsMax)} with many ranges`,
    tooManyOperations,
  ],
  ['Nesting depth', number(etcdOperations.depthMax), tooManyOperations],
  [
    'Keys compared and history events scanned per transaction',
    number(transaction.visitsMax),
    invalid,
  ],
  [
    'Lease TTL',
    `${number(etcdLeases.ttlMax)} seconds; values below ${etcdLeases.ttlMin} are raised`,
    code('too large lease TTL'),
  ],
])}

## Slow readers

The reader of \`list\`, \`get --prefix\`, \`grep\`, \`export\` or \`history\` may pause for any length of time, as \`less\` does,
and so may a loop over the library's \`rangeAll\` or \`entries\`. That time does not count toward the timeout.

The node cancels a listing that goes unread for ${duration(responses.idleMsMax)}, or sooner if it needs the memory. The client then resumes at
the same revision, or fails with \`COMPACTED\` if that has left the history. On a busy cluster, write the output to a file
first. \`snapshot save -\` and the library's \`list\` cannot resume.

## Blocking operations

These operations block every node until they finish, which can take tenths of a second:

- Revoking or expiring a lease with very many keys. **Put a lease's keys under a dedicated prefix**, which makes this
  fast.
- Deleting a large range of leased keys, or of keys under retention.
- A transaction with thousands of operations, and purging a full history.

## Disk usage

mokv prunes its Raft log, snapshots, scheduled backups and caches, and cleans up temporary files after a crash. It
rotates the logs of \`dev\`, \`serve --top\` and \`serve --repl\`, but a plain \`mokv serve\` logs to stderr.

**mokv never deletes these files:**

- The audit log. [Rotate it](../running/audit.md#rotation) with logrotate.
- \`aside-*\` directories, which hold the data or certificates replaced by a recovery or by joining another cluster.
- Backups of other clusters, including this cluster's backups from before a recovery or restore.
- The \`mokv-edit-*\` directory in \`TMPDIR\` after \`mokv edit\` fails to save, because it holds your changes.
- A \`.NAME.*.tmp\` file left by a process that was killed while replacing a certificate, policy or client setting.
`;
}

function limitTable(rows: readonly (readonly [string, string, string])[]): string {
  return table(['Item', 'Limit', 'When exceeded'], rows);
}

function clientTable(): string {
  const memories = [512, 1024, 2048, 4096, 8192].map((size) => size * mebibyte);
  const defaults = memories.map((memory) =>
    computeFleetLimits(computeBudget({ bytes: memory, heapBytes: memory }), Infinity, undefined),
  );
  const settings: Record<keyof FleetLimits, string> = {
    connections: 'connections-max',
    connectionsPerAddress: 'connections-per-addr-max',
    watches: 'watches-max',
    watchesPerUser: 'watches-per-user-max',
    listsPerUser: 'lists-per-user-max',
    writesPerUser: 'writes-per-user-max',
  };
  return table(
    ['Setting', ...memories.map(bytes)],
    Object.entries(settings).map(([key, setting]) => [
      code(setting),
      ...defaults.map((limits) => number(limits[key as keyof FleetLimits])),
    ]),
  );
}

function number(value: number): string {
  return value.toLocaleString('en-US');
}

function characters(value: number): string {
  return `${number(value)} characters`;
}

/** Uses the largest unit that gives a whole or half number, so that the limit is never rounded. */
function bytes(value: number): string {
  const units = { GiB: 1024 * mebibyte, MiB: mebibyte, KiB: 1024 };
  for (const [unit, size] of Object.entries(units)) {
    if (value >= size && value % (size / 2) === 0) return `${number(value / size)} ${unit}`;
  }
  return `${number(value)} bytes`;
}

function duration(ms: number): string {
  const units = { year: 365 * 24 * 3600_000, hour: 3600_000, second: 1000 };
  for (const [unit, size] of Object.entries(units)) {
    if (ms % size === 0) return count(ms / size, unit);
  }
  return `${number(ms)} ms`;
}
