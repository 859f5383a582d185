import { createInterface } from 'node:readline';
import type { SubjectChange } from '../../client/administration/access-client.ts';
import { MokvError } from '../../shared/errors.ts';
import { orFailure } from '../../shared/failures.ts';
import { advice, sh } from '../../shared/text/hint.ts';
import { formatTime } from '../../shared/text/quantity.ts';
import { confirmFlags } from '../framework/arguments/confirm.ts';
import { withClient } from '../framework/arguments/connection-options.ts';
import { argument, flag } from '../framework/arguments/flags.ts';
import { readDocument } from '../framework/arguments/read-input.ts';
import {
  type CommandContext,
  defineCommand,
  type GroupDeclaration,
  type Run,
} from '../framework/command-context.ts';
import { noteWriter, printNote } from '../framework/output/output.ts';
import type { SchemaParts } from '../framework/output/schema-parts.ts';
import { warnOrRefuse } from '../framework/safety.ts';
import { issueFlags } from './shared/users/credential-flags.ts';
import { issueFile, printIssued, rejectAccessFileFlags } from './shared/users/issue-file.ts';
import { removedUserSchema, removeSubject } from './shared/users/remove-subject.ts';
import {
  buildGrant,
  changeSubject,
  formatPermissionsLine,
  permissionFlags,
  subjectCommands,
} from './shared/users/subject-commands.ts';
import { readSubjects, subjectRecord, subjectSchema } from './shared/users/subject-output.ts';

const shared = subjectCommands('user', 'bob');

const userArgument = argument('<user>', 'user name');

const addFlags = [...permissionFlags('user'), ...issueFlags];

const example = 'mokv user add bob --read config/prod/ --write jobs/ --out bob.mokv';

const removeFlags = [
  flag('--keep-certificates', 'let the certificates work again if the name is added again'),
  ...confirmFlags,
];

const passwdFlags = [flag('--remove', "remove the user's password")];

export const command: GroupDeclaration = {
  sentence: 'Manage users and their permissions.',
  examples: [example, 'mokv user list', 'mokv user remove bob'],
  subcommands: {
    ...shared,
    add: defineCommand({
      ...shared.add,
      sentence: 'Add a user with the given permissions; --out also writes an access file.',
      examples: [example, 'mokv user add ci --role workers --out ci.mokv --credential token'],
      flags: addFlags,
      schema: schemaWithFile,
      action: addUser,
    }),
    remove: defineCommand({
      ...shared.remove,
      notes:
        "Older versions did not revoke certificates. Before reusing the name of a user\nthat they removed, run 'mokv cert revoke --user NAME --force'.",
      flags: removeFlags,
      schema: removedUserSchema,
      action: (run, name: string) => removeSubject(run, 'user', name),
    }),
    issue: defineCommand({
      sentence: 'Issue a new access file for a user; existing files remain valid.',
      examples: ['mokv user issue bob --out bob.mokv'],
      exitCodes: shared.add.exitCodes,
      arguments: [userArgument],
      flags: issueFlags,
      schema: schemaWithFile,
      action: (run, name: string) => changeWithFile(run, { name }),
    }),
    passwd: defineCommand({
      sentence: 'Set the password that etcd clients use to log in.',
      examples: ['mokv user passwd bob', 'mokv user passwd bob < password.txt'],
      exitCodes: [0, 2, 3, 5, 6, 7],
      notes: 'On a terminal, prompts twice. Otherwise, reads one line from stdin.',
      arguments: [userArgument],
      flags: passwdFlags,
      schema: subjectSchema,
      action: setPassword,
    }),
  },
};

function schemaWithFile(parts: SchemaParts) {
  return subjectSchema(parts).extend({ file: parts.z.string().optional() });
}

async function addUser(run: Run<typeof addFlags>, name: string): Promise<void> {
  const change = { name, add: true, ...buildGrant(run.options) };
  const hasFile = run.options.out !== undefined;
  if (!hasFile) rejectAccessFileFlags(run.options, ['credential', 'ttl', 'dir']);
  if (name.includes(':') && !run.parsed?.literals?.includes(name)) {
    // The message omits the name, in case it contains a password.
    warnOrRefuse(run, {
      check: 'password-in-name',
      message:
        "the name has a colon; unlike in etcdctl, NAME:PASSWORD would all become the user's name",
      hint: "set passwords with 'mokv user passwd NAME', or, for a name with a colon, put the flags first and -- before the name",
    });
  }
  await (hasFile ? changeWithFile(run, change) : changeSubject(run, change));
  await warnIfRevoked(run, name);
  if (!hasFile && run.stderr.isTTY)
    await printNote(
      run,
      `to issue credentials for ${name}: ${sh`mokv user issue ${name} --out=${name}.mokv`}`,
    );
}

/** Warns even with --quiet, because the caller may expect a removed user's certificates to work again. */
async function warnIfRevoked(run: Run, name: string): Promise<void> {
  const list = await orFailure(withClient(run, ({ access }, call) => access.listRevocations(call)));
  // The user has been added, so a failure must not fail the command.
  if (list instanceof MokvError) return;
  const revokedMs = list.revocations.find(
    ({ user, serial }) => user === name && !serial,
  )?.revokedMs;
  if (!revokedMs) return;
  noteWriter(run)(
    `the certificates and access files issued to ${name} before ${formatTime(revokedMs)} remain revoked`,
    advice`replace them with '${sh`mokv user issue ${name} --out=FILE`}'; to reset a user without revoking them, use '${sh`mokv user remove ${name} --keep-certificates`}'`,
  );
}

async function changeWithFile(run: Run<typeof issueFlags>, change: SubjectChange): Promise<void> {
  const { out } = run.options;
  if (out === undefined)
    throw new MokvError('USAGE', 'no output file specified', {
      hint: 'pass --out FILE, or --out - for stdout',
    });
  const issued = await issueFile(run, out, change);
  const record = subjectRecord(issued.subject);
  await printIssued(run, issued, { lines: [formatPermissionsLine(record)], record });
}

async function setPassword(run: Run<typeof passwdFlags>, name: string): Promise<void> {
  // Check that the user exists before prompting for a password.
  await readSubjects(run, 'user', name);
  const password = run.options.remove ? '' : await readPassword(run, name);
  await changeSubject(run, { name, password });
}

/** Reads a new password from the terminal with echo disabled, or from stdin if it is piped. */
async function readPassword(context: CommandContext, user: string): Promise<string> {
  if (context.host.name !== 'shell') {
    throw new MokvError('USAGE', 'cannot hide password input in the REPL', {
      hint: advice`run '${sh`mokv user passwd ${user}`}' outside the REPL`,
    });
  }
  const password = context.stdin.isTTY
    ? await askTwice(context, user)
    : (await readDocument(context, '-')).replace(/[\r\n]+$/, '');
  if (password.includes('\n'))
    throw new MokvError('USAGE', 'the password must be a single line, but stdin contains several');
  if (password !== '') return password;
  throw new MokvError('USAGE', 'the password is empty', {
    hint: 'use --remove to clear the password',
  });
}

async function askTwice({ stdin, stderr, signal }: CommandContext, user: string): Promise<string> {
  // readline disables terminal echo and, without an output stream, prints nothing itself. Ctrl-C and Ctrl-D close it.
  const editor = createInterface({ input: stdin, terminal: true, historySize: 0, signal });
  const lines = editor[Symbol.asyncIterator]();
  const ask = async (prompt: string): Promise<string> => {
    stderr.write(prompt);
    const { done, value } = await lines.next();
    stderr.write('\n');
    if (done) throw new MokvError('DECLINED', 'nothing was changed');
    return value;
  };
  try {
    const password = await ask(`New password for ${user}: `);
    if (password === '' || password === (await ask('Retype password: '))) return password;
    throw new MokvError('USAGE', 'the passwords do not match; nothing was changed');
  } finally {
    editor.close();
  }
}
