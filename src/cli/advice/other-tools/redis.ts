import { MokvError } from '../../../shared/errors.ts';
import { joinCommands } from '../../../terminal/shell-words.ts';
import { parseIncrement } from '../../framework/arguments/write-options.ts';
import {
  command,
  deleteAllUnder,
  type ForeignCommand,
  type ForeignCommands,
  flagWith,
  renamed,
  similar,
  type Translation,
  unsupported,
  withCaveat,
} from './foreign-command.ts';

type Unit = 's' | 'ms';

const flush: ForeignCommand = { translate: () => deleteAllUnder('') };
const save = similar(
  'snapshot save backup.snap',
  'writes are persisted automatically; to create a backup, specify a file name',
);
const noChannels = 'pub/sub channels are not supported; watch keys for changes instead';

export const redisCommands: ForeignCommands = {
  keys: {
    usage: '<pattern>',
    translate: ([pattern = '']) => command('list', [], ['--match', pattern]),
  },
  scan: { usage: '[cursor] [MATCH|COUNT...]', translate: scan },
  dbsize: renamed('count'),
  mget: renamed('get', '<key...>'),
  strlen: withCaveat('get', '<key>', "the size is shown in the key's metadata", ['--meta']),
  type: withCaveat('get', '<key>', 'all values are byte strings', ['--meta']),
  pttl: withCaveat('ttl', '<key>', 'the TTL in milliseconds is in the ttl_ms field', ['-j']),

  set: { translate: setWithOptions },
  setnx: renamed('set', '<key> <value>', ['--if-absent']),
  getset: renamed('set', '<key> <value>', ['--prev']),
  setex: setWithTtl('s'),
  psetex: setWithTtl('ms'),
  mset: { usage: '<key> <value> [key value...]', translate: translateMset },
  incrby: renamed('incr', '<key> <number>'),
  decr: { usage: '<key>', translate: decrement },
  decrby: { usage: '<key> <number>', translate: decrement },
  expire: expire('s'),
  pexpire: expire('ms'),
  persist: renamed('ttl', '<key>', ['--clear']),
  renamenx: renamed('rename', '<key> <new-key>'),
  copy: {
    translate: ([from = '', to = '', ...options]) =>
      options.join(' ').toLowerCase() === 'replace'
        ? command('copy', [from, to], ['--overwrite'])
        : undefined,
  },

  unlink: withCaveat('delete', '<key...>', 'this deletes keys'),
  getdel: {
    usage: '<key>',
    translate: (key) => ({
      ...transaction([command('get', key), command('delete', key)]),
      caveat: 'this deletes the key',
    }),
  },
  flushall: flush,
  flushdb: flush,

  ping: renamed('health'),
  info: { usage: '[section...]', translate: () => command('status') },
  role: {
    flags: ['-h', '--help'],
    translate: (operands, flags) =>
      operands.length + flags.size === 0 ? command('servers') : undefined,
  },
  'cluster info': renamed('status'),
  'cluster nodes': renamed('member list'),
  'config get': similar('node info', "this shows the node's entire configuration"),
  monitor: similar('watch', 'only key changes can be watched, not reads'),
  subscribe: withCaveat('watch', '<prefix>', noChannels),
  psubscribe: {
    usage: '<pattern>',
    translate: ([pattern = '']) => ({ words: ['watch', '--match', pattern], caveat: noChannels }),
  },
  publish: withCaveat('set', '<key> <value>', noChannels),
  save,
  bgsave: save,

  ...unsupported(
    'append, incrbyfloat',
    'only integer increments are supported',
    "read with 'get KEY --meta -j', then write with 'set KEY VALUE --if-rev N'",
  ),
  ...unsupported(
    'hset, hget, hgetall, hdel, lpush, rpush, lpop, rpop, lrange, sadd, smembers, zadd, zrange',
    'hashes, lists and sets are not supported: all values are byte strings',
    "use one key per field, e.g. 'set user/7/name Ada' and 'list user/7/ --values'",
  ),
  ...unsupported(
    'expireat, pexpireat',
    'absolute expiry times are not supported',
    "specify a duration, e.g. 'ttl KEY --set 30m'",
  ),
  ...unsupported(
    'msetnx',
    'conditions on several keys need a transaction',
    "see 'mokv txn --help'",
  ),
  ...unsupported(
    'select',
    'mokv has a single keyspace',
    'use a prefix such as app1/ as a namespace',
  ),
  ...unsupported(
    'move',
    'cannot move a key to another database: mokv has a single keyspace',
    "to rename a key, use 'rename KEY NEW-KEY'",
  ),
  ...unsupported(
    'auth',
    'authenticate with a certificate or a token',
    "see 'mokv help acl' for how to manage users and permissions",
  ),
};

function scan(operands: readonly string[]): Translation {
  const after = (name: string): string | undefined =>
    operands.find((_, index) => operands[index - 1]?.toLowerCase() === name);
  return {
    words: ['list', ...flagWith('--match', after('match')), ...flagWith('--limit', after('count'))],
    caveat: 'cursors are not supported: list prints all keys, or resumes with --after KEY',
  };
}

function decrement([key = '', by]: readonly string[]): Translation {
  return command('incr', [key, `${-parseIncrement(by)}`]);
}

function setWithTtl(unit: Unit): ForeignCommand {
  return {
    usage: `<key> <${unitName(unit)}> <value>`,
    translate: ([key = '', time, value = '']) =>
      command('set', [key, value], ['--ttl', toDuration(time, unit)]),
  };
}

function expire(unit: Unit): ForeignCommand {
  return {
    usage: `<key> <${unitName(unit)}>`,
    translate: ([key = '', time = '']) =>
      /^(0+|-\d+)$/.test(time)
        ? { ...command('delete', [key]), caveat: 'a zero or negative TTL deletes the key' }
        : command('ttl', [key], ['--set', toDuration(time, unit)]),
  };
}

/** Maps Redis SET options to mokv flags. `next` consumes the option's argument. */
const setOptions = new Map<string, (next: () => string | undefined) => readonly string[]>([
  ['ex', (next) => ['--ttl', toDuration(next(), 's')]],
  ['px', (next) => ['--ttl', toDuration(next(), 'ms')]],
  ['keepttl', () => ['--keep-ttl']],
  ['nx', () => ['--if-absent']],
  ['ifeq', (next) => ['--if-value', next() ?? rejectOption('IFEQ without a value')]],
  ['get', () => ['--prev']],
]);

function setWithOptions([key = '', value = '', ...options]: readonly string[]):
  | Translation
  | undefined {
  if (!/^([ep]x(at)?|[nx]x|keepttl|ifeq|get)$/i.test(options[0] ?? '')) return undefined;
  const flags: string[] = [];
  for (let option = options.shift(); option !== undefined; option = options.shift()) {
    const flagsOf = setOptions.get(option.toLowerCase()) ?? rejectOption('this option');
    flags.push(...flagsOf(() => options.shift()));
  }
  return command('set', [key, value], flags);
}

function rejectOption(option: string): never {
  throw new MokvError('USAGE', `set does not support ${option}`, {
    hint: 'supported options are EX, PX, NX, IFEQ, GET and KEEPTTL; use --if-rev N to update only an existing key',
  });
}

function translateMset(operands: readonly string[]): Translation {
  if (operands.length % 2 !== 0) {
    throw new MokvError('USAGE', 'missing value for the last key');
  }
  const starts = [...operands.keys()].filter((index) => index % 2 === 0);
  return transaction(starts.map((start) => command('set', operands.slice(start, start + 2))));
}

function transaction(commands: readonly Translation[]): Translation {
  const operations = commands.map(({ words }) => words);
  return { words: ['repl', '-c', joinCommands([['multi'], ...operations, ['exec']])], operations };
}

function toDuration(count: string | undefined, unit: Unit): string {
  if (/^[1-9]\d*$/.test(count ?? '')) return `${count}${unit}`;
  throw new MokvError('USAGE', `invalid TTL: expected a positive number of ${unitName(unit)}`);
}

function unitName(unit: Unit): string {
  return unit === 's' ? 'seconds' : 'milliseconds';
}
