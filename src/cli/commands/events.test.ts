import { getEventListeners } from 'node:events';
import { rm } from 'node:fs/promises';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { type CommandResult, runCommand } from '../../../test/support/cli/command-run.ts';
import { createIdentities, FakeServer } from '../../../test/support/server/fake-server.ts';
import { stallProofClockForFile } from '../../../test/support/stall-proof-clock.ts';
import { MokvError } from '../../shared/errors.ts';
import { encodeEvent } from '../../shared/events/event-codec.ts';

stallProofClockForFile();

let home: string;
let first: FakeServer;
let second: FakeServer;

beforeAll(async () => {
  home = await createIdentities();
});

beforeEach(async () => {
  first = await new FakeServer({ home }).start();
  second = await new FakeServer({ home }).start();
  first.status = {
    nodeId: 'n1',
    role: 'leader',
    leaderId: 'n1',
    commitIndex: 8,
    configurationIndex: 3,
    servers: [
      { id: 'n1', addr: first.endpoint, voter: true },
      { id: 'n2', addr: second.endpoint, voter: false },
    ],
  };
});

afterEach(() => {
  first.stop();
  second.stop();
});

afterAll(() => rm(home, { recursive: true }));

describe('events', () => {
  const event = (nodeId: string, cursor: number, timeMs: number, cause = '') => ({
    nodeId,
    cursor,
    timeMs,
    cause,
    type: 'leader',
    text: `event ${cursor}`,
    fields: { term: '2' },
  });

  beforeEach(() => {
    first.clusterEvents = [event('n1', 1, 1000), event('n1', 2, 3000, 'it would win')];
    second.clusterEvents = [event('n2', 1, 2000)];
  });

  it('are merged from all nodes by time', async () => {
    expect((await mokv('events')).stdout).toBe(
      '1970-01-01T00:00:01.000Z  n1  leader  event 1\n' +
        '1970-01-01T00:00:02.000Z  n2  leader  event 1\n' +
        '1970-01-01T00:00:03.000Z  n1  leader  event 2: it would win\n',
    );
    expect((await mokv('events --node n2 -j')).stdout).toBe(
      '{"time_ms":2000,"node":"n2","cursor":1,"type":"leader","text":"event 1","cause":null,"fields":{"term":"2"}}\n',
    );
    expect((await mokv('events -n 1')).stdout).toContain('event 2');
    expect((await mokv('events --since 1h')).stdout).toBe('');
  });

  it("are sentences on a terminal, and the node's text in a pipe", async () => {
    const action = { method: '/mokv.v1.Access/ChangeSubject', outcome: 'OK', actor: 'root' };
    const object = { user: 'bob', new: 'true', serial: '7BBC' };
    const wire = encodeEvent({ code: 'admin', ...action, origin: 'h:1', object });
    second.clusterEvents = [{ ...event('n2', 1, 2000), ...wire, cause: wire.cause ?? '' }];
    expect((await mokv('events')).stdout).toContain(
      'admin  ChangeSubject user=bob new=true serial=7BBC: root at h:1 asked for it\n',
    );
    expect(
      (
        await runCommand(['events'], {
          environment: { home, endpoints: first.endpoint },
          isTerminal: true,
        })
      ).stdout,
    ).toContain('admin  root created user bob (from h:1)\n');
  });

  it('count the identical elections of an outage, but only for a reader', async () => {
    const election = { type: 'election', text: 'n1 stands' };
    first.clusterEvents = [1, 2, 3, 4].map((at) => ({
      ...event('n1', at, at * 1500),
      ...election,
    }));
    const environment = { home, endpoints: first.endpoint };
    const onTerminal = (...words: string[]) => runCommand(words, { environment, isTerminal: true });
    expect((await onTerminal('events', '-n', '2')).stdout).toBe(
      '1970-01-01T00:00:01.500Z  n1  election  n1 stands, 4 times in 4s\n' +
        '1970-01-01T00:00:02.000Z  n2  leader  event 1\n',
    );
    for (const { stdout } of [await mokv('events'), await onTerminal('events', '-j')])
      expect(stdout.match(/n1 stands/g)).toHaveLength(4);
  });

  it('report unreachable nodes, and fail if no node responds', async () => {
    second.behavior = () => new MokvError('UNAVAILABLE', 'it is gone');
    const { exit, stdout, stderr } = await mokv('events');
    expect({ exit, lines: stdout.split('\n').length, stderr }).toEqual({
      exit: 0,
      lines: 3,
      stderr: 'cannot get events from n2: it is gone\n',
    });
    expect(await mokv('events --node n2')).toMatchObject({ exit: 6 });
  });

  it('-f resumes with new events after a disconnect, until interrupted', async () => {
    const interruption = new AbortController();
    const running = mokv('events -f --node n2', interruption.signal);
    await expect
      .poll(() => second.calls.filter((call) => call === 'events').length)
      .toBeGreaterThan(1);
    second.clusterEvents = [event('n2', 1, 5000)];
    await expect
      .poll(() => second.calls.filter((call) => call === 'events').length)
      .toBeGreaterThan(3);
    interruption.abort('SIGINT');
    const { exit, stdout } = await running;
    expect({ exit, stdout }).toEqual({
      exit: 130,
      stdout:
        '1970-01-01T00:00:02.000Z  n2  leader  event 1\n' +
        '1970-01-01T00:00:05.000Z  n2  leader  event 1\n',
    });
  });

  it('-f stops following all nodes when one fails', async () => {
    const { signal } = new AbortController();
    const running = mokv('events -f', signal);
    await expect
      .poll(() => second.calls.filter((call) => call === 'events').length)
      .toBeGreaterThan(1);
    second.behavior = () => new MokvError('PERMISSION_DENIED', 'the permission was withdrawn');
    expect((await running).stderr).toContain('the permission was withdrawn');
    expect(getEventListeners(signal, 'abort')).toEqual([]);
  });
});

function mokv(line: string, signal?: AbortSignal): Promise<CommandResult> {
  const environment = { home, endpoints: first.endpoint };
  return runCommand(line.split(' '), { environment, ...(signal === undefined ? {} : { signal }) });
}
