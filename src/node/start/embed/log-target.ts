import { throwUncaught } from '../../../shared/errors.ts';
import type { LineReceiver, LogLevel } from '../../observability/logger.ts';
import type { Logger } from '../../runtime/logger.ts';

export interface LogRecord {
  readonly level: LogLevel;
  /** An ISO 8601 timestamp. */
  readonly time: string;
  /** The node name. */
  readonly node: string;
  /** A static message. Variable data is in `facts`. */
  readonly message: string;
  readonly facts: Readonly<Record<string, unknown>>;
}

/** `console`, a pino or winston logger, or any object with these four methods. */
export interface LogMethods {
  debug(message: string, facts: object): void;
  info(message: string, facts: object): void;
  warn(message: string, facts: object): void;
  error(message: string, facts: object): void;
}

export type LogTarget = LogMethods | ((record: LogRecord) => void);

/** A JSON line written by `createLogger`. Any additional fields become `facts`. */
interface LogLine extends Omit<LogRecord, 'message' | 'facts'> {
  readonly msg: string;
}

/**
 * Forwards log lines to a target. If the target throws, the error is raised as an uncaught exception so that it does
 * not interrupt the node.
 */
export function createLineReceiver(target: LogTarget): LineReceiver {
  return (line) => {
    try {
      const { level, time, node, msg: message, ...facts } = JSON.parse(line) as LogLine;
      if (typeof target === 'function') target({ level, time, node, message, facts });
      else if (isPinoLogger(target)) target[level](facts, message);
      else target[level](message, facts);
    } catch (error) {
      throwUncaught(error);
    }
  };
}

/** Detects pino, which expects the fields first and ignores arguments after the message. */
function isPinoLogger(target: LogMethods): target is LogMethods & Logger {
  return 'bindings' in target;
}
