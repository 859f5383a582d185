import type { Logger } from '../../src/node/runtime/logger.ts';

export interface LogLine {
  readonly level: 'debug' | 'info' | 'warn' | 'error';
  readonly facts: Readonly<Record<string, unknown>>;
  readonly message: string;
}

/** A log that keeps its lines in memory. */
export class CapturedLog implements Logger {
  readonly lines: LogLine[] = [];

  isLevelEnabled(): boolean {
    return true;
  }

  debug(facts: object, message: string): void {
    this.#keep('debug', facts, message);
  }

  info(facts: object, message: string): void {
    this.#keep('info', facts, message);
  }

  warn(facts: object, message: string): void {
    this.#keep('warn', facts, message);
  }

  error(facts: object, message: string): void {
    this.#keep('error', facts, message);
  }

  #keep(level: LogLine['level'], facts: object, message: string): void {
    this.lines.push({ level, facts: { ...facts }, message });
  }
}
