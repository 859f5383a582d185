import { MokvError } from '../../shared/errors.ts';
import {
  type Check,
  isFunction,
  isPlainObject,
  isWholeNumber,
  meantField,
  mustBe,
} from '../../shared/formats/check-fields.ts';
import { isOtherSpelling, isSlip, nearestName } from '../../shared/text/nearest-name.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { configFileKey, configKeyNames } from '../config/config-keys.ts';
import { logLevels } from '../observability/logger.ts';
import type { LogTarget } from './log-target.ts';

/** Without options, the node is a cluster of one on loopback and free ports, and leaves no files behind. */
export interface EmbeddedNodeOptions {
  /** The port for clients; 0 stands for any free port. The default is a free port or, with `config`, its `rpc-port`. */
  readonly port?: number | undefined;
  /**
   * The directory of the data and certificates, which the next start uses again. The default is a temporary directory,
   * which is removed when the node has stopped.
   */
  readonly dataDir?: string | undefined;
  /** Receives the log instead of a file descriptor. */
  readonly logger?: LogTarget | undefined;
  /**
   * The file descriptor for the log. The default is standard error, and without `config` only warnings and errors are
   * logged.
   */
  readonly logFileDescriptor?: number | undefined;
  /**
   * Runs a node like `mokv serve`, with its defaults under `~/.mokv`. The keys are the flags of that command and the
   * keys of its file, e.g. `{ 'rpc-port': '8400' }`. The environment of the process is not read.
   */
  readonly config?: EmbeddedConfig | undefined;
  /** The directory that `~` stands for in the defaults of `config`. The default is the home directory of the user. */
  readonly home?: string | undefined;
  /**
   * Called when the node has failed and serves nothing any more. The program should then stop it. Without this
   * function the error is thrown as an uncaught exception, which ends the process unless it has a handler for them.
   */
  readonly onFailure?: FailureListener | undefined;
  /** Called when the node has left the cluster at somebody's request. The program should then stop it. */
  readonly onLeft?: (() => void) | undefined;
}

/** The type of a method, which unlike that of a function also takes `(error: Error) => void`. */
type FailureListener = { listen(error: unknown): void }['listen'];

export type EmbeddedConfig = Readonly<Record<string, string | boolean | readonly string[]>>;

const keyNames: readonly string[] = [configFileKey, ...configKeyNames];

const isDirectory: Check = (value) =>
  typeof value === 'string' && value !== '' ? undefined : 'the path of a directory';

const checks: Readonly<Record<keyof EmbeddedNodeOptions, Check>> = {
  port: (value) =>
    isWholeNumber(value) === undefined && Number(value) <= 65_535
      ? undefined
      : 'a whole number from 0 to 65535',
  dataDir: isDirectory,
  logger: (value) =>
    typeof value === 'function' || hasLogMethods(value)
      ? undefined
      : `a function, or an object with ${logLevels.join(', ')}`,
  logFileDescriptor: isWholeNumber,
  config: (value) => (isPlainObject(value) ? undefined : 'an object with flags of mokv serve'),
  home: isDirectory,
  onFailure: isFunction,
  onLeft: isFunction,
};

/**
 * Checks the options, because callers in JavaScript have no types. Beside `config` further fields are ignored, unless
 * they are nearly the name of an option or of a key. @throws USAGE before anything is opened.
 */
export function checkOptions(options: EmbeddedNodeOptions): void {
  const given: unknown = options;
  if (!isPlainObject(given)) throw mustBe('what startNode is given', 'an object', given);
  for (const [name, value] of Object.entries(given)) {
    if (value === undefined) continue;
    if (isOption(name)) {
      const expected = checks[name](value);
      if (expected !== undefined) throw mustBe(name, expected, value);
    } else if (mayBeMeant(given, name)) throw unknownOption(name);
  }
  refuseContradictions(options);
  if (options.config !== undefined) checkConfig(options.config, options.port);
}

/** Without `config` every further field may be meant for the node, which would else keep nothing of its data. */
function mayBeMeant(given: Readonly<Record<string, unknown>>, name: string): boolean {
  const { config } = given;
  if (!isPlainObject(config)) return true;
  const flag = asFlag(name);
  const isMissingKey = keyNames.includes(flag) && !(flag in config);
  return isMissingKey || meantField(given, name, checks) !== undefined;
}

/** The fields of `config` that are no keys, and have no effect. */
export function ignoredKeys(config: EmbeddedConfig): readonly string[] {
  return Object.keys(config).filter((key) => !keyNames.includes(key));
}

function isOption(name: string): name is keyof EmbeddedNodeOptions {
  return Object.hasOwn(checks, name);
}

function hasLogMethods(value: unknown): boolean {
  return isPlainObject(value) && logLevels.every((level) => typeof value[level] === 'function');
}

/** Converts a name such as `rpcPort`, which is usual in JavaScript, to the flag `rpc-port`. */
function asFlag(name: string): string {
  return name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
}

function unknownOption(name: string): MokvError {
  const flag = asFlag(name);
  const names = Object.keys(checks);
  const nearest = flag === 'rpc-port' ? 'port' : nearestName(name, names);
  let advice = `it has ${names.join(', ')}`;
  if (nearest !== undefined) advice = `did you mean ${nearest}?`;
  else if (keyNames.includes(flag)) advice = `in config it is '${flag}'`;
  return new MokvError('USAGE', `startNode has no option ${quoted(name)}: ${advice}`);
}

function refuseContradictions(options: EmbeddedNodeOptions): void {
  const { config, home, dataDir, logger, logFileDescriptor } = options;
  const refuse = (message: string): never => {
    throw new MokvError('USAGE', message);
  };
  if (config === undefined && home !== undefined) {
    refuse('home is for the defaults of config: without it, dataDir says where everything is kept');
  }
  if (config !== undefined && dataDir !== undefined && dataDir !== config['data-dir']) {
    refuse("dataDir and config contradict each other: say it in config, as 'data-dir'");
  }
  if (logger !== undefined && logFileDescriptor !== undefined) {
    refuse('logger and logFileDescriptor contradict each other: the log has one place');
  }
}

function checkConfig(config: EmbeddedConfig, port: number | undefined): void {
  for (const written of ignoredKeys(config)) {
    const missing = keyNames.filter((key) => !(key in config));
    const meant =
      missing.find((key) => isOtherSpelling(written, key)) ??
      missing.find((key) => isSlip(written, key));
    if (meant === undefined) continue;
    throw new MokvError('USAGE', `config has no key ${quoted(written)}: did you mean '${meant}'?`);
  }
  for (const key of keyNames) {
    const value = config[key];
    if (value === undefined || isFlagValue(value)) continue;
    throw mustBe(`'${key}' in config`, 'a string, as the flag has it', value);
  }
  const written = config['rpc-port'];
  if (port === undefined || written === undefined || Number(written) === port) return;
  throw new MokvError(
    'USAGE',
    `port is ${port}, and 'rpc-port' in config says ${quoted(String(written))}: leave one of them out`,
  );
}

function isFlagValue(value: unknown): boolean {
  const isList = Array.isArray(value) && value.every((item) => typeof item === 'string');
  return isList || typeof value === 'string' || typeof value === 'boolean';
}
