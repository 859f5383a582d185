import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** A part of the executable that is no npm package. */
export interface NativeComponent {
  readonly name: string;
  /** Undefined if its sources do not state it. */
  readonly version: string | undefined;
  /** An SPDX expression. */
  readonly license: string;
  /** The vendor and product of its CPE name, by which vulnerability scanners find it. */
  readonly product: string;
  readonly licenseText: string;
}

/** `node` is the directory of the Node.js that is packaged, which has the version that runs this script. */
export function nativeComponents(node: string): NativeComponent[] {
  const read = (...path: string[]): string => readFileSync(join(...path), 'utf8');
  const deps = 'node_modules/classic-level/deps';
  const [levelDb] = globSync(`${deps}/leveldb/leveldb-*`);
  if (levelDb === undefined) throw new Error(`${deps} has no LevelDB sources`);
  return [
    {
      name: 'Node.js',
      version: process.versions.node,
      license: 'MIT',
      product: 'nodejs:node.js',
      licenseText: read(node, 'LICENSE'),
    },
    {
      name: 'OpenSSL',
      version: process.versions.openssl,
      license: 'Apache-2.0',
      product: 'openssl:openssl',
      licenseText:
        'It is linked into Node.js, whose license above includes the license of OpenSSL.\n',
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
      // The version in classic-level's generated headers is older than the sources beside them.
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

/** The SBOM of the npm package, extended by these components. */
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
