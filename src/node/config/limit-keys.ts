import { computeStoreBudget } from '../runtime/memory/budget.ts';
import type { ConfigKey, DefaultsContext } from './config-key.ts';
import { countRule, sizeRule } from './value-rules.ts';

/** Resource limit settings. */
export const limitKeys = {
  'memory-max': {
    topic: 'limits',
    rule: sizeRule('256MiB', '64TiB'),
    // A ulimit may leave less than the minimum, because it is reduced by what Node.js reserves (see checkUlimit).
    default: ({ memory }: DefaultsContext) =>
      String(Math.max(memory.bytes, memory.source === 'ulimit' ? 2 ** 28 : 0)),
    defaultHelp:
      "the container limit or the machine's memory, capped at eight times the Node.js heap",
    help: 'memory budget from which the other limits are derived; set it if the node shares its machine',
  },
  'store-bytes-max': {
    topic: 'limits',
    rule: sizeRule('0', '64TiB'),
    default: ({ memory, stateLimits }: DefaultsContext) =>
      String(computeStoreBudget(memory, stateLimits).bytes),
    defaultHelp: 'the capacity of the member with the least memory',
    help: 'total size of keys and values above which writes that add data are rejected; the lowest nonzero value of any running member applies, and 0 sets no limit',
  },
  'history-bytes-max': {
    topic: 'limits',
    rule: sizeRule('8MiB', '4GiB'),
    default: ({ stateLimits }: DefaultsContext) => String(stateLimits.historyBytes),
    defaultHelp: '64MiB',
    help: 'maximum size of the history retained for watches and past revisions; the lowest value in the cluster applies',
  },
  'sessions-bytes-max': {
    topic: 'limits',
    rule: sizeRule('8MiB', '1GiB'),
    default: ({ stateLimits }: DefaultsContext) => String(stateLimits.sessionsBytes),
    defaultHelp: '128MiB, lowered to 1/16 of memory once the cached responses exceed that share',
    help: 'maximum size of the responses cached to deduplicate retried writes; the lowest value in the cluster applies',
  },
  'writes-per-user-max': {
    topic: 'limits',
    rule: countRule(1024, 32_768),
    default: ({ fleet }: DefaultsContext) => String(fleet.writesPerUser),
    defaultHelp: 'twice connections-max, from 4096 to 32768',
    help: 'maximum in-flight writes per user',
  },
  'lists-per-user-max': {
    topic: 'limits',
    rule: countRule(1, 1000),
    default: ({ fleet }: DefaultsContext) => String(fleet.listsPerUser),
    defaultHelp: 'derived from memory-max, from 4 to 32',
    help: 'maximum concurrent list and range calls per user',
  },
  'watches-per-user-max': {
    topic: 'limits',
    rule: countRule(1, 100_000),
    default: ({ fleet }: DefaultsContext) => String(fleet.watchesPerUser),
    defaultHelp: 'derived from memory-max',
    help: 'maximum open watches per user',
  },
  'watches-max': {
    topic: 'limits',
    rule: countRule(1, 100_000),
    default: ({ fleet }: DefaultsContext) => String(fleet.watches),
    defaultHelp: 'derived from memory-max',
    help: 'maximum open watches across all users',
  },
  'connections-max': {
    topic: 'limits',
    rule: countRule(64, 1_000_000),
    default: ({ fleet }: DefaultsContext) => String(fleet.connections),
    defaultHelp: 'derived from memory-max and the open file limit',
    help: 'maximum connections to rpc-port; peer connections count toward the limit but are always accepted',
  },
  'connections-per-addr-max': {
    topic: 'limits',
    rule: countRule(32, 1_000_000),
    default: ({ fleet }: DefaultsContext) => String(fleet.connectionsPerAddress),
    defaultHelp: 'nearly all of connections-max',
    help: 'maximum connections to rpc-port from one IP address, such as a proxy',
  },
} as const satisfies Readonly<Record<string, ConfigKey>>;
