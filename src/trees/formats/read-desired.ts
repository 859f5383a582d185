import { type Stats, statSync } from 'node:fs';
import { opendir, realpath, stat } from 'node:fs/promises';
import { join, sep } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { MokvError } from '../../shared/errors.ts';
import { hasCode, orFailure, wrapError } from '../../shared/failures.ts';
import { rethrowFileError, toFileError } from '../../shared/files/file-error.ts';
import { documentCharsMax, type Input, readChunks, readText } from '../../shared/files/input.ts';
import { readSmallFile, readSmallFileSync } from '../../shared/files/small-file.ts';
import { checkText, checkValueSize } from '../../shared/keys/check-key.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { steadyTimeMs } from '../../shared/time/steady-time.ts';
import { fileHint, limitTree } from '../tree-size.ts';
import { parseEmptyKeys } from './empty-keys.ts';
import { readEnv } from './env-file.ts';
import { FileContent } from './file-content.ts';
import {
  detectFileFormat,
  detectFormats,
  documentFormats,
  exportFormats,
  type FileFormat,
  type FileOptions,
} from './file-format.ts';
import {
  type JsonRecord,
  type RecordBatches,
  readJsonRecords,
  splitJsonRecords,
} from './json-records.ts';
import { compareReadings, readNamedOrYaml } from './other-readings.ts';

/** Reads keys and values from a directory, a file or a stream. `onSkipped` reports each special file in a directory. */
export async function readDesired(
  source: Input,
  options: FileOptions,
  onSkipped?: (notice: string) => Promise<void>,
): Promise<FileContent> {
  const input = { ...source, sizeHint: fileHint };
  const { name, path } = input;
  if (path !== undefined && (await isDirectory(path))) {
    checkOptions('directory', options);
    const content = new FileContent(options.prefix ?? '', name);
    await readDirectory(path, content, onSkipped);
    return content;
  }
  if (options.format) return readFile(input, options.format, options);
  const named = detectFileFormat(path ?? '');
  if (named !== 'toml' && named !== 'properties') return readFile(input, named, options);
  const bytes = Buffer.concat(await readChunks(input, documentCharsMax));
  return readNamedOrYaml(named, bytes, (format) =>
    readFile({ ...input, chunks: [bytes] }, format, options),
  );
}

/** If `format` is undefined, it is detected from the content. */
async function readFile(
  input: Input,
  format: FileFormat | 'export' | undefined,
  options: FileOptions,
): Promise<FileContent> {
  const { name, path } = input;
  const content = new FileContent(options.prefix ?? '', name);
  if (format !== undefined) checkOptions(format, options);
  if (format === 'toml') {
    const { readToml } = await import('./read-toml.ts');
    await readToml(input, content);
  } else if (format === 'properties') {
    const { readProperties } = await import('./read-properties.ts');
    await readProperties(input, options, content);
  } else if (path !== undefined && isExport(format)) {
    await readExport(readJsonRecords(input), options, content);
  } else {
    await parseText(await readText(input), name, options, content);
  }
  return content;
}

async function parseText(
  text: string,
  fileName: string,
  options: FileOptions,
  content: FileContent,
): Promise<void> {
  const [format, ...alternatives] = options.format
    ? [options.format]
    : detectFormats(fileName, text);
  checkOptions(format, options);
  if (isExport(format)) return readExport([splitJsonRecords(text)], options, content);
  const read =
    format === 'env' || format === 'compose' ? readEnv : (await import('./read-yaml.ts')).readYaml;
  for (const name of parseEmptyKeys(text))
    if (name !== '' || options.prefix) content.setBlank(name);
  try {
    read(text, options, content);
  } catch (error) {
    if (!hasCode(error, 'USAGE') || error.hint !== undefined || options.format) throw error;
    const others = [...documentFormats, ...exportFormats].filter((other) => other !== format);
    throw wrapError(error, {
      hint: `if the input is not ${format}, use --format ${others.join('|')}`,
    });
  }
  for (const other of alternatives) {
    const input = { name: fileName, chunks: [text] };
    const reading = await orFailure(readFile(input, other, { ...options, format: other }));
    content.risks.push(...compareReadings('ambiguous-format', [format, content], [other, reading]));
  }
}

function isExport(format: string | undefined): boolean {
  return format === 'export' || exportFormats.some((one) => one === format);
}

/** Rejects options that don't apply to the format. Ignoring them would store values the user didn't intend. */
function checkOptions(format: FileFormat | 'export' | 'directory', options: FileOptions): void {
  const reject = (message: string): never => {
    throw new MokvError('USAGE', message, {
      hint: `the input is read as ${format}; omit the flag`,
    });
  };
  if (options.format && format === 'directory') reject('--format applies only to files');
  if (options.document && !['yaml', 'json', 'properties'].includes(format)) {
    reject('--document applies only to YAML and .properties files');
  }
  if (options.var && (options.interpolate === false || !['env', 'compose'].includes(format))) {
    reject('--var applies only to .env files and cannot be used with --no-interpolate');
  }
}

async function isDirectory(path: string): Promise<boolean> {
  return (await stat(path).catch(rethrowFileError('read', path))).isDirectory();
}

async function readExport(
  records: RecordBatches | readonly Iterable<JsonRecord>[],
  { format, ttl = true }: FileOptions,
  content: FileContent,
): Promise<void> {
  const { ExportReader } = await import('./read-export.ts');
  const reader = new ExportReader(exportFormats.find((one) => one === format));
  for await (const items of reader.items(records, (risk) => void content.risks.push(risk))) {
    for (const { key, value, valueType, ttlMs } of items) {
      content.set(key, value);
      content.setType(key, valueType);
      content.expiries.set(content.prefix + key, ttl && ttlMs ? steadyTimeMs() + ttlMs : undefined);
    }
  }
  reader.rejectBinaryKeys();
  content.notes.push(...reader.notes());
  content.isPartial = reader.isPartial;
}

/** Reads each file as a key. Counts and sizes are checked before the first file is read. */
async function readDirectory(
  directory: string,
  content: FileContent,
  onSkipped?: (notice: string) => Promise<void>,
): Promise<void> {
  let path = directory;
  try {
    const root = join(await realpath(directory), sep);
    const names: string[] = [];
    const hold = limitTree(directory, fileHint);
    for await (const [name, kind] of walk(directory, '', [root])) {
      path = join(directory, name);
      if (kind !== 'hidden') checkText(`the name of ${quoted(path)}`, name);
      if (kind === 'other')
        await onSkipped?.(`skipping ${path}: not a regular file inside ${directory}`);
      if (kind === 'file') {
        content.checkCount(names.push(name));
        const value = { length: statSync(path).size };
        checkValueSize(name, hold({ key: name, value }).value.length);
      } else content.skip(name);
    }
    for (const name of names.sort()) {
      // The thread pool costs more than reading a small file. The pause lets signals through.
      await setImmediate();
      const { bytes } = readSmallFileSync(join(directory, name));
      if (bytes.length === 0) content.setBlank(name);
      else content.set(name, bytes);
    }
    content.readHidden = async (name) => {
      const { real, type } = await resolveInside(root, join(root, name));
      return type?.isFile() ? (await readSmallFile(real)).bytes : undefined;
    };
  } catch (error) {
    throw toFileError(error, 'read', path);
  }
}

/**
 * Walks the directory tree, but not hidden folders such as `.git`. A mounted ConfigMap links each of its items, hidden or
 * not, into a folder whose name starts with `..`. `parents` has the real path of each folder from the root down.
 */
async function* walk(
  directory: string,
  folder: string,
  parents: readonly [string, ...string[]],
): AsyncGenerator<[name: string, kind: 'file' | 'hidden' | 'other'], void, void> {
  const [root] = parents;
  const path = join(directory, folder);
  const entries = await opendir(path, { bufferSize: 1024 }).catch(rethrowFileError('read', path));
  for await (const entry of entries) {
    const name = folder + entry.name;
    const own = { real: join(parents.at(-1) ?? root, entry.name), type: entry };
    const { real, type } = entry.isSymbolicLink() ? await resolveInside(root, own.real) : own;
    const isMounted = /(^|\/)\.\.[^/]+\//.test(real.slice(root.length));
    if (entry.name.startsWith('.') && !isMounted) yield [name, 'hidden'];
    else if (type?.isDirectory() && !parents.includes(real))
      yield* walk(directory, `${name}/`, [...parents, real]);
    else yield [name, type?.isFile() ? 'file' : 'other'];
  }
}

/** Follows only symlinks that resolve inside the directory. Other links could publish any file on the machine. */
async function resolveInside(root: string, path: string): Promise<{ real: string; type?: Stats }> {
  const real = await realpath(path).catch(() => '');
  return real.startsWith(root) ? { real, type: await stat(real) } : { real: '' };
}
