import {
  command,
  type ForeignCommands,
  renamed,
  unsupported,
  withCaveat,
} from './foreign-command.ts';

const backupCaveat = 'a backup is a snapshot file';

/** Unix commands, and other common verbs, that users are likely to try. */
export const unixCommands: ForeignCommands = {
  cat: renamed('get', '<key...>'),
  grep: {
    flags: ['-r', '-R', '-F', '-n', '-ri', '-rl', '-rn', '-ril', '-rin'],
    translate: (operands, flags) => {
      const kept = ['i', 'l'].filter((one) => flags.keys().some((flag) => flag.includes(one)));
      return flags.size === 0
        ? undefined
        : command(
            'grep',
            operands,
            kept.map((one) => `-${one}`),
          );
    },
  },
  undo: renamed('revert', '[key]'),
  whoami: renamed('acl whoami'),
  rm: {
    flags: ['-rf', '-fr', '-Rf', '-fR', '-R', '-f'],
    translate: (operands, flags) => {
      if (flags.size === 0) return undefined;
      const isRecursive = [...flags.keys()].some((flag) => /r/i.test(flag));
      return {
        ...command(isRecursive ? 'delete -r' : 'delete', operands),
        caveat: 'this deletes keys, and -y skips the confirmation',
      };
    },
  },
  wait: {
    translate: ([key, ...others]) => {
      if (key === undefined || others.length > 0) return undefined;
      const flags = ['leader', 'ready'].includes(key) ? [`--${key}`] : ['--exists', key];
      return { words: ['wait', ...flags], caveat: 'wait takes its condition as a flag' };
    },
  },
  backup: {
    usage: '[file]',
    translate: ([file = 'backup.snap']) => ({
      ...command('snapshot save', [file]),
      caveat: backupCaveat,
    }),
  },
  'backup save': withCaveat('snapshot save', '<file>', backupCaveat),
  'backup verify': withCaveat('snapshot verify', '<file>', backupCaveat),
  'backup restore': withCaveat('snapshot restore', '<file>', backupCaveat),
  'backup list': renamed('snapshot list'),
  restore: withCaveat('snapshot restore', '<file>', 'this replaces every key in the cluster'),
  locks: renamed('lock --list', '[prefix]'),
  ...unsupported(
    'unlock',
    'a lock is released when its program exits',
    "from your shell, run the whole job under the lock: 'mokv lock NAME -- PROGRAM'",
  ),
  ...unsupported(
    'mkdir',
    'folders are implicit: a folder exists as long as it contains keys',
    "use 'set FOLDER/KEY VALUE'; in the REPL, 'cd -f FOLDER' enters an empty folder",
  ),
};
