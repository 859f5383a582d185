import { constants, hostname } from 'node:os';
import { dirname } from 'node:path/posix';
import { InvalidArgumentError } from 'commander';
import { MokvError } from '../../../shared/errors.ts';
import { checkKey, checkText } from '../../../shared/keys/check-key.ts';
import { kebabCase } from '../../../shared/text/kebab-case.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import type { TemplatePaths } from '../../../supervisor/delivery/read-templates.ts';
import type { ListMode } from '../../../supervisor/keys/merge-layers.ts';
import type { Hook } from '../../../supervisor/process/run-hook.ts';
import { rolloutKeys } from '../../../supervisor/rollout/rollout-status.ts';
import {
  durationOption,
  flag,
  type OptionsOf,
  parseDuration,
  parseDurationOrZero,
  parseWholeNumber,
  repeatable,
} from '../../framework/arguments/flags.ts';
import { keepChildrenFlag } from '../../framework/arguments/program-arguments.ts';
import type { Run } from '../../framework/command-context.ts';

export const runFlags = Object.entries({
  'Keys:': [
    flag(
      '--prefix <prefix>',
      'key prefix to read; repeatable, and later prefixes take precedence',
      repeatable,
    ),
    flag('--replace-lists', 'let a later prefix replace a list even if its items lose fields'),
    flag('--merge-lists', 'merge the lists of all prefixes by index').conflicts('replaceLists'),
    flag('--allow-empty', 'accept an empty prefix, and drop its last values if it becomes empty'),
    flag('--allow-partial', 'accept a prefix of which you can read only some keys'),
    flag(
      '--cache <file>',
      'cache keys in this file as a startup fallback if the cluster is unreachable',
    ),
    flag('--dir <dir>', 'write one file per key instead of setting variables'),
    flag('--share-dir', 'use --dir even if a mokv run with other prefixes is using it'),
    flag(
      '--template <in:out>',
      'render a Liquid template instead of setting variables; repeatable',
      repeatable,
    ),
    flag('--env', 'set environment variables in addition to writing files'),
    flag(
      '--mode <octal>',
      "output file permissions (defaults to 600, or an existing --template output file's mode)",
      parseMode,
    ),
  ],
  'Variables:': [
    flag('--keep-names', 'preserve case in variable names, and only replace / with _'),
    flag(
      '--allow-var <name>',
      'allow keys to set a protected variable such as JAVA_OPTS; repeatable',
      repeatable,
    ),
    flag('--skip-var <name>', 'variable or key to skip; repeatable, supports *', repeatable),
    flag('--withhold-credentials', "remove mokv's credentials from the program's environment"),
  ],
  'Changes:': [
    flag(
      '--validate <command>',
      'command that validates each change; receives the new files as $1, $2, ...',
    ),
    flag(
      '--signal <signal>',
      'signal to send when files change, instead of restarting',
      parseSignal,
    ).conflicts(['reload', 'once']),
    flag('--reload <command>', 'command to run when files change, instead of restarting'),
    flag('--once', 'read the keys once instead of watching for changes'),
    durationOption('--settle', 'quiet period to wait for before applying changes', '1s'),
    durationOption('--grace', 'time between SIGTERM and SIGKILL', '5s'),
    keepChildrenFlag(),
  ],
  'Registration:': [
    flag('--register <key>', 'key to register while the program is healthy'),
    flag('--value <text>', 'value of the registered key (defaults to the hostname)'),
    flag('--check <command>', 'health check command'),
    flag(
      '--check-failures <n>',
      'deregister after n consecutive failed health checks (defaults to 1)',
      parseWholeNumber,
    ),
    durationOption('--ttl', 'how long the key stays registered if this host fails', '10s'),
  ],
  'Rolling restarts:': [
    flag(
      '--rolling <name>',
      'restart one instance at a time among those with the same --rolling name',
    ).conflicts('once'),
    flag(
      '--drain <duration>',
      'time to wait after deregistering before restarting the program (defaults to 5s)',
      parseDurationOrZero,
    ),
    flag(
      '--min-uptime <duration>',
      'how long the program must stay up after a change is applied (defaults to 5s)',
      parseDurationOrZero,
    ),
    flag(
      '--start-timeout <duration>',
      'maximum time to wait for --check to pass (defaults to 1m)',
      parseDuration,
    ),
  ],
}).flatMap(([heading, flags]) => flags.map((one) => one.helpGroup(heading)));

/** Durations are in milliseconds. */
export type RunOptions = OptionsOf<typeof runFlags>;

function parseMode(text: string): number {
  if (/^0?[4-7][0-7]{2}$/.test(text)) return Number.parseInt(text, 8);
  throw new InvalidArgumentError('Expected an octal mode readable by the owner, such as 640.');
}

function isSignal(name: string): name is NodeJS.Signals {
  return name in constants.signals;
}

function parseSignal(text: string): NodeJS.Signals {
  const name = text.toUpperCase().replace(/^(SIG)?/, 'SIG');
  if (isSignal(name)) return name;
  throw new InvalidArgumentError('Expected a signal name, such as HUP or USR1.');
}

/** Applies the defaults that the flags don't declare, so that `checkOptions` can tell whether a flag was passed. */
export function toSupervisorOptions(options: Run<RunOptions>['options']) {
  const { prefix = [], allowEmpty, once, withholdCredentials, dir, mode } = options;
  const { keepNames, allowVar: allowed, skipVar: skipped } = options;
  const { register: key, value = hostname(), checkFailures = 1, rolling: name } = options;
  const { drain: drainMs = 5000, minUptime: minUptimeMs = 5000 } = options;
  const lists: ListMode = options.mergeLists ? 'merge' : options.replaceLists ? 'replace' : 'auto';
  const startTimeoutMs = options.startTimeout ?? 60_000;
  return {
    prefixes: prefix,
    lists,
    allowEmpty,
    allowPartial: options.allowPartial,
    once,
    variables: setsVariables(options) ? { keepNames, allowed, skipped } : undefined,
    withholdCredentials,
    dir,
    shareDir: options.shareDir,
    mode,
    validate: toHook('--validate', options.validate),
    reload: toHook('--reload', options.reload),
    reloadSignal: options.signal,
    check: toHook('--check', options.check),
    registration: key ? { key, value, checkFailures } : undefined,
    rollout: name ? { name, drainMs, minUptimeMs, startTimeoutMs } : undefined,
    settleMs: options.settle,
    graceMs: options.grace,
    keepChildren: options.keepChildren,
    ttlMs: options.ttl,
    timeoutMs: options.timeout,
  };
}

function toHook(name: string, command: string | undefined): Hook | undefined {
  return command ? { name, command } : undefined;
}

/**
 * Matches output paths that refer to stdout. They must not be replaced like regular files: if stdout is redirected to a
 * log file, that would destroy the log.
 */
const standardOutput = /^\/(dev\/stdout|(dev|proc\/self)\/fd\/1)$/;

export function parseTemplateFlag({ template = [], once }: RunOptions): TemplatePaths[] {
  return template.map((given) => {
    const [source, target, more] = given.split(':');
    if (source && target !== '' && more === undefined && (target || once))
      return { source, target: standardOutput.test(target ?? '') ? undefined : target };
    throw usageError(
      'invalid --template: expected IN:OUT, the names of two files',
      'use --reload to run a command; with --once, omit :OUT to print the result',
    );
  });
}

function setsVariables({ env, dir, template }: RunOptions): boolean {
  return env ?? (dir === undefined && template === undefined);
}

/** Throws USAGE for flags that would have no effect or an unintended one. */
export function checkOptions(options: RunOptions, words: readonly string[]): void {
  const { prefix, register, rolling, value = '', ttl } = options;
  // Empty values usually come from an unset variable in a script.
  const empty = Object.entries(options).find(([name, given]) => given === '' && name !== 'value');
  if (empty) throw usageError(`--${empty[0]} is empty`);
  if (words[0] === '') throw usageError('the program name is empty');
  if (prefix === undefined && register === undefined)
    throw usageError('--prefix or --register is required');
  checkFlagDependencies(options, words.length > 0);
  for (const one of prefix ?? []) {
    if (/[^\p{L}\p{N}*]$/u.test(checkText('the prefix', one))) continue;
    throw usageError(`the prefix ${quoted(one)} does not end with a separator, such as /`);
  }
  if ((register ?? rolling) && ttl < 1000) throw usageError('--ttl must be at least 1s');
  if (rolling !== undefined) checkRolling(rolling, options);
  if (register === undefined) return;
  checkKey(register);
  checkText('the value', value);
  if (words.length > 0 && triggersRestart(register, options)) {
    throw usageError(
      `${quoted(register)} is under --prefix, which would cause a restart loop`,
      'choose a --register key outside --prefix, or avoid restarts by using --dir or --template ' +
        'with --signal or --reload (and without --env)',
    );
  }
}

function checkRolling(name: string, { prefix = [], register }: RunOptions): void {
  checkKey(name);
  const { status, turn } = rolloutKeys(name);
  const hint = 'use a separate name for --rolling, such as rollout/api';
  if (prefix.some((one) => status.startsWith(one) || `${turn}/`.startsWith(one))) {
    throw usageError(
      `${quoted(name)} is under --prefix, so each rollout would trigger another`,
      hint,
    );
  }
  if (register !== undefined && dirname(register) === dirname(status)) {
    throw usageError(
      `the keys under ${quoted(name)} would be mistaken for registered instances`,
      hint,
    );
  }
}

function triggersRestart(key: string, options: RunOptions): boolean {
  const { prefix = [], once, signal, reload } = options;
  if (once || !prefix.some((one) => key.startsWith(one))) return false;
  return setsVariables(options) || !(signal || reload);
}

function checkFlagDependencies(options: RunOptions, hasProgram: boolean): void {
  const { prefix, dir, template, register, once, rolling, check, reload } = options;
  const needs: readonly [(keyof RunOptions)[], what: string, isThere: unknown][] = [
    [['dir', 'template', 'env', 'cache', 'validate', 'once', 'rolling'], '--prefix', prefix],
    [['replaceLists', 'mergeLists'], '--prefix', prefix],
    [['value', 'checkFailures', 'drain'], '--register', register],
    [
      ['check'],
      '--register or --rolling; to check output files, use --validate',
      register ?? rolling,
    ],
    [['drain', 'minUptime', 'startTimeout'], '--rolling', rolling],
    [['checkFailures', 'startTimeout'], '--check', check],
    [['rolling'], 'a program after --, or --reload', hasProgram || reload],
    [
      ['keepNames', 'allowVar', 'skipVar'],
      '--prefix (and --env if --dir or --template is set)',
      prefix && setsVariables(options),
    ],
    [['shareDir'], '--dir', dir],
    [['signal', 'reload', 'mode'], '--dir or --template', dir ?? template],
    [['signal', 'env', 'withholdCredentials'], 'a program after --', hasProgram],
    [['prefix'], 'a program after --, --dir or --template', hasProgram || (dir ?? template)],
    [['register'], 'a program after -- when used with --once', hasProgram || !once],
  ];
  for (const [names, what, isSatisfied] of needs) {
    const given = names.find((name) => options[name] !== undefined);
    if (given && !isSatisfied) throw usageError(`--${kebabCase(given)} requires ${what}`);
  }
}

function usageError(message: string, hint = "run 'mokv run --help' for examples"): MokvError {
  return new MokvError('USAGE', message, { hint });
}
