import { describe, expect, it, vi } from 'vitest';
import { entriesOf, ifElse, render, settings } from '../../../test/support/templates.ts';
import type { Entry } from '../keys/key-entries.ts';
import { parseTemplate } from './parse-template.ts';
import { Budget } from './step-budget.ts';

const entries = Object.entries({
  ['__proto__']: 'p',
  binary: '\xff',
  db: '{"port":5432,"tls":false}',
  'db/host': '<a & "b">{{ env.PATH }}',
  'web/a': '1',
  'web/b': '2',
}).map(([name, value]) => ({ key: `c/${name}`, name, value: Buffer.from(value, 'latin1') }));

const fill = async (text: string) => `${await parseTemplate(text, 'in')(entries)}`;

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
  ['{% increment key %}{% increment key %}', '01'],
  ['{{ folder.none | json }}', '{"name":"none","key":{},"keys":[],"folder":{},"folders":[]}'],
  ['{{ env.PATH }}', process.env.PATH],
])('renders %j', async (text, result) => {
  expect(await fill(text)).toBe(result);
});

it.each([
  ['\n{{ key["db/port"] }}', 'in:2: undefined variable: key.db/port'],
  ['{{ key["size"] }}', 'undefined variable'],
  ['{{ key.constructor }}', 'undefined variable'],
  ['{% assign url = key.none | append: "/" %}', 'undefined variable'],
  ['{{ key "db/host" }}', 'in:1: '],
  ['{{ key.binary }}', '"c/binary" has a value that is not UTF-8'],
  [
    '{{ key["db/host"] | parse_json }}',
    /^in:1: value is not valid JSON \(reading the key "c\/db\/host"\)$/,
  ],
  ['{{ key.db | nothing }}', 'undefined filter'],
  ['{% include "package.json" %}', 'in:1: unknown tag at column 1'],
  ['{% for n in (1..9999999999) %}{% endfor %}', 'limit exceeded'],
])('rejects %j', async (text, message) => {
  await expect(async () => fill(text)).rejects.toThrow(message);
});

describe('data', async () => {
  it.each([
    [ifElse('data.debug'), 'n'],
    [ifElse('data.debug != false'), 'n'],
    [ifElse('data.debug == blank'), 'y'],
    [ifElse('data.tls and not data.debug'), 'y'],
    [ifElse('data.nine < data.ten and data.db.port == 5432'), 'y'],
    [ifElse('data.text.version > 9'), 'n'],
    [ifElse('data.none.deeper'), 'n'],
    [ifElse('data.db and data.db != empty') + ifElse('data.none and data.none != empty'), 'yn'],
    [ifElse('folder.none.data == empty') + ifElse('folder.db.key == empty'), 'yn'],
    ['{% for pair in data.db limit: 1 %}{{ pair[0] }}{% endfor %}', 'host'],
    ['a\n  {%- if true -%}  \n\n  b{% endif %}', 'a\n\n  b'],
    [ifElse('data.db contains "host"') + ifElse('data.db contains "size"'), 'yn'],
    ['{% case data.debug %}{% when false %}off{% endcase %}', 'off'],
    [
      '{{ data.debug }} {{ data.debug | upcase }} {{ data.debug | default: true }}',
      'false FALSE false',
    ],
    ['{% for one in data.servers %}{{ one.on | default: true }} {% endfor %}', 'false true '],
    ['{{ data.none | default: 1 }} {{ data.db["size"] | default: 1 }}', '1 1'],
    ['{{ data.db | json }}', '{"host":"db1","port":5432,"tls":false}'],
    [
      '{{ data.text | json }}',
      '{"id":"9007199254740993","no":"no","octal":"010","version":"1.10"}',
    ],
    ['{{ data.servers | where: "on" | json }}', '[{"on":true,"weight":9}]'],
    ['{{ data.servers | sort: "weight" | map: "on" | join }}', 'true false'],
    ['{{ data.servers.size }} {{ data.servers.last.weight }} {{ data.db | size }}', '2 9 3'],
    ['{{ data.gaps | json }}', '{"0":"a","2":"c"}'],
    [
      '{% for pair in data.db %}{{ pair[0] }}={{ pair[1] }} {% endfor %}',
      'host=db1 port=5432 tls=false ',
    ],
    ['{{ data.odd.__proto__ }}{{ data.odd.constructor }}{{ data.odd.first }}', 'pcf'],
    ['{{ data.odd.size }} {{ data.odd | size }}', '7 4'],
    ['{{ data.labels | json }}', '{"app.kubernetes.io/name":"api"}'],
    ['{{ folder["labels/app.kubernetes.io"].data.name }}', 'api'],
    ['{{ folder["servers/1"].data.weight }} {{ folder.servers.data[0].weight }}', '9 10'],
    ['{% for one in folder.none.data %}x{% else %}none{% endfor %}', 'none'],
    ['{{ data.both.name }} {{ data.placeholder | json }}', 'below {"a":1}'],
    ['{{ data.files.name }}', 'logo'],
    [`${ifElse('data')}{% assign data = key.json | parse_json %}{{ data.tls }}`, 'nfalse'],
    ['{% for data in (1..2) %}{{ data }}{% endfor %}{{ data.nine }}', '129'],
  ])('renders %j', async (text, output) => {
    expect(await render(text, settings)).toBe(output);
  });

  it.each([
    ['{{ data.db.none }}', 'in:1: undefined variable: data.db.none'],
    ['{% for one in data.none %}{% endfor %}', 'undefined variable'],
    ['{{ data.db["size"] }}', 'undefined variable'],
    ['{{ data.db.constructor }}', 'undefined variable'],
    ['{{ data.db }}', 'can only print'],
    ['{{ data.servers | join }}', 'a map cannot be used as text'],
    ['{{ data.both }}', '"c/both" is both a value and a folder'],
    ['{{ data.both | json }}', 'is both'],
    ['{{ data.both | size }}', 'is both'],
    [ifElse('data.both'), 'is both'],
    ['{{ data.files | json }}', '"c/files/binary" has a value that is not UTF-8'],
  ])('rejects %j', async (text, message) => {
    await expect(render(text, settings)).rejects.toThrow(message);
  });
});

describe('bytes', async () => {
  const binary = Buffer.from('feedfeed0000000280c328', 'hex');
  const values = {
    a: binary.toString('base64'),
    text: 'w6k=',
    bad: 'a!',
    emoji: '\xf0\x9f\x92\xa9',
  };

  it('writes binary data exactly, next to text', async () => {
    const text =
      '{{ key.emoji }}{{ key.a | base64_decode }}{{ key.text | base64_decode | upcase }}';
    expect(await parseTemplate(text, 'in')(entriesOf(values))).toEqual(
      Buffer.concat([Buffer.from('💩'), binary, Buffer.from('É')]),
    );
  });

  it('cuts text between characters', async () => {
    const text = '{{ key.emoji | slice: 0 }}{{ key.emoji | append: "ab" | truncate: 1, "" }}';
    expect(await render(text, values)).toBe('💩💩');
  });

  it.each([
    ['{{ key.a | base64_decode | strip }}', /binary data.*"c\/a"/],
    ['{{ key.a | base64_decode | json }}', 'binary data'],
    ['{% capture x %}{{ key.a | base64_decode }}{% endcapture %}{{ x | sha256 }}', 'binary data'],
    ['{{ key.bad | base64_decode }}', '"c/bad"'],
    ['{{ "%FF" | url_decode }}', 'cannot process'],
    ['{{ key.emoji[1] }}', 'half of a character'],
    [String.raw`{{ '"\\udc80"' | parse_json }}`, 'half of a character'],
  ])('refuses %j', async (text, message) => {
    await expect(render(text, values)).rejects.toThrow(message);
  });
});

describe('an error in a value', async () => {
  const parse = (value: string) => `{% assign j = ${value} | parse_json %}{{ j.at.host }}`;
  const loops = [
    `{% for one in folder.web.keys %}${parse('one.value')}{% endfor %}`,
    `{% for pair in data.web %}${parse('pair[1] | strip | append: " "')}{% endfor %}`,
    `{% assign all = folder.web.keys | map: "value" %}{% for one in all %}{{ key.z }}${parse('one')}{% endfor %}`,
    `{% assign all = folder.web.keys | reject: "name", key.z %}{% for one in all %}${parse('one.value')}{% endfor %}`,
  ];

  it.each(loops)('names its key in %j', async (text) => {
    for (const bad of ['{"at":', '', '{}', '{"at":{}}', '{"at":{"host":[]}}']) {
      const values = { 'web/a': '{"at":{"host":1}}', 'web/b': bad, 'web/c': '{"at":{"host":3}}' };
      await expect(render(text, { ...values, z: 'z' })).rejects.toThrow('the key "c/web/b"');
    }
  });

  it('names no key for a mistake in the template', async () => {
    await expect(render('{{ key.a }}{{ key.b }}', { a: '1' })).rejects.toThrow(/key\.b$/);
  });
});

describe('parse_json', async () => {
  it.each([
    '9007199254740993',
    '-1000000000000000000000',
    '1e400',
    '1E-400',
    '0.12345678901234567890',
  ])('prints %s exactly', async (n) => {
    const a = `{"n":${n},"list":[${n},"\\"${n}"]}`;
    const text =
      '{% assign j = key.a | parse_json %}{{ j.n }} {{ j.n | append: "" }} {{ j.list | first }} {{ j | json }}';
    expect(await render(text, { a })).toBe(`${n} ${n} ${n} ${a}`);
  });

  it.each([
    [ifElse('j[0] > j[1] and j[0] != j[1] and j[0] > 5 and j[0] == j[3]'), 'y'],
    [ifElse('j[0] == 9007199254740993 and j[0] != nil'), 'y'],
    ['{% case j[0] %}{% when j[1] %}n{% when 9007199254740993 %}y{% endcase %}', 'y'],
    ['{{ j | uniq | sort | join }}', '1.5 9007199254740992 9007199254740993 10000000000000000001'],
    ['{{ j[2] | divided_by: 1000000000000000000 }}', '10'],
  ])('treats exact numbers as numbers in %j', async (text, output) => {
    const a = '[9007199254740993,9007199254740992,10000000000000000001,9007199254740993,1.50]';
    expect(await render(`{% assign j = key.a | parse_json %}${text}`, { a })).toBe(output);
  });
});

describe('order', async () => {
  const indexes = Array.from({ length: 12 }, (_, index) => `${index}`);
  const namesOf = async (list: string, names: readonly string[]) =>
    (
      await render(
        `{{ ${list} | map: "name" | join }}`,
        Object.fromEntries(names.map((name) => [name, 'x'])),
      )
    ).split(' ');

  it.each(['#', 'rules/#', 'rules/#/x', 'a/0/b/#', 'hosts[#]', 'hosts[#].name'])(
    'is numeric for %s',
    async (pattern) => {
      const names = indexes.map((index) => pattern.replace('#', index));
      expect(await namesOf('keys', names)).toEqual(names);
    },
  );

  it('is numeric for folders, and for a list with gaps', async () => {
    expect(
      await namesOf(
        'folder.a.folders',
        indexes.map((index) => `a/${index}/x`),
      ),
    ).toEqual(indexes);
    expect(await namesOf('keys', ['1', '3', '10', 'default'])).toEqual(['1', '3', '10', 'default']);
  });

  it('is lexicographic for other names', async () => {
    const names = [
      '10-a',
      '9-a',
      'a-b',
      'a/x',
      'ip/10.0.0.10',
      'ip/10.0.0.2',
      'n1',
      'n10',
      'n2',
      'port/443',
      'port/80',
    ];
    expect(await namesOf('keys', names)).toEqual(names);
  });
});

describe('work', async () => {
  it('looks up folders among many keys without scanning them', async () => {
    const ids = Array.from({ length: 1000 }, (_, id) => id);
    const values = Object.fromEntries(
      ids.flatMap((id) =>
        ['host', 'port', 'zone', 'weight'].map((name) => [`svc/s${id}/${name}`, `${id}`]),
      ),
    );
    const reads = new Map<Entry, number>();
    const get = (entry: Entry, field: keyof Entry): unknown => {
      reads.set(entry, (reads.get(entry) ?? 0) + 1);
      return entry[field];
    };
    const counted = entriesOf(values).map((entry) => new Proxy(entry, { get }));
    const loop = (body: string) => {
      const text = `{% for one in folder.svc.folders %}${body} {% endfor %}`;
      // The share of the default budget that these keys would have among 100,000.
      return parseTemplate(text, 'in', new Budget(1_600_000))(counted).then(String);
    };
    expect(await loop('{{ folder.svc.folder[one.name].key.host }}')).toBe(
      await loop('{{ data.svc[one.name].host }}'),
    );
    await loop('{{ data.svc.s0.host }}');
    // A lookup that scans or regroups the keys would read some entry once per folder.
    expect(Math.max(...reads.values())).toBeLessThan(ids.length / 10);
  });

  it.each([
    '{% for j in list %}{% endfor %}',
    '{% for pair in key limit: 1 %}{% endfor %}',
    '{% if list contains 0 %}{% endif %}',
    '{{ list | sum }}',
    '{{ keys | has: "name", "none" }}',
    '{{ key.long.size }}',
    '{{ key.long | parse_json | json | size }}',
  ])('stops a loop around %j', async (body) => {
    const values = {
      ...Object.fromEntries(Array.from({ length: 500 }, (_, id) => [`k${id}`, 'x'])),
      long: JSON.stringify('x'.repeat(50_000)),
    };
    const loop = (inner: string) =>
      render(
        `{% assign list = (1..1000) %}\n{% for i in list %}${inner}{% endfor %}`,
        values,
        new Budget(20_000),
      );
    await loop('{{ i }}');
    await expect(loop(body)).rejects.toThrow('in:2: render limit of 20,000 steps exceeded');
  });

  it('lets signals and timers through during a long render', async () => {
    const rendered = render('{% for n in (1..50000) %}{% endfor %}', {});
    expect(
      await Promise.race([rendered, new Promise((resolve) => setImmediate(resolve, 'turn'))]),
    ).toBe('turn');
    await rendered;
  });

  it('gives each render a full budget, however slow the machine is', async ({ onTestFinished }) => {
    let now = 0;
    const clock = vi.spyOn(performance, 'now').mockImplementation(() => {
      now += 60_000;
      return now;
    });
    onTestFinished(() => clock.mockRestore());
    const template = parseTemplate('{% for n in (1..80) %}{% endfor %}x', 'in', new Budget(100));
    expect(`${await template([])}${await template([])}`).toBe('xx');
  });
});

it('does not move the remaining tokens each time it takes one', () => {
  const { shift } = Array.prototype;
  let moved = 0;
  Array.prototype.shift = function (this: unknown[]) {
    moved += this.length;
    return shift.call(this);
  };
  try {
    parseTemplate('{% if key.a %}x{% endif %}'.repeat(1000), 'in');
  } finally {
    Array.prototype.shift = shift;
  }
  expect(moved).toBeLessThan(100_000);
});
