import { expect, it } from 'vitest';
import { findImportViolations } from './import-violations.ts';

const faultsOf = (sources: Record<string, string>) =>
  findImportViolations(new Map(Object.entries(sources)));
const importing = (specifier: string) => `import { x } from '${specifier}';`;

it.each([
  ['shared/a.ts', '../api/b.ts'],
  ['client/keys/a.ts', '@grpc/grpc-js'],
  ['supervisor/a.ts', '../cli/b.ts'],
  ['supervisor/process/a.ts', '../../terminal/b.ts'],
  ['supervisor/a.ts', 'commander'],
  ['node/maintenance/backup/a.ts', '../../../supervisor/supervise.ts'],
  ['tui/a.tsx', '../cli/b.ts'],
  ['trees/plan/a.ts', '../../cli/b.ts'],
  ['trees/a.ts', '../terminal/b.ts'],
  ['trees/a.ts', 'commander'],
  ['cli/commands/servers.ts', '../../node/start/b.ts'],
  ['cli/commands/shared/keys/a.ts', '../../get.ts'],
  ['cli/framework/a.ts', '../advice/b.ts'],
  ['cli/framework/a.ts', '../repl/b.ts'],
  ['cli/advice/a.ts', '../commands/get.ts'],
  ['cli/repl/a.ts', '../commands/get.ts'],
  ['cli/repl/a.ts', '../command-table.ts'],
  ['node/raft/membership/a.ts', 'node:fs/promises'],
  ['node/gossip/core/a.ts', '../gossip-node.ts'],
  ['node/server/http2/a.ts', '../../../shared/net/listen.ts'],
  ['node/server/a.ts', '../raft/raft.ts'],
  ['node/server/store/a.ts', 'protobufjs/minimal.js'],
  ['node/server/store/a.ts', '../grpc/rpc.ts'],
  ['node/server/watch/a.ts', '../../../api/b.ts'],
  ['unlisted/a.ts', '../api/b.ts'],
])('rejects %s importing %s', (file, specifier) => {
  expect(faultsOf({ [file]: importing(specifier) })).toEqual([
    expect.stringContaining('does not allow'),
  ]);
});

it.each([
  "import type { X } from 'zod';",
  "import {\n  x,\n} from 'zod';",
  "export { x } from 'zod';",
  "import 'zod';",
  "const x = await import(\n  'zod'\n);",
])('detects the import in %j', (source) => {
  expect(faultsOf({ 'pki/a.ts': source })).toEqual([
    'src/pki/a.ts imports npm:zod, which scripts/imports/layers.ts does not allow',
  ]);
});

it('reports the imports that form a cycle between two directories, including subdirectories', () => {
  expect(
    faultsOf({
      'node/a/deep/x.ts': importing('../../b/x.ts'),
      'node/b/y.ts': importing('../a/y.ts'),
    }),
  ).toEqual([
    'import cycle between directories:\n  src/node/a/deep/x.ts imports node/b/x.ts\n  src/node/b/y.ts imports node/a/y.ts',
  ]);
});

it('reports a longer cycle once', () => {
  const chain = { 'node/a/x.ts': importing('../b/y.ts'), 'node/b/x.ts': importing('../c/y.ts') };
  expect(faultsOf(chain)).toEqual([]);
  expect(faultsOf({ ...chain, 'node/c/x.ts': importing('../a/y.ts') })).toHaveLength(1);
});

it('allows a directory and its subdirectory to import each other', () => {
  expect(
    faultsOf({ 'node/a/x.ts': importing('./b/x.ts'), 'node/a/b/y.ts': importing('../y.ts') }),
  ).toEqual([]);
});
