import { MokvError } from '../../../shared/errors.ts';
import { refusal } from '../../../shared/safety-checks.ts';
import {
  command,
  deleteAllUnder,
  type ForeignCommands,
  flagWith,
  renamed,
  type Translation,
  withCaveat,
} from './foreign-command.ts';

type Flags = ReadonlyMap<string, string>;

const ownFormat = 'mokv uses its own export format';

export const consulCommands: ForeignCommands = {
  'kv get': {
    usage: '[key]',
    flags: ['-recurse', '-keys', '-separator=', '-detailed', '-base64', '-stale'],
    translate: get,
  },
  'kv put': {
    usage: '<key> [value]',
    flags: ['-base64', '-cas', '-modify-index='],
    // `@file` and `-` work the same in Consul and mokv. Consul treats a missing value as empty.
    translate: ([key = '', value = ''], flags) => {
      const own = [...(flags.has('-base64') ? ['--base64'] : []), ...translateCas(flags)];
      const isLiteral = key.startsWith('-') || /^-./.test(value);
      return isLiteral ? command('set', [key, value], own) : { words: ['set', key, value, ...own] };
    },
  },
  'kv delete': {
    usage: '[key]',
    flags: ['-recurse', '-cas', '-modify-index='],
    translate: deleteKey,
  },
  'kv export': withCaveat('export', '[prefix]', ownFormat),
  'kv import': {
    usage: '[file]',
    translate: (files) => ({
      words: ['import', ...files.map((file) => file.replace(/^@/, ''))],
      caveat: ownFormat,
    }),
  },
  members: renamed('gossip members'),
  'operator raft list-peers': renamed('member list'),
};

function get(key: readonly string[], flags: Flags): Translation {
  const shared = [
    ...(flags.has('-base64') ? ['--base64'] : []),
    ...(flags.has('-stale') ? ['--consistency', 'stale'] : []),
  ];
  if (flags.has('-keys')) {
    const separator = flags.get('-separator') ?? '/';
    return command('list', key, [...flagWith('--delimiter', separator || undefined), ...shared]);
  }
  const meta = flags.has('-detailed') ? ['--meta'] : undefined;
  return flags.has('-recurse')
    ? command('list', key, [...(meta ?? ['--values']), ...shared])
    : command('get', key, [...(meta ?? []), ...shared]);
}

function deleteKey(key: readonly string[], flags: Flags): Translation {
  if (flags.has('-recurse')) return deleteAllUnder(key[0] ?? '');
  const condition = translateCas(flags);
  if (condition.includes('--if-absent')) {
    throw new MokvError('USAGE', 'delete with -cas requires a positive -modify-index');
  }
  return { ...command('delete', key, condition), caveat: 'this deletes the key' };
}

/** In Consul, check-and-set with index 0 (the default) requires that the key doesn't exist. */
function translateCas(flags: Flags): readonly string[] {
  const index = flags.get('-modify-index') ?? '0';
  if (!flags.has('-cas')) {
    if (index === '0') return [];
    const message = '-modify-index is not checked without -cas';
    throw refusal({ check: 'ignored-condition', message, hint: 'add -cas' });
  }
  return index === '0' ? ['--if-absent'] : ['--if-rev', index];
}
