import type { MokvError } from '../../../shared/errors.ts';
import { type ByteString, byteStringOfText, textOf } from '../../../shared/keys/byte-string.ts';
import { type ClientSession, hasValue } from '../../kv/client-sessions.ts';
import type { Command, RequestKey } from '../../kv/commands/command.ts';
import { formatSessionName } from '../../kv/separate-sessions.ts';
import type { Actor } from '../actor.ts';
import { invalid } from '../errors.ts';
import { type LocalNode, propose } from '../local-node.ts';

export const limits = {
  clientNameBytesMax: 64,
  /** Maximum sessions in one response. */
  listMax: 1000,
  /** Maximum sessions whose responses are evicted in one log entry. */
  evictionsMax: 1000,
} as const;

/** A client-assigned ID that makes a request idempotent. */
export interface RequestId {
  readonly client?: string | null;
  readonly sequence?: number | null;
  readonly firstOpen?: number | null;
}

/**
 * Sets a command's user and request ID. Mutates `change`, because copying would add a few percent to the CPU cost of a
 * pipelined set.
 */
export function commandFor<Change extends Command>(
  user: string,
  requestId: RequestId | null | undefined,
  change: Change,
): Change {
  const command: { user?: ByteString | undefined; request?: RequestKey } = change;
  command.user = byteStringOfText(user);
  if (requestId) command.request = requestKeyOf(user, requestId);
  return change;
}

/** Returns the user-scoped request ID under which the state machine records a request's outcome. */
export function requestKeyOf(user: string, { client, sequence, firstOpen }: RequestId): RequestKey {
  const name = prefixOf(user) + byteStringOfText(client ?? '');
  return { client: name as ByteString, sequence: sequence ?? 0, firstOpen: firstOpen ?? 0 };
}

/** Validates a request ID. Returns an error, or undefined if it is valid. */
export function validateRequestKey({
  client,
  sequence,
  firstOpen,
}: RequestKey): MokvError | undefined {
  const bytes = client.length - client.indexOf('\0') - 1;
  if (bytes === 0 || bytes > limits.clientNameBytesMax) {
    return invalid(
      `the request ID or Idempotency-Key must be 1 to ${limits.clientNameBytesMax} bytes, excluding the optional /NUMBER suffix; got ${bytes}`,
    );
  }
  if (sequence === 0) return invalid('the sequence number in a request ID must be at least 1');
  return firstOpen > sequence
    ? invalid('first_open in a request ID must not exceed its sequence number')
    : undefined;
}

/**
 * Returns the prefix that scopes request IDs to a user. User names cannot contain NUL, so different users' IDs never
 * collide.
 */
function prefixOf(user: string): string {
  return `${byteStringOfText(user)}\0`;
}

/**
 * Evicts every cached response that has a value, since a response does not say which key the value belongs to. Each
 * command acknowledges its own request ID, as only the node can, so it is never executed. A retry then gets
 * OUTCOME_UNKNOWN, and is not applied again.
 */
export async function evictValues(node: LocalNode, actor: Actor): Promise<void> {
  const slices = node.pacer.slices('bulk');
  const evict = (request: RequestKey): Promise<unknown> =>
    propose(node, actor, { type: 'txn', compares: [], success: [], failure: [], request });
  const requests: RequestKey[] = [];
  for (const { client, requests: cached } of node.read(actor).sessions()) {
    const { sequence } = cached.findLast(({ outcome }) => hasValue(outcome)) ?? {};
    if (sequence !== undefined) requests.push({ client, sequence, firstOpen: sequence + 1 });
    if (slices.isOver()) await slices.next();
  }
  while (requests.length > 0) await Promise.all(requests.splice(-limits.evictionsMax).map(evict));
}

export interface SessionList {
  readonly sessions: SessionSummary[];
  readonly total: number;
}

interface SessionSummary {
  readonly user: string;
  readonly client: string;
  readonly lastSequence: number;
  /** Number of outcomes retained for this session. */
  readonly answers: number;
  readonly idleMs: number;
}

/** Returns the most recently used sessions, for one user or for all. A limit of 0 means the maximum. */
export async function latestSessions(
  node: LocalNode,
  actor: Actor,
  user: string | undefined,
  limit: number,
): Promise<SessionList> {
  const prefix = user === undefined ? '' : prefixOf(user);
  const listMax = Math.min(limit || limits.listMax, limits.listMax);
  const slices = node.pacer.slices('call');
  let latest: ClientSession[] = [];
  let total = 0;
  for (const session of node.read(actor).sessions()) {
    if (session.client.startsWith(prefix)) {
      total += 1;
      if (latest.push(session) >= 2 * listMax) latest = latestOf(latest, listMax);
    }
    if (slices.isOver()) await slices.next();
  }
  const { timeMs } = node;
  return {
    sessions: latestOf(latest, listMax).map((one) => summaryOf(one, timeMs)),
    total,
  };
}

function latestOf(sessions: ClientSession[], count: number): ClientSession[] {
  return sessions.sort((one, other) => other.seenMs - one.seenMs).slice(0, count);
}

function summaryOf(session: ClientSession, timeMs: number): SessionSummary {
  const { client, firstOpen, seenMs, requests } = session;
  const [user = '', ...name] = textOf(formatSessionName(client)).split('\0');
  return {
    user,
    client: name.join('\0'),
    lastSequence: requests.at(-1)?.sequence ?? Math.max(firstOpen - 1, 0),
    answers: requests.length,
    idleMs: Math.max(timeMs - seenMs, 0),
  };
}
