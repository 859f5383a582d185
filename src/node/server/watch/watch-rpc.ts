import type { mokv } from '../../../api/gen/messages.js';
import { keysService } from '../../../api/services.ts';
import { MokvError } from '../../../shared/errors.ts';
import { boundsOf, isEmpty, type KeyBounds } from '../access/key-bounds.ts';
import { type Rpc, serverStream } from '../grpc/rpc.ts';
import { checkSomeOfRange } from '../keys/check-rights.ts';
import type { KeyContext } from '../keys/key-context.ts';
import { checkContents } from '../keys/store-reads.ts';
import { WatchHub } from './watch-hub.ts';
import { Watcher } from './watcher.ts';

const limits = {
  progressMsDefault: 10_000,
  progressMsMin: 100,
  progressMsMax: 10 * 60_000,
} as const;

/** The RPC Watch of mokv.v1.KV. Its messages arrive encoded, because many watchers share them. */
export function watchRpc(context: KeyContext): Rpc {
  const hub = new WatchHub(context.node, context.authorization);
  return serverStream<mokv.v1.WatchRequest, Buffer>({
    method: { ...keysService.watch, responseSerialize: (message: Buffer) => message },
    isEndless: true,
    requires: {
      type: 'asked',
      check: ({ range }, user, policy) => checkSomeOfRange({ user, policy }, 'consume', range),
    },
    audit: { type: 'range', operation: 'watch', rangeOf: ({ range }) => range },
    handle: async (request, stream, user) => {
      const bounds = checkedBounds(request);
      checkContents(context.node);
      using _place = context.watches.take(user);
      if (request.fromRevision === 0)
        await context.reads.barrierFor(request.initial ? [bounds] : []);
      const watcher = new Watcher({
        context,
        hub,
        user,
        range: request.range,
        bounds,
        fields: { keysOnly: request.keysOnly, previous: request.previous },
        progressIntervalMs: progressIntervalOf(request),
        stream,
      });
      await watcher.run(request);
    },
  });
}

function checkedBounds({ range, fromRevision, initial }: mokv.v1.WatchRequest): KeyBounds {
  if (initial && fromRevision > 0) {
    throw new MokvError('INVALID_ARGUMENT', 'initial does not go with from_revision');
  }
  const bounds = boundsOf(range);
  if (isEmpty(bounds)) {
    throw new MokvError('INVALID_ARGUMENT', 'no key can be in this range');
  }
  return bounds;
}

function progressIntervalOf({ progressIntervalMs }: mokv.v1.WatchRequest): number {
  if (progressIntervalMs === 0) return limits.progressMsDefault;
  if (progressIntervalMs >= limits.progressMsMin && progressIntervalMs <= limits.progressMsMax) {
    return progressIntervalMs;
  }
  throw new MokvError(
    'INVALID_ARGUMENT',
    `progress every ${progressIntervalMs} ms; ${limits.progressMsMin} to ${limits.progressMsMax} are allowed`,
  );
}
