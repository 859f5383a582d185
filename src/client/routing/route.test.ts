import { describe, expect, it } from 'vitest';
import { type ErrorCode, MokvError } from '../../shared/errors.ts';
import { ConnectError } from '../connection/connection-failure.ts';
import { Route, type Step } from './route.ts';

describe('Route', () => {
  it('tries servers in order and fails with all their errors if none was ever reached', () => {
    const route = routeOver(['a:1', 'b:1'], { wasReached: false });
    expect(route.next()).toEqual(at('a:1'));
    expect(route.next(failed('UNAVAILABLE', 'a is down'))).toEqual(at('b:1'));
    expect(() => route.next(failed('UNAVAILABLE', 'b is down'))).toThrowError(
      expect.objectContaining({ code: 'UNAVAILABLE', message: 'a is down; b is down' }),
    );
  });

  it('waits for servers that were never reached, unless they are incompatible', () => {
    const route = routeOver(['a:1'], { wasReached: false, failFast: false });
    route.next();
    expect(route.next(failed('UNAVAILABLE', 'a is down')).type).toBe('wait');
    const other = routeOver(['a:1'], { wasReached: false, failFast: false });
    other.next();
    const misfit = new MokvError('UNAVAILABLE', 'no TLS', { metadata: { reason: 'misfit' } });
    expect(() => other.next(misfit)).toThrowError('no TLS');
  });

  it('retries all servers with backoff if one was reached before', () => {
    const route = routeOver(['a:1']);
    const steps = [route.next()];
    for (let turn = 0; turn < 13; turn += 1) {
      const isWaiting = steps.at(-1)?.type === 'wait';
      steps.push(route.next(isWaiting ? undefined : failed('UNAVAILABLE', 'a is down')));
    }
    const pauses = steps.filter((step) => step.type === 'wait').map((step) => step.ms);
    expect(pauses).toEqual([20, 40, 80, 160, 320, 500, 500]);
  });

  it('follows a leader redirect only once per pass', () => {
    const route = routeOver(['a:1', 'b:1', 'c:1']);
    route.next();
    expect(route.next(notLeader('c:1'))).toEqual(at('c:1'));
    expect(route.next(failed('UNAVAILABLE', 'c is down'))).toEqual(at('a:1'));
    expect(route.next(notLeader('c:1'))).toEqual(at('b:1'));
    expect(route.next(notLeader('c:1'))).toEqual(at('b:1'));
    expect(route.next(notLeader('c:1')).type).toBe('wait');
  });

  it('forwards through a follower that redirects to itself, as behind a load balancer', () => {
    const route = routeOver(['a:1']);
    route.next();
    expect(route.next(notLeader('a:1'))).toEqual(at('a:1'));
    expect(route.next(notLeader('a:1')).type).toBe('wait');
  });

  it('reports a connection error once for all servers that have it', () => {
    const route = routeOver(['a:1', 'b:1', 'c:1']);
    route.next();
    route.next(new ConnectError('a:1', 'unknown CA'));
    route.next(new ConnectError('b:1', 'timed out'));
    route.next(new ConnectError('c:1', 'unknown CA'));
    expect(route.summary().message).toBe(
      'cannot connect to a:1, c:1: unknown CA; cannot connect to b:1: timed out',
    );
  });

  it('reports any other error once too', () => {
    const route = routeOver(['a:1', 'b:1']);
    route.next();
    route.next(failed('UNAVAILABLE', 'the node is stopping'));
    route.next(failed('UNAVAILABLE', 'the node is stopping'));
    expect(route.summary().message).toBe('the node is stopping');
  });

  it.each(['misfit', 'behind'] as const)(
    'prefers the hint of a %s server to that of one that is down',
    (reason) => {
      const route = routeOver(['a:1', 'b:1']);
      route.next();
      route.next(new MokvError('UNAVAILABLE', 'a is down', { hint: 'start it' }));
      const metadata = { reason };
      route.next(new MokvError('UNAVAILABLE', 'unknown CA', { hint: 'trust it', metadata }));
      expect(route.summary().hint).toBe('trust it');
    },
  );

  it('reports why the leader was unreachable if the follower does not forward', () => {
    const route = routeOver(['a:1']);
    route.next();
    route.next(notLeader('z:9'));
    route.next(failed('UNAVAILABLE', 'cannot connect to z:9'));
    route.next(notLeader('z:9'));
    expect(route.summary()).toMatchObject({
      code: 'NOT_LEADER',
      message: 'another server leads; cannot connect to z:9',
    });
  });

  it('follows a leader that is not known yet', () => {
    const route = routeOver(['a:1']);
    route.next();
    expect(route.next(notLeader('z:9'))).toEqual(at('z:9'));
  });

  it('pauses when two servers redirect to each other', () => {
    const route = routeOver(['a:1', 'b:1']);
    route.next();
    expect(route.next(notLeader('b:1'))).toEqual(at('b:1'));
    expect(route.next(notLeader('a:1'))).toEqual(at('b:1'));
    expect(route.next(notLeader('a:1')).type).toBe('wait');
  });

  it('prefers NO_LEADER over connection errors', () => {
    const route = routeOver(['a:1', 'b:1']);
    route.next();
    route.next(failed('NO_LEADER', 'no leader'));
    route.next(failed('UNAVAILABLE', 'b is down'));
    expect(route.summary()).toMatchObject({ code: 'NO_LEADER', message: 'no leader' });
  });

  it('tries every server once for an old revision', () => {
    const route = routeOver(['a:1', 'b:1']);
    route.next();
    expect(route.next(failed('COMPACTED', 'a forgot it'))).toEqual(at('b:1'));
    expect(() => route.next(failed('COMPACTED', 'b forgot it'))).toThrowError('b forgot it');
  });

  it.each<ErrorCode>([
    'OUTCOME_UNKNOWN',
    'NOT_FOUND',
    'PERMISSION_DENIED',
    'UNAUTHENTICATED',
    'CANCELLED',
  ])('fails immediately with %s', (code) => {
    const route = routeOver(['a:1', 'b:1']);
    route.next();
    expect(() => route.next(failed(code, 'as it is'))).toThrowError('as it is');
  });

  it('fails if only another cluster responds, unless one of its own servers may return', () => {
    const other = new MokvError('UNAVAILABLE', 'b is of another cluster', {
      metadata: { reason: 'other-cluster' },
    });
    const route = routeOver(['a:1', 'b:1']);
    route.next();
    route.next(failed('UNAVAILABLE', 'a is down'));
    expect(route.next(other).type).toBe('wait');
    route.next();
    route.next(other);
    expect(() => route.next(other)).toThrowError('b is of another cluster');
  });

  it('needs an endpoint', () => {
    expect(() => routeOver([], { wasReached: false }).next()).toThrowError(
      'no endpoints to connect to',
    );
  });
});

function routeOver(
  addresses: readonly string[],
  { wasReached = true, failFast = true } = {},
): Route {
  return new Route({
    order: () => addresses,
    wasReached: () => wasReached,
    failFast,
    random: () => 1,
  });
}

function at(address: string): Step {
  return { type: 'try', address };
}

function failed(code: ErrorCode, message: string): MokvError {
  return new MokvError(code, message);
}

function notLeader(address: string): MokvError {
  return new MokvError('NOT_LEADER', 'another server leads', {
    metadata: { leader_addr: address },
  });
}
