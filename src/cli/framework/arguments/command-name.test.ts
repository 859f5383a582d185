import { describe, expect, it } from 'vitest';
import { splitCommandLine, withFlags } from './command-name.ts';

describe('splitCommandLine', () => {
  it.each([
    [[], undefined, []],
    [['get', 'k'], 'get', ['k']],
    [['-e', 'h:1', 'get', 'k'], 'get', ['k', '-e', 'h:1']],
    [['--endpoints=h:1', '-q', 'get', 'k'], 'get', ['k', '--endpoints=h:1', '-q']],
    [['-q', 'set', 'k', '--', '-1'], 'set', ['k', '-q', '--', '-1']],
    [['help', 'get'], 'get', ['--help']],
    [['help', 'delete', '--', 'k'], 'delete', ['--help', '--', 'k']],
    [['help'], 'help', []],
    [['--version'], 'version', []],
    [['--config-file', 'f', '--insecure'], 'serve', ['--config-file', 'f', '--insecure']],
    [['--config-file=f'], 'serve', ['--config-file=f']],
    [['--bootstrap'], 'serve', ['--bootstrap']],
    [['--bootstrap', 'serve'], 'serve', ['--bootstrap']],
    [['--data-dir=d', 'data', 'inspect'], 'data', ['inspect', '--data-dir=d']],
    [['--help'], undefined, ['--help']],
    [['-c', '--version'], undefined, ['--context', '--version']],
    [['--context', '--bootstrap'], undefined, ['--context', '--bootstrap']],
    [['--key', '-c', 'get'], 'get', ['--key', '-c']],
  ])('%j', (argv, name, rest) => {
    const line = splitCommandLine(argv);
    expect([line.name, withFlags(line.rest, line.leading)]).toEqual([name, rest]);
  });
});
