import pino, { type DestinationStream } from 'pino';
import { prettyFactory } from 'pino-pretty';
import { within } from '../../shared/async/within.ts';
import { escapeJson } from '../../shared/text/quoted.ts';
import { redactSecrets } from '../../shared/text/secret-text.ts';
import type { NodeConfig } from '../config/node-config.ts';
import type { Logger } from '../runtime/logger.ts';
import { onLogThread } from '../runtime/spare-threads.ts';
import type { LineFile } from './line-file.ts';
import { LineWriter } from './line-writer.ts';

const limits = {
  flushMs: 1000,
  /** Number of recent lines that operators can fetch from the node. */
  linesMax: 500,
} as const;

export const logLevels = ['debug', 'info', 'warn', 'error'] as const;
export type LogLevel = (typeof logLevels)[number];

export interface NodeLogger {
  readonly log: Logger;
  level: LogLevel;
  /** Returns the most recent lines, oldest first. */
  lines(count: number): readonly string[];
  /** Why log writes are failing, or undefined if they succeed. */
  readonly failure: string | undefined;
  readonly droppedLines: number;
  /** Writes raw text to the log destination. */
  print(text: string): void;
  /** Waits briefly for buffered lines to be written. */
  flush(): Promise<void>;
  /** Flushes with a timeout and writes `lastText` last. Later lines are discarded. */
  close(lastText?: string): Promise<void>;
}

type LoggerConfig = Pick<NodeConfig, 'logLevel' | 'logFormat' | 'nodeName'>;

export interface LogDestination {
  readonly file: LineFile;
  readonly isTerminal: boolean;
}

/** Callback that receives each JSON log line, as an alternative to a file. */
export type LineReceiver = (line: string) => void;

/** Logs JSON lines, or readable text on a terminal. Logging never blocks or throws because of the destination. */
export function createLogger(
  config: LoggerConfig,
  destination: LogDestination | LineReceiver,
): NodeLogger {
  const options = {
    level: config.logLevel,
    base: { node: config.nodeName },
    timestamp: pino.stdTimeFunctions.isoTime,
    formatters: { level: (label: string) => ({ level: label }) },
    serializers: { error: pino.stdSerializers.err },
  };
  let droppedLines = 0;
  const onLost = (): void => {
    droppedLines += 1;
  };
  const { write, writer } =
    typeof destination === 'function'
      ? { write: destination }
      : openWriter(config, destination, onLost);
  const lines: string[] = [];
  const recordingStream: DestinationStream = {
    write: (json) => {
      const line = escapeJson(redactSecrets(json));
      lines.push(line);
      if (lines.length > limits.linesMax * 2) lines.splice(0, lines.length - limits.linesMax);
      write(line);
    },
  };
  const log = pino(options, recordingStream);
  return {
    log,
    get level() {
      return log.level as LogLevel;
    },
    set level(level) {
      log.level = level;
    },
    lines: (count) => lines.slice(-Math.min(count, limits.linesMax)).map((line) => line.trimEnd()),
    get failure() {
      return writer?.failure;
    },
    get droppedLines() {
      return droppedLines;
    },
    print: (text) => writer?.write(text),
    flush: async () => {
      if (writer !== undefined) await within(limits.flushMs, writer.whenWritten());
    },
    close: async (lastText) => void (await writer?.close(lastText)),
  };
}

function openWriter(
  { logFormat, nodeName }: LoggerConfig,
  { file, isTerminal }: LogDestination,
  onLost: () => void,
): { readonly write: LineReceiver; readonly writer?: LineWriter } {
  const isText = logFormat === 'text' || (logFormat === 'auto' && isTerminal);
  // Omit `config`, which would fill the screen. `mokv serve --check-config` shows it.
  const ignore = 'pid,hostname,node,config';
  const pretty = isText && prettyFactory({ colorize: isTerminal, singleLine: true, ignore });
  // The text format decodes the escapes.
  const format = (line: string): string => (pretty ? escapeJson(pretty(line)) : line);
  const warning = (fields: object, msg: string): string => {
    const line = { level: 'warn', time: new Date().toISOString(), node: nodeName, ...fields, msg };
    return format(`${JSON.stringify(line)}\n`);
  };
  const writer = new LineWriter({
    file,
    onThread: onLogThread,
    onLost,
    lostLine: (lines) => warning({ lines }, 'log lines were dropped'),
    lowSpaceLine: (reason) => warning({ reason }, 'the log is held back'),
  });
  return { write: (line) => writer.write(format(line)), writer };
}
