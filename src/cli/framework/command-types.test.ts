// `npm run check` compiles this file, and fails on a wrong `expectTypeOf` or an expected error that does not occur.
import { Command } from 'commander';
import { expect, expectTypeOf, it } from 'vitest';
import { confirmFlags, requireConfirmable } from './arguments/confirm.ts';
import {
  durationOption,
  flag,
  type OptionsOf,
  parseWholeNumber,
  repeatable,
} from './arguments/flags.ts';
import { type Declaration, defineCommand, type Run } from './command-context.ts';

const flags = [
  flag('-d, --dry-run', ''),
  flag('--no-follow-links', ''),
  flag('--server-ca-file <file>', '').conflicts('join').helpGroup('TLS:'),
  flag('--join [addr]', ''),
  flag('--depth [n]', '', parseWholeNumber),
  flag('--limit <n>', '', parseWholeNumber).default(20),
  flag('--versions <n>', '', parseWholeNumber).makeOptionMandatory(),
  flag('--format <format>', '').choices(['json', 'yaml']).default('json'),
  flag('--role <role>', '', repeatable),
  flag('--hosts <hosts...>', ''),
  flag('--levels <levels...>', '').choices(['info', 'warn']),
  durationOption('--grace', '', '5s'),
];

expectTypeOf<OptionsOf<typeof flags>>().toEqualTypeOf<{
  readonly dryRun: boolean | undefined;
  readonly followLinks: boolean;
  readonly serverCaFile: string | undefined;
  readonly join: string | true | undefined;
  readonly depth: number | true | undefined;
  readonly limit: number;
  readonly versions: number;
  readonly format: 'json' | 'yaml';
  readonly role: string[] | undefined;
  readonly hosts: string[] | undefined;
  readonly levels: ('info' | 'warn')[] | undefined;
  readonly grace: number;
}>();

it('infers what commander returns', () => {
  const command = new Command().exitOverride();
  for (const one of flags) command.addOption(one);
  const line = '-d --server-ca-file ca --depth --versions 3 --role a --hosts b c --levels warn';
  expect(command.parse(line.split(' '), { from: 'user' }).opts()).toEqual({
    dryRun: true,
    followLinks: true,
    serverCaFile: 'ca',
    join: undefined,
    depth: true,
    limit: 20,
    versions: 3,
    format: 'json',
    role: ['a'],
    hosts: ['b', 'c'],
    levels: ['warn'],
    grace: 5000,
  } satisfies OptionsOf<typeof flags>);
});

// @ts-expect-error: commander does not parse defaults.
flag('--limit <n>', '', parseWholeNumber).default('20');

const help = { sentence: '', examples: [], exitCodes: [] };
const limitFlags = [flag('--limit <n>', '', parseWholeNumber)];
const action = async (run: Run<typeof limitFlags>): Promise<void> => {
  // @ts-expect-error: there is no --note.
  run.options.note;
  // @ts-expect-error: the function needs confirmFlags.
  requireConfirmable(run, '');
};
defineCommand({ ...help, flags: limitFlags, action });
defineCommand({ ...help, flags: [...limitFlags, ...confirmFlags], action });
// @ts-expect-error: there are no flags.
defineCommand({ ...help, action });
// @ts-expect-error: there is no --limit.
defineCommand({ ...help, flags: confirmFlags, action });
// @ts-expect-error: without a parser, the value is a string.
defineCommand({ ...help, flags: [flag('--limit <n>', '')], action });
// @ts-expect-error: the action needs the connection flags.
defineCommand({ ...help, flags: limitFlags, connection: 'none', action });
// @ts-expect-error: a declaration cannot bypass defineCommand.
({ ...help, action }) satisfies Declaration;

// `Run` types are compared by their options, even if one flag list is a superset of the other.
type Fewer = Run<typeof flags>;
type More = Run<(typeof flags | typeof confirmFlags)[number][]>;
expectTypeOf<More>().toExtend<Fewer>();
expectTypeOf<Fewer>().not.toExtend<More>();
expectTypeOf<Run>().not.toExtend<Fewer>();
