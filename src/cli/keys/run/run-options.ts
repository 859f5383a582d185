import { constants } from 'node:os';
import { dirname } from 'node:path/posix';
import { InvalidArgumentError } from 'commander';
import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import {
  durationOption,
  flag,
  type OptionsOf,
  parseDuration,
  parseDurationOrZero,
  parseWholeNumber,
  repeatable,
} from '../../arguments/flags.ts';
import { checkKey, checkText } from '../../arguments/key-argument.ts';

/** Not defaults of the flags, so that a flag without --rolling can be rejected. */
export function rolloutTimes({
  drain = 5000,
  minUptime = 5000,
  startTimeout = 60_000,
}: RunOptions): {
  readonly drain: number;
  readonly minUptime: number;
  readonly startTimeout: number;
} {
  return { drain, minUptime, startTimeout };
}

export const runFlags = Object.entries({
  'Keys:': [
    flag('--prefix <prefix>', 'the keys; of several prefixes the last one wins', repeatable),
    flag('--allow-empty', 'continue if there are no keys, or a prefix loses all of them'),
    flag('--cache <file>', 'keep a copy here, for a start without the cluster'),
    flag('--dir <dir>', 'write a file for each key, and give no variables'),
    flag(
      '--template <in:out>',
      'fill in a Liquid template, and give no variables; may be repeated',
      repeatable,
    ),
    flag('--env', 'give variables beside the files'),
    flag('--mode <octal>', 'of the files; otherwise 600, or what OUT has', parseMode),
  ],
  'Variables:': [
    flag('--keep-names', 'do not change names to upper case; only / becomes _'),
    flag(
      '--allow-var <name>',
      'allow a protected name such as JAVA_OPTS; may be repeated',
      repeatable,
    ),
    flag(
      '--skip-var <name>',
      'leave out a variable or key; may be repeated, and contain *',
      repeatable,
    ),
    flag('--withhold-credentials', "remove mokv's credentials from the program's environment"),
  ],
  'Changes:': [
    flag('--validate <command>', 'must succeed first; the new files are $1, $2, ...'),
    flag('--signal <signal>', 'send this for new files, and do not restart', parseSignal).conflicts(
      ['reload', 'once'],
    ),
    flag('--reload <command>', 'run this for new files, and do not restart'),
    flag('--once', 'read the keys once, and follow no changes'),
    durationOption('--settle', 'the quiet time that ends a burst', '1s'),
    durationOption('--grace', 'time between SIGTERM and SIGKILL', '5s'),
  ],
  'Registration:': [
    flag('--register <key>', 'keep this key while the program is healthy'),
    flag('--value <text>', 'its value; otherwise the name of this machine'),
    flag('--check <command>', 'succeeds while the program is healthy'),
    flag(
      '--check-failures <n>',
      'deregister after n failed checks in a row (default: 1)',
      parseWholeNumber,
    ),
    durationOption('--ttl', 'how long the key outlasts this machine', '10s'),
  ],
  'Rolling restarts:': [
    flag('--rolling <name>', 'take turns with the instances that share this name').conflicts(
      'once',
    ),
    flag(
      '--drain <duration>',
      'time between deregistering and restarting (default: 5s)',
      parseDurationOrZero,
    ),
    flag(
      '--min-uptime <duration>',
      'how long the program must stay up with new values (default: 5s)',
      parseDurationOrZero,
    ),
    flag(
      '--start-timeout <duration>',
      'how long --check may take to pass (default: 1m)',
      parseDuration,
    ),
  ],
}).flatMap(([heading, flags]) => flags.map((one) => one.helpGroup(heading)));

/** Durations are in milliseconds. */
export type RunOptions = OptionsOf<typeof runFlags>;

function parseMode(text: string): number {
  if (/^0?[4-7][0-7]{2}$/.test(text)) return Number.parseInt(text, 8);
  throw new InvalidArgumentError('It must be a mode that lets the owner read, such as 640.');
}

function isSignal(name: string): name is NodeJS.Signals {
  return name in constants.signals;
}

function parseSignal(text: string): NodeJS.Signals {
  const name = text.toUpperCase().replace(/^(SIG)?/, 'SIG');
  if (isSignal(name)) return name;
  throw new InvalidArgumentError('It must be the name of a signal, such as HUP or USR1.');
}

export function givesVariables({ env, dir, template }: RunOptions): boolean {
  return env ?? (dir === undefined && template === undefined);
}

/** Throws USAGE for flags that would have no effect, or not the one that was meant. */
export function checkOptions(options: RunOptions, words: readonly string[]): void {
  const { prefix, register, rolling, value = '', ttl } = options;
  // An unset variable of a script gives these.
  const empty = Object.entries(options).find(([name, given]) => given === '' && name !== 'value');
  if (empty) throw usage(`--${empty[0]} is empty`);
  if (words[0] === '') throw usage('the name of the program is empty');
  if (prefix === undefined && register === undefined)
    throw usage('--prefix or --register is needed');
  checkNeeds(options, words.length > 0);
  for (const one of prefix ?? []) {
    if (/[^\p{L}\p{N}*]$/u.test(checkText('the prefix', one))) continue;
    throw usage(`the prefix ${quoted(one)} does not end with a separator, such as /`);
  }
  if ((register ?? rolling) && ttl < 1000) throw usage('--ttl must be 1s or more');
  if (rolling !== undefined) checkRolling(rolling, options);
  if (register === undefined) return;
  checkKey(register);
  checkText('the value', value);
  if (words.length > 0 && restartsFor(register, options)) {
    throw usage(
      `${quoted(register)} is under --prefix, so each start of the program would cause the next`,
      'register it elsewhere, or use files with --signal or --reload',
    );
  }
}

/** The keys of `--rolling NAME`: the record of the latest attempt, and the lock. */
export function rolloutKeys(name: string): { readonly status: string; readonly turn: string } {
  const folder = name.replace(/\/$/, '');
  return { status: `${folder}/status`, turn: `${folder}/turn` };
}

function checkRolling(name: string, { prefix = [], register }: RunOptions): void {
  checkKey(name);
  const { status, turn } = rolloutKeys(name);
  const hint = 'give --rolling a name of its own, such as rollout/api';
  if (prefix.some((one) => status.startsWith(one) || `${turn}/`.startsWith(one))) {
    throw usage(`${quoted(name)} is under --prefix, so each turn would be a change`, hint);
  }
  if (register !== undefined && dirname(register) === dirname(status)) {
    throw usage(`the keys under ${quoted(name)} would be mistaken for registered instances`, hint);
  }
}

function restartsFor(key: string, options: RunOptions): boolean {
  const { prefix = [], once, signal, reload } = options;
  if (once || !prefix.some((one) => key.startsWith(one))) return false;
  return givesVariables(options) || !(signal || reload);
}

function checkNeeds(options: RunOptions, hasProgram: boolean): void {
  const { prefix, dir, template, register, once, rolling, check, reload } = options;
  const needs: readonly [(keyof RunOptions)[], what: string, isThere: unknown][] = [
    [['dir', 'template', 'env', 'cache', 'validate', 'once', 'rolling'], '--prefix', prefix],
    [['value', 'checkFailures', 'drain'], '--register', register],
    [['check'], '--register or --rolling; files are checked by --validate', register ?? rolling],
    [['drain', 'minUptime', 'startTimeout'], '--rolling', rolling],
    [['checkFailures', 'startTimeout'], '--check', check],
    [['rolling'], 'a program after --, or --reload', hasProgram || reload],
    [
      ['keepNames', 'allowVar', 'skipVar'],
      '--prefix, and with files --env',
      prefix && givesVariables(options),
    ],
    [['signal', 'reload', 'mode'], '--dir or --template', dir ?? template],
    [['signal', 'env', 'withholdCredentials'], 'a program after --', hasProgram],
    [['prefix'], 'a program after --, --dir or --template', hasProgram || (dir ?? template)],
    [['register'], 'a program after --, or no --once', hasProgram || !once],
  ];
  for (const [names, what, isThere] of needs) {
    const given = names.find((name) => options[name] !== undefined);
    if (given && !isThere) throw usage(`${flagOf(given)} needs ${what}`);
  }
}

function flagOf(option: string): string {
  return `--${option.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
}

function usage(message: string, hint = "run 'mokv run --help' for examples"): MokvError {
  return new MokvError('USAGE', message, { hint });
}
