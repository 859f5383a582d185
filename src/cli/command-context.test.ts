import type { Command } from 'commander';
import { expect, it } from 'vitest';
import { commandContext } from '../../test/support/cli/command-run.ts';
import { isReadOnly } from './command-context.ts';
import { loadProgram } from './program.ts';

const context = commandContext();

it.each([
  ['get a', true],
  ['ls', true],
  ['set a 1', false],
  ['member list -j', true],
  ['member remove n1', false],
  ['member', false],
  ['gossip keys list', true],
  ['gossip keys use KEY', false],
  ['frobnicate', false],
])('%s is read-only: %s', (line, expected) => {
  expect(isReadOnly(context, line.split(' '))).toBe(expected);
});

it('all subcommands declared read-only exist', async () => {
  for (const entry of context.commands) {
    const { readOnly = [] } = entry;
    if (readOnly === true) continue;
    const program = await loadProgram(context, [entry]);
    for (const path of readOnly)
      expect(find(program, [entry.name, ...path.split(' ')])).toBeDefined();
  }
});

function find(program: Command, names: readonly string[]): Command | undefined {
  return names.reduce<Command | undefined>(
    (group, name) => group?.commands.find((one) => one.name() === name),
    program,
  );
}
