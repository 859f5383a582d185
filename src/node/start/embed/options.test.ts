import { describe, expect, it } from 'vitest';
import { configKeyNames } from '../../config/config-keys.ts';
import { checkOptions, type EmbeddedNodeOptions } from './options.ts';

/** Validates untyped options, as a JavaScript caller could pass them, and returns the error message. */
const refusalOf = (options: unknown): string => {
  try {
    checkOptions(options as EmbeddedNodeOptions);
  } catch (error) {
    expect(error).toMatchObject({ name: 'MokvError', code: 'USAGE' });
    return (error as Error).message;
  }
  return 'accepted';
};

describe('checkOptions', () => {
  it.each([
    [{ rpcPort: 8500 }, 'startNode has no option "rpcPort": did you mean port?'],
    [{ 'rpc-port': 8500 }, 'startNode has no option "rpc-port": did you mean port?'],
    [{ datadir: '/tmp' }, 'startNode has no option "datadir": did you mean dataDir?'],
    [{ nodeName: 'n1' }, `startNode has no option "nodeName": set 'node-name' in config instead`],
    [
      { colour: 'red' },
      'startNode has no option "colour": valid options are port, dataDir, logger, ',
    ],
    [
      { config: {}, nodeName: 'n1' },
      `startNode has no option "nodeName": set 'node-name' in config `,
    ],
    [{ config: {}, onfailure() {} }, 'startNode has no option "onfailure": did you mean onF'],
    [
      { config: { insecur: true } },
      `unknown setting "insecur" in config: did you mean 'insecure'?`,
    ],
    [{ port: '8400' }, 'port must be a whole number from 0 to 65535, got a string'],
    [{ port: 65_536 }, 'port must be a whole number from 0 to 65535, got 65536'],
    [{ dataDir: null }, 'dataDir must be a directory path, got null'],
    [{ onFailure: true }, 'onFailure must be a function, got a boolean'],
    [{ logger: { info() {} } }, 'logger must be a function, or an object with debug, info, warn, '],
    [{ config: [] }, 'config must be an object that maps setting names to values, got an array'],
    [{ config: { rpcPort: '1' } }, `unknown setting "rpcPort" in config: did you mean 'rpc-port'?`],
    [
      { config: { 'rpc-port': 1 } },
      `'rpc-port' in config must be a string, as on the command line, `,
    ],
    [{ port: 1, config: { 'rpc-port': '2' } }, `port 1 conflicts with 'rpc-port' "2" in config: `],
    [{ dataDir: '/tmp', config: {} }, 'dataDir conflicts with config: '],
    [{ home: '/tmp' }, 'the home option requires the config option; '],
    [
      { logger: console, logFileDescriptor: 2 },
      'logger and logFileDescriptor are mutually exclusive',
    ],
    [8400, 'the argument to startNode must be an object, got 8400'],
  ])('reports what is wrong in %j', (options, message) => {
    const refusal = refusalOf(options);
    expect(refusal.slice(0, message.length)).toBe(message);
    expect(refusal).not.toContain('\n');
  });

  it.each([
    {},
    { port: undefined, dataDir: undefined },
    { port: 8400, config: { 'rpc-port': '8400' } },
    { host: 'a', nodeName: 'n1', config: { 'node-name': 'n1', nodeName: 'n1', colour: 'red' } },
    { dataDir: '/tmp', config: { 'data-dir': '/tmp' } },
    { config: { 'config-file': 'a.yaml', bootstrap: true, founders: ['a', 'b'] }, home: '/tmp' },
  ])('accepts %j', (options) => {
    expect(refusalOf(options)).toBe('accepted');
  });

  it.each(configKeyNames)('recognizes %s in camelCase', (key) => {
    const name = key.replace(/-(.)/g, (_, letter: string) => letter.toUpperCase());
    const refusal =
      name === key ? `did you mean '${key}'?` : refusalOf({ config: { [name]: '1' } });
    expect(refusal).toContain(`did you mean '${key}'?`);
  });
});
