import { EventEmitter } from 'node:events';
import { createInterface } from 'node:readline';
import type { Writable } from 'node:stream';
import { type Program, ProgramProcess } from '../../support/processes/program-process.ts';

/**
 * The driver process for one client library. It uses the library idiomatically and adds no retries.
 *
 * It reads lines of `ID COMMAND ARGUMENTS` and runs them concurrently:
 *
 *     put KEY BYTES               responds with the revision
 *     watch KEY                   responds when the watch is created
 *     slow-watch KEY SECONDS      like watch, on a separate connection; the handler sleeps on the first event
 *     register KEY TTL            puts the key with a lease and keeps it alive
 *     lock NAME TTL TIMEOUT       responds once the lock is held; TIMEOUT is for libraries that require one
 *     release ID                  releases that request's watch, lease or lock
 *
 * It prints `ID ok [REVISION]`, `ID event REVISION` and, at any time, `ID error TEXT`. ID 0 refers to the connection,
 * and `0 remark TEXT` is an informational message about it.
 */
export class ClientProcess extends ProgramProcess {
  readonly name: string;
  readonly #requests = new Map<number, Request>();
  readonly #stdin: Writable | null;
  #lastId = 0;

  /** `onError` and `onInfo` receive messages that are not tied to a request. */
  constructor(
    name: string,
    program: Program,
    { onError, onInfo }: Record<'onError' | 'onInfo', (text: string) => void>,
  ) {
    super(program);
    this.name = name;
    const child = this.spawn([]);
    this.#stdin = child.stdin;
    child.once('exit', (code) => {
      if (this.isRunning) onError(`the program exited with ${code}: ${this.log.slice(-2000)}`);
    });
    if (child.stdout === null) return;
    createInterface(child.stdout).on('line', (line) => {
      const [id, kind = '', ...words] = line.split(' ');
      const request = this.#requests.get(Number(id));
      const text = words.join(' ');
      if (request) request.receive(kind, text);
      else if (kind === 'remark') onInfo(text);
      else onError(kind === 'error' ? text : line);
    });
  }

  /** `fail` is called on any error for this request, even long after its response. */
  send(command: string, fail: (text: string) => void): Request {
    this.#lastId += 1;
    const request = new Request(this.#lastId, command, fail);
    this.#requests.set(request.id, request);
    this.#stdin?.write(`${request.id} ${command}\n`);
    return request;
  }
}

export class Request extends EventEmitter<{ message: [] }> {
  readonly id: number;
  readonly command: string;
  /** Revisions of the events that have not been consumed yet. */
  readonly events: number[] = [];
  /** The revision for a put, or 0 for other commands. */
  answer: number | undefined;
  readonly #fail: (text: string) => void;

  constructor(id: number, command: string, fail: (text: string) => void) {
    super();
    this.id = id;
    this.command = command;
    this.#fail = fail;
  }

  receive(kind: string, text: string): void {
    if (kind === 'event') this.events.push(Number(text));
    else if (kind !== 'ok') this.#fail(`${this.command}: ${text}`);
    else if (this.answer === undefined) this.answer = Number(text);
    else this.#fail(`${this.command}: it was created again`);
    this.emit('message');
  }
}
