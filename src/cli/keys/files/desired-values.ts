import { stat } from 'node:fs/promises';
import { MokvError } from '../../../shared/errors.ts';
import { hasCode, wrapError } from '../../../shared/failures.ts';
import { rethrowFileError } from '../../../shared/files/file-error.ts';
import {
  type JsonRecord,
  readJsonRecords,
  splitJsonRecords,
} from '../../arguments/json-records.ts';
import { readDocument } from '../../arguments/read-input.ts';
import type { CommandContext } from '../../command-context.ts';
import { parseEmptyKeys } from './empty-keys.ts';
import { readEnv } from './env-file.ts';
import { FileContent } from './file-content.ts';
import {
  detectFileFormat,
  detectFormat,
  documentFormats,
  exportFormats,
  type FileFormat,
  type FileOptions,
} from './file-format.ts';
import { readDirectory } from './read-directory.ts';

/** Reads the desired keys and values from a directory, a file or stdin. */
export async function readDesired(
  context: CommandContext,
  path: string,
  options: FileOptions,
): Promise<FileContent> {
  const content = new FileContent(options.prefix ?? '', path === '-' ? 'stdin' : path);
  if (path !== '-' && (await isDirectory(path))) {
    checkFlags('directory', options);
    await readDirectory(context, path, content);
    return content;
  }
  const format = options.format ?? (await detectFileFormat(path));
  if (format !== undefined) checkFlags(format, options);
  if (format === 'toml') {
    const { readToml } = await import('./read-toml.ts');
    await readToml(context, path, content);
  } else if (format === 'properties') {
    const { readProperties } = await import('./read-properties.ts');
    await readProperties(context, path, options, content);
  } else if (path !== '-' && isExport(format)) {
    await readExport(readJsonRecords(context, path), options, content);
  } else {
    await readText(await readDocument(context, path), path, options, content);
  }
  return content;
}

async function readText(
  text: string,
  path: string,
  options: FileOptions,
  content: FileContent,
): Promise<void> {
  const format = options.format ?? detectFormat(path, text, content.notes);
  checkFlags(format, options);
  if (isExport(format)) return readExport(splitJsonRecords(text), options, content);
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
}

function isExport(format: string | undefined): boolean {
  return format === 'export' || exportFormats.some((one) => one === format);
}

/** Rejects flags that don't apply to the format. Ignoring them would store values the user didn't intend. */
function checkFlags(format: FileFormat | 'export' | 'directory', options: FileOptions): void {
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
  records: AsyncIterable<JsonRecord> | Iterable<JsonRecord>,
  { format }: FileOptions,
  content: FileContent,
): Promise<void> {
  const { ExportReader } = await import('./read-export.ts');
  const reader = new ExportReader(exportFormats.find((one) => one === format));
  for await (const { key, value, ttlMs } of reader.items(records)) {
    if (ttlMs !== undefined) content.noteKey(key, 'TTL ignored; use import to preserve TTLs');
    content.set(key, value);
  }
  reader.rejectBinaryKeys();
  content.notes.push(...reader.notes());
  content.isPartial = reader.isPartial;
}
