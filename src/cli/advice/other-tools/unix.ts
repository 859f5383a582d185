import { command, type ForeignCommands, unsupported, withCaveat } from './foreign-command.ts';

/** Unix file commands that users are likely to try after seeing `cd` and `ls`. */
export const unixCommands: ForeignCommands = {
  cat: withCaveat('get', '<key...>', 'get prints the value of a key'),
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
  ...unsupported(
    'mkdir',
    'folders are implicit: a folder exists as long as it contains keys',
    "use 'set FOLDER/KEY VALUE'; in the REPL, 'cd -f FOLDER' enters an empty folder",
  ),
};
