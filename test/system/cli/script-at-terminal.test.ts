import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import { currentProgram, hasTerminal, NodeProcess } from '../../support/processes/mokv-process.ts';

it.runIf(hasTerminal('a script at a terminal'))(
  'lets a script at a terminal erase a value, and names a shell command that restores it',
  async () => {
    const home = await mkdtemp(join(tmpdir(), 'mokv-terminal-'));
    const node = await NodeProcess.create(home);
    onTestFinished(async () => {
      await node.end('SIGKILL');
      await rm(home, { recursive: true });
    });
    await node.start();
    const env = { HOME: home, MOKV_TIMEOUT: '60s' };
    await node.run(['set', "it's", 'old', '--ttl', '1h'], { env });

    const erased = await node.run(['set', "it's", '@/dev/null'], { env, isAtTerminal: true });
    expect(erased).toMatchObject({ code: 0, stderr: expect.stringContaining('[empty-input]') });

    const [, undo = 'false'] = /to undo this write, run: (.*)/.exec(erased.stderr) ?? [];
    const script = `mokv() { "$NODE" "$PROGRAM" "$@"; }; ${undo}`;
    const variables = { ...env, NODE: process.execPath, PROGRAM: currentProgram };
    await promisify(execFile)('/bin/sh', ['-c', script], { env: variables });
    expect((await node.run(['get', "it's"], { env })).stdout).toBe('old');
  },
);
