import { expect, it } from 'vitest';
import packageJson from '../../package.json' with { type: 'json' };
import { manPages } from './man-pages.ts';

const pages = await manPages();

it('package.json lists a man page for every command', () => {
  expect(packageJson.man).toEqual([...pages.keys()].map((name) => `dist/man/${name}.1`).sort());
});

it.each([...pages])('%s is well-formed', (name, page) => {
  const [title, heading, summary] = page.split('\n');
  expect([title, heading]).toEqual([`.TH ${name.toUpperCase()} 1 "" mokv`, '.SH NAME']);
  expect(summary).toMatch(new RegExp(`^${name.replaceAll('-', String.raw`\\-`)} \\\\- .+[^.]$`));
  const requests = page.match(/^\.\w*/gm) ?? [];
  expect(requests.filter((one) => !knownRequests.includes(one))).toEqual([]);
  expect(requests.filter((one) => one === '.nf').length).toBe(
    requests.filter((one) => one === '.fi').length,
  );
});

const knownRequests = ['.TH', '.SH', '.SS', '.TP', '.B', '.I', '.BR', '.RI', '.nf', '.fi'];
