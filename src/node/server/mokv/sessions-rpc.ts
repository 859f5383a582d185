import type { mokv } from '../../../api/gen/messages.js';
import { keysService } from '../../../api/services.ts';
import { byteStringOfText, textOf } from '../../../shared/byte-string.ts';
import type { ClientSession } from '../../kv/client-sessions.ts';
import { type Rpc, unary } from '../grpc/rpc.ts';
import type { KeyContext } from '../store/store-service.ts';

const limits = {
  /** Sessions in one answer. */
  listMax: 1000,
} as const;

/** Lists the sessions of the caller, or those of all users to one who may `observe` the cluster. */
export function sessionsRpc({ node, reads, lists, authorization }: KeyContext): Rpc {
  return unary({
    method: keysService.sessions,
    onLeader: 'ifNeeded',
    requires: { type: 'anyGrant' },
    handle: async ({ limit }, user) => {
      using _place = lists.take(user);
      await reads.barrier();
      const seesAll = authorization.policy.mayCluster(user, 'observe');
      const prefix = byteStringOfText(seesAll ? '' : `${user}\0`);
      const listMax = Math.min(limit || limits.listMax, limits.listMax);
      const slices = node.pacer.slices('call');
      let latest: ClientSession[] = [];
      let total = 0;
      for (const session of node.sessions()) {
        if (session.client.startsWith(prefix)) {
          total += 1;
          if (latest.push(session) >= 2 * listMax) latest = latestOf(latest, listMax);
        }
        if (slices.isOver()) await slices.next();
      }
      const { timeMs } = node;
      return {
        sessions: latestOf(latest, listMax).map((one) => sessionMessage(one, timeMs)),
        total,
      };
    },
  });
}

function latestOf(sessions: ClientSession[], count: number): ClientSession[] {
  return sessions.sort((one, other) => other.seenMs - one.seenMs).slice(0, count);
}

function sessionMessage(session: ClientSession, timeMs: number): mokv.v1.ISession {
  const { client, firstOpen, seenMs, requests } = session;
  // The name is that of the user, a NUL, and what the client calls itself (command-of-request.ts).
  const [user = '', ...name] = textOf(client).split('\0');
  return {
    user,
    client: name.join('\0'),
    lastSequence: requests.at(-1)?.sequence ?? Math.max(firstOpen - 1, 0),
    answers: requests.length,
    idleMs: Math.max(timeMs - seenMs, 0),
  };
}
