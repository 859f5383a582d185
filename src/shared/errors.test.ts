import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { errorCodes, MokvError, messageOf, withoutStack } from './errors.ts';

const documentation = readFileSync(
  new URL('../../docs/reference/errors.md', import.meta.url),
  'utf8',
);
const [, ...sections] = documentation.split(/^## /m);

it('docs/reference/errors.md lists every code, in order, and no other', () => {
  expect(sections.map((section) => section.split('\n')[0])).toEqual([...errorCodes]);
});

it.each(sections)(
  'docs/reference/errors.md lists the status, exit code, cause and fix: %s',
  (section) => {
    expect(section).toMatch(/^[A-Z_]+\n\ngRPC `[A-Z_]+`, exit \d+[^.]*\. \S.*\n_Remedy:_ \S/s);
  },
);

it('a MokvError keeps its code, hint, metadata and cause', () => {
  const cause = new Error('below');
  const error = new MokvError('NOT_LEADER', 'n2 leads', {
    hint: 'ask n2',
    metadata: { leader_addr: 'h:1' },
    cause,
  });
  expect({ ...error, message: error.message, cause: error.cause }).toEqual({
    name: 'MokvError',
    code: 'NOT_LEADER',
    message: 'n2 leads',
    hint: 'ask n2',
    metadata: { leader_addr: 'h:1' },
    cause,
  });
});

it('messageOf accepts any thrown value', () => {
  expect([messageOf(new Error('e')), messageOf('text'), messageOf(undefined)]).toEqual([
    'e',
    'text',
    'undefined',
  ]);
});

it('instanceof matches another copy of MokvError, but not a subclass', async () => {
  // The query string forces a second copy of the module.
  const copy: typeof import('./errors.ts') = await import('./errors.ts?again' as './errors.ts');
  class Narrower extends MokvError {}
  const error = new copy.MokvError('CANCELLED', 'of the copy');
  expect(copy.MokvError).not.toBe(MokvError);
  expect([
    error instanceof MokvError,
    new MokvError('USAGE', '') instanceof copy.MokvError,
  ]).toEqual([true, true]);
  expect([error instanceof Narrower, new Narrower('USAGE', '') instanceof Narrower]).toEqual([
    false,
    true,
  ]);
  expect([new Error('plain'), undefined, 'text'].some((other) => other instanceof MokvError)).toBe(
    false,
  );
});

it('creates an error without a stack and does not affect other errors', () => {
  const error = withoutStack('NOT_FOUND', 'no such key', { hint: 'set it' });
  expect(error).toMatchObject({ code: 'NOT_FOUND', message: 'no such key', hint: 'set it' });
  expect(error.stack).not.toContain('\n');
  expect(new Error('a bug').stack).toContain('errors.test.ts');
});
