import { expect, it } from 'vitest';
import { nodeForFile } from '../../../test/support/cli/command-node.ts';
import { compileSchema } from '../../shared/guards/schema.ts';
import { parseTemplate } from '../../supervisor/templates/parse-template.ts';

const node = nodeForFile();
const nested = (open: string, inner: string, close: string, depth = 10_000): string =>
  open.repeat(depth) + inner + close.repeat(depth);
const list = (inner: string, depth?: number): string => nested('[', inner, ']', depth);
const namesNesting = /^(?!.*call stack).*nest(ing|ed too deeply)/s;
// These make JSON.parse use a reviver, which recurses.
const [emoji, longNumber] = ['"\\ud83d\\ude00"', '12345678901234567890'];

it.each([
  ['apply - --prefix a/ --format json', `{"a":${list('1')}}`],
  ['apply - --prefix a/ --format yaml', `a: ${list('1', 1_000_000)}`],
  ['apply - --prefix a/ --format toml', `a = ${list('1')}`],
  ['import -', `{"key":"a","value":${list(emoji)}}\n`],
  ['batch', `{"op":${list(emoji)}}\n`],
  ['txn', `then: ${list('1')}`],
  ['guard set a/ --schema -', nested('{"not":', '{}', '}', 3000)],
])('%s names nesting as the cause', async (line, stdin) => {
  expect(await node.run(line, { stdin })).toMatchObject({
    exit: 2,
    stderr: expect.stringMatching(namesNesting),
  });
});

it('names nesting as the reason that a stored value cannot be read', async () => {
  await node.kv.set('deep', nested('{"a":', longNumber, '}'));
  expect((await node.run('get deep --field a')).stderr).toMatch(namesNesting);
  await expect(node.kv.json().get('deep')).rejects.toThrow(namesNesting);
});

it.each([2500, 10_000])('refuses to write a field with %i levels', async (depth) => {
  await node.kv.set('flat', '{}');
  await node.kv.set('deep', `{"a":1,"b":${list('1', depth)}}`);
  const added = await node.run(['set', 'flat', '--field', 'a', '--if-absent', list('1', depth)]);
  expect(added.stderr).toMatch(namesNesting);
  expect((await node.run('set deep --field a 2')).stderr).toMatch(namesNesting);
});

it('names nesting as the reason that a node rejects a schema', () => {
  expect(() => compileSchema({ schema: list('1'), format: '' })).toThrow(namesNesting);
});

it.each([
  ['tags', nested('{% if true %}', 'x', '{% endif %}'), '1'],
  ['an expression', `{{ ${nested('key[', '"a"', ']')} }}`, '1'],
  ['a value to parse', '{{ key.a | parse_json | size }}', list(longNumber)],
  ['a value to print', '{{ key.a | parse_json | json }}', list('1')],
])('names the nesting of %s in a template', async (_, text, value) => {
  const entries = [{ key: 'a', name: 'a', value: Buffer.from(value) }];
  await expect(async () => parseTemplate(text, 'in')(entries)).rejects.toThrow(namesNesting);
});
