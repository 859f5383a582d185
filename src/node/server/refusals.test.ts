import { expect, it } from 'vitest';
import { withoutStack } from './refusals.ts';

it('makes an error without a stack, and leaves other errors theirs', () => {
  const error = withoutStack('NOT_FOUND', 'no such key', { hint: 'set it' });
  expect(error).toMatchObject({ code: 'NOT_FOUND', message: 'no such key', hint: 'set it' });
  expect(error.stack).not.toContain('\n');
  expect(new Error('a bug').stack).toContain('refusals.test.ts');
});
