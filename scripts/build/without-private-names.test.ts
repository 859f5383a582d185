import { runInThisContext } from 'node:vm';
import { expect, it } from 'vitest';
import { renamePrivateNames } from './without-private-names.ts';

const run = (source: string) => runInThisContext(`{${renamePrivateNames(source)}}`);

it('renames private fields and methods, but not text that looks like them', () => {
  const counter = run(`
    class Counter {
      label = '😀 this.#count';
      #count = 1;
      #add() { this.#count += 1; }
      constructor() { this.#add(); }
    }
    new Counter();`);
  expect({ ...counter }).toEqual({ label: '😀 this.#count', $count: 2 });
});

it('keeps the private fields of a class and its subclass apart', () => {
  const values = run(`
    class Base { #value = 'base'; get base() { return this.#value; } }
    class Derived extends Base { #value = 'derived'; get derived() { return this.#value; } }
    const { base, derived } = new Derived();
    [base, derived];`);
  expect(values).toEqual(['base', 'derived']);
});

it.each([
  ['class A { #a; static is(x) { return #a in x; } }', '"#name in"'],
  ['class A { #a; b = class extends A { #a; }; }', 'nested classes'],
])('fails the build if renaming could change what %s means', (source, cause) => {
  expect(() => renamePrivateNames(source)).toThrow(cause);
});
