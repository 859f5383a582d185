// A custom target for pbjs: its static module, with encoders that write every field that is set, even to its default.
// The bytes of log.proto's messages must never change. Request IDs are stored with a hash of the encoded write, and
// members compare hashes and sizes of encoded users and retained versions. The decoders also stay free of `delete`.
import { createRequire } from 'node:module';
import protobuf from 'protobufjs';

const staticModule = createRequire(import.meta.url)('protobufjs-cli/targets/static-module.js');

function generate(root: protobuf.Root, options: object, callback: () => void): void {
  trackPresence(root);
  staticModule(root, options, callback);
}

function trackPresence({ nestedArray }: protobuf.Namespace): void {
  for (const nested of nestedArray) {
    if (nested instanceof protobuf.Namespace) trackPresence(nested);
    if (!(nested instanceof protobuf.Type)) continue;
    for (const field of nested.fieldsArray) {
      Object.defineProperty(field, 'hasPresence', { value: !field.repeated && !field.map });
    }
  }
}

export { generate as 'module.exports' };
