import { grpc } from '../../../api/gen/messages.js';
import { method } from '../../../api/services.ts';
import { statusCodes } from '../../../api/status.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import type { FileDescriptors } from './file-descriptors.ts';
import { bidiStream, type Rpc, servicesOf } from './rpc.ts';

/** The ServerReflectionInfo method, in both protocol versions. */
export const reflectionMethods = ['v1', 'v1alpha'].map((version) =>
  method(
    `/grpc.reflection.${version}.ServerReflection/ServerReflectionInfo`,
    grpc.reflection.v1.ServerReflectionRequest,
    grpc.reflection.v1.ServerReflectionResponse,
  ),
);

type Request = grpc.reflection.v1.ServerReflectionRequest;
type Response = grpc.reflection.v1.IServerReflectionResponse;

/**
 * Implements grpc.reflection.v1 and v1alpha for the services in `others`. Reflection is off by default, so the .proto
 * parser is loaded on demand. The descriptors of `@grpc/reflection` have one file per package and no imports, so the Go
 * and Python libraries reject them.
 */
export async function reflectionRpcs(others: readonly Pick<Rpc, 'path'>[]): Promise<Rpc[]> {
  const { FileDescriptors } = await import('./file-descriptors.ts');
  const files = new FileDescriptors();
  const services = servicesOf(others);
  return reflectionMethods.map((method) =>
    bidiStream({
      method,
      requires: { type: 'cluster', actions: ['admin'] },
      audit: { type: 'unaudited' },
      handle: async (requests, stream) => {
        for await (const request of requests) {
          const result = handleRequest(request, services, files);
          const response = { validHost: request.host, originalRequest: request, ...result };
          stream.write(response, method.responseSerialize(response).length);
          await stream.drained();
        }
      },
    }),
  );
}

function handleRequest(
  request: Request,
  services: readonly string[],
  files: FileDescriptors,
): Response {
  const { fileByFilename, fileContainingSymbol, allExtensionNumbersOfType } = request;
  const name = fileByFilename ?? fileContainingSymbol ?? allExtensionNumbersOfType ?? '';
  const unknown = failure(statusCodes.NOT_FOUND, `file or symbol ${quoted(name)} not found`);
  switch (request.messageRequest) {
    case 'listServices':
      return { listServicesResponse: { service: services.map((name) => ({ name })) } };
    case 'fileByFilename':
    case 'fileContainingSymbol': {
      const fileDescriptorProto = files.withImports(fileByFilename ?? files.fileOf(name) ?? '');
      return fileDescriptorProto.length > 0
        ? { fileDescriptorResponse: { fileDescriptorProto } }
        : unknown;
    }
    case 'allExtensionNumbersOfType':
      return files.fileOf(name) ? { allExtensionNumbersResponse: { baseTypeName: name } } : unknown;
    case 'fileContainingExtension':
      return failure(statusCodes.NOT_FOUND, 'no extensions are defined');
    default:
      return failure(statusCodes.INVALID_ARGUMENT, 'empty reflection request');
  }
}

function failure(errorCode: number, errorMessage: string): Response {
  return { errorResponse: { errorCode, errorMessage } };
}
