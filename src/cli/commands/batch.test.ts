import { expect, it, onTestFinished, vi } from 'vitest';
import { nodeForFile } from '../../../test/support/cli/command-node.ts';
import { KvClient } from '../../client/kv-client.ts';
import { MokvError } from '../../shared/errors.ts';

const node = nodeForFile();
const large = 'x'.repeat(1_000_000);

/**
 * Runs a batch whose calls each take one turn of the event loop, in which the command can start as many others as it
 * wants. Returns the most calls that were in flight together.
 */
async function measureWindow(lines: readonly string[]): Promise<number> {
  await node.kv.set('large', large);
  await node.kv.set('small', 'x');
  const items = { large: await node.kv.get('large'), small: await node.kv.get('small') };
  const written = await node.kv.set('small', 'x');
  let inFlight = 0;
  let most = 0;
  const respond = async <Result>(result: Result): Promise<Result> => {
    inFlight += 1;
    most = Math.max(most, inFlight);
    await new Promise(setImmediate);
    inFlight -= 1;
    return result;
  };
  onTestFinished(() => void vi.restoreAllMocks());
  vi.spyOn(KvClient.prototype, 'get').mockImplementation((key) =>
    respond(key === 'large' ? items.large : items.small),
  );
  vi.spyOn(KvClient.prototype, 'set').mockImplementation(() => respond(written));
  const { exit, stdout } = await node.run('batch', { stdin: lines.join('\n') });
  expect([exit, stdout.split('\n').length - 1]).toEqual([0, lines.length]);
  return most;
}

it.each([
  ['gets', 'get large'],
  ['sets', JSON.stringify({ op: 'set', key: 'a', value: large })],
])('limits the bytes of large %s in flight', async (_, line) => {
  expect(await measureWindow(Array(60).fill(line))).toBeLessThanOrEqual(34);
});

it.each(['get small', 'set a 1'])('runs 1,024 of "%s" at a time', async (line) => {
  expect(await measureWindow(Array(3000).fill(line))).toBe(1024);
});

it('stops when an outage has failed a whole window of operations', async () => {
  onTestFinished(() => void vi.restoreAllMocks());
  const set = vi.spyOn(KvClient.prototype, 'set');
  set.mockRejectedValue(new MokvError('OUTCOME_UNKNOWN', 'no response'));
  const { exit, stderr } = await node.run('batch', { stdin: 'set a 1\n'.repeat(5000) });
  const sent = set.mock.calls.length;
  expect([exit, sent >= 1024 && sent <= 2048]).toEqual([7, true]);
  expect(stderr).toContain(`line ${sent + 1} and the later ones were not executed`);
});
