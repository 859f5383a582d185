import { describe, expect, it } from 'vitest';
import { expandPath } from './expand-path.ts';

const context = { home: '/home/anna', base: '/etc/mokv' };

describe('expandPath', () => {
  it.each([
    ['/data', '/data'],
    ['data', '/etc/mokv/data'],
    ['./data/', '/etc/mokv/data'],
    ['../certs/ca.pem', '/etc/certs/ca.pem'],
    ['~', '/home/anna'],
    ['~/.mokv', '/home/anna/.mokv'],
    ['$HOME/.mokv', '/home/anna/.mokv'],
    ['$' + '{HOME}/.mokv', '/home/anna/.mokv'],
    ['/backup$HOME', '/backup/home/anna'],
    ['a~b', '/etc/mokv/a~b'],
    ['./~user', '/etc/mokv/~user'],
    ['/a$/b', '/a$/b'],
    ['/price$5', '/price$5'],
  ])('expands %s to %s', (text, path) => {
    expect(expandPath(text, context)).toEqual({ type: 'path', path });
  });

  it.each(['$TMPDIR/x', '$HOMEDIR/x', '/a/$' + '{X}', '/a/$' + '{X', '~user/x'])(
    'rejects %s',
    (text) => {
      const reason = 'only $HOME and ~ are expanded';
      expect(expandPath(text, context)).toEqual({ type: 'refused', reason });
    },
  );

  it('does not interpret HOME as a replacement pattern', () => {
    expect(expandPath('~/a', { home: "/h$&$'", base: undefined })).toEqual({
      type: 'path',
      path: "/h$&$'/a",
    });
  });

  it('needs HOME only for paths that reference it', () => {
    const homeless = { home: undefined, base: '/etc' };
    const texts = ['~/x', '$HOME', 'x', '/a$/b'];
    expect(texts.map((text) => expandPath(text, homeless))).toEqual([
      { type: 'refused', reason: 'HOME is not set' },
      { type: 'refused', reason: 'HOME is not set' },
      { type: 'path', path: '/etc/x' },
      { type: 'path', path: '/a$/b' },
    ]);
  });

  it('needs the working directory only for relative paths', () => {
    const lost = { home: '/h', base: undefined };
    expect([expandPath('/x', lost), expandPath('x', lost)]).toEqual([
      { type: 'path', path: '/x' },
      {
        type: 'refused',
        reason: 'the path is relative, but the working directory no longer exists',
      },
    ]);
  });
});
