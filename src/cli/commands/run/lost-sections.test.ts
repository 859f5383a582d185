import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { nodeForEachTest } from '../../../../test/support/cli/command-node.ts';

const node = nodeForEachTest();

it('keeps keys that are no longer readable, but not deleted ones, and delivers the others', async () => {
  const home = mkdtempSync(join(tmpdir(), 'mokv-sections-'));
  const [template, output] = [join(home, 'in'), join(home, 'out')];
  writeFileSync(template, '{{ keys | map: "value" | join: "," }}');
  const read = () => readFileSync(output, 'utf8');
  for (const key of ['base/db/host', 'live/db/host', 'live/ui/a', 'live/ui/b'])
    await node.kv.set(key, key);
  const ending = new AbortController();
  let notes = { text: '' };
  const line = `run --prefix base/ --prefix live/ --settle 20ms --template ${template}:${output}`;
  const running = node.run(line, {
    signal: ending.signal,
    started: ({ stderr }) => {
      notes = stderr;
    },
  });
  onTestFinished(() => rmSync(home, { recursive: true }));
  try {
    await expect.poll(read).toBe('live/db/host,live/ui/a,live/ui/b');
    await node.permitReading(['base/', 'live/ui/']);
    await node.kv.set('live/ui/a', 'new');
    await expect.poll(() => notes.text).toContain('no longer readable, such as "live/db/host"');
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
  } finally {
    ending.abort('SIGTERM');
    await running;
  }
});
