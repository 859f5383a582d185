import { halfCharacterIn } from './text.ts';

/** Parses JSON that a user gives. @throws SyntaxError, also for half of a character, which JSON.parse lets pass. */
export function parseJson(text: string): unknown {
  if (text.trimStart().startsWith('```')) {
    throw new SyntaxError('``` is the fence of Markdown, and no JSON');
  }
  // A reviver makes parsing several times slower.
  return JSON.parse(text, /\\ud[89a-f]/i.test(text) ? refuseHalfCharacter : undefined);
}

function refuseHalfCharacter(name: string, value: unknown): unknown {
  const defect = typeof value === 'string' ? halfCharacterIn(value) : undefined;
  if (defect === undefined) return value;
  throw new SyntaxError(`${name}: ${defect}`);
}
