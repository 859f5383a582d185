import type { ValueType } from '../../src/shared/keys/value-type.ts';
import type { Entry } from '../../src/supervisor/keys/key-entries.ts';
import { parseTemplate } from '../../src/supervisor/templates/parse-template.ts';
import type { Budget } from '../../src/supervisor/templates/step-budget.ts';

/** Keys under `c/` by name, as Latin-1 text with an optional type. */
export type Values = Readonly<Record<string, string | readonly [string, ValueType]>>;

export function entriesOf(values: Values): Entry[] {
  return Object.entries(values)
    .map(([name, given]) => {
      const [text, valueType] = typeof given === 'string' ? [given] : given;
      return { key: `c/${name}`, name, value: Buffer.from(text, 'latin1'), valueType };
    })
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

export async function render(text: string, values: Values, budget?: Budget): Promise<string> {
  return `${await parseTemplate(text, 'in', budget)(entriesOf(values))}`;
}

export const ifElse = (condition: string): string => `{% if ${condition} %}y{% else %}n{% endif %}`;

export const settings: Values = {
  debug: 'false',
  tls: 'true',
  nine: '9',
  ten: '10',
  zero: '0',
  off: 'Off',
  'db/host': 'db1',
  'db/port': '5432',
  'db/tls': 'false',
  'text/octal': '010',
  'text/version': '1.10',
  'text/no': 'no',
  'text/id': '9007199254740993',
  'prices/0': '10.50',
  'prices/1': '9.50',
  'servers/0/on': 'false',
  'servers/0/weight': '10',
  'servers/1/on': 'true',
  'servers/1/weight': '9',
  'gaps/0': 'a',
  'gaps/2': 'c',
  'odd/__proto__': 'p',
  'odd/constructor': 'c',
  'odd/first': 'f',
  'odd/size': '7',
  'labels/app.kubernetes.io/name': 'api',
  both: 'value',
  'both/name': 'below',
  placeholder: '',
  'placeholder/a': '1',
  'files/binary': '\xff',
  'files/name': 'logo',
  json: '{"tls":false}',
};
