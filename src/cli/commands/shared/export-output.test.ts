import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Writable } from 'node:stream';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { nodeForFile } from '../../../../test/support/cli/command-node.ts';
import { commandContext } from '../../../../test/support/cli/command-run.ts';
import { printExportDocument, printExportLines } from './export-output.ts';

const node = nodeForFile();
const dir = mkdtempSync(join(tmpdir(), 'mokv-export-output-'));
const line = (at: number): string => `{"key":"new/${at}","value":"${'v'.repeat(at % 50)}"}\n`;
const failedHere = expect.stringContaining('the export failed here');

beforeAll(() => node.kv.set('app/a', '1'));
afterAll(() => rmSync(dir, { recursive: true }));

/** Prints `lines` records, and then fails. */
async function failedExport(lines: number): Promise<string> {
  const context = commandContext();
  const printed = printExportLines(context, async (add) => {
    for (let at = 0; at < lines; at += 1) await add(line(at));
    throw new Error('lost');
  });
  await expect(printed).rejects.toThrow('lost');
  return context.stdout.text;
}

describe('a failed export', () => {
  it.each([
    ['export app/', ''],
    ['export app/ -j', ''],
    ['export app/ -o yaml', ''],
    ['export app/ -o yaml', ' --format yaml'],
    ['export app/ -o env', ' --format env'],
    ['export app/ -o sh', ''],
    [`data export --data-dir ${dir}/none`, ''],
  ])('from %s is rejected by apply%s, although it has no key', async (words, format) => {
    const { exit, stdout: stdin } = await node.runReading(['app/web/'], words);
    expect(exit).not.toBe(0);
    const apply = `apply - --prefix app/ --prune --allow-empty -y${format}`;
    expect(await node.run(apply, { stdin })).toMatchObject({
      exit: 2,
      ...(!format && { stderr: failedHere }),
    });
    expect((await node.run('list app/')).stdout).toBe('app/a\n');
  });

  it('is rejected by import before any write if it is a file, even a reformatted or truncated one', async () => {
    const text = await failedExport(1500);
    const records = text
      .trimEnd()
      .split('\n')
      .map((one) => JSON.parse(one));
    for (const content of [text, JSON.stringify(records, undefined, 2), text.slice(0, -80)]) {
      writeFileSync(join(dir, 'cut.ndjson'), content);
      expect(await node.run(`import ${dir}/cut.ndjson`)).toMatchObject({ exit: 2 });
      expect((await node.run('count new/')).stdout).toBe('0\n');
    }
  });

  it('makes import report how many keys it has written from a pipe', async () => {
    const { exit, stderr } = await node.run('import - --prefix piped/', {
      stdin: await failedExport(6000),
    });
    expect([exit, stderr]).toEqual([2, failedHere]);
    expect(stderr).toContain('; 4096 keys imported before');
    expect((await node.run('count piped/')).stdout).toBe('4096\n');
  });

  it('prints only its error on a terminal', async () => {
    expect(await node.runReading([], 'export app/', { isTerminal: true })).toMatchObject({
      exit: 5,
      stdout: '',
    });
  });
});

describe('an interrupted export', () => {
  it('ends with the record', async () => {
    const context = commandContext([], { signal: AbortSignal.abort('SIGTERM') });
    await expect(printExportLines(context, (add) => add(line(0)))).rejects.toThrow('interrupted');
    expect(await node.run('import -', { stdin: context.stdout.text })).toMatchObject({
      stderr: failedHere,
    });
  });

  it('never stops at the end of a record, wherever its reader blocks', async () => {
    const chunks: Buffer[] = [];
    const stdout = new Writable({
      write: (chunk, _, done) => {
        chunks.push(chunk);
        done();
      },
    });
    const lines = Array.from({ length: 20_000 }, (_, at) => line(at));
    await printExportLines({ ...commandContext(), stdout }, async (add) => {
      for (const one of lines) await add(one);
    });
    expect(chunks.join('')).toBe(lines.join(''));
    expect(chunks.slice(0, -1).filter((chunk) => /[}\n]$/.test(`${chunk}`))).toEqual([]);
    expect(Math.max(...chunks.map(({ length }) => length))).toBe(4096);
  });

  it('gives up on a blocked reader of lines, but not of a document', async () => {
    const abandoned = new AbortController();
    const blocked = () => {
      const stdout = new Writable({ write: () => abandoned.abort('SIGTERM') });
      return {
        ...commandContext(),
        stdout: Object.assign(stdout, { abandoned: abandoned.signal }),
      };
    };
    const document = printExportDocument(blocked(), async () => 'a: 1\n'.repeat(100_000));
    const lines = printExportLines(blocked(), (add) => add(line(0).repeat(10_000)));
    await expect(Promise.race([document.catch(() => 'gave up'), lines])).rejects.toThrow(
      'interrupted',
    );
  });
});
