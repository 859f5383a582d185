import { describe, expect, it, vi } from 'vitest';
import type { ValueType } from '../../shared/keys/value-type.ts';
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

type Values = Readonly<Record<string, string | readonly [string, ValueType]>>;

function entriesOf(values: Values): Entry[] {
  return Object.entries(values)
    .map(([name, given]) => {
      const [text, valueType] = typeof given === 'string' ? [given] : given;
      return { key: `c/${name}`, name, value: Buffer.from(text, 'latin1'), valueType };
    })
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

async function render(text: string, values: Values, budget?: Budget): Promise<string> {
  return `${await parseTemplate(text, 'in', budget)(entriesOf(values))}`;
}

const ifElse = (condition: string): string => `{% if ${condition} %}y{% else %}n{% endif %}`;

const settings: Values = {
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

describe('conditions', async () => {
  const values: Values = {
    ...settings,
    line: 'false\n',
    nine2: '1.9',
    'big/0': '9007199254740993',
    'big/1': '9007199254740992',
    'big/2': '10',
    'versions/0': '1.10',
    'versions/1': '1.9',
  };

  it.each([
    [ifElse('key.debug != false'), 'n'],
    [ifElse('5432 == key["db/port"]'), 'y'],
    [ifElse('data.debug == "false" and data.tls == "true" and data.nine == "9"'), 'y'],
    [ifElse('key.nine > key.ten') + ifElse('key.nine <= key.ten'), 'ny'],
    [ifElse('data.prices[0] > data.prices[1]'), 'y'],
    [ifElse('data.big[0] > data.big[1]') + ifElse('data.big[0] == data.big[1]'), 'yn'],
    [ifElse('"1.10.0" > "1.9.2" and "b" > "a" and "0.25" < 0.3'), 'y'],
    [`{% assign v = data.text.version | plus: 0 %}${ifElse('v < key.nine2')}`, 'y'],
    [`{% assign v = key["text/version"] | append: ".0" %}${ifElse('v > "1.9.0"')}`, 'y'],
    ['{% case key.nine %}{% when 8, 9 %}y{% endcase %}', 'y'],
    ['{% case key.none %}{% when nil %}y{% endcase %}', 'y'],
    ['{% case key.tls %}{% when true, key["files/binary"] %}y{% endcase %}', 'y'],
    ['{{ folder.servers.folders | where_exp: "s", "s.key.on == true" | size }}', '1'],
    ['{{ data.servers | where_exp: "s", "s.on" | map: "weight" | join }}', '9'],
    ['{{ data.servers | reject: "on", false | map: "weight" | join }}', '9'],
    ['{{ data.servers | sort: "on" | map: "on" | join }}', 'false true'],
    ['{{ folder.db.keys | has: "value", 5432 }}', 'true'],
    [ifElse('data.big contains "10"'), 'y'],
    ['{{ data.prices | sort | join }}', '9.50 10.50'],
    ['{{ data.big | sort | join }}', '10 9007199254740992 9007199254740993'],
    ['{{ "9,10,a" | split: "," | sort | join }}', '10 9 a'],
    ['{{ folder.servers.folders | sort: "key.weight" | map: "name" | join }}', '1 0'],
    ['{% assign j = key.json | parse_json %}{{ j.tls | default: true }} {{ j.size }}', 'false 1'],
    [ifElse('key["db/host"]') + ifElse('key.debug != nil'), 'yy'],
    [ifElse('key.debug and key.debug != "false"') + ifElse('key.off and key.off != "x"'), 'ny'],
    [ifElse('key.tls or key.debug') + ifElse('key.debug and key.none'), 'yn'],
    [`{% assign v = key.line | strip %}${ifElse('v == false')}`, 'y'],
    ['{{ folder.db.key | size }} {{ data.db | first | join: "=" }}', '3 host=db1'],
    [ifElse('key contains "debug"'), 'y'],
    [ifElse('data.db["size"] or data.db["first"] or key["a.size"] or data.none.size'), 'n'],
    [ifElse('data.odd.size and data.odd.first and data.servers.first.weight'), 'y'],
  ])('answers %j', async (text, output) => {
    expect(await render(text, values)).toBe(output);
  });

  it.each([
    [ifElse('key["db/tls"]'), /^in:1: a value that looks false.*"c\/db\/tls"/],
    ['{% if key.none %}\n{% elsif key.debug %}y{% endif %}', 'in:2: a value that looks false'],
    ['{% liquid\nunless key.debug\necho "y"\nendunless %}', 'in:2: a value that looks false'],
    [ifElse('data.off'), '"c/off"'],
    [ifElse('data.line'), '"c/line"'],
    [ifElse('data.zero'), '"c/zero"'],
    [ifElse('key.debug and key.tls'), '"c/debug"'],
    [ifElse('key.none or key.debug'), '"c/debug"'],
    [ifElse('not key.debug'), '"c/debug"'],
    ['{{ folder.servers.folders | where: "key.on" | size }}', '"c/servers/0/on"'],
    ['{{ folder.servers.folders | has_exp: "s", "s.key.on" }}', '"c/servers/0/on"'],
    [ifElse('key.line != "false"'), /spelling.*"c\/line"/],
    [ifElse('data.off != false'), 'spelling'],
    [ifElse('data.text.version == 1.1'), 'spelling'],
    [ifElse('data.prices contains 9.5'), 'spelling'],
    [ifElse('data.big[1] == 9007199254740993'), 'spelling'],
    [ifElse('data.text.version > 1.9'), /as versions.*"c\/text\/version"/],
    [ifElse('key.nine2 < "1.11"'), 'as versions'],
    ['{{ data.versions | sort | join }}', 'as versions'],
    [ifElse('data.db.size > 0'), '"size" is ambiguous'],
    [ifElse('data.both.size > 0'), '"size" is ambiguous'],
    ['{% assign m = data.db %}{{ m.size | default: 0 }}', '"size" is ambiguous'],
    [ifElse('key.size > 0'), '"size" is ambiguous'],
    [ifElse('folder["none"].size > 0'), '"size" is ambiguous'],
    ['{{ folder.none | size }}', '"size" is ambiguous'],
    [ifElse('data.db.first[0] == "host"'), '"first" is ambiguous'],
  ])('refuses %j', async (text, message) => {
    await expect(render(text, values)).rejects.toThrow(message);
  });
});

describe('types', async () => {
  const values: Values = {
    pin: ['482913', 'string'],
    secure: ['false', 'string'],
    debug: ['False', 'literal'],
    tls: ['TRUE', 'literal'],
    blank: ['', 'literal'],
    ratio: ['0.3', 'literal'],
    version: ['1.10', 'literal'],
    'list/': ['', 'list'],
    'map/': ['', 'map'],
    'gaps/': ['', 'list'],
    'gaps/1': ['False', 'literal'],
    'codes/': ['', 'map'],
    'codes/0': 'ok',
    'stale/': ['', 'list'],
    stale: 'x',
    'filled/': ['', 'list'],
    'filled/size': 'L',
    'filled/toJSON': 'j',
    'filled/__proto__/a/': ['', 'list'],
  };

  it('gives the document to json', async () => {
    expect(JSON.parse(await render('{{ data | json }}', values))).toEqual({
      pin: '482913',
      secure: 'false',
      debug: false,
      tls: true,
      blank: null,
      ratio: 0.3,
      version: '1.10',
      list: [],
      map: {},
      gaps: [null, false],
      codes: { 0: 'ok' },
      stale: 'x',
      filled: { size: 'L', toJSON: 'j', ['__proto__']: { a: [] } },
    });
    expect(await render('{{ data | json }}', { '': ['', 'map'], 0: 'a' })).toBe('{"0":"a"}');
  });

  it.each([
    ['{{ data.debug }} {{ data.tls }} [{{ data.blank }}] {{ data.version }}', 'False TRUE [] 1.10'],
    ['{% echo data.debug %} {% cycle data.tls %} {{ data.debug | raw }}', 'False TRUE False'],
    ['{{ data.debug | append: data.tls }} {{ data.gaps | join: "," }}', 'FalseTRUE ,False'],
    ['{{ data.debug | default: 1 }} {{ data.secure | default: 1 | json }}', 'False "false"'],
    ['{{ data.blank | default: 1 }}{{ data.list | default: 2 }}{{ data.map | default: 3 }}', '123'],
    [ifElse('data.debug or data.secure or data.blank or data.list or data.map'), 'n'],
    [ifElse('data.list') + ifElse('data.map != nil') + ifElse('data.map.size > 0'), 'nnn'],
    [ifElse('data.tls and data.tls == true and data.debug == false'), 'y'],
    [ifElse('data.pin == 482913 and data.secure == false and data.debug == "False"'), 'y'],
    [ifElse('data.blank == nil and data.blank == "" and data.blank == empty'), 'y'],
    [ifElse('data.list == empty and data.map == empty and data.gaps contains false'), 'y'],
    ['{% for x in data.list %}x{% endfor %}{% for x in data.map %}x{% endfor %}', ''],
    ['{{ folders | map: "name" | join }}', 'codes filled gaps'],
    ['{{ folder.gaps.keys | json }}', '[{"name":"1","value":"False"}]'],
    ['{{ folder.codes.key | json }} {{ folder.list.data | json }}', '{"0":"ok"} []'],
  ])('renders %j', async (text, output) => {
    expect(await render(text, values)).toBe(output);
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
