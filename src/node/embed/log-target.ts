import { throwUncaught } from '../../shared/errors.ts';
import type { LineReceiver, LogLevel } from '../observability/logger.ts';
import type { Logger } from '../runtime/logger.ts';

export interface LogRecord {
  readonly level: LogLevel;
  /** The time in ISO 8601. */
  readonly time: string;
  /** The name of the node. */
  readonly node: string;
  /** A constant sentence. The parts that vary are in `facts`. */
  readonly message: string;
  readonly facts: Readonly<Record<string, unknown>>;
}

/** `console`, a logger of pino or winston, or any object with these four methods. */
export interface LogMethods {
  debug(message: string, facts: object): void;
  info(message: string, facts: object): void;
  warn(message: string, facts: object): void;
  error(message: string, facts: object): void;
}

export type LogTarget = LogMethods | ((record: LogRecord) => void);

/** A line of createLogger. The facts are further fields of the line. */
interface LogLine extends Omit<LogRecord, 'message' | 'facts'> {
  readonly msg: string;
}

/**
 * Passes lines to a target. An error of the target is thrown as an uncaught exception, so that it does not interrupt
 * the node.
 */
export function receiverFor(target: LogTarget): LineReceiver {
  return (line) => {
    try {
      const { level, time, node, msg: message, ...facts } = JSON.parse(line) as LogLine;
      if (typeof target === 'function') target({ level, time, node, message, facts });
      else if (takesFactsFirst(target)) target[level](facts, message);
      else target[level](message, facts);
    } catch (error) {
      throwUncaught(error);
    }
  };
}

/** Pino ignores arguments after the message. */
function takesFactsFirst(target: LogMethods): target is LogMethods & Logger {
  return 'bindings' in target;
}
