import { expect } from 'vitest';
import type { nodeForEachTest } from './command-node.ts';

/** Returns the helpers that the tests of `revert` share. */
export function revertHelpers(node: ReturnType<typeof nodeForEachTest>) {
  /** Writes the values in one revision. A null value deletes the key. */
  async function change(values: Readonly<Record<string, string | null>>): Promise<number> {
    const success = Object.entries(values).map(([key, value]) =>
      value === null ? ({ type: 'delete', key } as const) : ({ type: 'set', key, value } as const),
    );
    return (await node.kv.txn({ success })).revision;
  }

  async function values(): Promise<Record<string, string>> {
    const all: Record<string, string> = {};
    for await (const [key, value] of node.kv.text().entries()) all[key] = value;
    return all;
  }

  async function expectRefusal(line: string, reason: string): Promise<string> {
    const before = await node.kv.count({});
    const { exit, stderr } = await node.run(line);
    expect(stderr, line).toContain(reason);
    expect(exit, line).not.toBe(0);
    expect(await node.kv.count({})).toEqual(before);
    return stderr;
  }

  async function followHint(stderr: string, purpose = '.*') {
    const command = new RegExp(`^hint: ${purpose}: mokv (revert .*)$`, 'm').exec(stderr)?.[1];
    const result = await node.run(`${command} -y`);
    expect(result, stderr).toMatchObject({ exit: 0 });
    return result;
  }

  return { change, values, expectRefusal, followHint };
}
