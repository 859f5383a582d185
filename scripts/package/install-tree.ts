import { globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { completionScripts } from '../../src/cli/commands/completion/completion-scripts.ts';
import { manPages } from '../build/man-pages.ts';
import { gzip } from './archive.ts';
import { type Architecture, addonPath, writeExecutable } from './executable.ts';

/** Maps each destination in the install tree to its source file in the repository. */
const copies = {
  'lib/systemd/system/mokv.service': 'deploy/systemd/mokv.service',
  'lib/sysusers.d/mokv.conf': 'deploy/systemd/sysusers.conf',
  'lib/tmpfiles.d/mokv.conf': 'deploy/systemd/tmpfiles.conf',
  'share/mokv/mokv.yaml': 'deploy/systemd/mokv.yaml',
  'share/mokv/logrotate.conf': 'deploy/logrotate/mokv.conf',
  'share/mokv/prometheus-rules.yaml': 'deploy/prometheus/rules.yaml',
  'share/mokv/grafana-dashboard.json': 'deploy/grafana/mokv.json',
  'share/doc/mokv/copyright': 'LICENSE',
} as const;

/** Writes the install tree, laid out for /usr or /usr/local. `scratch` must be an empty directory. */
export async function writeInstallTree(
  tree: string,
  architecture: Architecture,
  scratch: string,
): Promise<void> {
  const write = (path: string, content: string | Buffer): void => {
    mkdirSync(dirname(join(tree, path)), { recursive: true });
    writeFileSync(join(tree, path), content);
  };
  mkdirSync(join(tree, 'bin'), { recursive: true });
  const { licenses, sbom } = await writeExecutable(join(tree, 'bin/mokv'), architecture, scratch);
  write('lib/mokv/classic-level.node', readFileSync(addonPath(architecture)));
  write('share/doc/mokv/THIRD-PARTY-LICENSES.txt', licenses);
  write('share/doc/mokv/sbom.cdx.json', sbom);
  for (const [path, source] of Object.entries(copies)) write(path, readFileSync(source));
  for (const page of globSync(['*.md', 'docs/**/*.md'])) {
    write(`share/doc/mokv/${page}`, readFileSync(page));
  }
  for (const [name, page] of await manPages()) write(`share/man/man1/${name}.1.gz`, gzip(page));
  write('share/bash-completion/completions/mokv', completionScripts.bash);
  write('share/zsh/site-functions/_mokv', completionScripts.zsh);
  write('share/fish/vendor_completions.d/mokv.fish', completionScripts.fish);
}
