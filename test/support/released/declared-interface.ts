import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import type { Command, Option } from 'commander';
import protobuf from 'protobufjs';
import { commandTable } from '../../../src/cli/command-table.ts';
import { run } from '../../../src/cli/dispatch.ts';
import { loadProgram } from '../../../src/cli/framework/commander-tree.ts';
import { readEnvironment, variableNames } from '../../../src/cli/framework/environment.ts';
import { exitCodeOf, exitCodeOfSignal } from '../../../src/cli/framework/exit-codes.ts';
import {
  configFileKey,
  configKeyNames,
  configKeys,
  environmentNameOf,
} from '../../../src/node/config/config-keys.ts';
import { errorCodes } from '../../../src/shared/errors.ts';
import { parseOpenApi } from '../parse-openapi.ts';
import type { Fact, Sections } from './list.ts';

const protoDirectory = join(import.meta.dirname, '../../../proto');

/** Returns the public interface that the source declares. */
export async function declaredInterface(): Promise<Sections> {
  return {
    commands: await commands(),
    configuration: configuration(),
    'exit-codes': exitCodes(),
    openapi: openApi(),
    protobuf: protobufs(),
    schemas: await schemas(),
  };
}

/** Runs the CLI in-process and returns its output. Spawning a process per schema would take a minute. */
async function outputOf(argv: readonly string[]): Promise<string> {
  const stdout = new PassThrough();
  const printed = text(stdout);
  const streams = { stdin: process.stdin, stdout, stderr: process.stderr };
  const { signal } = new AbortController();
  await run({
    ...streams,
    argv,
    commands: commandTable,
    folderCommands: [],
    host: { name: 'shell' },
    environment: readEnvironment(),
    signal,
  });
  stdout.end();
  return printed;
}

/** Lists each command's aliases, accepted argument counts, flags and flag choices. */
async function commands(): Promise<Fact[]> {
  const program = await loadProgram({ stdout: new PassThrough() }, commandTable);
  return [
    ...commandTable.flatMap(({ name, aliases = [] }) =>
      aliases.map((alias): Fact => [name, `alias=${alias}`]),
    ),
    ...program.commands.flatMap((command) => factsOfCommand(command, command.name())),
  ];
}

function factsOfCommand(command: Command, path: string): Fact[] {
  const given = command.registeredArguments;
  const least = given.filter(({ required }) => required).length;
  const counts = [0, 1, 2, 3, 4].filter(
    (count) => count >= least && (count <= given.length || given.at(-1)?.variadic),
  );
  const items = [
    ...command.aliases().map((alias) => `alias=${alias}`),
    ...counts.map((count) => `args=${count}`),
    ...command.options.flatMap(formsOf),
  ];
  return [
    ...items.map((item): Fact => [path, item]),
    ...command.commands.flatMap((below) => factsOfCommand(below, `${path} ${below.name()}`)),
  ];
}

/** Lists a flag's accepted forms: bare, with any value, or with one of its choices. */
function formsOf({ short, long, required, optional, argChoices = [''] }: Option): string[] {
  return [
    ...(short && long ? [`${short}(${long})`] : []),
    ...(required ? [] : [`${long ?? short}`]),
    ...(required || optional ? argChoices.map((choice) => `${long ?? short}=${choice}`) : []),
  ];
}

function exitCodes(): Fact[] {
  return [
    ...errorCodes.flatMap((code): Fact[] => [
      [code, `command=${exitCodeOf(code, 'client')}`],
      [code, `serve=${exitCodeOf(code, 'daemon')}`],
    ]),
    ...['SIGINT', 'SIGTERM'].map((signal): Fact => [signal, `command=${exitCodeOfSignal(signal)}`]),
  ];
}

/** Lists node settings with their environment variables and value formats, plus the CLI's environment variables. */
function configuration(): Fact[] {
  return [
    [configFileKey, environmentNameOf(configFileKey)],
    ...configKeyNames.flatMap((key): Fact[] => [
      [key, environmentNameOf(key)],
      [key, configKeys[key].rule.form ?? 'text'],
    ]),
    ...Object.values(variableNames).map((name): Fact => ['variables of commands', name]),
  ];
}

interface JsonSchema {
  readonly type?: string | readonly string[];
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly $ref?: string;
  readonly allOf?: readonly JsonSchema[];
  readonly anyOf?: readonly JsonSchema[];
  readonly oneOf?: readonly JsonSchema[];
  readonly items?: JsonSchema;
  readonly properties?: Readonly<Record<string, JsonSchema>>;
  readonly additionalProperties?: JsonSchema | boolean;
  readonly required?: readonly string[];
}

/** Lists the `mokv schema` output, with one subject per JSON object. */
async function schemas(): Promise<Fact[]> {
  const print = (...words: string[]): Promise<string> => outputOf(['schema', ...words]);
  const facts: Fact[] = [];
  for (const path of (await print()).trimEnd().split('\n')) {
    for (const flags of [[], ['--lines']]) {
      const schema: JsonSchema = JSON.parse(await print(...path.split(' '), ...flags));
      const subject = [path, ...flags].join(' ');
      facts.push([subject, typeOf(schema)], ...factsOfSchema(schema, `${subject} `));
    }
  }
  return facts;
}

function factsOfSchema(schema: JsonSchema, subject: string): Fact[] {
  const { items, properties = {}, additionalProperties: values, required = [] } = schema;
  return [
    ...(schema.anyOf ?? schema.oneOf ?? []).flatMap((one) => factsOfSchema(one, subject)),
    ...(items ? factsOfSchema(items, `${subject}[]`) : []),
    ...(typeof values === 'object' ? factsOfSchema(values, `${subject}.*`) : []),
    ...Object.entries(properties).flatMap(([name, field]): Fact[] => [
      [subject.trimEnd(), `${name}${required.includes(name) ? '' : '?'}:${typeOf(field)}`],
      ...wordsOf(field).map((word): Fact => [subject.trimEnd(), `${name}=${word}`]),
      ...factsOfSchema(field, `${subject}.${name}`),
    ]),
  ];
}

function typeOf({ type = 'any', anyOf, oneOf = anyOf, items }: JsonSchema): string {
  if (items) return `[${typeOf(items)}]`;
  return [...new Set(oneOf?.map(typeOf) ?? [type].flat())].sort().join('|');
}

/** Returns a field's enumerated values, which scripts may compare against. */
function wordsOf(schema: JsonSchema): string[] {
  const own = schema.enum ?? ('const' in schema ? [schema.const] : []);
  const words = own.map((word) => encodeURI(String(word)));
  return [...words, ...(schema.anyOf ?? schema.oneOf ?? []).flatMap(wordsOf)];
}

interface HttpOperation {
  readonly operationId: string;
  readonly parameters?: readonly {
    name: string;
    in: string;
    required?: boolean;
    schema: JsonSchema;
  }[];
  readonly responses: Readonly<Record<string, { headers?: object; content?: object }>>;
}

interface OpenApiDocument {
  readonly paths: Readonly<Record<string, Readonly<Record<string, HttpOperation>>>>;
  readonly components: { readonly schemas: Readonly<Record<string, JsonSchema>> };
}

/** The HTTP API's parameters, responses and JSON fields. The gateway tests check the server against the same file. */
function openApi(): Fact[] {
  const { paths, components }: OpenApiDocument = parseOpenApi(
    readFileSync(join(protoDirectory, 'openapi.yaml'), 'utf8'),
  );
  return [
    ...Object.entries(paths).flatMap(([path, methods]) =>
      Object.entries(methods)
        .filter(([method]) => method !== 'parameters')
        .flatMap(([method, operation]) =>
          describeOperation(operation).map(
            (item): Fact => [`${method.toUpperCase()} ${path}`, item],
          ),
        ),
    ),
    ...Object.entries(components.schemas).flatMap(([name, schema]) =>
      (schema.allOf ?? [schema]).flatMap((part): Fact[] =>
        part.$ref ? [[name, `extends=${part.$ref}`]] : factsOfSchema(part, name),
      ),
    ),
  ];
}

function describeOperation({ operationId, parameters = [], responses }: HttpOperation): string[] {
  return [
    `id=${operationId}`,
    ...parameters.map(
      (one) => `${one.in}.${one.name}${one.required ? '!' : ''}:${typeOf(one.schema)}`,
    ),
    ...Object.entries(responses).flatMap(([status, { headers, content }]) => [
      status,
      ...Object.keys({ ...headers, ...content }).map((name) => `${status}=${name}`),
    ]),
  ];
}

/** Lists the files in `proto/` with their service methods, message fields and enums. */
function protobufs(): Fact[] {
  const files = globSync('**/*.proto', { cwd: protoDirectory });
  const root = new protobuf.Root();
  root.resolvePath = (_origin, target) => join(protoDirectory, target);
  root.loadSync(files, { keepCase: true }).resolveAll();
  return [...files.map((file): Fact => ['files', file]), ...factsOfNamespace(root)];
}

function factsOfNamespace({ nestedArray }: protobuf.Namespace): Fact[] {
  return nestedArray.flatMap((one) => {
    const kind = one instanceof protobuf.Service ? 'service' : 'type';
    return [
      ...membersOf(one).map((member): Fact => [`${kind} ${nameOf(one)}`, member]),
      ...(one instanceof protobuf.Namespace ? factsOfNamespace(one) : []),
    ];
  });
}

function membersOf(one: protobuf.ReflectionObject): string[] {
  if (one instanceof protobuf.Enum) return Object.entries(one.values).map((pair) => pair.join('='));
  if (one instanceof protobuf.Service) return one.methodsArray.map(signatureOf);
  if (!(one instanceof protobuf.Type)) return [];
  return one.fieldsArray.map((field) => {
    const type = field.resolvedType ? nameOf(field.resolvedType) : field.type;
    const key = field instanceof protobuf.MapField ? field.keyType : '';
    return `${field.id}=${field.name}:${type}${field.repeated || field.map ? `[${key}]` : ''}`;
  });
}

function signatureOf(method: protobuf.Method): string {
  const side = (type: protobuf.Type | null, isStream = false): string =>
    `${isStream ? 'stream:' : ''}${type && nameOf(type)}`;
  const request = side(method.resolvedRequestType, method.requestStream);
  return `${method.name}(${request})${side(method.resolvedResponseType, method.responseStream)}`;
}

function nameOf({ fullName }: protobuf.ReflectionObject): string {
  return fullName.slice(1);
}
