import { afterAll, expect, it } from 'vitest';
import { commandContext, runCommand } from '../../../test/support/cli/command-run.ts';
import { TestServer } from '../../../test/support/server/test-server.ts';
import { formatAccess } from '../../client/contexts/access-file.ts';
import { completeWords } from '../framework/completion/complete-words.ts';

const server = await TestServer.start({ policy: 'p, admin, cluster, admin\n' });
const address = `127.0.0.1:${server.port}`;
server.node.clientAddresses.set('n1', address);
const access = formatAccess({
  user: 'admin',
  endpoints: [address],
  ...(await server.authority.client('admin')),
});

afterAll(() => server.stop());

const run = (line: string) => runCommand(line.split(' '), { environment: { access } });

it('creates, lists and revokes an invitation', async () => {
  const { id, token } = JSON.parse((await run(`invite --address ${address} -o json`)).stdout);
  expect(JSON.parse((await run('invite list -o json')).stdout)).toMatchObject({
    invitations: [{ id, creator: 'admin', used_by: null }],
  });
  expect(await run(`invite revoke ${token}`)).toMatchObject({
    exit: 0,
    stdout: `OK revoked invitation ${id}\n`,
  });
  expect(await run(`invite revoke ${id}`)).toMatchObject({ exit: 3 });
});

it('prints the command on stdout, and the trade-off on stderr', async () => {
  const { stdout, stderr } = await run(`invite --address ${address}`);
  expect(stdout).toMatch(
    /^MOKV_JOIN=mokv-join-1\.\S+ mokv serve --node-name n2 .* --metrics-port 0\n$/,
  );
  expect(stderr).toMatch(/receives the CA key.*Keep a safe copy of ca.pem, ca-key.pem/s);
});

it('reports a mistyped subcommand instead of creating an invitation', async () => {
  expect(await run('invite lst')).toMatchObject({
    exit: 2,
    stderr: expect.stringContaining("'mokv invite list'"),
  });
});

it('completes the flags of the default subcommand', async () => {
  const { candidates } = await completeWords(commandContext(), ['invite', '--rep']);
  expect(candidates.map(({ word }) => word)).toEqual(['--replace']);
});

it.each(['join', 'serve --join'])('does not echo a split token after "%s"', async (command) => {
  const piece = 'secret'.repeat(10);
  const { stderr } = await run(`${command} mokv-join-1.${piece} ${piece}`);
  expect(stderr).toContain("'mokv serve --join -' from your shell, and paste the token");
  expect(stderr).not.toContain(piece);
});
