import { argument, flag } from '../arguments/flags.ts';
import { defineCommand, type GroupDeclaration } from '../command-context.ts';
import { listFormats } from '../output/output.ts';
import type { SchemaParts } from '../output/schema-parts.ts';
import {
  addContext,
  addContextFlags,
  removeContext,
  renameContext,
  useContext,
} from './change-contexts.ts';
import { importContext, importContextFlags } from './import-context.ts';
import { listContexts, showContext, showContextFlags, testContext } from './show-contexts.ts';

export const command: GroupDeclaration = {
  sentence: 'Keep clusters, and who you are there, under names.',
  examples: [
    'mokv context add prod -e 10.0.0.1:8400,10.0.0.2:8400 --production',
    'mokv context import bob.mokv',
    'mokv context use prod',
    'mokv -c prod status',
  ],
  subcommands: {
    add: defineCommand({
      sentence: 'Save a cluster under a name; the first one becomes the current one.',
      examples: [
        'mokv context add dev',
        'mokv context add prod -e 10.0.0.1:8400 --cert ~/.mokv/alice-client.pem --key ~/.mokv/alice-client-key.pem --production',
      ],
      exitCodes: [0, 2, 4],
      arguments: [argument('<new>', 'its name')],
      flags: addContextFlags,
      connection: 'none',
      schema: nameSchema,
      action: addContext,
    }),
    import: defineCommand({
      sentence: 'Save an access file as a context.',
      examples: [
        'mokv context import bob.mokv',
        'mokv context import - --name prod --use < bob.mokv',
      ],
      exitCodes: [0, 2, 4],
      notes:
        "'mokv user add NAME --out FILE' writes such a file. A CI job needs no import:\nit has the text of the file in MOKV_ACCESS.",
      arguments: [
        argument('<file>', "a file from 'mokv user add NAME --out FILE', or - for stdin"),
      ],
      flags: importContextFlags,
      connection: 'none',
      schema: ({ z }) =>
        z.object({
          name: z.string(),
          user: z.string(),
          endpoints: z.array(z.string()),
          current: z.boolean(),
        }),
      action: importContext,
    }),
    use: defineCommand({
      sentence: 'Make a context the one that is used when nobody names one.',
      examples: ['mokv context use prod'],
      exitCodes: [0, 2, 3],
      arguments: [argument('<context>', 'its name')],
      connection: 'none',
      schema: nameSchema,
      action: useContext,
    }),
    list: defineCommand({
      sentence: 'List the contexts; the current one has a star.',
      examples: ['mokv context list', 'mokv context list -o name'],
      exitCodes: [0, 2],
      formats: listFormats,
      connection: 'none',
      schema: (parts) => parts.listSchemas('contexts', contextSchema(parts)),
      action: listContexts,
    }),
    show: defineCommand({
      sentence: 'Show a context, or with --resolved what a command would use and who says so.',
      examples: [
        'mokv context show',
        'mokv context show prod -j',
        'mokv -c prod context show --resolved',
      ],
      exitCodes: [0, 2, 3],
      arguments: [argument('[context]', 'its name (by default the one in use)')],
      flags: showContextFlags,
      schema: (parts) => parts.z.union([contextSchema(parts), settingsSchema(parts)]),
      action: showContext,
    }),
    test: defineCommand({
      sentence: 'Ask the cluster of a context who answers there.',
      examples: ['mokv context test', 'mokv context test prod', 'mokv context test prod --pin'],
      exitCodes: [0, 2, 3, 4, 5, 6],
      arguments: [argument('[context]', 'its name (by default the one in use)')],
      flags: [
        flag('--pin', 'tie the context to the cluster that answers: it refuses any other one'),
      ],
      schema: ({ z }) =>
        z.object({
          context: z.string().nullable(),
          production: z.boolean(),
          node: z.string(),
          leader: z.string().nullable(),
          version: z.string().describe('empty, and cluster null, unless the user may observe'),
          cluster: z.string().nullable().describe('the id of the cluster; null: it has none yet'),
        }),
      action: testContext,
    }),
    remove: defineCommand({
      sentence: 'Forget a context. Certificates and tokens stay, unless they were imported.',
      examples: ['mokv context remove dev'],
      exitCodes: [0, 2, 3],
      arguments: [argument('<context>', 'its name')],
      connection: 'none',
      schema: nameSchema,
      action: removeContext,
    }),
    rename: defineCommand({
      sentence: 'Give a context another name.',
      examples: ['mokv context rename dev old-dev'],
      exitCodes: [0, 2, 3, 4],
      arguments: [argument('<context>', 'its name'), argument('<new>', 'its new name')],
      connection: 'none',
      schema: ({ z }) => z.object({ name: z.string(), from: z.string() }),
      action: renameContext,
    }),
  },
};

function nameSchema({ z }: SchemaParts) {
  return z.object({ name: z.string() });
}

function contextSchema({ z }: SchemaParts) {
  const text = z.string().nullable();
  return z.object({
    name: z.string(),
    current: z.boolean(),
    endpoints: z.array(z.string()).nullable().describe('null: what the defaults say'),
    cacert: text,
    cert: text,
    key: text,
    token_file: z.string().optional(),
    server_name: text,
    insecure: z.boolean().describe('no TLS'),
    cluster: text.describe('the id of the only cluster that it takes; null: any'),
    production: z.boolean(),
  });
}

function settingsSchema({ z }: SchemaParts) {
  const value = z.union([z.string(), z.number(), z.boolean(), z.array(z.string())]);
  const setting = z.object({
    value: value.nullable().describe('null: none'),
    source: z.string().describe('flag, env, context or default, and which'),
  });
  return z.record(z.string(), setting).describe('under --resolved: every setting');
}
