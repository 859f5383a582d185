import protobuf from 'protobufjs';
import descriptorProto from 'protobufjs/google/protobuf/descriptor.json' with { type: 'json' };
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { openStream } from '../../../../test/support/server/grpc-streams.ts';
import { TestServer } from '../../../../test/support/server/test-server.ts';
import type { grpc } from '../../../api/gen/messages.js';
import { accessService, kvService } from '../../../api/services.ts';
import { statusCodes } from '../../../api/status.ts';
import { reflectionMethods, reflectionRpcs } from './reflection.ts';

const descriptorType = protobuf.Root.fromJSON(descriptorProto).lookupType('FileDescriptorProto');

// test/interop validates the descriptors with Go's protobuf library.
describe.each(reflectionMethods)('$path', (method) => {
  let server: TestServer;

  beforeAll(async () => {
    const moreRpcs = await reflectionRpcs([accessService.whoAmI, kvService.get, kvService.set]);
    server = await TestServer.start({ policy: 'p, admin, cluster, admin\n', moreRpcs });
  });

  afterAll(() => server.stop());

  async function ask(request: grpc.reflection.v1.IServerReflectionRequest) {
    const stream = openStream(await server.connectAs('admin'), method, request);
    expect(await stream.ended).toMatchObject({ code: 'OK' });
    return stream.messages[0];
  }

  it('lists the available services', async () => {
    expect(await ask({ listServices: '' })).toMatchObject({
      listServicesResponse: { service: [{ name: 'api.KV' }, { name: 'mokv.v1.Access' }] },
    });
  });

  it.each([
    { fileByFilename: 'mokv/v1/kv.proto' },
    { fileContainingSymbol: 'mokv.v1.KV' },
    { fileContainingSymbol: 'mokv.v1.KV.Txn' },
    { fileContainingSymbol: 'mokv.v1.KeyRange.prefix' },
  ])('responds to %o with the file and its imports', async (request) => {
    const files = (await ask(request))?.fileDescriptorResponse?.fileDescriptorProto;
    expect(files?.map((bytes) => descriptorType.decode(bytes))).toMatchObject([
      { name: 'mokv/v1/kv.proto', dependency: ['kv.proto'] },
      { name: 'kv.proto', dependency: ['google/protobuf/empty.proto'] },
      { name: 'google/protobuf/empty.proto', messageType: [{ name: 'Empty' }] },
    ]);
  });

  it.each([
    [{ fileByFilename: 'absent.proto' }, statusCodes.NOT_FOUND],
    [{ fileContainingSymbol: 'KV' }, statusCodes.NOT_FOUND],
    [{ allExtensionNumbersOfType: 'api.Absent' }, statusCodes.NOT_FOUND],
    [{ fileContainingExtension: { containingType: 'api.Item' } }, statusCodes.NOT_FOUND],
    [{}, statusCodes.INVALID_ARGUMENT],
  ])('rejects %o without ending the call', async (request, errorCode) => {
    expect(await ask(request)).toMatchObject({ errorResponse: { errorCode } });
  });

  it('fails the call on a malformed request', async () => {
    const malformed = { ...method, requestSerialize: () => Buffer.of(0xff, 0xff) };
    const { ended } = openStream(await server.connectAs('admin'), malformed, {});
    expect(await ended).toMatchObject({ code: 'INVALID_ARGUMENT' });
  });
});
