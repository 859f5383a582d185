import { type ForeignCommands, renamed, similar, withCaveat } from './foreign-command.ts';

/** `get nodes` alone reads the key "nodes", so some commands count only after the name of the tool. */
export const kubectlCommands: ForeignCommands = {
  'kubectl get nodes': renamed('member list'),
  'kubectl get events': renamed('events'),
  'cluster-info': renamed('status'),
  'describe node': renamed('node info', '[node]'),
  describe: renamed('get', '<key>', ['--meta']),
  logs: similar('events', 'a node writes its log to stderr; the cluster remembers its events'),
  'auth whoami': renamed('acl whoami'),
  'config get-contexts': renamed('context list'),
  'config current-context': renamed('context show'),
  'config use-context': withCaveat(
    'context use',
    '<context>',
    "this changes the cluster of later commands, but not that of a shell: see '.context'",
  ),
  drain: withCaveat('node drain', '<node>', 'this takes a node out of service'),
  uncordon: renamed('node undrain', '<node>'),
  apply: {
    flags: ['-f='],
    translate: (_, flags) => {
      const file = flags.get('-f');
      if (file === undefined) return undefined;
      return {
        words: ['apply', file],
        caveat: 'the file has keys and their values, and no manifest',
      };
    },
  },
};
