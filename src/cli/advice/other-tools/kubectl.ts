import { type ForeignCommands, renamed, similar, withCaveat } from './foreign-command.ts';

/** Some commands are recognized only after `kubectl`, since a plain `get nodes` reads the key "nodes". */
export const kubectlCommands: ForeignCommands = {
  'kubectl get nodes': renamed('member list'),
  'kubectl get events': renamed('events'),
  'cluster-info': renamed('status'),
  'describe node': renamed('node info', '[node]'),
  describe: renamed('get', '<key>', ['--meta']),
  logs: similar('events', 'nodes log to stderr; this shows recent cluster events instead'),
  'auth whoami': renamed('acl whoami'),
  'config get-contexts': renamed('context list'),
  'config current-context': renamed('context show'),
  'config use-context': withCaveat(
    'context use',
    '<context>',
    "this changes the default context, but does not affect a running REPL; see '.context'",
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
        caveat: 'apply takes a file of keys and values as its argument, without -f',
      };
    },
  },
};
