import { describe, expect, it } from 'vitest';
import { ifElse, render, settings, type Values } from '../../../test/support/templates.ts';

describe('conditions', async () => {
  const values: Values = {
    ...settings,
    line: 'false\n',
    nine2: '1.9',
    wait: '30s',
    small: '1e-3',
    'servers/2/weight': '11',
    'big/0': '9007199254740993',
    'big/1': '9007199254740992',
    'big/2': '10',
    'versions/0': '1.10',
    'versions/1': '1.9',
  };

  it.each([
    [ifElse('key.debug != false'), 'n'],
    [`{% for one in data.debug %}x{% endfor %}${ifElse('data.debug contains "a"')}`, 'n'],
    [ifElse('5432 == key["db/port"]'), 'y'],
    [ifElse('data.debug == "false" and data.tls == "true" and data.nine == "9"'), 'y'],
    [ifElse('key.nine > key.ten') + ifElse('key.nine <= key.ten'), 'ny'],
    [ifElse('data.prices[0] > data.prices[1]'), 'y'],
    [ifElse('data.big[0] > data.big[1]') + ifElse('data.big[0] == data.big[1]'), 'yn'],
    [ifElse('"1.10.0" > "1.9.2" and "b" > "a" and "0.25" < 0.3'), 'y'],
    [`{% assign v = data.text.version | plus: 0 %}${ifElse('v < key.nine2')}`, 'y'],
    [`{% assign v = key["text/version"] | append: ".0" %}${ifElse('v > "1.9.0"')}`, 'y'],
    [ifElse('data.prices[1] == 9.5 and data.prices contains 10.50'), 'y'],
    [ifElse('data.text.version < 1.9 and "2026-01-09" < "2026-10-01"'), 'y'],
    [ifElse('data.none < 1 or data.none >= 0'), 'n'],
    ['{{ data.small | times: 2000 }} {{ key.nine | plus: key.ten }}', '2 19'],
    ['{{ data.servers | where: "on" | size }} {{ data.servers | reject: "on" | size }}', '1 2'],
    ['{% case key.nine %}{% when 8, 9 %}y{% endcase %}', 'y'],
    ['{% case key.none %}{% when nil %}y{% endcase %}', 'y'],
    ['{% case key.tls %}{% when true, key["files/binary"] %}y{% endcase %}', 'y'],
    ['{{ folder.servers.folders | where_exp: "s", "s.key.on == true" | size }}', '1'],
    ['{{ data.servers | where_exp: "s", "s.on" | map: "weight" | join }}', '9'],
    ['{{ data.servers | reject: "on", false | map: "weight" | join }}', '9 11'],
    ['{{ data.servers | sort: "on" | map: "on" | join }}', 'false true '],
    ['{{ folder.db.keys | has: "value", 5432 }}', 'true'],
    [ifElse('data.big contains "10"'), 'y'],
    ['{{ data.prices | sort | join }}', '9.50 10.50'],
    ['{{ data.big | sort | join }}', '10 9007199254740992 9007199254740993'],
    ['{{ "9,10,a" | split: "," | sort | join }}', '10 9 a'],
    ['{{ folder.servers.folders | sort: "key.weight" | map: "name" | join }}', '1 0 2'],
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
    [ifElse('data.text.octal == 10'), 'spelling'],
    [ifElse('data.big[1] == 9007199254740993'), 'spelling'],
    [ifElse('data.text.version > key.nine2'), /as versions.*"c\/text\/version"/],
    [ifElse('data.wait > 10'), /is not one.*"c\/wait"/],
    [ifElse('data.wait > "5s"'), /is not one.*"c\/wait"/],
    ['{{ data.wait | times: 1000 }}', /is not one.*"c\/wait"/],
    ['{{ 1 | plus: data.db.host }}', /is not one.*"c\/db\/host"/],
    ['{{ data.servers | where: "on" | size }}{{ data.none }}', 'undefined variable'],
    [ifElse('key.nine2 < "1.11"'), 'as versions'],
    ['{{ folder.versions.keys | map: "value" | sort | join }}', 'as versions'],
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

  it('takes a whole float as a number', async () => {
    const floats: Values = { 'f/0': ['2.0', 'literal'], 'f/1': ['2.0', 'literal'] };
    const test = ifElse('data.f[0] == 2 and data.f[0] == "2.0" and data.f[0] != "10s"');
    const text = `{{ data.f | uniq | json }} {{ data.f[0] }} {{ data.f[0] | times: 2 }} ${test}`;
    expect(await render(text, floats)).toBe('[2.0] 2.0 4 y');
  });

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
