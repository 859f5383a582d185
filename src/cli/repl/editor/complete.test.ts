import { rm } from 'node:fs/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { commandContext } from '../../../../test/support/cli/command-run.ts';
import { createIdentities, FakeServer } from '../../../../test/support/server/fake-server.ts';
import type { CommandContext } from '../../framework/command-context.ts';
import { completeLine } from './complete.ts';
import { hintFor } from './hint.ts';

let home: string;
let server: FakeServer;

beforeAll(async () => {
  home = await createIdentities();
  server = await new FakeServer({ home }).start();
});

afterAll(async () => {
  server.stop();
  await rm(home, { recursive: true });
});

describe('completeLine', () => {
  it.each<[line: string, candidates: string[], typed: string]>([
    ['statu', ['status '], 'statu'],
    ['get a; statu', ['status '], 'statu'],
    ['2 statu', ['status '], 'statu'],
    ['leader sh', ['show '], 'sh'],
    ['"statu', ['status '], '"statu'],
    ['list --consistency ', ['linearizable ', 'stale '], ''],
    ['list --consist', ['--consistency '], '--consist'],
    ['help exit', ['exit-codes '], 'exit'],
    ['.help statu', ['status '], 'statu'],
    ['.mod', ['.mode '], '.mod'],
    ['.mode j', ['json '], 'j'],
    [':set timing ', ['off ', 'on '], ''],
    ['.complete ', ['keys '], ''],
    ['.complete keys o', ['on ', 'off '], 'o'],
    ['nonsense ', [], ''],
    ['STATU', ['STATUS '], 'STATU'],
    ['LEADER SH', ['SHOW '], 'SH'],
    ['List --consist', ['--consistency '], '--consist'],
    ['mul', ['multi '], 'mul'],
    ['se', ['serve ', 'servers ', 'set '], 'se'],
    ['SETE', ['SETEX '], 'SETE'],
    ['endpoint he', ['health '], 'he'],
  ])('%j', async (line, candidates, typed) => {
    expect(await completeLine(context(), line)).toMatchObject({
      candidates: candidates.map((text) => ({ text })),
      typed,
    });
  });

  it.each([
    ['lea', 'lea'],
    ['le', 'lea'],
    ['LE', 'LEA'],
    ['"statu', 'status '],
    ['nonsense', 'nonsense'],
  ])('replaces %j with %j', async (line, common) => {
    expect(await completeLine(context(), line)).toMatchObject({ common });
  });

  it.each(['', '.', 'member ', 'list --', 'help '])(
    'describes all that follows %j',
    async (line) => {
      const { candidates } = await completeLine(context(), line);
      expect(candidates.length).toBeGreaterThan(1);
      expect(candidates.filter(({ description }) => description === '')).toEqual([]);
    },
  );
});

describe('hintFor', () => {
  it.each([
    ['', ''],
    ['set', ' <key> [value]'],
    ['set ', '<key> [value]'],
    ['get a; set k ', '[value]'],
    ['set k v', ''],
    ['delete a b', ''],
    ['list --limit', ' <n>'],
    ['list --limit 3 ', '[prefix]'],
    ['leader', ' show|transfer|step-down'],
    ['leader show', ''],
    ['.mode', ' auto|plain|table|json|ndjson'],
    ['.mode json', ''],
    ['set "', ''],
    ['nonsense', ''],
    ['3 SET', ' <key> [value]'],
    ['SETEX k ', '<seconds> <value>'],
    ['SETEX k 10 v', ' = set k v --ttl 10s'],
  ])('%j: %j', async (line, hint) => {
    expect(await hintFor(context(), line)).toBe(hint);
  });
});

function context(): CommandContext {
  return commandContext([], { environment: { home, endpoints: server.endpoint } });
}
