import { expect, it } from 'vitest';
import { parseTemplate } from './template.ts';

const entries = Object.entries({
  ['__proto__']: 'p',
  binary: '\xff',
  db: '{"port":5432,"tls":false}',
  'db/host': '<a & "b">{{ env.PATH }}',
  'web/a': '1',
  'web/b': '2',
}).map(([name, value]) => ({ key: `c/${name}`, name, value: Buffer.from(value, 'latin1') }));

const fill = (text: string): string => parseTemplate(text, 'in')(entries);

it.each([
  ['{{ key["db/host"] }} {{ key.__proto__ }}', '<a & "b">{{ env.PATH }} p'],
  ['{{ key.none | default: 1 }}{% if key.none %}x{% endif %}', '1'],
  ['{% assign n = key.none | default: 1 %}{{ n }}', '1'],
  [
    '{% for one in folder.web.keys -%}\n  {{ one.name }}={{ one.value }}\n{% endfor %}',
    '  a=1\n  b=2\n',
  ],
  ['{% for one in folder["a/b"].keys %}x{% else %}none{% endfor %}', 'none'],
  ['{% for one in folders %}{{ one.name }}{{ one.keys.size }}{% endfor %}', 'db1web2'],
  ['{{ folder["web/"].keys | map: "value" | join: "," }}', '1,2'],
  ['{{ folder.web.key | json }}', '{"a":"1","b":"2"}'],
  ['{% assign db = key.db | parse_json %}{{ db.port }} {{ db.tls }}', '5432 false'],
  ['{{ env.PATH }}', process.env.PATH],
])('fills in %j', (text, result) => {
  expect(fill(text)).toBe(result);
});

it.each([
  ['\n{{ key["db/port"] }}', 'in:2: undefined variable: key.db/port'],
  ['{{ key.size }}', 'undefined variable'],
  ['{{ key.constructor }}', 'undefined variable'],
  ['{% assign url = key.none | append: "/" %}', 'undefined variable'],
  ['{{ key "db/host" }}', 'in:1: '],
  ['{{ key.binary }}', '"c/binary" has a value that is not UTF-8'],
  ['{{ key["db/host"] | parse_json }}', /^in:1: a value is not JSON$/],
  ['{{ key.db | nothing }}', 'undefined filter'],
  ['{% include "package.json" %}', 'tag "include" not found'],
  ['{% for n in (1..9999999999) %}{% endfor %}', 'limit exceeded'],
])('refuses %j', (text, message) => {
  expect(() => fill(text)).toThrow(message);
});
