import { createInterface } from 'node:readline';
import { MokvError } from '../../../shared/errors.ts';
import { readDocument } from '../../arguments/read-input.ts';
import type { CommandContext } from '../../command-context.ts';

/** Reads a new password from the terminal, which does not show it, or else from stdin. */
export async function readPassword(context: CommandContext, user: string): Promise<string> {
  if (context.clients !== undefined) {
    throw new MokvError('USAGE', 'the shell would show the password', {
      hint: `run 'mokv user passwd ${user}' outside of it`,
    });
  }
  const password = context.stdin.isTTY
    ? await askTwice(context, user)
    : (await readDocument(context, '-')).replace(/[\r\n]+$/, '');
  if (password.includes('\n'))
    throw new MokvError('USAGE', 'a password is one line, and stdin has several');
  if (password !== '') return password;
  throw new MokvError('USAGE', 'the password is empty', { hint: 'give --remove to take it away' });
}

async function askTwice({ stdin, stderr, signal }: CommandContext, user: string): Promise<string> {
  // The editor turns the echo of the terminal off, and has no output for its own. Ctrl-C and Ctrl-D close it.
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
    const password = await ask(`New password of ${user}: `);
    if (password === '' || password === (await ask('Once more: '))) return password;
    throw new MokvError('USAGE', 'the passwords differ, and nothing was changed');
  } finally {
    editor.close();
  }
}
