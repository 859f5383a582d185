import { expect, it } from 'vitest';
import { commandContext, runCommand } from '../../../../test/support/cli/command-run.ts';
import { visibleCommands } from '../../framework/command-context.ts';
import { commandPaths, loadProgram } from '../../framework/commander-tree.ts';

const context = commandContext();
const program = await loadProgram(context, visibleCommands(context));
const withJson = commandPaths(program)
  .filter(([, command]) =>
    command.options.some(
      ({ long, argChoices }) => long === '--output' && argChoices?.includes('json'),
    ),
  )
  .map(([path]) => path);

it.each([...Map.groupBy(withJson, (path) => path.split(' ')[0])])(
  'the JSON Schemas of %s and its subcommands match the golden file',
  async (name, commands) => {
    let schemas = '';
    for (const path of commands) {
      const words = path.split(' ');
      const { exit, stdout } = await runCommand(['schema', ...words]);
      expect(exit).toBe(0);
      expect(JSON.parse(stdout).title).toBe(`mokv ${path} -o json`);
      schemas += stdout;
    }
    await expect(schemas).toMatchFileSnapshot(`golden/${name}.txt`);
  },
);

it('lists every command that has a schema', async () => {
  const { stdout } = await runCommand(['schema']);
  expect(stdout.trimEnd().split('\n').toSorted()).toEqual(withJson.toSorted());
});

it('prints the line schema if it differs from the document schema', async () => {
  const lines = JSON.parse((await runCommand(['schema', 'member', 'list', '--lines'])).stdout);
  const document = JSON.parse((await runCommand(['schema', 'member', 'list'])).stdout);
  expect(lines.title).toBe('mokv member list -o ndjson');
  expect(document.properties.members.items).toEqual({
    type: 'object',
    properties: lines.properties,
    required: lines.required,
  });
});

it.each([
  ['schema completion', "run 'mokv schema' to list the available schemas"],
  ['schema leader', 'available schemas: leader show, leader transfer, leader step-down'],
])('%s has no schema', async (line, hint) => {
  const { exit, stderr } = await runCommand(line.split(' '));
  expect({ exit, stderr }).toEqual({
    exit: 3,
    stderr: `mokv: no schema found for "${line.slice(7)}"\nhint: ${hint}\n`,
  });
});
