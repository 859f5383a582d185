import { PassThrough } from 'node:stream';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startNodeToRollBack } from '../../test/support/client/rolled-back-node.ts';
import type { KvClient } from '../client/kv-client.ts';
import { type EmbeddedNode, startNode } from '../node/embed.ts';
import type { Risk } from '../shared/safety-checks.ts';
import { supervise } from './supervise.ts';
import type { SupervisorOptions } from './supervisor-context.ts';

let node: EmbeddedNode;
let client: KvClient;

beforeAll(async () => {
  node = await startNode();
  client = await node.connect();
});

afterAll(async () => {
  client.close();
  await node.stop();
});

function start(
  given: Partial<SupervisorOptions>,
  signal = new AbortController().signal,
  own = client,
) {
  const notes: string[] = [];
  const printed: string[] = [];
  const reporter = {
    note: (message: string) => void notes.push(message),
    warn: ({ message }: Risk) => void notes.push(message),
    onStarted: () => {},
    print: async (output: Buffer) => void printed.push(`${output}`),
    validateOutput: new PassThrough(),
  };
  const times = { settleMs: 1, graceMs: 5000, ttlMs: 30_000, timeoutMs: 20_000 };
  const options: SupervisorOptions = {
    words: [],
    prefixes: [],
    lists: 'auto',
    templates: [],
    ...times,
    ...given,
  };
  return { outcome: supervise({ client: own, options, signal, reporter }), notes, printed };
}

it('restarts a program with each valid change, and returns its exit code', async () => {
  await client.set('app/code', '0');
  const { outcome, notes } = start({
    words: ['sh', '-c', 'test $CODE = 0 && exec sleep 100; exit $CODE'],
    prefixes: ['app/'],
    variables: {},
    validate: { name: 'the validator', command: 'test $CODE != bad' },
    registration: { key: 'instances/a', value: 'here', checkFailures: 1 },
  });
  await expect.poll(() => notes).toEqual(['"instances/a" is registered']);
  await client.set('app/code', 'bad');
  await expect
    .poll(() => notes[1])
    .toBe('change not applied: the validator failed with exit code 1');
  await client.set('app/code', '7');
  expect([await outcome, await client.find('instances/a')]).toEqual([7, undefined]);
});

it('without a program, ends after one delivery or on abort', async () => {
  await client.set('web/port', '80');
  const options: Partial<SupervisorOptions> = {
    prefixes: ['web/'],
    templates: [
      {
        render: async ([entry]) => Buffer.from(`${entry?.name} ${entry?.value}`),
        target: undefined,
      },
    ],
  };
  const once = start({ ...options, once: true });
  expect([await once.outcome, once.printed]).toEqual(['delivered', ['port 80']]);
  const stopping = new AbortController();
  const watching = start(options, stopping.signal);
  await expect.poll(() => watching.printed).toEqual(['port 80']);
  stopping.abort();
  expect(await watching.outcome).toBe('interrupted');
});

it('delivers the keys of a cluster that was rolled back, and follows it from there', async () => {
  const old = await startNodeToRollBack();
  old.advance();
  old.server.store.put('web/port', '80');
  const options: Partial<SupervisorOptions> = {
    prefixes: ['web/'],
    templates: [{ render: async ([entry]) => Buffer.from(`${entry?.value}`), target: undefined }],
  };
  const stopping = new AbortController();
  const { outcome, printed, notes } = start(options, stopping.signal, old.client());
  await expect.poll(() => old.server.calls).toContain('watch');
  await old.rollBack((store) => store.put('web/port', '79'));
  await expect.poll(() => printed).toEqual(['80', '79']);
  old.server.store.put('web/port', '81');
  await expect.poll(() => printed).toEqual(['80', '79', '81']);
  expect(notes).toContain(
    'the cluster was rolled back from revision 21 to 1; reading the keys again',
  );
  stopping.abort();
  await outcome;
});

it('throws a failure before the program starts', async () => {
  const { outcome } = start({ words: ['true'], prefixes: ['none/'] });
  await expect(outcome).rejects.toMatchObject({ code: 'NOT_FOUND' });
});
