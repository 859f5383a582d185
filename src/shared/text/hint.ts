import { isPasteable, shellWord } from './shell-word.ts';

/** Stands for the name by which mokv was started, which only the code that prints a hint knows. */
const program = Symbol('mokv');

/** Text with suggested commands. As a string, it calls the program "mokv", which suits logs and other machines. */
export class Advice {
  readonly parts: readonly (string | typeof program)[];

  constructor(parts: Advice['parts']) {
    this.parts = parts;
  }

  toString(programName = 'mokv'): string {
    return this.parts.map((part) => (part === program ? shellWord(programName) : part)).join('');
  }
}

/** A string is printed as it is. */
export type Hint = string | Advice;

/** Joins text and commands like a template literal, but leaves the program's name open. */
export function advice(
  text: TemplateStringsArray,
  ...hints: readonly (Hint | undefined)[]
): Advice {
  const pieces = text.flatMap((one, at) => [one, hints[at] ?? '']);
  return new Advice(pieces.flatMap((one) => (typeof one === 'string' ? one : one.parts)));
}

/** A mokv command whose arguments are already in their final order. */
export function mokvCommand(argv: readonly string[]): Advice {
  return new Advice([program, ...argv.map((word) => ` ${quote(word, 'TEXT')}`)]);
}

/** An array is several operands. Undefined leaves out the operand or flag. */
type Value = string | number | bigint | undefined | readonly string[];

/**
 * Builds a command, or a part of one, that a shell and the REPL both split into the given words. Join a flag to its
 * value with `=`, as in sh`mokv user grant ${user} --read=${prefix}`. The `=` is printed only where it is needed.
 */
export function sh(source: TemplateStringsArray, ...values: Value[]): Advice {
  const words = source
    .join('\0')
    .split(' ')
    .flatMap((token) => {
      const given = values.splice(0, token.split('\0').length - 1);
      if (given.includes(undefined)) return [];
      const texts =
        token === '\0' ? given.flat() : [token.replace(/\0/g, () => `${given.shift()}`)];
      return texts.map((text) => ({ text: `${text}`, isFlag: token.startsWith('-') }));
    });
  // Such an operand would be read as a flag or as a file to read, so it and the later ones go after `--`.
  const end = words.findIndex(({ text, isFlag }) => !isFlag && /^[-@]/.test(text));
  const literals = end < 0 ? [] : words.slice(end).filter(({ isFlag }) => !isFlag);
  const others = words.filter((word) => !literals.includes(word));
  const line = [...others, ...(end < 0 ? [] : [{ text: '--', isFlag: true }]), ...literals]
    .map(({ text, isFlag }) => (isFlag ? formatFlag(text) : quote(text, 'NAME')))
    .join(' ');
  return new Advice(source[0]?.startsWith('mokv ') ? [program, line.slice('mokv'.length)] : [line]);
}

function formatFlag(word: string): string {
  const [flag = '', value] = word.split(/=(.*)/s);
  if (value === undefined) return flag;
  const isLong = flag.startsWith('--');
  const separator = !value.startsWith('-') ? ' ' : isLong ? '=' : '';
  return `${flag}${separator}${quote(value, isLong ? flag.slice(2).toUpperCase() : 'TEXT')}`;
}

function quote(word: string, placeholder: string): string {
  return isPasteable(word) ? shellWord(word) : placeholder;
}
