import { storeBudgetOf } from '../memory/budget.ts';
import type { ConfigKey, DefaultSituation } from './config-key.ts';
import { countRule, sizeRule } from './value-rules.ts';

/** The keys that limit what a node holds. */
export const limitKeys = {
  'memory-max': {
    topic: 'limits',
    rule: sizeRule('256MiB', '64TiB'),
    default: ({ memory }: DefaultSituation) => String(memory.bytes),
    defaultHelp:
      "the container's limit or the machine's memory, at most eight times the heap of Node.js",
    help: 'memory that the node may take, from which its other limits follow; set it if the node shares its machine',
  },
  'store-bytes-max': {
    topic: 'limits',
    rule: sizeRule('0', '64TiB'),
    default: ({ memory, stateLimits }: DefaultSituation) =>
      String(storeBudgetOf(memory, stateLimits).bytes),
    defaultHelp: 'what the member with the least memory can hold',
    help: 'size of all keys and values above which writes that add data are refused; 0 means no limit',
  },
  'history-bytes-max': {
    topic: 'limits',
    rule: sizeRule('8MiB', '4GiB'),
    default: ({ stateLimits }: DefaultSituation) => String(stateLimits.historyBytes),
    defaultHelp: '64MiB',
    help: 'size of the changes that are kept for watches and old revisions; the lowest value of all members counts',
  },
  'sessions-bytes-max': {
    topic: 'limits',
    rule: sizeRule('8MiB', '1GiB'),
    default: ({ stateLimits }: DefaultSituation) => String(stateLimits.sessionsBytes),
    defaultHelp: '128MiB, or a 16th of the memory once they outgrow that',
    help: 'size of the answers that are kept so that a repeated write is applied once; the lowest value of all members counts',
  },
  'writes-per-user-max': {
    topic: 'limits',
    rule: countRule(1024, 32_768),
    default: ({ fleet }: DefaultSituation) => String(fleet.writesPerUser),
    defaultHelp: 'twice connections-max, from 4096 to 32768',
    help: 'number of writes of one user that may wait for their commit at the same time',
  },
  'lists-per-user-max': {
    topic: 'limits',
    rule: countRule(1, 1000),
    default: ({ fleet }: DefaultSituation) => String(fleet.listsPerUser),
    defaultHelp: 'by memory-max, from 4 to 32',
    help: 'number of list and range calls that one user may run at the same time',
  },
  'watches-per-user-max': {
    topic: 'limits',
    rule: countRule(1, 100_000),
    default: ({ fleet }: DefaultSituation) => String(fleet.watchesPerUser),
    defaultHelp: 'by memory-max',
    help: 'number of watches that one user may have open',
  },
  'watches-max': {
    topic: 'limits',
    rule: countRule(1, 100_000),
    default: ({ fleet }: DefaultSituation) => String(fleet.watches),
    defaultHelp: 'by memory-max',
    help: 'number of watches that all users together may have open',
  },
  'connections-max': {
    topic: 'limits',
    rule: countRule(64, 1_000_000),
    default: ({ fleet }: DefaultSituation) => String(fleet.connections),
    defaultHelp: 'by memory-max and the limit of open files',
    help: 'number of connections to rpc-port beyond which clients are refused; those of other nodes count, and are let in',
  },
  'connections-per-addr-max': {
    topic: 'limits',
    rule: countRule(32, 1_000_000),
    default: ({ fleet }: DefaultSituation) => String(fleet.connectionsPerAddress),
    defaultHelp: 'nearly all of connections-max',
    help: 'number of connections to rpc-port that may come from one IP address, such as that of a proxy',
  },
} as const satisfies Readonly<Record<string, ConfigKey>>;
