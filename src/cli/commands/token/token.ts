import { formatDate } from '../../../shared/text/quantity.ts';
import { withClient } from '../../framework/arguments/connection-options.ts';
import { argument } from '../../framework/arguments/flags.ts';
import {
  defineCommand,
  type GroupDeclaration,
  type Run,
  withOptions,
} from '../../framework/command-context.ts';
import {
  listFormats,
  printData,
  printListing,
  printNote,
  printResult,
} from '../../framework/output/output.ts';
import { tokenFlags } from '../shared/users/credential-flags.ts';
import {
  issueFile,
  printIssued,
  rejectAccessFileFlags,
  tokenRequest,
} from '../shared/users/issue-file.ts';
import {
  expiryText,
  printWarnings,
  readSubjects,
  tokenRecord,
  tokenSchema,
} from '../shared/users/subject-output.ts';
import { switchCommands } from './token-switch.ts';

export const command: GroupDeclaration = {
  sentence: 'Manage tokens, an alternative to client certificates.',
  examples: [
    'mokv token enable',
    'mokv token create bob --ttl 30d',
    'mokv token revoke 3f9a1c07b2e4',
  ],
  subcommands: {
    ...switchCommands,
    create: defineCommand({
      sentence: 'Create a token for a user; the secret is shown only once.',
      examples: [
        'mokv token create bob --ttl 30d',
        "mokv token create ci -m 'deploy job' --out ci.mokv",
      ],
      exitCodes: [0, 2, 3, 4, 5, 6, 7],
      notes:
        "Nodes accept tokens after 'mokv token enable'. Commands read the token from\nMOKV_TOKEN, --token-file or a context.",
      arguments: [argument('<user>', 'user name')],
      flags: tokenFlags,
      schema: (parts) =>
        tokenSchema(parts).extend({
          token: parts.z
            .string()
            .optional()
            .describe('the secret; omitted if it was written to a file'),
          file: parts.z.string().optional(),
        }),
      action: createToken,
    }),
    list: defineCommand({
      sentence: 'List token IDs and their expiry times.',
      examples: ['mokv token list', 'mokv token list bob -o name'],
      exitCodes: [0, 2, 3, 5, 6],
      arguments: [argument('[user]', "only this user's tokens")],
      formats: listFormats,
      schema: (parts) => parts.listSchemas('tokens', tokenSchema(parts)),
      action: listTokens,
    }),
    revoke: defineCommand({
      sentence: 'Revoke a token and close its connections and watches.',
      examples: ['mokv token revoke 3f9a1c07b2e4'],
      exitCodes: [0, 2, 3, 5, 6, 7],
      arguments: [
        argument(
          '<token-id>',
          "token ID, as shown by 'mokv token list' (the part of the token between the underscores)",
        ),
      ],
      schema: tokenSchema,
      action: revokeToken,
    }),
  },
};

async function createToken(run: Run<typeof tokenFlags>, user: string): Promise<void> {
  const { options } = run;
  if (options.out !== undefined) {
    const issued = await issueFile(
      withOptions(run, { ...options, credential: 'token' as const }),
      options.out,
      { name: user },
    );
    return printIssued(run, issued, { lines: [], record: tokenRecord(issued.token) });
  }
  rejectAccessFileFlags(options);
  const { token, secret, warnings } = await withClient(run, ({ access }, call) =>
    access.createToken(tokenRequest(user, options), call),
  );
  const record = tokenRecord(token);
  await printData(run, { lines: [secret], record: { ...record, token: secret } });
  if (run.stderr.isTTY || options.ttl === undefined) {
    await printNote(
      run,
      `token ${record.id} ${expiryText(record.expires_ms)} and will not be shown again`,
    );
  }
  await printWarnings(run, warnings);
}

async function listTokens(run: Run, user?: string): Promise<void> {
  await printListing(run, {
    items: (await readSubjects(run, 'user', user)).flatMap(({ tokens }) => tokens),
    columns: ['ID', 'USER', 'CREATED', 'END', 'NOTE'],
    cells: (one) => [
      one.id,
      one.user,
      formatDate(one.created_ms),
      expiryText(one.expires_ms),
      one.note,
    ],
    document: (records) => ({ tokens: records }),
  });
}

async function revokeToken(run: Run, id: string): Promise<void> {
  const { token, warnings } = await withClient(run, ({ access }, call) =>
    access.revokeToken(id, call),
  );
  const record = tokenRecord(token);
  await printResult(run, { lines: [`OK revoked token ${record.id} of ${record.user}`], record });
  await printWarnings(run, warnings);
}
