import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parseInvitation } from '../../src/api/invitation-token.ts';
import { ClientPool } from '../../src/cli/framework/client-pool.ts';
import { parseAccess } from '../../src/client/contexts/access-file.ts';
import { readConnectionEnvironment } from '../../src/client/contexts/connection-environment.ts';
import { parseContexts } from '../../src/client/contexts/parse-contexts.ts';
import { resolveConnection } from '../../src/client/contexts/resolve-connection.ts';
import { type ConnectOptions, connect } from '../../src/client/index.ts';
import type { KvClient } from '../../src/client/kv-client.ts';
import { loadConfig } from '../../src/node/config/load-config.ts';
import { type EmbeddedNode, startNode } from '../../src/node/embed.ts';
import { readKeyFile } from '../../src/node/gossip/key-file.ts';
import { parseAclModel } from '../../src/node/server/access/acl-model.ts';
import { modelText } from '../../src/pki/default-acl.ts';
import { compileSchema } from '../../src/shared/guards/schema.ts';
import { formatHostPort } from '../../src/shared/net/host-port.ts';
import { parseTemplate } from '../../src/supervisor/templates/parse-template.ts';
import { findJsonDefect } from '../../src/terminal/value-lines.ts';
import type { FileFormat } from '../../src/trees/formats/file-format.ts';
import { readDesired } from '../../src/trees/formats/read-desired.ts';
import {
  access,
  anyPiece,
  canary,
  gossipKey,
  invitation,
  pem,
  pemBody,
  show,
  token,
  url,
  wordOf,
} from '../support/canary.ts';
import { runAgainst } from '../support/cli/command-node.ts';
import type { CommandRun } from '../support/cli/command-run.ts';
import { mutations } from '../support/mutations.ts';
import { seededRandom } from '../support/seeded-random.ts';
import { HttpClient } from '../support/server/http-client.ts';

// An error names the place and the problem, never the content. Each row below is a kind of input with a secret in it.

const home = mkdtempSync(join(tmpdir(), 'mokv-canary-'));
const clients = new ClientPool();
const logged: unknown[] = [];
let node: EmbeddedNode;
let kv: KvClient;
let http: HttpClient;
let anonymous: HttpClient;

beforeAll(async () => {
  node = await startNode({
    home,
    port: 0,
    logger: (record) => void logged.push(record),
    config: {
      'log-level': 'debug',
      'client-auth': 'certificate,token',
      'audit-file': join(home, 'audit.log'),
      'backup-command': `true ${canary}`,
      'backup-dir': join(home, 'backups'),
      'audit-reads': '*',
      'audit-writes': '*',
    },
  });
  kv = await node.connect();
  await command(['user', 'add', 'ann']);
  const [ca, cert, key] = [files().ca, files().cert, files().key].map((one) => readFileSync(one));
  const origin = `https://${formatHostPort(node.address)}`;
  http = new HttpClient('HTTP/2', origin, { ca, cert, key });
  anonymous = new HttpClient('HTTP/2', origin, { ca });
});

afterAll(async () => {
  for (const client of [http, anonymous]) client[Symbol.dispose]();
  kv.close();
  await clients.close();
  await node.stop();
  rmSync(home, { recursive: true });
});

function files() {
  return node.certificates ?? expect.unreachable('the node has certificates');
}

function save(name: string, content: string | Buffer): string {
  writeFileSync(join(home, name), content, { mode: 0o600 });
  return join(home, name);
}

/** Reads one input. If it is rejected, throws what the user gets to see. A command's warnings count too. */
type Reader = (input: Buffer) => unknown;

let commands = 0;

/** Runs a command with stack traces, and every other time with JSON errors. */
async function command(words: readonly string[], { environment, ...rest }: CommandRun = {}) {
  commands += 1;
  const output = commands % 2 === 0 ? 'json' : undefined;
  const options = { clients, ...rest, environment: { debug: '1', home, output, ...environment } };
  const { exit, stderr } = await runAgainst(node, words, options);
  if (exit !== 0) throw stderr;
  return { stderr };
}

function piped(line: string): Reader {
  return (stdin) => command(line.split(' '), { stdin });
}

const script: Reader = (stdin) =>
  command(['repl', '--continue'], { stdin, environment: { output: undefined } });

function tree(format: FileFormat): Reader {
  return (input) => readDesired({ name: 'stdin', chunks: [input] }, { format });
}

function variable(name: string, others = {}): Reader {
  return (input) => command(['count'], { environment: { ...others, [name]: wordOf(input) } });
}

function stored(read: () => Promise<unknown>): Reader {
  return (value) => kv.set('stored/a', value).then(read);
}

function guarded(format: string): Reader {
  const schema = '{"type":"object","additionalProperties":{"type":"string","maxLength":3}}';
  const validate = compileSchema({ schema, format });
  return (value) => validate(value) && Promise.reject(validate(value));
}

function rendered(template: string): Reader {
  return (value) => parseTemplate(template, 'in')([{ key: 'a', name: 'a', value }]);
}

function configure(env: Record<string, string>) {
  return loadConfig({ flags: {}, env, home, cwd: home, hostname: 'n1' });
}

/** Starts a second node, which must fail. */
function setting(name: string, others: () => object = Object): Reader {
  return (input) => {
    const config = { ...others(), 'data-dir': join(home, 'second'), [name]: wordOf(input) };
    return startNode({ home, port: 0, logger: (record) => void logged.push(record), config });
  };
}

function option(name: string, convert = wordOf): Reader {
  return (input) => {
    const { ca, cert } = files();
    const options = { ca, ...(name === 'key' && { cert }), [name]: convert(input) };
    return connect(formatHostPort(node.address), options as ConnectOptions);
  };
}

async function ask(client: HttpClient, ...request: Parameters<HttpClient['ask']>): Promise<void> {
  const answer = await client.ask(...request);
  if (answer.status >= 400) throw answer;
}

const authorization: Reader = (input) =>
  ask(anonymous, '/v1/keys/a', undefined, {
    authorization: `${input}`.replace(/[^ -~]/g, '').trim(),
  });

const json = `{"user": "ann", "password": "${canary}", "list": [1, "${canary}"]}`;
const record = `{"key":"a","value":"${canary}"}\n`;
const noCertificate = { cert: undefined, key: undefined };
const omitted = 'name omitted';

/** `problem` is part of an error that shows that the input reaches its reader. */
type Row = readonly [name: string, problem: string, sample: string, read: Reader];

/** Cheap enough for many mutations. */
const parsers: readonly Row[] = [
  ['an edited value', 'Unexpected character', json, edited],
  ['a guarded value', 'fails "maxLength"', json, guarded('')],
  ['a guarded JSON value', 'not valid JSON', json, guarded('json')],
  ['a guarded property name', '"/*"', `{"${canary}": {"${canary}": 1}}`, guarded('json')],
  ['a guarded YAML value', 'not valid YAML', `a: !${canary}\nb: *${canary}\n`, guarded('yaml')],
  ['parse_json', 'not valid JSON', json, rendered('{{ key.a | parse_json | json }}')],
  [
    'a template',
    'is not closed',
    `{{ key.a | append: "${canary}" }}\npassword=${canary}\n{% if key.a == '${canary}' %}{{ key.b }}{% endif %}`,
    (text) => rendered(`${text}`)(Buffer.from(canary)),
  ],
  ['.env', 'is required', `A="${canary}"\nB='${canary}'\nC=${canary}\nD=\${E:?$C}`, tree('env')],
  ['Compose', 'unterminated quote', `A="${canary}"\nB: '${canary}'\n`, tree('compose')],
  ['JSON', 'malformed at line', json, tree('json')],
  [
    'YAML',
    'malformed at line',
    `a: ${canary}\nb:\n  - "${canary}"\n  - {c: '${canary}'}\n`,
    tree('yaml'),
  ],
  ['a YAML tag', 'unsupported tag', `a: !${canary}\n`, tree('yaml')],
  ['a YAML block', 'unexpected text', `a: |${canary}\n`, tree('yaml')],
  ['.env as YAML', 'not NAME=value', `export A=${canary}: x\n`, tree('yaml')],
  ['TOML', 'invalid TOML', `a = "${canary}"\n[b]\nc = ['${canary}']\n`, tree('toml')],
  ['properties', 'four hex digits', `a=\\u${canary}\n`, tree('properties')],
  [
    'a Consul export',
    'Unexpected character',
    `[{"key":"a","flags":0,"value":"${btoa(canary)}"}]`,
    tree('consul'),
  ],
  ['an access file', 'truncated or corrupt', access, (text) => parseAccess(`${text}`, 'file')],
  [
    'an invitation',
    'truncated or corrupt',
    invitation,
    (text) => parseInvitation(`${text}`, 'file'),
  ],
  ['contexts', 'host:port', `contexts:\n  a:\n    endpoints: ["${url}"]\n`, contexts],
  ['an alias in contexts', 'alias', `contexts:\n  a:\n    tokenFile: *${canary}\n`, contexts],
  [
    'a model',
    'unknown section',
    `${modelText}[${canary}]`,
    (text) => parseAclModel(`${text}`, 'file'),
  ],
];

const others: readonly Row[] = [
  // Stored values
  ['a JSON view', 'is not JSON', canary, stored(() => kv.json('stored/').get('a'))],
  ['a counter', '64-bit integer', canary, stored(() => kv.increment('stored/a'))],
  ['a field', 'not found', json, stored(() => command(['get', 'stored/a', '--field=list.1']))],
  ['a computed key', 'key[key.a]', canary, rendered('{{ key[key.a] }}')],
  [
    'an expression',
    'cannot process',
    `x == ${canary}`,
    rendered('{{ keys | where_exp: "x", key.a }}'),
  ],
  ['Base64', 'reading the key "a"', `${canary}!`, rendered('{{ key.a | base64_decode }}')],
  ['a time zone', 'cannot process', canary, rendered('{{ 0 | date: "%H", key.a }}')],
  [
    'a variable of run',
    'binary value',
    canary,
    (value) =>
      stored(() => command(['run', '--prefix', 'stored/', '--', 'true']))(
        Buffer.concat([value, Buffer.of(0)]),
      ),
  ],

  // Piped input
  [
    'an import',
    'line 2: ',
    `${record}{"key":"b","value":${canary}}\n`,
    piped('import - --dry-run'),
  ],
  ['a batch', 'invalid operation', `get a '${canary}'\n`, piped('batch')],
  ['an amount in a batch', '64-bit integer', `incr a ${canary}\n`, piped('batch')],
  ['a JSON batch', 'line 1: ', `{"op":"set","key":"a","value":"${canary}"}`, piped('batch')],
  [
    'a transaction',
    'malformed',
    `then:\n  - {op: set, key: a, value: "${canary}"}\n`,
    piped('txn'),
  ],
  [
    'a script',
    'too many arguments',
    `set a ${canary} x\nset a -${canary}\nset a @${canary}\n${canary}\n.${canary}\n`,
    script,
  ],
  [
    'a translated script',
    'not allowed in a transaction',
    `multi\nSETEX a 9 ${canary}\nset a ${canary} -q\nset a {a:${canary}}>\n`,
    script,
  ],
  ['a Base64 value', 'not valid Base64', btoa(canary), piped('set a - --base64')],
  [
    'a password',
    'single line',
    `${canary}\n${canary}`,
    (input) => command(['user', 'passwd', 'ann'], { stdin: `${input}x\nx`, clients: undefined }),
  ],

  // Credentials
  ['MOKV_TOKEN', 'revoked token', token, variable('token', noCertificate)],
  ['a key file', 'does not match', pem, option('key', (key) => save('key.pem', key))],
  [
    'a token file',
    'not contain a token',
    canary,
    option('tokenFile', (text) => save('token', text)),
  ],
  [
    'a gossip key file',
    'array of keys',
    `["${gossipKey}"]`,
    (text) => readKeyFile(save('gossip.key', text)),
  ],
  // The suffix keeps each mutation from being an address.
  ['MOKV_ENDPOINTS', 'host:port', url, (text) => variable('endpoints')(Buffer.from(`${text}@`))],
  [
    'an etcd endpoint',
    'invalid etcd endpoint',
    url,
    (text) => command(['from-etcd', '--', `${wordOf(text).replaceAll(',', '')}@`]),
  ],

  // Secrets in place of a path
  ['PEM in MOKV_KEY', 'MOKV_KEY expects', pem, variable('key')],
  ['Base64 in MOKV_KEY', 'MOKV_KEY expects', btoa(pem), variable('key')],
  ['the option "key"', omitted, pemBody, option('key')],
  ['the option "tokenFile"', omitted, canary, option('tokenFile')],
  [
    'the argument of context import',
    'looks like a secret',
    btoa(access),
    (text) => command(['context', 'import', '--', wordOf(text)]),
  ],
  [
    '--etcd-key',
    omitted,
    btoa(pem),
    (key) =>
      command([
        'from-etcd',
        formatHostPort(node.address),
        '--etcd-cert',
        files().cert,
        `--etcd-key=${wordOf(key)}`,
      ]),
  ],
  [
    'server-tls-key-file',
    'server-tls-key-file: cannot read',
    btoa(pem),
    setting('server-tls-key-file', () => ({ 'server-tls-cert-file': files().cert })),
  ],
  ['gossip-key-file', omitted, gossipKey, setting('gossip-key-file')],

  // Configuration
  [
    'a configuration file',
    'item 1',
    `backup-command: "curl -u root:${canary}"\nstart-join-addrs: [${url}]\n`,
    (text) => configure({ MOKV_CONFIG_FILE: save('mokv.yaml', text) }),
  ],
  [
    'a setting',
    'MOKV_ADVERTISE_ADDR: expected',
    url,
    (text) => configure({ MOKV_ADVERTISE_ADDR: `${text}` }),
  ],
  [
    'a policy',
    'p or g',
    `p, root, *, read\n${canary}\n`,
    (text) => kv.access.setPolicy({ policy: `${text}\nx` }, { at: node.address }),
  ],

  // Requests
  [
    'an etcd put',
    'invalid JSON',
    `{"key":"YQ==","value":"${btoa(canary)}"}`,
    (body) => ask(http, '/v3/kv/put', `${body}`),
  ],
  [
    'an etcd login',
    'invalid JSON',
    `{"name":"ann","password":${canary}}`,
    (body) => ask(anonymous, '/v3/auth/authenticate', `${body}`),
  ],
  ['a bearer token', 'revoked token', `Bearer ${token}`, authorization],
  ['basic authentication', 'not supported', `Basic ${btoa(`ann:${canary}`)}`, authorization],
];

function edited(value: Buffer): void {
  const defect = findJsonDefect(Buffer.from('{}'), value);
  if (defect !== undefined) throw defect;
}

function contexts(text: Buffer) {
  return parseContexts(`${text}`, { path: 'contexts.yaml', home });
}

describe.each([
  ['a parser', parsers, 100],
  ['mokv', others, 10],
])('%s never repeats', (_, rows, edits) => {
  it.each(rows)('%s', async (_name, problem, sample, read) => {
    const inputs = mutations(sample, canary, edits, seededRandom(1));
    const errors: string[] = [];
    const leaks: string[] = [];
    for (const input of inputs) {
      const [outcome] = await Promise.allSettled([Promise.try(read, input)]);
      const shown = show(
        outcome.status === 'rejected' ? outcome.reason : Object(outcome.value).stderr,
      );
      if (outcome.status === 'rejected') errors.push(shown);
      if (anyPiece.test(shown)) leaks.push(`${JSON.stringify(`${input}`)}: ${shown}`);
    }
    expect(leaks).toEqual([]);
    expect(errors.length).toBeGreaterThan(inputs.length / 4);
    expect(errors).toContainEqual(expect.stringContaining(problem));
  });
});

it.each([
  ['set', 'k', pem],
  ['set', 'k', `-${canary}`],
  ['set', 'k', `@${canary}`],
  ['get', 'k', `--tokn=${canary}`],
  ['user', 'add', 'zed', canary],
  ['txn', `{"then":[{"set":{"key":"k","value":"${canary}"}}]}`],
  ['batch', `set k ${canary}`],
  ['member', 'remove', token, '-y'],
])('a misplaced secret is not repeated by %s %s', async (...words) => {
  const stderr = await command(words).then(() => expect.unreachable(), show);
  expect(stderr).not.toMatch(anyPiece);
});

it('the library does not repeat a credential that is given as the context', async () => {
  const environment = { ...readConnectionEnvironment(), home, configHome: home, context: access };
  const error = await resolveConnection(environment, {}).then(() => expect.unreachable(), show);
  expect(error).not.toMatch(anyPiece);
});

it('leaves none of this in the log, the events and the audit log', async () => {
  await anonymous.ask('/v3/auth/authenticate', { name: 'ann', password: canary });
  await kv.set('last', canary);
  const audit = () => readFileSync(join(home, 'audit.log'), 'utf8');
  await expect.poll(audit).toContain('"last"');
  const events = await runAgainst(node, 'events -j', { clients });
  const info = await runAgainst(node, 'node info -j', { clients });
  const records = [show(logged), events.stdout, audit(), info.stdout];
  expect(records).toEqual(
    ['debug', 'leader', 'ann', 'backup-command'].map((word) => expect.stringContaining(word)),
  );
  // A mutation can make the canary part of a key's name.
  const lines = records
    .join('\n')
    .replace(/"key":"[^"]*"|key: '[^']*'/g, '')
    .split('\n');
  expect(lines.filter((line) => anyPiece.test(line))).toEqual([]);
});
