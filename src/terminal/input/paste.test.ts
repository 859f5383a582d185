import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { PasteFilter, pastedLines, type TypedInput } from './paste.ts';

describe('PasteFilter', () => {
  it('forwards keys immediately, including Escape and arrows', () => {
    const filter = new PasteFilter();
    const keys = ['g', '\x1b', '\x1b[A', '\x03', '値'];
    expect(keys.flatMap((text) => filter.push(text))).toEqual(
      keys.map((text) => ({ type: 'keys', text })),
    );
  });

  it('returns a paste as one input, between the surrounding keys', () => {
    expect(new PasteFilter().push('a\x1b[200~get a\nget b\n\x1b[201~b')).toEqual([
      { type: 'keys', text: 'a' },
      { type: 'paste', text: 'get a\nget b\n' },
      { type: 'keys', text: 'b' },
    ]);
  });

  it('handles any chunk boundaries', () => {
    const whole = 'x\x1b[200~get a\rget\x1b[2 b\x1b[201~y\x1b[200~z\x1b[201~';
    // Don't split within a start marker's first two characters, which would be read as a key press.
    const cuts = fc
      .array(fc.nat(whole.length), { maxLength: 6 })
      .map((places) =>
        places.filter((at) => !endsInKey(whole.slice(0, at)) || isInPaste(whole, at)),
      )
      .map((places) => [...new Set(places)].sort((a, b) => a - b));
    fc.assert(
      fc.property(cuts, (places) => {
        const filter = new PasteFilter();
        const bounds = [0, ...places, whole.length];
        const pieces = bounds.slice(1).map((to, index) => whole.slice(bounds[index], to));
        expect(joined(pieces.flatMap((piece) => filter.push(piece)))).toEqual([
          { type: 'keys', text: 'x' },
          { type: 'paste', text: 'get a\rget\x1b[2 b' },
          { type: 'keys', text: 'y' },
          { type: 'paste', text: 'z' },
        ]);
      }),
    );
  });
});

function isInPaste(text: string, at: number): boolean {
  const before = text.slice(0, at);
  return before.lastIndexOf('\x1b[200~') > before.lastIndexOf('\x1b[201~');
}

function joined(inputs: readonly TypedInput[]): TypedInput[] {
  const result: TypedInput[] = [];
  for (const input of inputs) {
    const last = result.at(-1);
    if (last?.type === input.type) {
      result.splice(-1, 1, { ...input, text: last.text + input.text });
    } else result.push(input);
  }
  return result;
}

/** Whether the text ends with Escape or Alt-[. */
function endsInKey(text: string): boolean {
  return text.endsWith('\x1b') || text.endsWith('\x1b[');
}

it.each([
  ['get a\n', 'get a'],
  ['get a\r\nset k "b\rc"\r\n\r\n', 'get a\nset k "b\nc"'],
  ['a\tb\n\nc', 'a\tb\n\nc'],
])('pastes %j as the lines %j', (text, lines) => {
  expect(pastedLines(text)).toBe(lines);
});
