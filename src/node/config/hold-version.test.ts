import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { parseList, readList } from '../../../test/support/released/list.ts';
import { configKeyNames, configKeys } from './config-keys.ts';
import type { ConfigInput } from './config-source.ts';
import { loadConfig } from './load-config.ts';
import { holdWarnings } from './warnings.ts';

const hold = { MOKV_HOLD_VERSION: 'true' };

async function load(env: ConfigInput['env'], flags: ConfigInput['flags'], remembered = '') {
  const certDir = await mkdtemp(join(tmpdir(), 'mokv-hold-'));
  onTestFinished(() => rm(certDir, { recursive: true }));
  await writeFile(join(certDir, 'managed.yaml'), `node-name: n1\n${remembered}`);
  const place = { home: certDir, cwd: certDir, hostname: 'n1', canBeManaged: true };
  const loaded = await loadConfig({ ...place, env, flags: { 'cert-dir': certDir, ...flags } });
  return { settings: loaded.config.managed?.settings, warnings: holdWarnings(loaded) };
}

/** Treats leader-priority as a setting that the previous release lacks. */
function pretendNewSetting(): void {
  Object.assign(configKeys['leader-priority'], { since: '9.0.0' });
  onTestFinished(() => void Reflect.deleteProperty(configKeys['leader-priority'], 'since'));
}

it('knows each setting that the previous release rejects', () => {
  const known = new Set(
    parseList(readList()).map((fact) => /^\[configuration\] (.*): MOKV_/.exec(fact)?.[1]),
  );
  expect(configKeyNames.filter((key) => 'since' in configKeys[key])).toEqual(
    configKeyNames.filter((key) => !known.has(key)),
  );
});

it('remembers a new setting only without the hold', async () => {
  pretendNewSetting();
  const flags = { 'leader-priority': '5', 'verify-every': '5m' };
  expect(await load({}, flags)).toMatchObject({ settings: flags, warnings: [] });
  const { settings, warnings } = await load(hold, flags);
  expect(Object.keys(settings ?? {}).sort()).toEqual(['data-dir', 'node-name', 'verify-every']);
  expect(warnings).toEqual([expect.stringMatching(/^--leader-priority is not remembered/)]);
});

it('updates a new setting that was remembered before the hold, and warns about it', async () => {
  pretendNewSetting();
  expect(await load(hold, { 'leader-priority': '7' }, 'leader-priority: 5\n')).toMatchObject({
    settings: { 'leader-priority': '7' },
    warnings: [
      expect.stringContaining(
        'managed.yaml has leader-priority, which releases before 9.0.0 reject',
      ),
    ],
  });
});

it.each([true, 'false'])('never remembers hold-version %s', async (value) => {
  const { settings } = await load({}, { 'hold-version': value });
  expect(settings).not.toHaveProperty('hold-version');
});
