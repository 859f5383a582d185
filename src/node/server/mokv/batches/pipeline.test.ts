import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { until } from '../../../../../test/support/poll.ts';
import { messagesOf, openStream } from '../../../../../test/support/server/grpc-streams.ts';
import { TestServer } from '../../../../../test/support/server/test-server.ts';
import type { mokv } from '../../../../api/gen/messages.js';
import { keysService } from '../../../../api/services.ts';
import { MokvError } from '../../../../shared/errors.ts';

const policy = `p, root, *, produce
p, root, *, consume
p, reader, app/*, consume
`;

describe('Pipeline', () => {
  let server: TestServer;

  beforeEach(async () => {
    server = await TestServer.start({ policy });
    server.node.put('app/a', '1');
  });

  afterEach(() => server.stop());

  async function open(user = 'root') {
    return openStream(await server.connectAs(user), keysService.pipeline);
  }

  /** Blocks all proposals until `release` is called. */
  function heldProposals(): { release(): void } {
    const waiting: (() => void)[] = [];
    server.node.proposal = (command) =>
      new Promise((resolve) => {
        waiting.push(() => resolve(server.node.apply(command)));
      });
    return {
      release: () => {
        for (const decide of waiting.splice(0)) decide();
      },
    };
  }

  const answersOf = (messages: readonly mokv.v1.PipelineResponse[]) =>
    messages.flatMap(({ results }) => results.map(summary));

  it('returns each result with its ID until the client ends the stream', async () => {
    const stream = await open();
    stream.write(request([1, { set: { key: 'b', value: Buffer.from('2') } }]));
    stream.write(request([7, { get: { key: 'b' } }], [9, { get: { key: 'absent' } }]));
    stream.end();
    expect((await stream.ended).code).toBe('OK');
    expect(answersOf(stream.messages)).toEqual(['1 set', '7 get 2', '9 NOT_FOUND']);
  });

  it('keeps the order of a key while it pauses for large values', async () => {
    server.node.put('large', 'x'.repeat(1024 * 1024));
    const stream = await open();
    const get = (key: string) => ({ get: { key } });
    const large = Array.from({ length: 20 }, (_, at): [number, mokv.v1.IOperation] => [
      10 + at,
      get('large'),
    ]);
    stream.write(request([1, get('app/a')], ...large, [2, get('app/a')]));
    stream.write(request([3, get('app/a')]));
    await messagesOf(stream, 1);
    stream.write(
      request([4, { set: { key: 'app/a', value: Buffer.from('2') } }], [5, get('app/a')]),
    );
    stream.end();
    expect((await stream.ended).code).toBe('OK');
    const ofKey = answersOf(stream.messages).filter((answer) => /^\d /.test(answer));
    expect(ofKey).toEqual(['1 get 1', '2 get 1', '3 get 1', '4 set', '5 get 2']);
  });

  it('deduplicates a retried delete by request ID', async () => {
    const deletion = { delete: { key: 'app/a', requestId: { client: 'c', sequence: 1 } } };
    const stream = await open();
    stream.write(request([1, deletion], [2, { set: { key: 'app/a', value: Buffer.from('2') } }]));
    stream.write(request([3, deletion], [4, { get: { key: 'app/a' } }]));
    stream.end();
    expect((await stream.ended).code).toBe('OK');
    const results = stream.messages.flatMap((message) => message.results);
    expect(results.find(({ id }) => id === 3)?.result).toEqual(
      results.find(({ id }) => id === 1)?.result,
    );
    expect(results.find(({ id }) => id === 4)?.result).toMatchObject({
      get: { value: Buffer.from('2') },
    });
  });

  it('batches results that are ready together into one message', async () => {
    const stream = await open();
    const gets = Array.from({ length: 100 }, (_, id) => [id, { get: { key: 'app/a' } }] as const);
    stream.write(request(...gets));
    const [message] = await messagesOf(stream, 1);
    expect(message?.results).toHaveLength(100);
    stream.cancel();
  });

  it('keeps per-key order across messages, and lets other keys overtake', async () => {
    const held = heldProposals();
    const stream = await open();
    stream.write(request([1, { set: { key: 'k', value: Buffer.from('1') } }]));
    stream.write(request([2, { get: { key: 'k' } }], [3, { get: { key: 'app/a' } }]));
    stream.write(request([4, { set: { key: 'k', value: Buffer.from('2') } }]));
    stream.write(request([5, { get: { key: 'k' } }]));
    expect(answersOf(await messagesOf(stream, 1))).toEqual(['3 get 1']);
    held.release();
    await until('the second write', () => server.node.commands.length === 2 || undefined);
    held.release();
    stream.end();
    await stream.ended;
    expect(answersOf(stream.messages)).toEqual(['3 get 1', '1 set', '2 get 1', '4 set', '5 get 2']);
  });

  it('never lets a later write overtake one that waits for a get', async () => {
    const stream = await open();
    stream.write(
      request(
        [1, { get: { key: 'app/a' } }],
        [2, { set: { key: 'app/a' } }],
        [3, { set: { key: 'b' } }],
        [4, { deleteRange: { range: { prefix: 'app/' } } }],
        [5, { get: { key: 'app/a' } }],
      ),
    );
    stream.end();
    await stream.ended;
    expect(server.node.commands.map(({ type }) => type)).toEqual(['set', 'set', 'deleteRange']);
    expect(answersOf(stream.messages).sort()).toEqual([
      '1 get 1',
      '2 set',
      '3 set',
      '4 deleteRange',
      '5 NOT_FOUND',
    ]);
  });

  it('stops reading while 1,024 operations are in flight', async () => {
    const held = heldProposals();
    const stream = await open();
    const total = 5000;
    for (let id = 0; id < total; id += 100) {
      stream.write(
        request(...Array.from({ length: 100 }, (_, at) => [id + at, set(`k${id + at}`)] as const)),
      );
    }
    stream.end();
    await until('a full stream', () => server.node.commands.length >= 1024 || undefined);
    await new Promise(setImmediate);
    expect(server.node.commands.length).toBeLessThan(1024 + 100);
    const release = setInterval(() => held.release(), 1);
    await stream.ended;
    clearInterval(release);
    expect(answersOf(stream.messages)).toHaveLength(total);
  });

  it('continues with a key after a rejected write', async () => {
    const error = new MokvError('RESOURCE_EXHAUSTED', 'too many');
    server.node.proposal = () => Promise.reject(error);
    const stream = await open();
    stream.write(request([1, set('app/a')], [2, set('app/a')], [3, { get: { key: 'app/a' } }]));
    stream.write(request([4, { delete: { key: 'app/a', condition: {} } }]));
    stream.end();
    await stream.ended;
    expect(answersOf(stream.messages).sort()).toEqual([
      '1 RESOURCE_EXHAUSTED',
      '2 RESOURCE_EXHAUSTED',
      '3 get 1',
      '4 INVALID_ARGUMENT',
    ]);
  });

  it('rejects operations as soon as permission is revoked', async () => {
    const stream = await open('reader');
    stream.write(request([1, { get: { key: 'app/a' } }]));
    await messagesOf(stream, 1);
    await server.replacePolicy('p, root, *, consume\np, reader, other, consume\n');
    stream.write(request([2, { get: { key: 'app/a' } }]));
    expect(answersOf(await messagesOf(stream, 2))).toEqual(['1 get 1', '2 PERMISSION_DENIED']);
    stream.cancel();
  });

  it('fails the stream on an invalid message', async () => {
    const stream = await open();
    stream.write(request());
    expect(await stream.ended).toMatchObject({
      code: 'INVALID_ARGUMENT',
      error: { details: 'the batch has no operations' },
    });
  });

  it('fails the stream on an internal error', async () => {
    server.node.proposal = () => Promise.reject(new TypeError('secret'));
    const stream = await open();
    stream.write(request([1, { set: { key: 'a' } }]));
    expect(await stream.ended).toMatchObject({
      code: 'INTERNAL',
      error: { details: 'internal error, see the log' },
    });
  });

  it('stops waiting when the client disconnects', async () => {
    heldProposals();
    const stream = await open();
    stream.write(request([1, { set: { key: 'a' } }]));
    await until('the proposal', () => server.node.commands[0]);
    stream.cancel();
    expect(await until('the record', () => server.calls[0])).toMatchObject({ code: 1 });
  });
});

const set = (key: string): mokv.v1.IOperation => ({ set: { key } });

function request(
  ...operations: readonly (readonly [id: number, operation: mokv.v1.IOperation])[]
): mokv.v1.IPipelineRequest {
  return { operations: operations.map(([id, operation]) => ({ id, operation })) };
}

function summary({ id, result }: mokv.v1.IPipelinedResult): string {
  const { get, set: setting, deleteRange, failure } = result ?? {};
  if (get) return `${id} get ${Buffer.from(get.value ?? []).toString()}`;
  if (setting) return `${id} set`;
  return deleteRange ? `${id} deleteRange` : `${id} ${failure?.code}`;
}
