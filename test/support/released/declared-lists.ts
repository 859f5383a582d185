import { existsSync, globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import { pathToFileURL } from 'node:url';
import type { Command, Option } from 'commander';
import protobuf from 'protobufjs';
import { parseOpenApi } from '../parse-openapi.ts';
import type { Fact } from './list.ts';

/** Modules imported directly from a checkout, because the CLI does not print everything (hidden flags, for example). */
interface Modules {
  'cli/command-table': typeof import('../../../src/cli/command-table.ts');
  'cli/framework/environment': typeof import('../../../src/cli/framework/environment.ts');
  'cli/framework/exit-codes': typeof import('../../../src/cli/framework/exit-codes.ts');
  'cli/framework/commander-tree': typeof import('../../../src/cli/framework/commander-tree.ts');
  'cli/dispatch': typeof import('../../../src/cli/dispatch.ts');
  'node/config/config-keys': typeof import('../../../src/node/config/config-keys.ts');
  'node/server/gateway/routes': typeof import('../../../src/node/server/gateway/routes.ts');
  'shared/errors': typeof import('../../../src/shared/errors.ts');
}

export function load<Name extends keyof Modules>(
  checkout: string,
  name: Name,
): Promise<Modules[Name]> {
  return import(pathToFileURL(join(checkout, 'src', `${name}.ts`)).href);
}

/** Returns the public interface declared in a checkout's source, keyed by list name. */
export async function declaredLists(checkout: string): Promise<Record<string, Fact[]>> {
  return {
    commands: await commands(checkout),
    configuration: await configuration(checkout),
    'exit-codes': await exitCodes(checkout),
    openapi: openApi(checkout),
    protobuf: protobufs(checkout),
    schemas: await schemas(checkout),
  };
}

/** Runs a checkout's CLI in-process and returns its output. Spawning a process per schema would take a minute. */
async function outputOf(checkout: string, argv: readonly string[]): Promise<string> {
  const { commandTable: commands } = await load(checkout, 'cli/command-table');
  const { readEnvironment } = await load(checkout, 'cli/framework/environment');
  const { run } = await load(checkout, 'cli/dispatch');
  const stdout = new PassThrough();
  const printed = text(stdout);
  const streams = { stdin: process.stdin, stdout, stderr: process.stderr };
  const { signal } = new AbortController();
  await run({
    ...streams,
    argv,
    commands,
    folderCommands: [],
    environment: readEnvironment(),
    signal,
  });
  stdout.end();
  return printed;
}

/** Lists each command's aliases, accepted argument counts, flags and flag choices. */
async function commands(checkout: string): Promise<Fact[]> {
  const { commandTable } = await load(checkout, 'cli/command-table');
  const { loadProgram } = await load(checkout, 'cli/framework/commander-tree');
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

async function exitCodes(checkout: string): Promise<Fact[]> {
  const { errorCodes } = await load(checkout, 'shared/errors');
  const { exitCodeOf, exitCodeOfSignal } = await load(checkout, 'cli/framework/exit-codes');
  return [
    ...errorCodes.flatMap((code): Fact[] => [
      [code, `command=${exitCodeOf(code, 'client')}`],
      [code, `serve=${exitCodeOf(code, 'daemon')}`],
    ]),
    ...['SIGINT', 'SIGTERM'].map((signal): Fact => [signal, `command=${exitCodeOfSignal(signal)}`]),
  ];
}

/** Lists node settings with their environment variables and value formats, plus the CLI's environment variables. */
async function configuration(checkout: string): Promise<Fact[]> {
  const { configFileKey, configKeyNames, configKeys, environmentNameOf } = await load(
    checkout,
    'node/config/config-keys',
  );
  const { variableNames } = await load(checkout, 'cli/framework/environment');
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
async function schemas(checkout: string): Promise<Fact[]> {
  const print = (...words: string[]): Promise<string> => outputOf(checkout, ['schema', ...words]);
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
  readonly paths?: Readonly<Record<string, Readonly<Record<string, HttpOperation>>>>;
  readonly components?: { readonly schemas: Readonly<Record<string, JsonSchema>> };
}

/** Returns an empty document for checkouts older than 0.3.0, which added the HTTP API. */
function readOpenApi(checkout: string): OpenApiDocument {
  const file = join(checkout, 'proto/openapi.yaml');
  return existsSync(file) ? parseOpenApi(readFileSync(file, 'utf8')) : {};
}

export function httpOperations(
  checkout: string,
): (HttpOperation & { method: string; path: string })[] {
  return Object.entries(readOpenApi(checkout).paths ?? {}).flatMap(([path, methods]) =>
    Object.entries(methods)
      .filter(([method]) => method !== 'parameters')
      .map(([method, operation]) => ({ ...operation, method: method.toUpperCase(), path })),
  );
}

/** The HTTP API's parameters, responses and JSON fields. The gateway tests check the server against the same file. */
function openApi(checkout: string): Fact[] {
  return [
    ...httpOperations(checkout).flatMap(({ method, path, ...operation }) =>
      describeOperation(operation).map((item): Fact => [`${method} ${path}`, item]),
    ),
    ...Object.entries(readOpenApi(checkout).components?.schemas ?? {}).flatMap(([name, schema]) =>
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
export function protobufs(checkout: string): Fact[] {
  const files = globSync('**/*.proto', { cwd: join(checkout, 'proto') });
  const root = new protobuf.Root();
  root.resolvePath = (_origin, target) => join(checkout, 'proto', target);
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
