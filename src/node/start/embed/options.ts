import { MokvError } from '../../../shared/errors.ts';
import {
  type Check,
  findIntendedField,
  isBoolean,
  isFunction,
  isPlainObject,
  isWholeNumber,
  mustBe,
} from '../../../shared/formats/check-fields.ts';
import { kebabCase } from '../../../shared/text/kebab-case.ts';
import { isOtherSpelling, isTypo, nearestName } from '../../../shared/text/nearest-name.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { configFileKey, configKeyNames } from '../../config/config-keys.ts';
import { logLevels } from '../../observability/logger.ts';
import type { LogTarget } from './log-target.ts';

/** Options for `startNode`. The default is a single-node cluster on free loopback ports that leaves no files behind. */
export interface EmbeddedNodeOptions {
  /** The client port, or 0 for any free port. Defaults to a free port, or to `rpc-port` if `config` is set. */
  readonly port?: number | undefined;
  /**
   * The directory for data and certificates, reused across restarts. Defaults to a temporary directory that is removed
   * when the node stops.
   */
  readonly dataDir?: string | undefined;
  /** A logger or callback that receives log records. Cannot be combined with `logFileDescriptor`. */
  readonly logger?: LogTarget | undefined;
  /**
   * The file descriptor to log to. By default the node logs to stderr, and only logs warnings and errors unless
   * `config` is set.
   */
  readonly logFileDescriptor?: number | undefined;
  /**
   * Runs the node like `mokv serve`, with default paths under `~/.mokv`. Keys are that command's flag and config file
   * setting names, e.g. `{ 'rpc-port': '8400' }`. Environment variables are ignored.
   */
  readonly config?: EmbeddedConfig | undefined;
  /** The directory to use for `~` in the default paths when `config` is set. Defaults to the user's home directory. */
  readonly home?: string | undefined;
  /** Like `--allow-readable-files`. Applies to every node in the process while this one runs. */
  readonly allowReadableFiles?: boolean | undefined;
  /**
   * Called when the node hits a fatal error and stops serving. You should then call `stop()`. If omitted, the error is
   * raised as an uncaught exception, which terminates the process unless it is handled.
   */
  readonly onFailure?: FailureListener | undefined;
  /** Called when the node has left the cluster on request. You should then call `stop()`. */
  readonly onLeft?: (() => void) | undefined;
}

/** Declared as a method so that the parameter is bivariant, which also allows `(error: Error) => void`. */
type FailureListener = { listen(error: unknown): void }['listen'];

export type EmbeddedConfig = Readonly<Record<string, string | boolean | readonly string[]>>;

const keyNames: readonly string[] = [configFileKey, ...configKeyNames];

const isDirectory: Check = (value) =>
  typeof value === 'string' && value !== '' ? undefined : 'a directory path';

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
  config: (value) =>
    isPlainObject(value) ? undefined : 'an object that maps setting names to values',
  home: isDirectory,
  allowReadableFiles: isBoolean,
  onFailure: isFunction,
  onLeft: isFunction,
};

/**
 * Validates options at run time, since JavaScript callers have no type checking. If `config` is set, unknown fields are
 * ignored unless they resemble an option or setting name.
 * @throws USAGE before any resources are opened.
 */
export function checkOptions(options: EmbeddedNodeOptions): void {
  const given: unknown = options;
  if (!isPlainObject(given)) throw mustBe('the argument to startNode', 'an object', given);
  for (const [name, value] of Object.entries(given)) {
    if (value === undefined) continue;
    if (isOption(name)) {
      const expected = checks[name](value);
      if (expected !== undefined) throw mustBe(name, expected, value);
    } else if (isLikelyMistake(given, name)) throw unknownOption(name);
  }
  rejectConflicts(options);
  if (options.config !== undefined) checkConfig(options.config, options.port);
}

/**
 * Whether to reject an unknown option. If `config` is not set, all unknown options are rejected: ignoring a misspelled
 * `dataDir` would store the data in a temporary directory that is deleted on shutdown.
 */
function isLikelyMistake(given: Readonly<Record<string, unknown>>, name: string): boolean {
  const { config } = given;
  if (!isPlainObject(config)) return true;
  const flag = kebabCase(name);
  const isMissingKey = keyNames.includes(flag) && !(flag in config);
  return isMissingKey || findIntendedField(given, name, checks) !== undefined;
}

/** Returns the fields in `config` that are not settings and have no effect. */
export function ignoredKeys(config: EmbeddedConfig): readonly string[] {
  return Object.keys(config).filter((key) => !keyNames.includes(key));
}

function isOption(name: string): name is keyof EmbeddedNodeOptions {
  return Object.hasOwn(checks, name);
}

function hasLogMethods(value: unknown): boolean {
  return isPlainObject(value) && logLevels.every((level) => typeof value[level] === 'function');
}

function unknownOption(name: string): MokvError {
  const flag = kebabCase(name);
  const names = Object.keys(checks);
  const nearest = flag === 'rpc-port' ? 'port' : nearestName(name, names);
  let advice = `valid options are ${names.join(', ')}`;
  if (nearest !== undefined) advice = `did you mean ${nearest}?`;
  else if (keyNames.includes(flag)) advice = `set '${flag}' in config instead`;
  return new MokvError('USAGE', `startNode has no option ${quoted(name)}: ${advice}`);
}

function rejectConflicts(options: EmbeddedNodeOptions): void {
  const { config, home, dataDir, logger, logFileDescriptor } = options;
  const reject = (message: string): never => {
    throw new MokvError('USAGE', message);
  };
  if (config === undefined && home !== undefined) {
    reject(
      'the home option requires the config option; without config, use dataDir to set the storage location',
    );
  }
  if (config !== undefined && dataDir !== undefined && dataDir !== config['data-dir']) {
    reject("dataDir conflicts with config: set 'data-dir' in config instead");
  }
  if (logger !== undefined && logFileDescriptor !== undefined) {
    reject('logger and logFileDescriptor are mutually exclusive');
  }
}

function checkConfig(config: EmbeddedConfig, port: number | undefined): void {
  for (const written of ignoredKeys(config)) {
    const missing = keyNames.filter((key) => !(key in config));
    const suggestion =
      missing.find((key) => isOtherSpelling(written, key)) ??
      missing.find((key) => isTypo(written, key));
    if (suggestion === undefined) continue;
    throw new MokvError(
      'USAGE',
      `unknown setting ${quoted(written)} in config: did you mean '${suggestion}'?`,
    );
  }
  for (const key of keyNames) {
    const value = config[key];
    if (value === undefined || isFlagValue(value)) continue;
    throw mustBe(`'${key}' in config`, 'a string, as on the command line', value);
  }
  const written = config['rpc-port'];
  if (port === undefined || written === undefined || Number(written) === port) return;
  throw new MokvError(
    'USAGE',
    `port ${port} conflicts with 'rpc-port' ${quoted(String(written))} in config: set only one of them`,
  );
}

function isFlagValue(value: unknown): boolean {
  const isList = Array.isArray(value) && value.every((item) => typeof item === 'string');
  return isList || typeof value === 'string' || typeof value === 'boolean';
}
