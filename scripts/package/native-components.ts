import { execFileSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** A component of the executable that is not an npm package. */
export interface NativeComponent {
  readonly name: string;
  /** Undefined if the component's source does not specify a version. */
  readonly version: string | undefined;
  /** An SPDX expression. */
  readonly license: string;
  /** The CPE vendor and product, which vulnerability scanners use to identify the component. */
  readonly product: string;
  readonly licenseText: string;
}

/**
 * Lists the native components of the executable. `node` is the directory of the shipped Node.js, and `builder` is the
 * same version for this machine.
 */
export function nativeComponents(node: string, builder: string): NativeComponent[] {
  const versions: NodeJS.ProcessVersions = JSON.parse(
    execFileSync(builder, ['--print', 'JSON.stringify(process.versions)'], {
      encoding: 'utf8',
      env: {},
    }),
  );
  const read = (...path: string[]): string => readFileSync(join(...path), 'utf8');
  const deps = 'node_modules/classic-level/deps';
  const [levelDb] = globSync(`${deps}/leveldb/leveldb-*`);
  if (levelDb === undefined) throw new Error(`${deps} has no LevelDB sources`);
  return [
    {
      name: 'Node.js',
      version: versions.node,
      license: 'MIT',
      product: 'nodejs:node.js',
      licenseText: read(node, 'LICENSE'),
    },
    {
      name: 'OpenSSL',
      version: versions.openssl,
      license: 'Apache-2.0',
      product: 'openssl:openssl',
      licenseText:
        'OpenSSL is linked into Node.js. Its license is included in the Node.js license above.\n',
    },
    {
      name: 'LevelDB',
      version: levelDb.replace(/.*-/, ''),
      license: 'BSD-3-Clause',
      product: 'google:leveldb',
      licenseText: read(levelDb, 'LICENSE'),
    },
    {
      name: 'Snappy',
      // Snappy's version is unknown: classic-level's generated headers declare an older version than the source it
      // vendors.
      version: undefined,
      license: 'BSD-3-Clause',
      product: 'google:snappy',
      licenseText: read(deps, 'snappy/snappy/COPYING'),
    },
  ];
}

export function licenseSection({ name, version, license, licenseText }: NativeComponent): string {
  return `${version === undefined ? name : `${name} ${version}`} (${license})\n\n${licenseText}`;
}

/** Returns the npm package's SBOM with the native components added. */
export function billOfMaterials(native: readonly NativeComponent[]): string {
  const bill: { readonly components: readonly object[] } = JSON.parse(
    readFileSync('dist/sbom.cdx.json', 'utf8'),
  );
  const added = native.map(({ name, version, license, product }) => ({
    type: 'library',
    'bom-ref': product,
    name,
    version,
    cpe: `cpe:2.3:a:${product}:${version ?? '*'}:*:*:*:*:*:*:*`,
    licenses: [{ expression: license }],
  }));
  return `${JSON.stringify({ ...bill, components: [...added, ...bill.components] }, undefined, 2)}\n`;
}
