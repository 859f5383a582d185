import {
  chmodSync,
  chownSync,
  existsSync,
  mkdirSync,
  renameSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { sha256Of } from '../../../src/shared/sha256.ts';
import type { DataObject, Pod, Projection, Source, Volume } from './objects.ts';

/** The sources for a pod's projected files. */
export interface Contents {
  readonly secrets: readonly DataObject[];
  readonly configMaps: readonly DataObject[];
  readonly token: string;
}

type File = readonly [path: string, text: string];

/** Creates an empty volume as the kubelet would: owned by root and writable by the pod's group. */
export function prepareClaim(directory: string, { spec }: Pod): void {
  mkdirSync(directory, { recursive: true });
  chownSync(directory, 0, spec.securityContext.fsGroup);
  chmodSync(directory, 0o2775);
}

/**
 * Writes or updates a Secret or ConfigMap volume in the kubelet's layout: each file is a symlink through `..data`,
 * which is replaced atomically. Returns false if a source object is missing.
 */
export function project(directory: string, volume: Volume, pod: Pod, contents: Contents): boolean {
  const { secret, configMap, projected } = volume;
  const single = secret ? { secret: { name: secret.secretName } } : configMap && { configMap };
  const found = (projected?.sources ?? (single ? [single] : [])).map((source) =>
    filesOf(source, pod, contents),
  );
  if (found.includes(undefined)) return false;
  const files = found.flatMap((some) => some ?? []);
  const version = `..${sha256Of(JSON.stringify(files))}`;
  if (existsSync(join(directory, version))) return true;
  mkdirSync(join(directory, version), { recursive: true, mode: 0o755 });
  for (const [path, text] of files) {
    const file = join(directory, version, path);
    writeFileSync(file, text);
    chownSync(file, 0, pod.spec.securityContext.fsGroup);
    chmodSync(file, ((secret ?? configMap ?? projected)?.defaultMode ?? 0) | 0o440);
  }
  symlinkSync(version, join(directory, '..data_tmp'));
  renameSync(join(directory, '..data_tmp'), join(directory, '..data'));
  for (const [path] of files) {
    if (!existsSync(join(directory, path))) symlinkSync(`..data/${path}`, join(directory, path));
  }
  return true;
}

function filesOf(source: Source, pod: Pod, contents: Contents): readonly File[] | undefined {
  if (source.secret) return itemsOf(source.secret, contents.secrets, 'base64');
  if (source.configMap) return itemsOf(source.configMap, contents.configMaps, 'utf8');
  if (source.serviceAccountToken) return [[source.serviceAccountToken.path, contents.token]];
  return [['namespace', pod.metadata.namespace]];
}

function itemsOf(
  { name, items }: Projection,
  objects: readonly DataObject[],
  encoding: BufferEncoding,
): readonly File[] | undefined {
  const data = objects.find(({ metadata }) => metadata.name === name)?.data;
  if (data === undefined) return undefined;
  return (items ?? Object.keys(data).map((key) => ({ key, path: key }))).map(({ key, path }) => {
    const text = data[key];
    if (text === undefined) throw new Error(`${name} has no key ${key}`);
    return [path, Buffer.from(text, encoding).toString()];
  });
}
