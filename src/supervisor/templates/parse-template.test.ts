import { describe, expect, it, vi } from 'vitest';
import type { Risk } from '../../shared/safety-checks.ts';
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

const fill = (text: string) => parseTemplate(text, 'in', () => undefined)(entries);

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
  ['{{ key.size }}', 'undefined variable'],
  ['{{ key.constructor }}', 'undefined variable'],
  ['{% assign url = key.none | append: "/" %}', 'undefined variable'],
  ['{{ key "db/host" }}', 'in:1: '],
  ['{{ key.binary }}', '"c/binary" has a value that is not UTF-8'],
  ['{{ key["db/host"] | parse_json }}', /^in:1: value is not valid JSON$/],
  ['{{ key.db | nothing }}', 'undefined filter'],
  ['{% include "package.json" %}', 'in:1: unknown tag at column 1'],
  ['{% for n in (1..9999999999) %}{% endfor %}', 'limit exceeded'],
])('rejects %j', async (text, message) => {
  await expect(async () => fill(text)).rejects.toThrow(message);
});

type Values = Readonly<Record<string, string>>;

function entriesOf(values: Values): Entry[] {
  return Object.entries(values)
    .map(([name, value]) => ({ key: `c/${name}`, name, value: Buffer.from(value, 'latin1') }))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

async function render(text: string, values: Values, budget?: Budget) {
  const warnings: string[] = [];
  const warn = ({ message, hint }: Risk): void => void warnings.push(`${message} (${hint})`);
  return { output: await parseTemplate(text, 'in', warn, budget)(entriesOf(values)), warnings };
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
    expect(await render(text, settings)).toEqual({ output, warnings: [] });
  });

  it.each([
    ['{{ data.db.none }}', 'in:1: undefined variable: data.db.none'],
    ['{% for one in data.none %}{% endfor %}', 'undefined variable'],
    ['{{ data.db.size }}', 'undefined variable'],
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

describe('warnings', async () => {
  it.each([
    [
      ifElse('key["db/tls"]'),
      'y',
      'in:1: the string "false" is truthy in a condition (use data.db.tls;',
    ],
    ['{% if key.none %}\n{% elsif key.debug %}y{% endif %}', 'y', 'in:2: '],
    ['{% liquid\nunless key.debug\necho "y"\nendunless %}', '', 'in:2: '],
    [ifElse('folder["servers/0"].key.on'), 'y', 'use folder["servers/0"].data.on;'],
    [ifElse('key.off'), 'y', 'use key.off != "Off";'],
    [ifElse('data.zero'), 'y', 'use data.zero != 0;'],
    [ifElse('key.tls and key.debug'), 'y', 'use data.debug;'],
    [ifElse('key.none or key.debug'), 'y', 'use data.debug;'],
    [ifElse('not key.debug'), 'n', 'use data.debug;'],
    [ifElse('key.debug != false'), 'y', 'a string never equals a boolean'],
    [ifElse('5432 == key["db/port"]'), 'n', '(use data.db.port)'],
    [ifElse('data.debug == "false"'), 'n', 'omit the quotes'],
    [ifElse('data.text.version == 1.1'), 'n', 'a string never equals a number'],
    [ifElse('data.prices contains 9.5'), 'n', 'a string never equals a number'],
    [ifElse('key.nine > key.ten'), 'y', '(use data.nine)'],
    [ifElse('data.prices[0] > data.prices[1]'), 'n', 'data.prices[0] | plus: 0'],
    ['{% case key.nine %}{% when 8, 9 %}y{% endcase %}', '', '(use data.nine)'],
    ['{{ folder.servers.folders | where: "key.on" | size }}', '2', 'is truthy'],
    [
      '{{ folder.servers.folders | where_exp: "s", "s.key.on == true" | size }}',
      '0',
      'never equals',
    ],
    ['{{ folder.db.keys | has: "value", 5432 }}', 'false', 'never equals'],
    ['{{ data.prices | sort | join }}', '10.50 9.50', 'compared as strings'],
    ['{% assign j = key.json | parse_json %}{{ j.tls | default: true }}', 'true', 'allow_false'],
    [ifElse('data.db.size > 0'), 'n', '{% assign n = data.NAME | size %}'],
    [ifElse('data.both.size > 0'), 'n', '"size" does not work'],
    [ifElse('data["db"].size == 0'), 'n', 'write ["size"]'],
    ['{% assign m = data.db %}{{ m.size | default: 0 }}', '0', '"size" does not work'],
    [ifElse('key.size > 0'), 'n', '.keys.size'],
    ['{{ folder.db.key | size }}', '0', '.keys.size'],
    [ifElse('folder["none"].size > 0'), 'y', '.keys.size'],
    ['{{ folder.none | size }}', '5', '.keys.size'],
    [ifElse('data.db.first[0] == "host"'), 'n', 'limit: 1'],
    ['{{ data.db | first }}', '', 'limit: 1'],
  ])('warns about %j, and keeps its output', async (text, output, warning) => {
    const result = await render(text, settings);
    expect(result).toEqual({ output, warnings: [expect.stringContaining(warning)] });
    expect(result.warnings[0]).not.toMatch(/5432|\.50|1\.10/);
  });

  it.each([
    ifElse('key["db/host"]'),
    ifElse('key.tls'),
    ifElse('key.debug == "false"'),
    ifElse('key.debug != nil'),
    ifElse('key.debug and key.debug == "false"'),
    ifElse('key.tls or key.debug'),
    ifElse('key.ten > 9'),
    ifElse('key.nine > key.zero'),
    '{% case key.tls %}{% when true, "true", key["files/binary"] %}{% endcase %}',
    '{{ keys | has: "value", "false" }}',
    ifElse('data.db["size"] or data.db["first"] or key["a.size"] or data.none.size'),
    ifElse('data.odd.size and data.odd.first and data.servers.first.weight'),
    '{% assign j = key.json | parse_json %}{{ j.size }}{{ j | size }}{{ folder.none.key | size }}',
    '{{ folder.text.keys | sort: "value" | size }}',
  ])('does not warn about %j', async (text) => {
    expect((await render(text, settings)).warnings).toEqual([]);
  });

  it('warns once per place, when a value first triggers it', async () => {
    const warn = vi.fn();
    const text = `{% for n in (1..3) %}${ifElse('key.a')}\n${ifElse('key.a')}{% endfor %}`;
    const template = parseTemplate(text, 'in', warn);
    const counts: number[] = [];
    for (const a of ['true', 'false', 'no']) {
      await template(entriesOf({ a }));
      counts.push(warn.mock.calls.length);
    }
    expect(counts).toEqual([0, 2, 2]);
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
    expect((await render(text, { a })).output).toBe(`${n} ${n} ${n} ${a}`);
  });

  it.each([
    [ifElse('j[0] > j[1] and j[0] != j[1] and j[0] > 5 and j[0] == j[3]'), 'y'],
    [ifElse('j[0] == 9007199254740993 and j[0] != nil'), 'y'],
    ['{% case j[0] %}{% when j[1] %}n{% when 9007199254740993 %}y{% endcase %}', 'y'],
    ['{{ j | uniq | sort | join }}', '1.5 9007199254740992 9007199254740993 10000000000000000001'],
    ['{{ j[2] | divided_by: 1000000000000000000 }}', '10'],
  ])('treats exact numbers as numbers in %j', async (text, output) => {
    const a = '[9007199254740993,9007199254740992,10000000000000000001,9007199254740993,1.50]';
    expect(await render(`{% assign j = key.a | parse_json %}${text}`, { a })).toEqual({
      output,
      warnings: [],
    });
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
    ).output.split(' ');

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
      return parseTemplate(text, 'in', vi.fn(), new Budget(1_600_000))(counted);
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
    const template = parseTemplate(
      '{% for n in (1..80) %}{% endfor %}x',
      'in',
      vi.fn(),
      new Budget(100),
    );
    expect([await template([]), await template([])]).toEqual(['x', 'x']);
  });
});
