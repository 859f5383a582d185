import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import type { Logger } from '../../../node/runtime/logger.ts';
import { within } from '../../../shared/async/within.ts';
import { childEnvironment } from '../../../shared/child-environment.ts';
import { takeVariable } from '../../framework/environment.ts';

const limits = {
  statusPollMs: 250,
  /** systemd recommends two pings per WatchdogSec. Four leave a margin for event loop stalls. */
  pingsPerWatchdog: 4,
  /** Timeout for flushing the last messages at shutdown. */
  closeMs: 1000,
} as const;

/**
 * A long-running shell loop that passes each input line to systemd-notify and prints any errors. Node.js cannot notify
 * systemd directly, because it has no Unix datagram sockets. Spawning systemd-notify for each message would block the
 * event loop for 11 ms with a 1 GB heap, whereas a write to this shell takes 0.1 ms. The shell ignores signals sent to
 * the whole service and exits when its stdin closes.
 */
const script = `trap '' HUP INT TERM
while IFS= read -r message; do
  failure=$(systemd-notify "$message" 2>&1 </dev/null) || echo "$failure"
done`;

/** Reports the node's state to systemd (sd_notify(3)). The unit needs Type=notify and NotifyAccess=all. */
export class SystemdNotifier {
  readonly #shell: ChildProcessByStdio<Writable, Readable, null>;
  readonly #exited: Promise<unknown>;
  readonly #watchdog: NodeJS.Timeout | undefined;
  #statusTimer: NodeJS.Timeout | undefined;
  #status = '';

  /**
   * Creates the notifier, or returns undefined if not running under systemd. Call it early in startup, because it
   * spawns a shell, and spawning blocks the event loop for longer as the heap grows.
   */
  static open(log: Logger): SystemdNotifier | undefined {
    const socket = takeVariable('NOTIFY_SOCKET');
    if (socket === undefined) return undefined;
    const watchdogMs = Number(takeVariable('WATCHDOG_USEC') ?? 0) / 1000;
    const watched = Number(takeVariable('WATCHDOG_PID') ?? process.pid);
    return new SystemdNotifier(socket, watched === process.pid ? watchdogMs : 0, log);
  }

  private constructor(socket: string, watchdogMs: number, log: Logger) {
    const env = childEnvironment({ NOTIFY_SOCKET: socket });
    const shell = spawn('/bin/sh', ['-c', script], { env, stdio: ['pipe', 'pipe', 'ignore'] });
    let hasWarned = false;
    const warn = (reason: string): void => {
      if (!hasWarned) log.warn({ reason, hint }, 'systemd is not notified');
      hasWarned = true;
    };
    createInterface(shell.stdout).on('line', warn);
    shell.on('error', ({ message }) => warn(message));
    shell.stdin.on('error', ({ message }) => warn(message));
    this.#shell = shell;
    this.#exited = new Promise((resolve) => shell.once('close', resolve));
    if (watchdogMs > 0) {
      const intervalMs = watchdogMs / limits.pingsPerWatchdog;
      this.#watchdog = setInterval(() => this.#send('WATCHDOG=1'), intervalMs);
    }
    this.#setStatus('starting');
  }

  /**
   * Sends READY=1 as soon as the node is listening, even without a quorum. Otherwise, `systemctl start` on the first
   * node of a new cluster would block until the other nodes start. `systemctl status` shows whether the node is
   * actually ready.
   */
  started(status: () => string): void {
    this.#setStatus(status());
    this.#send('READY=1');
    this.#statusTimer = setInterval(() => this.#setStatus(status()), limits.statusPollMs);
  }

  stopping(): void {
    clearInterval(this.#statusTimer);
    this.#send('STOPPING=1');
    this.#setStatus('stopping');
  }

  /** Stops the watchdog pings and flushes pending messages. */
  async close(): Promise<void> {
    clearInterval(this.#statusTimer);
    clearInterval(this.#watchdog);
    // Clear the status, or systemctl would keep showing it after the service has stopped.
    this.#setStatus('');
    this.#shell.stdin.end();
    await within(limits.closeMs, this.#exited);
  }

  #setStatus(status: string): void {
    if (status !== this.#status) this.#send(`STATUS=${status}`);
    this.#status = status;
  }

  #send(message: string): void {
    // Drop messages while systemd-notify is stuck, so that they do not pile up.
    if (this.#shell.stdin.writableNeedDrain) return;
    this.#shell.stdin.write(`${message.replaceAll('\n', ' ')}\n`);
  }
}

const hint =
  'Type=notify and WatchdogSec need /bin/sh, systemd-notify on PATH and NotifyAccess=all; without them, use Type=exec';
