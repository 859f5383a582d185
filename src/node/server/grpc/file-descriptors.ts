import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, sep } from 'node:path';
import { getAsset, isSea } from 'node:sea';
import protobuf from 'protobufjs';
import descriptorProto from 'protobufjs/google/protobuf/descriptor.json' with { type: 'json' };
import { invariant } from '../../../shared/invariant.ts';

const { Enum, MapField, Namespace, Root, Service, Type } = protobuf;

interface ProtoFile {
  readonly package: string;
  readonly imports: readonly string[];
  /** The file's messages, enums and services. */
  readonly definitions: readonly protobuf.ReflectionObject[];
}

/**
 * Builds protoc-compatible descriptors, without options, for the bundled .proto files. protobufjs generates one file
 * per package with no imports, which the Go and Python protobuf libraries reject.
 */
export class FileDescriptors {
  readonly #descriptorType = Root.fromJSON(descriptorProto).lookupType('FileDescriptorProto');
  readonly root = new Root();
  readonly #sources = protoSources();
  readonly #files = new Map<string, ProtoFile>();
  readonly #fileOfSymbol = new Map<string, string>();

  constructor() {
    for (const name of this.#sources.keys()) this.#read(name);
    this.root.resolveAll();
  }

  /** Returns the name of the file that defines a fully qualified symbol. */
  fileOf(symbol: string): string | undefined {
    return this.#fileOfSymbol.get(`.${symbol}`);
  }

  /**
   * Returns the encoded FileDescriptorProto of a file, followed by its transitive imports. Empty for an unknown file.
   */
  withImports(first: string): Uint8Array[] {
    const type = this.#descriptorType;
    const descriptors: Uint8Array[] = [];
    const names = new Set([first]);
    for (const name of names) {
      const file = this.#files.get(name);
      if (file === undefined) continue;
      descriptors.push(type.encode(type.fromObject(describeFile(name, file))).finish());
      for (const imported of file.imports) names.add(imported);
    }
    return descriptors;
  }

  #read(name: string): void {
    if (this.#files.has(name)) return;
    const wellKnown = protobuf.common.get(name)?.nested;
    if (wellKnown) this.root.addJSON(wellKnown);
    const { package: packageName = '', imports = [] } = wellKnown
      ? { package: 'google.protobuf' }
      : protobuf.parse(this.#sources.get(name) ?? '', this.root, { keepCase: true });
    const definitions = this.root
      .define(packageName)
      .nestedArray.filter(
        (one) => one.constructor !== Namespace && !this.#fileOfSymbol.has(one.fullName),
      );
    for (const symbol of definitions.flatMap(symbolsOf)) this.#fileOfSymbol.set(symbol, name);
    this.#files.set(name, { package: packageName, imports, definitions });
    for (const imported of imports) this.#read(imported);
  }
}

/** The source of each .proto file, by import path. The single executable embeds them as an asset. */
export function protoSources(): ReadonlyMap<string, string> {
  if (isSea()) return new Map(JSON.parse(getAsset('proto.json', 'utf8')));
  const isProto = (name: string): boolean => name.endsWith('.proto');
  const directory = protoDirectory();
  const paths = readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter(isProto);
  return new Map(
    paths.map((path) => [path.replaceAll(sep, '/'), readFileSync(join(directory, path), 'utf8')]),
  );
}

/** Finds the package's proto/ in a parent directory, because this module runs from src/ and, bundled, from dist/. */
function protoDirectory(): string {
  for (let dir = import.meta.dirname; ; dir = dirname(dir)) {
    const candidate = join(dir, 'proto');
    if (existsSync(join(candidate, 'kv.proto'))) return candidate;
    invariant(dirname(dir) !== dir, 'the proto directory is missing from the package');
  }
}

function symbolsOf(one: protobuf.ReflectionObject): string[] {
  const methods = one instanceof Service ? one.methodsArray : [];
  const members =
    one instanceof Type ? [...one.nestedArray, ...one.fieldsArray, ...one.oneofsArray] : [];
  return [one.fullName, ...[...methods, ...members].flatMap(symbolsOf)];
}

function describeFile(name: string, file: ProtoFile): object {
  return {
    name,
    syntax: 'proto3',
    package: file.package,
    dependency: file.imports,
    messageType: file.definitions.filter((one) => one instanceof Type).map(describeMessage),
    enumType: file.definitions.filter((one) => one instanceof Enum).map(describeEnum),
    service: file.definitions.filter((one) => one instanceof Service).map(describeService),
  };
}

function describeMessage({ name, fieldsArray, oneofsArray, nestedArray }: protobuf.Type): object {
  // Protobuf represents each proto3 `optional` field as a synthetic oneof. A descriptor must list synthetic oneofs
  // after the real ones.
  const rank = (oneof: protobuf.OneOf): number => (oneof.isProto3Optional ? 1 : 0);
  const oneofs = oneofsArray.toSorted((a, b) => rank(a) - rank(b));
  return {
    name,
    field: fieldsArray.map((field) => describeField(field, oneofs)),
    oneofDecl: oneofs.map((oneof) => ({ name: oneof.name })),
    nestedType: [
      ...nestedArray.filter((one) => one instanceof Type).map(describeMessage),
      ...fieldsArray.flatMap((field) => (field instanceof MapField ? describeEntry(field) : [])),
    ],
    enumType: nestedArray.filter((one) => one instanceof Enum).map(describeEnum),
  };
}

function describeField(field: protobuf.Field, oneofs: readonly protobuf.OneOf[]): object {
  const { name, id, map, repeated, partOf, parent } = field;
  return {
    name,
    jsonName: field.getOption('json_name') ?? camelCase(name),
    number: id,
    label: map || repeated ? 'LABEL_REPEATED' : 'LABEL_OPTIONAL',
    ...(map
      ? { type: 'TYPE_MESSAGE', typeName: `${parent?.fullName}.${entryNameOf(name)}` }
      : typeOf(field)),
    oneofIndex: partOf && oneofs.indexOf(partOf),
    proto3Optional: partOf?.isProto3Optional || undefined,
  };
}

/** Describes a map field's entry type. Protobuf represents a map as a repeated key/value message. */
function describeEntry(map: protobuf.MapField): object {
  const label = 'LABEL_OPTIONAL';
  const keyType = typeOf({ type: map.keyType, resolvedType: null });
  return {
    name: entryNameOf(map.name),
    field: [
      { name: 'key', jsonName: 'key', number: 1, label, ...keyType },
      { name: 'value', jsonName: 'value', number: 2, label, ...typeOf(map) },
    ],
    options: { mapEntry: true },
  };
}

function typeOf({ type, resolvedType }: Pick<protobuf.Field, 'type' | 'resolvedType'>): object {
  if (resolvedType === null) return { type: `TYPE_${type.toUpperCase()}` };
  return {
    type: resolvedType instanceof Enum ? 'TYPE_ENUM' : 'TYPE_MESSAGE',
    typeName: resolvedType.fullName,
  };
}

function describeEnum({ name, values }: protobuf.Enum): object {
  return { name, value: Object.entries(values).map(([name, number]) => ({ name, number })) };
}

function describeService({ name, methodsArray }: protobuf.Service): object {
  return {
    name,
    method: methodsArray.map((method) => ({
      name: method.name,
      inputType: method.resolvedRequestType?.fullName,
      outputType: method.resolvedResponseType?.fullName,
      clientStreaming: method.requestStream,
      serverStreaming: method.responseStream,
    })),
  };
}

function entryNameOf(field: string): string {
  return camelCase(`_${field}_entry`);
}

function camelCase(name: string): string {
  return name.replaceAll(/_+(.?)/g, (_, letter: string) => letter.toUpperCase());
}
