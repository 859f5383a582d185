import { describe, expect, it } from 'vitest';
import { TestConnection } from '../../../../test/support/transport/http2-connection.ts';
import { data, frame, requestHeaders } from '../../../../test/support/transport/http2-frames.ts';
import { probePayload } from './bandwidth-probes.ts';
import { flag, frameType } from './protocol.ts';

describe('grpc-go bandwidth probes', () => {
  const probe = frame(frameType.ping, 0, 0, probePayload);
  const answers = (connection: TestConnection) =>
    connection.take().filter((text) => text.startsWith('PING 0 ack')).length;
  const respond = (connection: TestConnection, id: number, bytes: number) => {
    connection.receive(requestHeaders(id), data(id, Buffer.from('message'), flag.endStream));
    connection.answer(id, 'x'.repeat(bytes));
    return answers(connection);
  };

  it('acknowledges once 16 KiB have been sent since the last ACK', () => {
    const connection = TestConnection.settled();
    connection.receive(probe);
    expect([1, 3, 5, 7].map((id) => respond(connection, id, 8192))).toEqual([0, 1, 0, 0]);
    connection.receive(probe);
    expect(answers(connection)).toBe(1);
  });

  it('acknowledges a pending probe on the next probe or server ping', () => {
    const connection = TestConnection.settled();
    connection.receive(probe, probe, probe);
    expect(answers(connection)).toBe(2);
    connection.core.ping();
    expect(answers(connection)).toBe(1);
  });
});
