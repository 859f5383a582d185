import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { nodeForEachTest } from '../../../../test/support/cli/command-node.ts';

const node = nodeForEachTest();

/** Follows two prefixes with a template that prints all values. */
async function follow(flag: string) {
  const home = mkdtempSync(join(tmpdir(), 'mokv-sections-'));
  const [template, output] = [join(home, 'in'), join(home, 'out')];
  writeFileSync(template, '{{ keys | map: "value" | join: "," }}');
  const read = () => readFileSync(output, 'utf8');
  for (const key of ['base/db/host', 'live/db/host', 'live/ui/a', 'live/ui/b'])
    await node.kv.set(key, key);
  const ending = new AbortController();
  let notes = { text: '' };
  const line = `run --prefix base/ --prefix live/ ${flag} --settle 20ms --template ${template}:${output}`;
  const running = node.run(line, {
    signal: ending.signal,
    started: ({ stderr }) => {
      notes = stderr;
    },
  });
  onTestFinished(() => rmSync(home, { recursive: true }));
  const stop = async () => {
    ending.abort('SIGTERM');
    await running;
  };
  return { read, notes: () => notes.text, [Symbol.asyncDispose]: stop };
}

it('starts with a partly readable prefix only with --allow-partial, and never with an unreadable one', async () => {
  for (const key of ['base/a', 'live/db/host', 'live/ui/a']) await node.kv.set(key, key);
  await node.permitReading(['base/', 'live/ui/']);
  const run = (flags: string) => node.run(`run --prefix base/ ${flags} -- sh -c exit`);
  for (const flags of ['--prefix live/', '--prefix live/ --allow-empty'])
    expect(await run(flags)).toMatchObject({
      exit: 5,
      stderr: expect.stringContaining('--allow-partial'),
    });
  expect(await run('--prefix live/ --allow-partial')).toMatchObject({
    exit: 0,
    stderr: expect.stringContaining('some may be missing'),
  });
  expect((await run('--prefix other/ --allow-partial --allow-empty')).exit).toBe(5);
});

it('keeps all values of a prefix while it is partly readable, and delivers the other prefixes', async () => {
  await using running = await follow('--allow-empty');
  const { read, notes } = running;
  await expect.poll(read).toBe('live/db/host,live/ui/a,live/ui/b');
  await node.permitReading(['base/', 'live/ui/']);
  await node.kv.set('live/ui/a', 'new');
  await node.kv.set('base/z', 'added');
  await expect.poll(read).toBe('live/db/host,live/ui/a,live/ui/b,added');
  expect(notes()).toContain('"live/" is no longer fully readable');
  await node.permitReading(['base/', 'live/']);
  await node.kv.set('base/z', 'changed');
  await expect.poll(read).toBe('live/db/host,new,live/ui/b,changed');
});

it('keeps unreadable keys with --allow-partial, but not deleted ones, and delivers the others', async () => {
  await using running = await follow('--allow-partial');
  const { read, notes } = running;
  await expect.poll(read).toBe('live/db/host,live/ui/a,live/ui/b');
  await node.permitReading(['base/', 'live/ui/']);
  await node.kv.set('live/ui/a', 'new');
  await expect.poll(notes).toContain('no longer readable, such as "live/db/host"');
  await expect.poll(read).toBe('live/db/host,new,live/ui/b');
  await node.permitReading(['base/', 'live/ui/', 'live/db/']);
  await node.kv.delete('live/ui/b');
  await expect.poll(read).toBe('live/db/host,new');
  await node.permitReading(['base/']);
  await node.kv.set('base/z', 'added');
  await expect.poll(read).toBe('live/db/host,new,added');
  await node.permitReading(['live/']);
  await node.kv.set('live/ui/a', 'newer');
  await expect.poll(read).toBe('live/db/host,newer,added');
});
