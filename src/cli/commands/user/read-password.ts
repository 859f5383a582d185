import { createInterface } from 'node:readline';
import { MokvError } from '../../../shared/errors.ts';
import { readDocument } from '../../framework/arguments/read-input.ts';
import type { CommandContext } from '../../framework/command-context.ts';

/** Reads a new password from the terminal with echo disabled, or from stdin if it is piped. */
export async function readPassword(context: CommandContext, user: string): Promise<string> {
  if (context.clients !== undefined) {
    throw new MokvError('USAGE', 'cannot hide password input in the REPL', {
      hint: `run 'mokv user passwd ${user}' outside the REPL`,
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
