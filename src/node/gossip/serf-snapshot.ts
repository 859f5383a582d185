import { type FileHandle, open } from 'node:fs/promises';
import type { MokvError } from '../../shared/errors.ts';
import { isMissingFile, toFileError } from '../../shared/files/file-error.ts';
import { privateMode, replaceFiles } from '../../shared/files/replace-files.ts';
import { readSmallText } from '../../shared/files/small-file.ts';
import { parseHostPort } from '../../shared/net/host-port.ts';
import { Interval, withoutOverlap } from '../runtime/interval.ts';
import type { Endpoint } from './core/messages.ts';
import type { RestoredGossip, SnapshotRecord } from './core/output.ts';
import { formatEndpoint, parseIp } from './transport/ip-address.ts';

const limits = {
  flushMs: 500,
  /**
   * The file is compacted once it exceeds both this size and twice the estimated size of its member list (serf-wire
   * §6.9).
   */
  rewriteBytesMin: 128 * 1024,
  bytesPerMember: 128,
  /**
   * Only the members that were seen last are kept. A member that leaves while this node is down is never recorded as
   * gone.
   */
  membersMax: 256,
  /** Larger files are rejected as invalid. */
  readBytesMax: 64 * 1024 * 1024,
} as const;

export interface OpenedSnapshot {
  readonly snapshot: SerfSnapshot;
  readonly restored: RestoredGossip;
}

interface SnapshotOptions {
  readonly path: string;
  /** This node's name, which is excluded from the members to rejoin. */
  readonly ownName: string;
  /** Called when a write fails. The next write rewrites the whole file. */
  onFailure(error: MokvError): void;
}

/**
 * Opens the append-only file of members and clocks that lets a node rejoin its pool after a restart (serf-wire §6.9).
 * Write failures are reported but not fatal, since a node without the file only needs to join again. Rejects with
 * CONFIG, FILE_PERMISSION or DISK if the file exists but cannot be read.
 */
export async function openSerfSnapshot(options: SnapshotOptions): Promise<OpenedSnapshot> {
  const text = await readSnapshotText(options.path);
  const state = new SnapshotState();
  for (const line of text.split('\n')) state.replay(line);
  const restored = state.restored(options.ownName);
  return { snapshot: new SerfSnapshot(options, state, text), restored };
}

async function readSnapshotText(path: string): Promise<string> {
  try {
    return await readSmallText(path, { bytesMax: limits.readBytesMax });
  } catch (error) {
    if (isMissingFile(error)) return '';
    throw error;
  }
}

export class SerfSnapshot {
  readonly #options: SnapshotOptions;
  readonly #state: SnapshotState;
  readonly #timer: Interval;
  #buffered = '';
  /** The length of the file. Undefined when its content is unknown or ends in the middle of a line. */
  #fileBytes: number | undefined;
  #file: FileHandle | undefined;
  #writing: Promise<void> = Promise.resolve();

  constructor(options: SnapshotOptions, state: SnapshotState, text: string) {
    this.#options = options;
    this.#state = state;
    this.#fileBytes = text === '' || text.endsWith('\n') ? Buffer.byteLength(text) : undefined;
    this.#timer = new Interval(
      withoutOverlap(() => this.#flush()),
      limits.flushMs,
    );
    this.#timer.unref();
  }

  /** Appends lines, which are written within half a second. */
  append(records: readonly SnapshotRecord[]): void {
    for (const record of records) {
      this.#state.apply(record);
      this.#buffered += formatRecord(record);
    }
  }

  /** Flushes pending lines and closes the file. */
  async close(): Promise<void> {
    this.#timer.close();
    await this.#flush();
    await this.#file?.close();
  }

  #flush(): Promise<void> {
    if (this.#buffered !== '') this.#writing = this.#writing.then(() => this.#write());
    return this.#writing;
  }

  async #write(): Promise<void> {
    const lines = this.#buffered;
    this.#buffered = '';
    const bytes = (this.#fileBytes ?? Number.POSITIVE_INFINITY) + Buffer.byteLength(lines);
    const members = this.#state.memberCount;
    const bytesMax = Math.max(limits.rewriteBytesMin, 2 * limits.bytesPerMember * members);
    try {
      if (bytes > bytesMax) await this.#rewrite();
      else await this.#appendToFile(lines);
    } catch (error) {
      this.#fileBytes = undefined;
      this.#options.onFailure(toFileError(error, 'write', this.#options.path));
    }
  }

  async #appendToFile(lines: string): Promise<void> {
    this.#file ??= await open(this.#options.path, 'a', privateMode);
    await this.#file.appendFile(lines);
    this.#fileBytes = (this.#fileBytes ?? 0) + Buffer.byteLength(lines);
  }

  /** Compacts the file by rewriting it from the current state. */
  async #rewrite(): Promise<void> {
    await this.#file?.close();
    this.#file = undefined;
    const text = this.#state.records().map(formatRecord).join('');
    const { path } = this.#options;
    await replaceFiles({ path, content: text, suffix: '.tmp', mayBeReadable: true });
    this.#fileBytes = Buffer.byteLength(text);
  }
}

/**
 * Prefix of the line that stores this node's incarnation number. It starts with `#` so that Serf agents skip the line
 * as a comment.
 */
const incarnationKey = '# incarnation';
const clockTypes = ['clock', 'eventClock', 'queryClock'] as const;
const clockKeys = { clock: 'clock', eventClock: 'event-clock', queryClock: 'query-clock' } as const;

/**
 * Formats a record as a line. Returns an empty string if the name contains a line break, which could inject other
 * records.
 */
function formatRecord(record: SnapshotRecord): string {
  switch (record.type) {
    case 'alive':
      if (!isSingleLine(record.name)) return '';
      return `alive: ${record.name} ${formatEndpoint(record.endpoint)}\n`;
    case 'notAlive':
      return isSingleLine(record.name) ? `not-alive: ${record.name}\n` : '';
    case 'clock':
    case 'eventClock':
    case 'queryClock':
      return `${clockKeys[record.type]}: ${record.ltime}\n`;
    case 'incarnation':
      return `${incarnationKey}: ${record.incarnation}\n`;
    case 'leave':
      return 'leave\n';
  }
}

/** The members and Lamport clocks recorded in a snapshot file. */
class SnapshotState {
  readonly #alive = new Map<string, Endpoint>();
  #incarnation = 0;
  #clocks = { clock: 0, eventClock: 0, queryClock: 0 };

  get memberCount(): number {
    return this.#alive.size;
  }

  apply(record: SnapshotRecord): void {
    switch (record.type) {
      case 'alive':
        this.#alive.delete(record.name);
        this.#alive.set(record.name, record.endpoint);
        if (this.#alive.size > limits.membersMax)
          this.#alive.delete(this.#alive.keys().next().value ?? '');
        return;
      case 'notAlive':
        this.#alive.delete(record.name);
        return;
      case 'clock':
      case 'eventClock':
      case 'queryClock':
        this.#clocks[record.type] = record.ltime;
        return;
      case 'incarnation':
        this.#incarnation = record.incarnation;
        return;
      case 'leave':
        // Keep the incarnation: peers remember it, so this node must rejoin with a higher one.
        this.#alive.clear();
        this.#clocks = { clock: 0, eventClock: 0, queryClock: 0 };
    }
  }

  /** Applies one line of the file. Corrupt or unknown lines are ignored. */
  replay(line: string): void {
    const record = parseRecord(line);
    if (record !== undefined) this.apply(record);
  }

  /** Returns the minimal records that reproduce the current state. */
  records(): SnapshotRecord[] {
    const members = [...this.#alive].map(
      ([name, endpoint]) => ({ type: 'alive', name, endpoint }) as const,
    );
    return [
      ...members,
      ...clockTypes.map((type) => ({ type, ltime: this.#clocks[type] })),
      { type: 'incarnation', incarnation: this.#incarnation },
    ];
  }

  restored(ownName: string): RestoredGossip {
    const members = [...this.#alive].map(([name, endpoint]) => ({ name, endpoint }));
    return {
      incarnation: this.#incarnation,
      ...this.#clocks,
      previous: members.filter(({ name }) => name !== ownName),
    };
  }
}

function parseRecord(line: string): SnapshotRecord | undefined {
  if (line === 'leave') return { type: 'leave' };
  const [, key = '', value = ''] = /^((?:# )?[a-z-]+): (.*)$/.exec(line) ?? [];
  if (key === 'alive') return parseAliveRecord(value);
  if (key === 'not-alive') return { type: 'notAlive', name: value };
  if (!/^\d{1,16}$/.test(value)) return undefined;
  const number = Math.min(Number(value), Number.MAX_SAFE_INTEGER);
  if (key === incarnationKey) {
    return { type: 'incarnation', incarnation: Math.min(number, 0xffff_ffff) };
  }
  const type = clockTypes.find((one) => clockKeys[one] === key);
  return type && { type, ltime: number };
}

/** Parses `<name> <ip>:<port>`. Splits at the last space, because the member name may contain spaces. */
function parseAliveRecord(value: string): SnapshotRecord | undefined {
  const space = value.lastIndexOf(' ');
  const hostPort = parseHostPort(value.slice(space + 1));
  const address = hostPort === undefined ? undefined : parseIp(hostPort.host);
  if (space < 1 || hostPort === undefined || address === undefined) return undefined;
  const endpoint = { address, port: hostPort.port };
  return { type: 'alive', name: value.slice(0, space), endpoint };
}

function isSingleLine(name: string): boolean {
  return !/[\r\n]/.test(name);
}
