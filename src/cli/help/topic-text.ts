import { Command } from 'commander';
import { addConnectionFlags } from '../arguments/connection-options.ts';
import { type VariableKey, variableNames } from '../environment.ts';
import { exitCodeMeanings } from '../exit-codes.ts';
import { type TopicName, topics } from '../help-topics.ts';
import { lineInShell, translate } from '../other-tools/translate.ts';
import { outputFormats } from '../output/output.ts';
import { type Row, twoColumns } from './layout.ts';

/** The text of `mokv help TOPIC`, in Markdown. */
export function topicText(name: TopicName): string {
  return `# ${name}: ${topics[name]}\n\n${bodies[name]}`;
}

/** Markdown leaves lines with this indent as they are. */
function block(rows: readonly Row[]): string {
  return twoColumns(rows, '    ');
}

function connectionFlags(): Row[] {
  const command = new Command();
  addConnectionFlags(command, {});
  return command.options.filter(({ hidden }) => !hidden).map((one) => [one.flags, one.description]);
}

const connection = `Every command that calls a cluster accepts these flags:

${block(connectionFlags())}
MOKV_CONTEXT, MOKV_ENDPOINTS, MOKV_CACERT and so on set the same values: see
'mokv help environment'. To save them under a name, see 'mokv help contexts'.

With no flags, variables or context, commands use the local cluster that
'mokv dev' or 'mokv serve' started.
`;

const http = `Every node serves an HTTP API on its RPC port, alongside gRPC and the etcd API,
with the same certificates, tokens and permissions. For a node started with
'mokv serve':

    cd ~/.mokv
    tls=(--cacert ca.pem --cert root-client.pem --key root-client-key.pem)
    url=https://127.0.0.1:8400/v1/keys/greeting
    curl "\${tls[@]}" -X PUT -d hello $url
    curl "\${tls[@]}" $url
    curl "\${tls[@]}" -X DELETE $url

For 'mokv dev', use an address and the three files from the variables it prints.

The body is the value, byte for byte. With --insecure nodes, use http:// and no
certificates. proto/openapi.yaml in the package describes the whole API,
including lists, watches and conditional writes.
`;

const exitCodes = `${block(Object.entries(exitCodeMeanings).map(([code, meaning]) => [code.padStart(3), meaning]))}
129, 130 and 143 say that SIGHUP, SIGINT or SIGTERM ended the command. Codes from 69 on are those of 'mokv serve'.

Only 7 leaves open whether a write happened; after 6 it did not. A list without results and the
deletion of a key that is absent are successes. Where a command does several things, the code is that
of the first that failed; what was done before stays.
`;

/** Each meaning must make sense without the others, because it is also a row of docs/reference/configuration.md. */
export const variableMeanings: Readonly<Record<VariableKey, string>> = {
  context: 'same as --context',
  endpoints: 'same as --endpoints',
  cacert: 'same as --cacert',
  cert: 'same as --cert',
  key: 'same as --key',
  token: 'a token, in place of a certificate',
  tokenFile: 'same as --token-file',
  access: 'text of an access file, in place of the current context',
  serverName: 'same as --server-name',
  insecure: 'true is the same as --insecure',
  timeout: 'same as --timeout',
  consistency: 'same as --consistency',
  completeKeys: 'off stops completion from asking the cluster for keys',
  historyFile: 'history file of the shell; /dev/null keeps no history',
  stateHome: 'directory of mokv/history (default: ~/.local/state)',
  output: 'same as --output, for the commands that have the format',
  configHome: 'directory of mokv/config.yaml (default: ~/.config)',
  mokvNoColor: 'any value turns off colours in mokv',
  noColor: 'any value turns off colours in mokv and other programs',
  forceColor: 'any value but 0 turns on colours without a terminal',
  term: 'dumb turns off colours and progress',
  colorTerm: 'truecolor turns on 24-bit colours',
  program: 'what hints call mokv; bin/mokv sets it if mokv is not on PATH',
  debug: 'any value shows the stack trace of an error',
  screenReader: "true makes 'mokv top' print each change as a line",
  lcAll: "locale; 'mokv top' draws in ASCII unless it names UTF-8",
  lcCtype: 'locale, if LC_ALL is not set',
  lang: 'locale, if neither LC_ALL nor LC_CTYPE is set',
  visual: "editor for 'mokv edit'",
  editor: "editor for 'mokv edit' if VISUAL is not set (default: vi)",
  pager: 'shows long output in the shell (default: less)',
  etcdEndpoints: "endpoints of etcd, for 'mokv from-etcd'",
  etcdCacert: "--etcd-cacert, for 'mokv from-etcd'",
  etcdCert: "--etcd-cert, for 'mokv from-etcd'",
  etcdKey: "--etcd-key, for 'mokv from-etcd'",
  etcdUser: "--etcd-user, for 'mokv from-etcd'",
  etcdPassword: "password of that user, for 'mokv from-etcd'",
};

const variables = `${block(keysOf(variableMeanings).map((key) => [variableNames[key], variableMeanings[key]]))}
An empty variable counts as unset, except MOKV_TOKEN and MOKV_ACCESS. Variables that name two credentials
are refused. A flag wins over a variable, a variable over the current context, the
context over the defaults. A context that is named by --context is a flag: it wins over the variables.
'mokv context show --resolved' tells what is used and who says so.

The variables of 'mokv serve' are its configuration keys: MOKV_DATA_DIR is --data-dir.
`;

function keysOf<Key extends string>(record: Readonly<Record<Key, unknown>>): Key[] {
  return Object.keys(record) as Key[];
}

const contexts = `A context is a cluster and who you are there, under a name. They are in mokv/config.yaml under
$XDG_CONFIG_HOME or ~/.config. The file must be readable by nobody else (mode 0600).

    current: dev
    contexts:
      dev: {}                            # the defaults
      prod:
        endpoints: [10.0.0.1:8400, 10.0.0.2:8400]
        cacert: prod/ca.pem              # from the directory of this file, or ~/
        cert: prod/alice-client.pem
        key: prod/alice-client-key.pem
        serverName: kv.example.com       # in the certificates, when it is not the host
        production: true
      ci:
        endpoints: [kv.example.com:443]
        cacert: system                   # the public CAs, only with a token
        tokenFile: ci.token              # goes to no other endpoints
      lab:
        endpoints: [10.0.9.1:8400]
        insecure: true                   # no TLS, as these nodes run with --insecure

production: true makes questions stricter: the answer is the name of the context, not y. It does not count
when variables or flags give the endpoints and all three files in place of the current context.

'mokv context test prod --pin' notes the id of the cluster that answers, as cluster: 0123456789abcdef. Commands
with that context refuse any other cluster that its addresses were given to, until it is tied to that one.

    mokv context add prod -e 10.0.0.1:8400 --production
    mokv context import bob.mokv
    mokv context use dev
    mokv -c prod status
`;

const formatMeanings: Readonly<Record<(typeof outputFormats)[number], string>> = {
  plain: 'text; lists have fields between tabs (etcdctl: simple)',
  table: 'columns with a head; the default of lists on a terminal',
  json: 'one document; streams such as list print one on each line',
  ndjson: 'one document on each line',
  name: 'the names of a list alone',
  raw: 'the exact bytes of a value on a terminal too',
};

const output = `${block(outputFormats.map((format) => [format, formatMeanings[format]]))}
Data goes to stdout, all else to stderr. -j is -o json. A value that is piped or redirected is written byte
for byte; a terminal gets a line end, and no control characters.

JSON is a contract: 'mokv schema COMMAND' prints its JSON Schema. Fields may be added, never changed or taken
away. A value that is not UTF-8 is Base64 in value_b64 in place of value. Under -o json errors are JSON on stderr:

    {"error":{"code":"NOT_FOUND","exit":3,"message":"...","hint":"..."}}

Streams (list, watch, history, export, get of several keys) print one document on each line, so that a million
keys need no memory. Read them with 'jq .key', or with 'jq -s' as an array.

-q prints nothing but data and errors. --color auto|always|never decides on colours, then MOKV_NO_COLOR,
NO_COLOR, CLICOLOR_FORCE and TERM. Progress is shown on stderr, and only on a terminal.
`;

const consistency = `A write is done, and says OK, when a majority of the voters has it on disk. A read sees every write that was
done before it began (linearizable), whichever server answers: it asks the leader first.

'--consistency stale' reads what the server has in memory, without asking anybody: it works without a leader
and may miss the latest writes. With -j, age_ms says how long ago the server last heard from a leader,
or how old its last write is when it has heard of none since it started.

When the answer to a write is lost the command ends with 7: the write may have been applied. Reads go on to the
next endpoint by themselves.
`;

const acl = `A certificate or a token names the user. What no rule allows is denied, with exit code 5.

    mokv user add bob --read config/prod/ --write jobs/ --out bob.mokv
    mokv context import bob.mokv         # where bob works; or its text in MOKV_ACCESS
    mokv token create bob --ttl 30d      # for MOKV_TOKEN, if client-auth of the nodes has token
    mokv acl explain bob read config/a
    mokv user remove bob

The cluster keeps these users and their roles. Each node adds the rules of its policy.csv, which has root, and
works without a quorum. A line there is: user, object, action.

    p, alice, cfg/*, read
    p, alice, cluster, observe

The object is a key, or the beginning of keys followed by *; 'consume' and 'produce' mean 'read' and 'write'. The
object 'cluster' has the actions 'observe', 'admin' and 'peer'. Changes of the file take effect within seconds; a
broken one is refused and logged, and the rules before it stay. 'mokv cert client alice' makes her certificate.
`;

const foreignLines = `KEYS a*; SCAN 0 MATCH a* COUNT 10; DBSIZE; MGET a b; MSET a 1 b 2
SET k v EX 10 NX; SETEX k 10 v; SETNX k v; GETSET k v; EXPIRE k 10; PERSIST k
RENAMENX a b; UNLINK a b; FLUSHALL; PING; INFO; MONITOR
get a --prefix --keys-only; del a --prefix; watch a --rev 7; endpoint health
endpoint status; kv get -recurse a/; kv put k v; kv delete -recurse a/; members
user get u; user grant-role u r; kubectl get nodes; describe k; config get-contexts`.split(/; |\n/);

function translated(line: string): readonly [typed: string, meant: string] {
  const words = line.split(' ');
  const translation = translate(words) ?? { words };
  return [`${translation.caveat === undefined ? ' ' : '!'} ${line}`, lineInShell(translation)];
}

const otherTools = `The shell ('mokv repl') runs a command of another tool that has the same
meaning here, and shows what it ran. One that differs or destroys (!) is only
answered with the command of mokv, and so is each outside of the shell.

${block(foreignLines.map(translated))}
GET, SET, DEL, EXISTS, TTL, COPY, RENAME, WATCH and put are commands of mokv:
an absent key is an error, RENAME replaces a key only with --overwrite, COPY
keeps a time to live only with --keep-ttl, WATCH prints changes, and 'del a b'
deletes two keys and no range.

Flags such as -h HOST, -p PORT, -http-addr and -ca-file are answered in the
same way. --endpoints, --cacert, --cert, --key and -w are as in etcdctl.
`;

const bodies: Readonly<Record<TopicName, string>> = {
  connection,
  http,
  'exit-codes': exitCodes,
  environment: variables,
  contexts,
  output,
  consistency,
  acl,
  'other-tools': otherTools,
};
