import { expect, it } from 'vitest';
import { TestConnection } from '../../../../test/support/transport/http2-connection.ts';
import { frame, requestHeaders } from '../../../../test/support/transport/http2-frames.ts';
import { flag, frameType } from './protocol.ts';

const ack = frame(frameType.settings, flag.ack, 0);

it('announces one stream limit at a time, skipping to the latest value', () => {
  const connection = TestConnection.settled();
  connection.core.limitStreams(0x180);
  connection.receive(ack);
  connection.core.limitStreams(0x200);
  connection.core.limitStreams(0x280);
  expect(connection.take()).toEqual(['SETTINGS 0 000300000180']);
  connection.receive(ack, ack);
  expect(connection.take()).toEqual(['SETTINGS 0 000300000280']);
});

it('accepts streams up to the higher limit until the client has acknowledged the lower one', () => {
  const connection = TestConnection.settled();
  connection.core.limitStreams(300);
  connection.receive(ack, ack);
  connection.core.limitStreams(256);
  connection.take();
  for (let index = 0; index < 290; index += 1) connection.receive(requestHeaders(2 * index + 1));
  expect(connection.take()).toEqual([]);
  connection.receive(ack, requestHeaders(581));
  expect(connection.take()).toEqual(['RST_STREAM 581 7']);
});
