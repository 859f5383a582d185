import { expect, it } from 'vitest';
import { managedHomeForEachTest } from '../../../../test/support/managed-home.ts';
import type { ManagedFile, RememberedSettings } from '../../config/managed-file.ts';
import { type ManagedState, planManagedStep, type StepInput } from './managed-state.ts';

const home = managedHomeForEachTest();

const named = { 'node-name': 'n1' };
const own = { ...named, 'data-dir': './mine', 'rpc-port': '1' };
const guessed = { ...named, 'data-dir': './data' };

interface Situation extends Partial<Pick<StepInput, 'cluster' | 'request'>> {
  /** The settings in managed.yaml now. Without them, the file is missing. */
  readonly stored?: RememberedSettings;
  readonly atStartup?: RememberedSettings;
  readonly managesCertificates?: boolean;
  readonly hasOtherData?: boolean;
}

async function inputFor({ stored, atStartup = {}, ...rest }: Situation): Promise<StepInput> {
  const { config } = await home.load();
  if (config.managed === undefined) throw new Error('the node has no cert-dir');
  const file: ManagedFile | undefined = stored && { settings: stored, members: [] };
  return {
    config,
    managed: { ...config.managed, settings: own, storedSettings: atStartup },
    directory: file && { file, managesCertificates: true, hasOtherData: false, ...rest },
    cluster: { members: ['127.0.0.2:1'], isComplete: true, hasCluster: true },
    request: 'check',
    ...rest,
  };
}

type Row = [string, ManagedState, Situation, ManagedState, string, RememberedSettings?];

// biome-ignore format: one transition per line
const rows: Row[] = [
  ['no file', 'remembering', {}, 'detached', ''],
  ['a request without a file', 'detached', { request: 'remember' }, 'detached', ''],
  ["another node's name", 'trial', { stored: { 'node-name': 'n2' } }, 'detached', ''],
  ['a twin with the same name', 'trial', { stored: guessed, hasOtherData: true }, 'detached', ''],
  ['a first start', 'starting', { stored: {} }, 'trial', 'renew write', {}],
  ['a later check', 'trial', { stored: {} }, 'trial', 'renew'],
  ["the operator's CA", 'starting', { stored: {}, managesCertificates: false }, 'trial', ''],
  ['an invitation', 'trial', { stored: {}, request: 'remember' }, 'remembering', 'renew write', own],
  ['an unfinished start', 'starting', { stored: named, atStartup: named, cluster: undefined }, 'starting', 'renew'],
  ['new flags', 'starting', { stored: guessed, atStartup: guessed }, 'remembering', 'renew write', own],
  ['explicit TLS files', 'starting', { stored: own, atStartup: own, managesCertificates: false }, 'remembering', 'write', own],
  ['an init during the start', 'starting', { stored: { ...own, 'rpc-port': '2' }, atStartup: own }, 'remembering', 'renew write', { ...own, 'rpc-port': '2' }],
  ['a line deleted during the start', 'starting', { stored: named, atStartup: own }, 'remembering', 'renew write', named],
  ['a conversion during the start', 'starting', { stored: guessed }, 'remembering', 'reload renew write', own],
  ['a conversion', 'detached', { stored: { ...guessed, 'rpc-port': '2' } }, 'remembering', 'reload renew write', { ...own, 'rpc-port': '2' }],
  ['a later edit', 'remembering', { stored: guessed, hasOtherData: true }, 'remembering', 'renew write', guessed],
  ['a conversion that was undone', 'remembering', { stored: {} }, 'trial', 'renew'],
];

it.each(rows)('handles %s when %s', async (...row) => {
  const [, state, situation, next, actions, settings] = row;
  const input = await inputFor(situation);
  const { state: reached, ...step } = planManagedStep(state, input);
  expect([reached, Object.keys(step).sort().join(' '), step.write?.settings]).toEqual([
    next,
    actions,
    settings,
  ]);
  // A write wakes the file watcher, so the following step must change nothing.
  const file = step.write ?? input.directory?.file;
  const directory = input.directory && file && { ...input.directory, file };
  const again = planManagedStep(reached, { ...input, directory });
  expect([again.state, again.write ?? file, again.reload]).toEqual([reached, file, undefined]);
});
