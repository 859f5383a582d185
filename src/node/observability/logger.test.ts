import { mkdtemp, open, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, type TestContext } from 'vitest';
import { until } from '../../../test/support/poll.ts';
import { DiskReserve } from '../storage/disk-reserve.ts';
import { LineFile } from './line-file.ts';
import { createLogger } from './logger.ts';

/** Creates a logger whose file shares a full disk with the data directory. */
async function loggerWithoutRoom({ onTestFinished }: TestContext) {
  const directory = await mkdtemp(join(tmpdir(), 'mokv-log-'));
  const path = join(directory, 'log');
  const file = await open(path, 'a');
  onTestFinished(() => file.close().then(() => rm(directory, { recursive: true })));
  const reserve = new DiskReserve();
  await reserve.enableFor(directory);
  reserve.snapshotBytes = () => Number.MAX_SAFE_INTEGER;
  const config = { logLevel: 'info', logFormat: 'json', nodeName: 'n1' } as const;
  const logger = createLogger(config, { file: new LineFile(file.fd, reserve), isTerminal: false });
  logger.log.info({}, 'first');
  await until('a failure', () => logger.failure);
  const messages = async () =>
    (await readFile(path, 'utf8'))
      .split('\n')
      .map((line) => /"msg":"(.*)"/.exec(line)?.[1] ?? line);
  return { logger, reserve, messages };
}

it('logs why output is paused, and later how many lines were dropped', async (context) => {
  const { logger, reserve, messages } = await loggerWithoutRoom(context);
  logger.print('x'.repeat(17 * 1024 * 1024));
  context.expect(logger.droppedLines).toBe(1);
  reserve.snapshotBytes = () => 0;
  await until('the end of the failure', () => logger.failure === undefined || undefined);
  await logger.close();
  const expected = ['the log is held back', 'first', 'log lines were dropped', ''];
  context.expect(await messages()).toEqual(expected);
});

it('writes the exit reason even when disk space is low', async (context) => {
  const { logger, messages } = await loggerWithoutRoom(context);
  await logger.close('mokv: no space\n');
  context.expect(await messages()).toEqual(['the log is held back', 'mokv: no space', '']);
});

it.for(['json', 'text'] as const)(
  'escapes control characters as %s',
  async (logFormat, context) => {
    const directory = await mkdtemp(join(tmpdir(), 'mokv-log-'));
    context.onTestFinished(() => rm(directory, { recursive: true }));
    const path = join(directory, 'log');
    await using file = await open(path, 'a');
    const destination = { file: new LineFile(file.fd, new DiskReserve()), isTerminal: false };
    const logger = createLogger({ logLevel: 'info', logFormat, nodeName: 'n1' }, destination);
    logger.log.info({ key: 'a\x1b\x9b\u202e' }, 'call');
    await logger.close();
    for (const text of [await readFile(path, 'utf8'), ...logger.lines(1)])
      expect(text).toContain(String.raw`"a\u001b\u009b\u202e"`);
  },
);
