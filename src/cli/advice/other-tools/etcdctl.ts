import { escapePattern } from '../../../shared/keys/key-pattern.ts';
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

const rangeCaveat = 'etcdctl treats two keys as a range, but mokv treats them as individual keys';

const onceCaveat =
  "--count 1 waits for the next change; for a key that may already exist, use 'mokv wait --exists KEY'";

const authCaveat = 'this covers only tokens and passwords; permissions are always enforced';
const passwordCaveat =
  "passwords cannot be passed as arguments: 'mokv user passwd NAME' prompts or reads stdin";

const listFlags = ['--keys-only', '--count-only', '--from-key', '--limit=', '--order='];

const get: ForeignCommand = {
  flags: [...listFlags, '--prefix', '--print-value-only'],
  translate: ([key = '', end], flags) => {
    if (flags.size === (flags.has('--prefix') ? 1 : 0)) return undefined;
    if (flags.has('--prefix')) return translateList(key === '' ? [] : ['--prefix', key], flags);
    if (end !== undefined) return translateList(['--from', key, '--to', end], flags);
    if (flags.has('--from-key')) return translateList(key === '' ? [] : ['--from', key], flags);
    return flags.has('--print-value-only') ? command('get', [key]) : undefined;
  },
};

/** mokv expects the prefix right after --prefix, whereas etcdctl accepts it in any position. */
const deletePrefix: ForeignCommand = {
  flags: ['--prefix='],
  translate: ([prefix, ...others], flags) => {
    if (flags.get('--prefix') !== '' || prefix === undefined || others.length > 0) return undefined;
    return deleteAllUnder(prefix);
  },
};

export const etcdctlCommands: ForeignCommands = {
  get,
  del: deletePrefix,
  delete: deletePrefix,
  rm: deletePrefix,
  put: {
    flags: ['--prev-kv'],
    translate: (pair, flags) =>
      flags.has('--prev-kv') ? command('set', pair, ['--prev']) : undefined,
  },
  watch: {
    flags: ['--rev=', '--once', '--prefix'],
    translate: (key, flags) => {
      const from = flagWith('--from-rev', flags.get('--rev'));
      if (!flags.has('--once')) return flags.has('--rev') ? command('watch', key, from) : undefined;
      const [name = '/'] = key;
      // etcdctl watches one key, whereas mokv's argument is a prefix.
      const isExact = key.length === 1 && !name.endsWith('/') && !flags.has('--prefix');
      const match = isExact ? ['--match', escapePattern(name)] : [];
      const once = command('watch', isExact ? [] : key, [...match, ...from, '--count', '1']);
      return { ...once, caveat: onceCaveat };
    },
  },
  'etcdctl get': {
    flags: listFlags,
    translate: ([from = '', to], flags) =>
      to === undefined
        ? undefined
        : { caveat: rangeCaveat, ...translateList(['--from', from, '--to', to], flags) },
  },
  'etcdctl del': {
    translate: (keys) =>
      keys.length === 2
        ? { ...command('delete', keys, ['--range']), caveat: rangeCaveat }
        : undefined,
  },
  'endpoint health': {
    usage: '',
    flags: ['--cluster'],
    translate: (_, flags) => command('health', [], flags.has('--cluster') ? ['--all'] : []),
  },
  'endpoint status': { ...renamed('member list'), flags: ['--cluster'] },
  'endpoint hashkv': { ...renamed('hash'), flags: ['--cluster'] },
  'alarm list': renamed('doctor'),
  'snapshot status': renamed('snapshot inspect', '<file>'),
  'move-leader': withCaveat(
    'leader transfer',
    '<name>',
    'this transfers leadership; specify the target by node name',
  ),
  ...unsupported(
    'compaction, defrag',
    'nodes compact old revisions and reclaim space automatically',
    "to compact a node's log immediately, run 'mokv raft compact'",
  ),
  'user get': { ...renamed('user show', '<user>'), flags: ['--detail'] },
  'user delete': withCaveat(
    'user remove',
    '<user>',
    "this also revokes the user's certificates and tokens",
  ),
  'user grant-role': roleChange('grant'),
  'user revoke-role': roleChange('revoke'),
  'user add': {
    flags: ['--no-password', '--new-user-password='],
    translate: ([user = ''], flags) =>
      flags.size === 0
        ? undefined
        : {
            // With either flag, etcdctl too takes a colon as part of the name.
            ...(user.includes(':')
              ? { words: ['user', 'add', '--', user] }
              : command('user add', [user])),
            ...(flags.has('--new-user-password') && { caveat: passwordCaveat }),
          },
  },
  'user passwd': {
    flags: ['--interactive=', '--remove'],
    translate: ([user = '', password], flags) =>
      password !== undefined || flags.has('--interactive')
        ? { ...command('user passwd', [user]), caveat: passwordCaveat }
        : undefined,
  },
  'role get': renamed('role show', '<role>'),
  'role delete': withCaveat('role remove', '<role>', 'the role must not be assigned to any user'),
  'role grant-permission': {
    usage: '<role> <read|write|readwrite> <key>',
    flags: ['--prefix', '--prefix=true'],
    translate: ([role = '', permission = '', key = ''], flags) => ({
      ...command('role grant', [role], permissionFlags(permission, key, flags)),
      caveat: 'a key that ends in / or * is treated as a prefix',
    }),
  },
  'role revoke-permission': {
    usage: '<role> <key>',
    flags: ['--prefix', '--prefix=true'],
    translate: ([role = '', key = ''], flags) => ({
      ...command('role revoke', [role], permissionFlags('readwrite', key, flags)),
      caveat: 'specify only permissions that the role has',
    }),
  },
  'auth enable': similar('token enable', authCaveat),
  'auth disable': similar('token disable', authCaveat),
  'auth status': similar('token status', authCaveat),
  'check perf': similar('bench', 'this puts the cluster under load'),
};

function roleChange(verb: string): ForeignCommand {
  return {
    usage: '<user> <role>',
    translate: ([user = '', role]) => command(`user ${verb}`, [user], flagWith('--role', role)),
  };
}

function permissionFlags(
  permission: string,
  key: string,
  flags: ReadonlyMap<string, string>,
): string[] {
  const keys = flags.size > 0 ? `${key}*` : key;
  return ['read', 'write'].flatMap((one) => (permission.includes(one) ? [`--${one}`, keys] : []));
}

function translateList(range: readonly string[], flags: ReadonlyMap<string, string>): Translation {
  if (flags.has('--count-only')) {
    return range[0] === '--from'
      ? {
          words: ['list', ...range],
          caveat: 'count does not support ranges; count the lines from list instead',
        }
      : { words: ['count', ...range] };
  }
  const words = [
    'list',
    ...range,
    ...(flags.has('--keys-only') ? [] : ['--values']),
    ...flagWith('--limit', flags.get('--limit')),
    ...(flags.get('--order')?.toLowerCase() === 'descend' ? ['--reverse'] : []),
  ];
  return flags.has('--print-value-only')
    ? { words, caveat: 'list prints the key and a tab before each value' }
    : { words };
}
