import { argument, flag } from '../../framework/arguments/flags.ts';
import { defineCommand, type GroupDeclaration } from '../../framework/command-context.ts';
import { listFormats } from '../../framework/output/output.ts';
import type { SchemaParts } from '../../framework/output/schema-parts.ts';
import {
  addContext,
  addContextFlags,
  removeContext,
  renameContext,
  setContext,
  setContextFlags,
  useContext,
} from './change-contexts.ts';
import { importContext, importContextFlags } from './import-context.ts';
import { listContexts, showContext, showContextFlags, testContext } from './show-contexts.ts';

export const command: GroupDeclaration = {
  sentence: 'Manage contexts: saved cluster endpoints and credentials.',
  examples: [
    'mokv context add prod -e 10.0.0.1:8400,10.0.0.2:8400 --production',
    'mokv context import bob.mokv',
    'mokv context use prod',
    'mokv -c prod status',
  ],
  subcommands: {
    add: defineCommand({
      sentence: 'Add a context; the first one added becomes the current context.',
      examples: [
        'mokv context add dev',
        'mokv context add prod -e 10.0.0.1:8400 --cert ~/.mokv/alice-client.pem --key ~/.mokv/alice-client-key.pem --production',
      ],
      exitCodes: [0, 2, 4],
      arguments: [argument('<new>', 'context name')],
      flags: addContextFlags,
      connection: 'none',
      schema: nameSchema,
      action: addContext,
    }),
    set: defineCommand({
      sentence: 'Change the given settings of a context, and keep the others.',
      examples: ['mokv context set prod --production', 'mokv context set prod -e n1,n2,n3'],
      exitCodes: [0, 2, 3],
      notes: 'To switch between a token and a certificate, pass --token-file, or --cert and --key.',
      arguments: [argument('<context>', 'context name')],
      flags: setContextFlags,
      connection: 'none',
      schema: nameSchema,
      action: setContext,
    }),
    import: defineCommand({
      sentence: 'Save an access file as a context.',
      examples: [
        'mokv context import bob.mokv',
        'mokv context import - --name prod --production --use < bob.mokv',
      ],
      exitCodes: [0, 2, 4],
      notes:
        "Create an access file with 'mokv user add NAME --out FILE'. In CI, skip the\nimport and set MOKV_ACCESS to the file's contents.",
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
      sentence: 'Set the current context.',
      examples: ['mokv context use prod'],
      exitCodes: [0, 2, 3],
      arguments: [argument('<context>', 'context name')],
      connection: 'none',
      schema: nameSchema,
      action: useContext,
    }),
    list: defineCommand({
      sentence: 'List the contexts; * marks the current one.',
      examples: ['mokv context list', 'mokv context list -o name'],
      exitCodes: [0, 2],
      formats: listFormats,
      connection: 'none',
      schema: (parts) => parts.listSchemas('contexts', contextSchema(parts)),
      action: listContexts,
    }),
    show: defineCommand({
      sentence: 'Show a context or, with --resolved, the effective settings and their sources.',
      examples: [
        'mokv context show',
        'mokv context show prod -j',
        'mokv -c prod context show --resolved',
      ],
      exitCodes: [0, 2, 3],
      arguments: [argument('[context]', 'context name (default: the active context)')],
      flags: showContextFlags,
      schema: (parts) => {
        const { z } = parts;
        const members = z.array(z.string()).optional().describe('remembered fallback addresses');
        return z.union([contextSchema(parts).extend({ members }), settingsSchema(parts)]);
      },
      action: showContext,
    }),
    test: defineCommand({
      sentence: "Test the connection to a context's cluster.",
      examples: ['mokv context test', 'mokv context test prod', 'mokv context test prod --pin'],
      exitCodes: [0, 2, 3, 4, 5, 6],
      arguments: [argument('[context]', 'context name (default: the active context)')],
      flags: [flag('--pin', "pin the context to this cluster's ID and reject any other cluster")],
      schema: ({ z }) =>
        z.object({
          context: z.string().nullable(),
          production: z.boolean(),
          node: z.string(),
          leader: z.string().nullable(),
          version: z
            .string()
            .describe('empty (and cluster is null) without the observe permission'),
          cluster: z.string().nullable().describe('cluster ID; null if not yet assigned'),
        }),
      action: testContext,
    }),
    remove: defineCommand({
      sentence: 'Remove a context, along with any credentials imported for it.',
      examples: ['mokv context remove dev'],
      exitCodes: [0, 2, 3],
      arguments: [argument('<context>', 'context name')],
      connection: 'none',
      schema: nameSchema,
      action: removeContext,
    }),
    rename: defineCommand({
      sentence: 'Rename a context.',
      examples: ['mokv context rename dev old-dev'],
      exitCodes: [0, 2, 3, 4],
      arguments: [argument('<context>', 'context name'), argument('<new>', 'new name')],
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
    endpoints: z.array(z.string()).nullable().describe('null if the default applies'),
    cacert: text,
    cert: text,
    key: text,
    token_file: z.string().optional(),
    server_name: text,
    insecure: z.boolean().describe('whether TLS is disabled'),
    cluster: text.describe('pinned cluster ID; null if not pinned'),
    production: z.boolean(),
  });
}

function settingsSchema({ z }: SchemaParts) {
  const value = z.union([z.string(), z.number(), z.boolean(), z.array(z.string())]);
  const setting = z.object({
    value: value.nullable().describe('null if unset'),
    source: z.string().describe('"default", or "flag", "env" or "context" followed by its name'),
  });
  return z.record(z.string(), setting).describe('with --resolved: all effective settings');
}
