import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { pages, samplesOf } from '../support/manual/samples.ts';

const files = execFileSync('git', ['ls-files'], { encoding: 'utf8' }).trim().split('\n');
const { scripts } = JSON.parse(readFileSync('package.json', 'utf8'));

describe('the documentation', () => {
  it.each(pages)('names only files, sections and npm scripts that exist: %s', (page) => {
    const text = proseOf(page);
    const ofCheckout = samplesOf(page).filter(({ marks }) => marks.test === 'checkout');
    const code = [...(text.match(/`[^`]+`/g) ?? []), ...ofCheckout.map(({ code }) => code)];
    expect({
      links: linksOf(page).filter((link) => !exists(link)),
      files: code.flatMap(missingFiles),
      scripts: code.flatMap(missingScripts),
    }).toEqual({ links: [], files: [], scripts: [] });
  });

  it('has a test for every sample', () => {
    const tests = [undefined, 'checkout', 'debian', 'helm', 'http-clients', 'npm', 'podman'];
    const unknown = pages.flatMap(samplesOf).filter(({ marks }) => !tests.includes(marks.test));
    expect(unknown.map(({ place }) => place)).toEqual([]);
  });

  it('links from the README to every page, at most over one other', () => {
    const pagesFrom = (page: string): string[] =>
      linksOf(page)
        .map((link) => link.replace(/#.*/, ''))
        .filter((file) => file.endsWith('.md'));
    const near = pagesFrom('README.md').flatMap((page) => [page, ...pagesFrom(page)]);
    expect(pages.filter((page) => page !== 'README.md' && !near.includes(page))).toEqual([]);
  });

  it('has every page and section that the code names', () => {
    const search = ['grep', '-hoE', 'docs/[a-z/-]+\\.md(#[a-z0-9-]+)?', '--', ':!*.md'];
    const named = new Set(execFileSync('git', search, { encoding: 'utf8' }).trim().split('\n'));
    expect([...named].filter((link) => !exists(link))).toEqual([]);
  });
});

function proseOf(page: string): string {
  return readFileSync(page, 'utf8').replaceAll(/^ *```.*?^ *```/gms, '');
}

/** Its relative links, as paths from the root of the repository. */
function linksOf(page: string): string[] {
  return [...proseOf(page).matchAll(/\]\(([^)\s]+)\)/g)]
    .map(([, target = '']) => target)
    .filter((target) => !/^[a-z]+:/.test(target))
    .map((target) => (target.startsWith('#') ? page + target : join(dirname(page), target)));
}

function exists(link: string): boolean {
  const [file = '', anchor] = link.split('#');
  return existsSync(file) && (anchor === undefined || anchorsOf(file).includes(anchor));
}

/** As GitHub makes them of headings. */
function anchorsOf(file: string): string[] {
  return [...proseOf(file).matchAll(/^#+ (.+)$/gm)].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N}\s_-]/gu, '')
      .replaceAll(' ', '-'),
  );
}

/** Source files and pages, whose leading folders may be left out, and any path below a top folder. */
function missingFiles(code: string): string[] {
  const names =
    /(?<![\w./-])(?:[\w./-]+\.(?:tsx?|proto|md)\b|(?:src|test|docs|deploy|scripts|example|proto)\/[\w./-]+)/g;
  return (code.match(names) ?? []).filter(
    (path) => !files.some((file) => `/${file}/`.includes(`/${path.replace(/\/$/, '')}/`)),
  );
}

function missingScripts(code: string): string[] {
  return (code.match(/(?<=npm run )[\w:]+/g) ?? []).filter((name) => !(name in scripts));
}
