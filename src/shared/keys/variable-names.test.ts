import { expect, it } from 'vitest';
import { byVariableName, variableName } from './variable-names.ts';

it.each(['db/host', 'db.host', 'db-host', 'DB_HOST'])('calls %s DB_HOST', (key) => {
  expect(variableName(key)).toBe('DB_HOST');
});

it.each(['', '1a', 'a b', 'a=b', 'straße', 'a\n'])('rejects %j and reports the key', (name) => {
  const key = `p/${name}`;
  expect(() => byVariableName([{ key }], 'p/')).toThrow(
    `${JSON.stringify(key)} to a variable name`,
  );
});

it('reports both keys that map to the same variable', () => {
  expect(() => byVariableName([{ key: 'p/a/b' }, { key: 'p/a_b' }], 'p/')).toThrow(
    'keys "p/a/b" and "p/a_b" both map to the variable A_B',
  );
});
