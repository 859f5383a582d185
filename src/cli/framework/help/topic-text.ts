import { sharedFlags } from '../arguments/command-name.ts';
import { type VariableKey, variableNames } from '../environment.ts';
import { exitCodeMeanings } from '../exit-codes.ts';
import { outputFormats } from '../output/output.ts';
import { type Row, twoColumns } from './layout.ts';
import { type TopicName, topics } from './topics.ts';

/** The text of `mokv help TOPIC`, in Markdown. `otherTools` is the body of that topic, which the translators generate. */
export function topicText(name: TopicName, otherTools: string): string {
  return `# ${name}: ${topics[name]}\n\n${{ ...bodies, 'other-tools': otherTools }[name]}`;
}

/** Formats the rows as an indented Markdown code block. */
function block(rows: readonly Row[]): string {
  return twoColumns(rows, '    ');
}

const connectionFlags = sharedFlags()
  .filter(({ helpGroupHeading, hidden }) => helpGroupHeading === 'Connection:' && !hidden)
  .map(({ flags, description }): Row => [flags, description]);

const connection = `Every command that connects to a cluster accepts these flags:

${block(connectionFlags)}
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
129, 130 and 143 mean that the command was terminated by SIGHUP, SIGINT or
SIGTERM. Codes 69 to 78 are used only by 'mokv serve'.

Only code 7 leaves the outcome of a write unknown; after code 6, the write was
not applied. An empty list and deleting a missing key both count as success.
A command that performs several operations exits with the code of the first
failure. Earlier operations are not rolled back.
`;

/** Each description must stand alone, because it also appears as a row in docs/reference/configuration.md. */
export const variableMeanings: Readonly<Record<VariableKey, string>> = {
  context: 'same as --context',
  endpoints: 'same as --endpoints',
  cacert: 'same as --cacert',
  cert: 'same as --cert',
  key: 'same as --key',
  token: 'token to use instead of a certificate',
  tokenFile: 'same as --token-file',
  access: 'access file contents; overrides the current context',
  serverName: 'same as --server-name',
  insecure: 'if true, same as --insecure',
  timeout: 'same as --timeout',
  consistency: 'same as --consistency',
  completeKeys: 'set to off to disable key completion from the cluster',
  historyFile: 'REPL history file; /dev/null disables history',
  stateHome: 'base directory for mokv/history (default: ~/.local/state)',
  output: 'same as --output, for commands that support the format',
  strict: 'if true or 1, same as --strict',
  certDir: 'cert-dir of a managed node on this machine',
  configHome: 'base directory for mokv/config.yaml (default: ~/.config)',
  mokvNoColor: 'if set, disables colors in mokv',
  noColor: 'if set, disables colors in mokv and other programs',
  forceColor: 'any value except 0 enables colors without a terminal',
  term: 'set to dumb to disable colors and progress output',
  colorTerm: 'set to truecolor to enable 24-bit colors',
  program: 'command name in hints; set by bin/mokv if mokv is not on PATH',
  debug: 'if set, prints stack traces for errors',
  screenReader: "if true, 'mokv top' prints lines, and the REPL no hints",
  lcAll: "locale; 'mokv top' uses ASCII unless the locale is UTF-8",
  lcCtype: 'locale, if LC_ALL is not set',
  lang: 'locale, if neither LC_ALL nor LC_CTYPE is set',
  visual: "editor for 'mokv edit'",
  editor: "editor for 'mokv edit' if VISUAL is not set (default: vi)",
  pager: 'pager for long output in the REPL (default: less)',
  etcdEndpoints: "etcd endpoints for 'mokv from-etcd'",
  etcdCacert: "same as --etcd-cacert in 'mokv from-etcd'",
  etcdCert: "same as --etcd-cert in 'mokv from-etcd'",
  etcdKey: "same as --etcd-key in 'mokv from-etcd'",
  etcdUser: "same as --etcd-user in 'mokv from-etcd'",
  etcdPassword: "etcd password for 'mokv from-etcd'",
};

const variables = `${block(keysOf(variableMeanings).map((key) => [variableNames[key], variableMeanings[key]]))}
Empty variables are treated as unset, except MOKV_TOKEN and MOKV_ACCESS.
Setting variables for two different credentials is an error.

Precedence, from highest to lowest: flags, variables, the current context,
defaults. A context selected with --context counts as a flag, so it overrides
variables. Run 'mokv context show --resolved' to see the effective settings and
their sources.

'mokv serve' accepts each of its settings as a variable. For example,
MOKV_DATA_DIR is the same as --data-dir.
`;

function keysOf<Key extends string>(record: Readonly<Record<Key, unknown>>): Key[] {
  return Object.keys(record) as Key[];
}

const contexts = `A context is a named set of cluster endpoints and credentials. Contexts are
stored in mokv/config.yaml under $XDG_CONFIG_HOME or ~/.config. The file must be
readable only by its owner (mode 0600).

    current: dev
    contexts:
      dev: {}                            # the defaults
      prod:
        endpoints: [10.0.0.1:8400, 10.0.0.2:8400]
        cacert: prod/ca.pem              # relative to this file, or to ~/
        cert: prod/alice-client.pem
        key: prod/alice-client-key.pem
        serverName: kv.example.com       # certificate name, if not the host
        production: true
      ci:
        endpoints: [kv.example.com:443]
        cacert: system                   # public CAs; requires a token
        tokenFile: ci.token              # sent only to this cluster
      lab:
        endpoints: [10.0.9.1:8400]
        insecure: true                   # no TLS, for --insecure nodes

With production: true, confirmation prompts require the context name instead of
y. This does not apply when flags or variables override the current context's
endpoints, CA, certificate and key.

'mokv context test prod --pin' saves the cluster's ID in the context, as
cluster: 0123456789abcdef. If the endpoints later point to a different cluster,
commands fail until you pin the context again. If that cluster was recovered
from the pinned one, or restored with its users, they only print a warning.

A context that uses TLS remembers the cluster's members in a members-*.json file
in the same directory, and falls back to them if its endpoints fail.

    mokv context add prod -e 10.0.0.1:8400 --production
    mokv context import bob.mokv
    mokv context use dev
    mokv -c prod status
`;

const formatMeanings: Readonly<Record<(typeof outputFormats)[number], string>> = {
  plain: 'text; lists are tab-separated (etcdctl: simple)',
  table: 'columns with a header; the default for lists on a terminal',
  json: 'one document; streaming commands such as list print one per line',
  ndjson: 'one document per line',
  name: 'only the name of each list item',
  raw: 'the exact bytes of a value, even on a terminal',
};

const output = `${block(outputFormats.map((format) => [format, formatMeanings[format]]))}
Data goes to stdout and everything else to stderr. -j is short for -o json.
A piped or redirected value is written byte for byte. On a terminal, control
characters are escaped and a newline is appended.

JSON output is stable: fields may be added, but are never changed or removed.
'mokv schema COMMAND' prints the JSON Schema. A value that is not valid UTF-8 is
Base64-encoded in value_b64 instead of value. With -o json, errors are printed
as JSON on stderr:

    {"error":{"code":"NOT_FOUND","exit":3,"message":"...","hint":"..."}}

Streaming commands (list, watch, history, export, and get with several keys)
print one document per line, so large results are not buffered in memory.
Process them with 'jq .key', or collect them into an array with 'jq -s'.

A call that would lose data or give a wrong result exits with code 2. A harmless
mistake gets a warning, which --strict turns into an error. The message ends
with the check's code, such as [empty-input]; a JSON error has it in "check".

-q prints only data, errors and important warnings. Color is controlled by
--color auto|always|never, then by MOKV_NO_COLOR, NO_COLOR, CLICOLOR_FORCE and
TERM. Progress is shown on stderr, and only on a terminal.
`;

const consistency = `A write returns OK once a majority of the voters has persisted it to disk.
Reads are linearizable by default: a read sees every write that completed before
it started, because the server checks with the leader first.

'--consistency stale' reads the server's local copy without contacting other
nodes. It works without a leader, but may miss recent writes. With -j, age_ms is
the time since the server's last contact with a leader or, if there has been
none since startup, the age of its last write.

If the response to a write is lost, the command exits with code 7: the write may
have been applied. Reads automatically fail over to the next endpoint.
`;

const acl = `Users are identified by a certificate or a token. Requests are denied (exit
code 5) unless a rule allows them.

    mokv user add bob --read config/prod/ --write jobs/ --out bob.mokv
    mokv context import bob.mokv         # on bob's machine; or set MOKV_ACCESS
    mokv token create bob --ttl 30d      # for MOKV_TOKEN, after 'mokv token enable'
    mokv acl explain bob read config/a
    mokv user remove bob

These users and their roles are stored in the cluster. Each node also applies
the rules in its policy.csv, which defines root and works without a quorum. Each
line specifies a user, an object and an action:

    p, alice, cfg/*, read
    p, alice, cluster, observe

The object is a key, or a prefix followed by *. 'consume' and 'produce' are
aliases for 'read' and 'write'. The object 'cluster' has the actions 'observe',
'admin' and 'peer'. Changes to the file take effect within seconds. An invalid
file is rejected and logged, and the previous rules stay in effect. To issue a
certificate for alice, run 'mokv cert client alice'.
`;

const bodies = {
  connection,
  http,
  'exit-codes': exitCodes,
  environment: variables,
  contexts,
  output,
  consistency,
  acl,
};
