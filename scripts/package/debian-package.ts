import { execFile, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { cpSync, mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { promisify } from 'node:util';
import { version } from '../../src/shared/version.ts';
import { gzip, normalizeFiles, sourceDateEpoch } from './archive.ts';
import type { Architecture } from './executable.ts';

/** Builds a .deb in release/ from the install tree. Returns its file name, or an empty list if dpkg is missing. */
export async function writeDebianPackage(
  tree: string,
  architecture: Architecture,
  scratch: string,
): Promise<string[]> {
  if (spawnSync('dpkg-deb', ['--version']).error !== undefined) {
    process.stderr.write('skipping the .deb package: dpkg-deb is not installed\n');
    return [];
  }
  const root = join(scratch, 'deb');
  const at = (path: string): string => join(root, path);
  cpSync(tree, at('usr'), { recursive: true });
  // Debian's zsh searches site-functions only under /usr/local.
  renameSync(at('usr/share/zsh/site-functions'), at('usr/share/zsh/vendor-completions'));
  cpSync(at('usr/share/mokv/mokv.yaml'), at('etc/mokv/mokv.yaml'));
  // Use an absolute path, or systemd would prefer a mokv binary in /usr/local over the packaged one.
  const unit = at('usr/lib/systemd/system/mokv.service');
  writeFileSync(unit, readFileSync(unit, 'utf8').replaceAll('=mokv serve', '=/usr/bin/mokv serve'));
  const control = readFileSync('deploy/debian/control', 'utf8');
  writeFileSync(at('usr/share/doc/mokv/changelog.gz'), gzip(changelog(control)));
  cpSync('deploy/debian/lintian-overrides', at('usr/share/lintian/overrides/mokv'));
  const files = filesIn(at('usr')).map((path) => ({ path, content: readFileSync(path) }));

  mkdirSync(at('DEBIAN'));
  for (const script of ['postinst', 'prerm', 'postrm']) {
    writeFileSync(at(`DEBIAN/${script}`), readFileSync(`deploy/debian/${script}`), { mode: 0o755 });
  }
  // Avoid changing this file, even its comments: dpkg would stop the upgrade to prompt everyone who has edited it.
  writeFileSync(at('DEBIAN/conffiles'), '/etc/mokv/mokv.yaml\n');
  const sums = files.map(
    ({ path, content }) =>
      `${createHash('md5').update(content).digest('hex')}  ${relative(root, path)}\n`,
  );
  writeFileSync(at('DEBIAN/md5sums'), sums.join(''));
  const sizeKib = files.reduce((sum, { content }) => sum + Math.ceil(content.length / 1024), 0);
  const fields = `Version: ${version}\nArchitecture: ${architecture}\nInstalled-Size: ${sizeKib}\n`;
  writeFileSync(at('DEBIAN/control'), control + fields);

  const name = `mokv_${version}_${architecture}.deb`;
  const build = ['--root-owner-group', '-Zgzip', '-z6', '--build', root, join('release', name)];
  normalizeFiles(root);
  const env = { ...process.env, SOURCE_DATE_EPOCH: `${sourceDateEpoch}` };
  await promisify(execFile)('dpkg-deb', build, { env });
  return [name];
}

/** Generates the changelog that Debian requires. Its only entry refers to CHANGELOG.md. */
function changelog(control: string): string {
  const [, maintainer] = /^Maintainer: (.*)/m.exec(control) ?? [];
  const date = new Date(sourceDateEpoch * 1000).toUTCString().replace('GMT', '+0000');
  return `mokv (${version}) unstable; urgency=medium

  * See CHANGELOG.md in this directory.

 -- ${maintainer}  ${date}
`;
}

function filesIn(directory: string): string[] {
  const entries = readdirSync(directory, { recursive: true, withFileTypes: true });
  return entries.flatMap((one) => (one.isFile() ? [join(one.parentPath, one.name)] : [])).sort();
}
