import { describe, expect, it } from 'vitest';
import { seededRandom, testSeed } from '../../../test/support/seeded-random.ts';
import { clusterVersions } from '../../shared/cluster/cluster-identity.ts';
import { type ByteString, byteStringOf, byteStringOfText } from '../../shared/keys/byte-string.ts';
import { ClientSessions, type RequestContext, type SessionsView } from './client-sessions.ts';
import type { CommandOutcome, LoggedRequest } from './commands/command.ts';

const client = byteStringOfText('root\0cli');

const zeros = byteStringOf(Buffer.alloc(9 * 1024 * 1024));

const start: RequestContext = { timeMs: 0, clusterVersion: clusterVersions.current };

describe('cached responses', () => {
  it('are replayed for a retry, but not for a different command', () => {
    const requests = new ClientSessions();
    expect(requests.findResponse(request(1), start)).toBeUndefined();
    requests.remember(request(1), outcome(7), start);
    expect(requests.findResponse(request(1), start)).toEqual(outcome(7));
    expect(requests.findResponse({ ...request(1), commandHash: 2 }, start)).toEqual({
      type: 'requestReused',
    });
    expect(requests.outcomeOf({ client, sequence: 2 })).toBeUndefined();
  });

  it('are evicted once acknowledged, regardless of request order', () => {
    const requests = new ClientSessions();
    for (const sequence of [5, 3, 4]) ask(requests, { ...request(sequence), firstOpen: 1 });
    requests.findResponse({ ...request(6), firstOpen: 5 }, start);
    expect([3, 4, 5].map((sequence) => requests.outcomeOf({ client, sequence }))).toEqual([
      undefined,
      undefined,
      outcome(5),
    ]);
    expect(requests.findResponse(request(4), start)).toEqual({ type: 'requestForgotten' });
  });

  it('are limited to 1,024 per client, evicting the lowest sequences', () => {
    const requests = new ClientSessions();
    for (let sequence = 1; sequence <= 1025; sequence += 1) ask(requests, request(sequence));
    expect(requests.findResponse(request(1), start)).toEqual({ type: 'requestForgotten' });
    expect(requests.findResponse(request(2), start)).toEqual(outcome(2));
  });

  it('are limited to 8 MiB per client, even with only one client', () => {
    const requests = new ClientSessions();
    for (let sequence = 1; sequence <= 9; sequence += 1) {
      ask(requests, request(sequence), withPrevious(1024 * 1024));
    }
    expect(requests.findResponse(request(2), start)).toEqual({ type: 'requestForgotten' });
    expect(requests.findResponse(request(3), start)).toEqual(withPrevious(1024 * 1024));
    ask(requests, request(10), withPrevious(9 * 1024 * 1024));
    expect(requests.findResponse(request(10), start)).toEqual({ type: 'requestForgotten' });
  });

  it('are limited to 128 MiB, evicting from the largest user but keeping its client names', () => {
    const requests = new ClientSessions();
    ask(requests, request(1, of('few', 0)), withPrevious(1024 * 1024));
    for (let at = 0; at < 19; at += 1) {
      for (let sequence = 1; sequence <= 7; sequence += 1) {
        const asked = request(sequence, of('many', at));
        ask(requests, asked, withPrevious(1024 * 1024), { ...start, timeMs: at * 1000 });
      }
    }
    expect(requests.outcomeOf(request(1, of('few', 0)))).toBeDefined();
    expect(requests.findResponse(request(7, of('many', 0)), start)).toEqual({
      type: 'requestForgotten',
    });
    expect(requests.findResponse(request(8, of('many', 0)), start)).toBeUndefined();
    expect(requests.outcomeOf(request(1, of('many', 1)))).toBeDefined();
  });

  it("are not evicted by another user's clients", () => {
    const requests = smallSessions();
    ask(requests, request(1, of('few', 0)));
    for (let at = 0; at < 12_500; at += 1) ask(requests, request(1, of('many', at)));
    expect(requests.findResponse(request(1, of('few', 0)), start)).toEqual(outcome(1));
    // The limit on retained client names is twice the limit on clients with cached responses.
    expect(requests.size).toBe(3 * 4096);
    const known = [12_500 - 3 * 4096, 12_500 - 4096].map((at) =>
      requests.findResponse(request(1, of('many', at)), start),
    );
    expect(known).toEqual([undefined, { type: 'requestForgotten' }]);
  });

  it('are evicted identically in a store built from a view', () => {
    const random = seededRandom(testSeed + 1);
    const below = (end: number): number => Math.floor(random() * end);
    const original = smallSessions();
    for (let at = 0; at < 4125; at += 1) {
      ask(original, request(1, of(`user ${at % 3}`, at)), outcome(1), { ...start, timeMs: at });
    }
    const restored = smallSessions();
    for (const client of original.view().clients()) restored.add(client);
    for (let at = 0; at < 5000; at += 1) {
      const asked = request(1 + below(3), of(`user ${below(4)}`, below(4375)));
      const firstOpen = below(asked.sequence + 1);
      const moment = { ...start, timeMs: 4125 + at };
      for (const requests of [original, restored]) {
        const answer = requests.findResponse({ ...asked, firstOpen }, moment);
        if (answer === undefined) requests.remember(asked, outcome(at), moment);
      }
    }
    expect(contentOf(restored)).toEqual(contentOf(original));
  });

  describe('before the cluster version with per-user eviction', () => {
    const before = { timeMs: 0, clusterVersion: clusterVersions.withId };

    it('are evicted with the least recently seen client above 128 MiB', () => {
      const requests = new ClientSessions();
      for (let at = 0; at < 19; at += 1) {
        for (let sequence = 1; sequence <= 7; sequence += 1) {
          const moment = { ...before, timeMs: at * 1000 };
          ask(requests, request(sequence, named(at)), withPrevious(1024 * 1024), moment);
        }
      }
      expect([...requests.view().clients()].map((each) => each.client)).toEqual(
        Array.from({ length: 18 }, (_, at) => named(at + 1)),
      );
    });

    it('are limited to 65,536 clients across all users', () => {
      const requests = new ClientSessions();
      const at = (timeMs: number) => ({ ...before, timeMs });
      for (let each = 0; each < 65_536; each += 1) {
        ask(requests, request(1, of(`user ${each % 3}`, each)), outcome(1), at(each * 1000));
      }
      // The first client is seen again, so the second is now the oldest.
      requests.findResponse(request(1, of('user 0', 0)), at(70_000_000));
      ask(requests, request(1, client), outcome(1), at(70_000_000));
      expect(requests.size).toBe(65_536);
      expect(requests.outcomeOf(request(1, of('user 0', 0)))).toEqual(outcome(1));
      expect(requests.outcomeOf(request(1, of('user 1', 1)))).toBeUndefined();
      expect(requests.outcomeOf(request(1, of('user 2', 2)))).toEqual(outcome(1));
    });
  });

  it('do not change in an existing view', () => {
    const requests = new ClientSessions();
    ask(requests, request(1));
    ask(requests, request(1, named(1)), outcome(1), { ...start, timeMs: 1000 });
    const view = requests.view();
    const before = clientsOf(view);
    const later = { ...start, timeMs: 5000 };
    ask(requests, { ...request(2), firstOpen: 2 }, outcome(2), later);
    ask(requests, request(1, named(2)), outcome(1), later);
    expect(clientsOf(view)).toEqual(before);
    expect(contentOf(requests)).toEqual([
      [named(1), 1000, [1]],
      [named(2), 5000, [1]],
      [client, 5000, [2]],
    ]);
  });
});

/** Has room for the responses of 4,096 clients. */
function smallSessions(): ClientSessions {
  const requests = new ClientSessions();
  requests.bytesMax = 8 * 1024 * 1024;
  return requests;
}

function ask(
  requests: ClientSessions,
  asked: LoggedRequest,
  answer = outcome(asked.sequence),
  moment = start,
): void {
  requests.findResponse(asked, moment);
  requests.remember(asked, answer, moment);
}

function request(sequence: number, of: ByteString = client): LoggedRequest {
  return { client: of, sequence, firstOpen: 0, commandHash: 1 };
}

/** Builds a client name for the given user. */
function of(user: string, at: number): ByteString {
  return byteStringOfText(`${user}\0${String(at).padStart(6, '0')}`);
}

function named(at: number): ByteString {
  return byteStringOfText(`client ${String(at).padStart(5, '0')}`);
}

function outcome(revision: number): CommandOutcome {
  return { type: 'set', revision, created: true };
}

function withPrevious(bytes: number): CommandOutcome {
  const value = zeros.slice(0, bytes) as ByteString;
  const previous = {
    value,
    createRevision: 1,
    modRevision: 1,
    version: 1,
    expiresAtMs: 0,
    leaseId: 0,
  };
  return { type: 'set', revision: 2, created: false, previous };
}

function contentOf(requests: ClientSessions): unknown {
  return clientsOf(requests.view());
}

function clientsOf(view: SessionsView): unknown {
  return [...view.clients()].map((each) => [
    each.client,
    each.seenMs,
    each.requests.map(({ sequence }) => sequence),
  ]);
}
