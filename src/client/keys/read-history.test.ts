import { expect, it } from 'vitest';
import { MokvError } from '../../shared/errors.ts';
import { readHistory } from './read-history.ts';

it('outpaces a history that is compacted during each round trip', async () => {
  let compacted = 1000;
  const watches = {
    async *watch(_: unknown, { fromRevision }: { fromRevision: number }) {
      compacted += 50;
      const metadata = { compacted_revision: `${compacted}` };
      if (fromRevision <= compacted) throw new MokvError('COMPACTED', 'gone', { metadata });
      yield { type: 'changes', revision: 100_000, events: [] };
    },
  };
  const calls = {
    run: async () => [{ revision: 100_000, items: [], groups: [], restricted: false, last: true }],
    stream: () => [],
    unary: async () => ({ rules: [] }),
  };
  const { signal } = new AbortController();
  const messages = readHistory(calls as never, watches as never, {}, { signal });
  expect([(await messages.next()).value, (await messages.next()).value]).toMatchObject([
    { completeFrom: 1201 },
    { type: 'changes' },
  ]);
});

it('reads the retained versions again when their server is lost', async () => {
  const watches = {
    async *watch(_: unknown, { fromRevision }: { fromRevision: number }) {
      const metadata = { compacted_revision: '9' };
      if (fromRevision <= 9) throw new MokvError('COMPACTED', 'gone', { metadata });
      yield { type: 'changes', revision: 10, events: [] };
    },
  };
  let streams = 0;
  const calls = {
    run: async () => [{ revision: 10, items: [], groups: [], restricted: false, last: true }],
    async *stream() {
      streams += 1;
      yield { events: [], cutKeys: [`of stream ${streams}`] };
      if (streams === 1) throw new MokvError('UNAVAILABLE', 'the connection was lost');
    },
    unary: async () => ({ rules: [] }),
  };
  const { signal } = new AbortController();
  const messages = readHistory(calls as never, watches as never, {}, { signal });
  expect((await messages.next()).value).toMatchObject({ cutKeys: ['of stream 2'] });
});
