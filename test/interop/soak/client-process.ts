import { EventEmitter } from 'node:events';
import { createInterface } from 'node:readline';
import type { Writable } from 'node:stream';
import { type Program, ProgramProcess } from '../../support/processes/program-process.ts';

/**
 * The program of one client. It does what it is told in the ordinary way of its library, and repeats nothing itself.
 *
 * It reads lines of `ID COMMAND ARGUMENTS`, and works on all of them at once:
 *
 *     put KEY BYTES               answers with the revision
 *     watch KEY                   answers when the watch is created
 *     slow-watch KEY SECONDS      the same on a connection of its own; its handler sleeps at the first event
 *     register KEY TTL            puts the key with a lease, which it keeps alive
 *     lock NAME TTL PATIENCE      answers when it holds the lock; a library that needs a time limit takes PATIENCE
 *     release ID                  ends the watch, the lease or the lock of that request
 *
 * It prints `ID ok [REVISION]`, `ID event REVISION` and, at any time, `ID error TEXT`. The id 0 is the connection, of
 * which `0 remark TEXT` tells what is no fault.
 */
export class ClientProcess extends ProgramProcess {
  readonly name: string;
  readonly #requests = new Map<number, Request>();
  readonly #stdin: Writable | null;
  #lastId = 0;

  /** The listeners hear what belongs to no request. */
  constructor(
    name: string,
    program: Program,
    { complain, remark }: Record<'complain' | 'remark', (text: string) => void>,
  ) {
    super(program);
    this.name = name;
    const child = this.spawn([]);
    this.#stdin = child.stdin;
    child.once('exit', (code) => {
      if (this.isRunning) complain(`the program ended with ${code}: ${this.log.slice(-2000)}`);
    });
    if (child.stdout === null) return;
    createInterface(child.stdout).on('line', (line) => {
      const [id, kind = '', ...words] = line.split(' ');
      const request = this.#requests.get(Number(id));
      const text = words.join(' ');
      if (request) request.hear(kind, text);
      else if (kind === 'remark') remark(text);
      else complain(kind === 'error' ? text : line);
    });
  }

  /** `fail` hears of an error whenever it comes, also long after the answer. */
  send(command: string, fail: (text: string) => void): Request {
    this.#lastId += 1;
    const request = new Request(this.#lastId, command, fail);
    this.#requests.set(request.id, request);
    this.#stdin?.write(`${request.id} ${command}\n`);
    return request;
  }
}

export class Request extends EventEmitter<{ heard: [] }> {
  readonly id: number;
  readonly command: string;
  /** The revisions of the events that nobody has taken yet. */
  readonly events: number[] = [];
  /** The revision of a put, else 0. */
  answer: number | undefined;
  readonly #fail: (text: string) => void;

  constructor(id: number, command: string, fail: (text: string) => void) {
    super();
    this.id = id;
    this.command = command;
    this.#fail = fail;
  }

  hear(kind: string, text: string): void {
    if (kind === 'event') this.events.push(Number(text));
    else if (kind !== 'ok') this.#fail(`${this.command}: ${text}`);
    else if (this.answer === undefined) this.answer = Number(text);
    else this.#fail(`${this.command}: it was created again`);
    this.emit('heard');
  }
}
