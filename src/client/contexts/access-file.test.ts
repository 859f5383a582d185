import { expect, it } from 'vitest';
import { type Access, formatAccess, parseAccess } from './access-file.ts';

const access = {
  user: 'bob',
  endpoints: ['kv:8400'],
  token: `mokv_0123456789ab_${'7'.repeat(64)}`,
};
const text = formatAccess(access);

it('is one word, which a CI system can mask', () => {
  expect(text).toMatch(/^[\w.-]+\n$/);
});

it.each([
  ['wrapped', text.replace(/.{7}/g, '$&\r\n')],
  ['quoted in an email', `Hello Bob,\n${text.replace(/.{1,40}/g, '> $&\n')}\nbe careful`],
  ['in quotes, after a BOM', `\uFEFF"${text}"`],
])('is read when it is %s', (_, mangled) => {
  expect(parseAccess(mangled, 'f')).toEqual(access);
});

it('is rejected if any character is missing', () => {
  for (let at = 0; at < text.length - 1; at += 1) {
    const cut = text.slice(0, at) + text.slice(at + 1);
    expect(() => parseAccess(cut, 'f')).toThrow(
      /^f (is truncated or corrupt|is not an access file)/,
    );
  }
});

it.each<Partial<Access>>([
  { user: '../bob' },
  { endpoints: [] },
  { endpoints: ['\x1b[2J:1'] },
  { token: undefined },
  { cert: 'c', key: 'k' },
  { ca: '' },
])('is rejected with %j', (fields) => {
  expect(() => parseAccess(formatAccess({ ...access, ...fields }), 'f')).toThrow('corrupt');
});
