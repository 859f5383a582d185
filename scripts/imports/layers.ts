/**
 * Modules that every directory in node/server/ may import. The server accesses the rest of the node only through
 * interfaces that it defines itself.
 */
const belowServer = [
  'node/{kv,observability,runtime}/**',
  'node/raft/{output,status,voter-health}.ts',
  'node/config/node-config.ts',
];

const belowFramework = ['{shared,api,client,terminal}/**', 'node:*', 'npm:{*,*/*}'];

/** The REPL runs commands through the dispatcher, and imports none of them. */
const belowCommands = [
  ...belowFramework,
  '{pki,supervisor,trees}/**',
  'cli/{framework/**,advice/**,dispatch.ts}',
];

/**
 * The imports allowed for each directory in src/, in addition to its own files. The longest matching path wins.
 * Patterns are globs that match files under src/, Node built-ins (`node:`) or packages (`npm:`).
 */
export const layers: Readonly<Record<string, readonly string[]>> = {
  'shared/': ['node:*', 'npm:{diff,fastest-levenshtein,jsonc-parser,yaml}'],
  'shared/guards/': ['shared/**', 'node:*', 'npm:{@cfworker/json-schema,js-yaml,re2js}'],
  'shared/version.ts': ['../package.json'],
  'api/': ['shared/**', 'node:*', 'npm:{@grpc/grpc-js,protobufjs}'],
  'pki/': ['shared/**', 'node:*', 'npm:{@peculiar/x509,reflect-metadata}'],
  'client/': ['{shared,api}/**', 'node:*', 'npm:{yaml,zod}'],
  // client/etcd/ may import grpc-js, because it is used only by `mokv from-etcd` and is not bundled into the client
  // library.
  'client/etcd/': ['{shared,api,client}/**', 'node:*', 'npm:@grpc/grpc-js'],
  'grpc-js/': ['{shared,api}/**', 'npm:@grpc/grpc-js'],

  // The tree engine knows nothing of flags, terminals or exit codes.
  'trees/': [
    '{shared,api,client}/**',
    'node:{buffer,fs,path,stream,timers,zlib}',
    'npm:{dot-properties,toml-eslint-parser,yaml,zod}',
  ],
  // The supervisor knows nothing of flags, terminal output or mokv's exit codes.
  'supervisor/': ['{shared,api,client}/**', 'node:*', 'npm:liquidjs'],

  // The dashboard and CLI access a cluster only through client/. The dashboard uses the REPL through the interface in
  // terminal/command-shell.ts. Only `serve`, `init` and `data` import the node.
  'terminal/': ['{shared,api,client}/**', 'node:*', 'npm:{*,*/*}'],
  'tui/': ['{shared,api,client,terminal}/**', 'node:*', 'npm:{*,*/*}'],
  'cli/': [...belowCommands, '{grpc-js,tui}/**'],
  'cli/framework/': belowFramework,
  'cli/advice/': [...belowFramework, 'cli/framework/**'],
  'cli/repl/': belowCommands,
  'cli/commands/shared/': [...belowCommands, 'cli/repl/**'],
  'cli/commands/init.ts': ['**'],
  'cli/commands/serve/': ['**'],
  'cli/commands/data/': ['**'],
  'cli/commands/cert/rotate-ca.ts': ['{shared,pki,cli}/**', 'node/config/managed-file.ts'],

  // Deterministic core modules. Lint rules in biome.json ban clocks, timers and promises here.
  'node/raft/': ['shared/**'],
  'node/kv/': ['{shared,api}/**', 'node:buffer', 'npm:sorted-btree'],
  'node/gossip/core/': ['shared/**', 'node:buffer', 'npm:re2js'],
  'node/server/http2/': ['shared/churning-map.ts'],
  'node/server/http2/http2-socket.ts': ['shared/**', 'node/server/http2/**', 'node:*'],

  'node/': ['{shared,api,client,pki}/**', 'node:*', 'npm:{*,*/*}'],
  'node/runtime/': ['shared/**', 'node:*'],
  'node/runtime/memory/': ['shared/**', 'node/{kv/**,runtime/*}', 'node:*'],
  'node/storage/': ['shared/**', 'node/{raft/**,runtime/*}', 'node:*', 'npm:level'],
  'node/replica/transport/': ['shared/**', 'node/{raft/**,runtime/*}', 'node:*'],
  'node/gossip/transport/': [
    'shared/**',
    'node/gossip/core/**',
    'node/replica/transport/{byte-queue,transport-event}.ts',
    'node:*',
  ],
  'node/server/': [
    'shared/**',
    ...belowServer,
    'api/**',
    'pki/{certificate-chain,default-acl,inspect-certificate}.ts',
    'node:*',
    'npm:{casbin,prom-client,protobufjs}',
  ],

  'node/server/forwarding/': [
    '{shared,api}/**',
    'node/{raft,replica/transport,runtime,server}/**',
    'node:*',
  ],

  // The store service, client activity and the watch engine are independent of any wire API.
  'node/server/store/': [
    'shared/**',
    ...belowServer,
    'node/server/{*,access/**,activity/**,memory/**,watch/**}',
    'node:*',
  ],
  'node/server/activity/': [
    'shared/**',
    ...belowServer,
    'node/server/{*,http2/abuse-limits.ts}',
    'node:*',
  ],
  'node/server/watch/': ['shared/**', 'node/{kv,runtime}/**', 'node/server/*'],

  // The remaining directories in this table must not depend on Raft or the state machine.
  'node/security/audit/': [
    'shared/**',
    'node/{observability,runtime,server}/**',
    'node/config/node-config.ts',
    'node/storage/{directory,disk-reserve}.ts',
    'node:*',
    'npm:zod',
  ],
  'node/security/tls/': [
    '{shared,api,pki}/**',
    'node/{config,observability,replica/transport,runtime,security/audit,server}/**',
    'node:*',
    'npm:prom-client',
  ],
  'node/maintenance/backup/': [
    '{shared,api}/**',
    'node/{membership,observability,runtime,server,storage}/**',
    'node/config/node-config.ts',
    'node/kv/trust.ts',
    'node/gossip/{tags,core/output}.ts',
    'node:*',
    'npm:zod',
  ],
};
