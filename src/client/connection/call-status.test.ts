import { describe, expect, it } from 'vitest';
import { nonGrpcError, parseStatusHeaders } from './call-status.ts';

describe('parseStatusHeaders', () => {
  it('is undefined for headers without a status', () => {
    expect(parseStatusHeaders({ 'content-type': 'application/grpc' })).toBeUndefined();
  });

  it('is OK, or the failure with its decoded message and its binary details', () => {
    expect(parseStatusHeaders({ 'grpc-status': '0' })).toBe('OK');
    const failure = parseStatusHeaders({
      'grpc-status': '5',
      'grpc-message': 'no m%C3%B6kv, 100% sure'.replace('% ', '%25 '),
      'grpc-status-details-bin': Buffer.from('details').toString('base64').replace(/=+$/, ''),
    });
    expect(failure).toMatchObject({ code: 5, details: 'no mökv, 100% sure', source: 'server' });
    expect(failure !== 'OK' && failure?.metadata.get('grpc-status-details-bin')).toEqual([
      Buffer.from('details'),
    ]);
  });

  it('keeps a message that is not percent-encoded correctly', () => {
    expect(parseStatusHeaders({ 'grpc-status': '2', 'grpc-message': '100%' })).toMatchObject({
      details: '100%',
    });
  });

  it('treats a non-numeric status as UNKNOWN', () => {
    expect(parseStatusHeaders({ 'grpc-status': 'x' })).toMatchObject({ code: 2 });
  });
});

describe('nonGrpcError', () => {
  it('is undefined for gRPC headers', () => {
    expect(nonGrpcError({ ':status': 200, 'content-type': 'application/grpc+proto' })).toBe(
      undefined,
    );
  });

  it.each([
    [400, 13],
    [401, 16],
    [403, 7],
    [404, 12],
    [503, 14],
    [500, 2],
  ])('maps HTTP %i to status %i', (status, code) => {
    expect(nonGrpcError({ ':status': status })).toMatchObject({
      code,
      details: `the server responded with HTTP ${status}`,
    });
  });

  it('reports a non-gRPC content type', () => {
    expect(nonGrpcError({ ':status': 200, 'content-type': 'text/html' })).toMatchObject({
      code: 2,
      details: 'the server responded with text/html instead of gRPC',
    });
  });
});
