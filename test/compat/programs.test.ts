import { globSync, readFileSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { freePorts } from '../support/free-port.ts';
import { NodeProcess } from '../support/processes/mokv-process.ts';
import { releasedSamples } from '../support/processes/released-build.ts';
import { runProgram } from '../support/processes/source-program.ts';
import {
  comparison,
  editedCopy,
  handWrittenValues,
  suppliedResults,
  typeErrors,
  withLooseMembers,
  withoutMessages,
} from '../support/released/types.ts';

const built = (entry: string): string => join(import.meta.dirname, `../../dist/${entry}.d.ts`);
const programs = (pattern: string): string[] => globSync(pattern, { cwd: releasedSamples }).sort();

/** Releases whose generated messages lack fields that a later release requires. */
const beforeMessagesWereFrozen = /^(321f01d|1af3074|c18bc58)\//;

describe('the built type declarations', () => {
  let directory: string;

  beforeEach(async () => {
    directory = await mkdtemp(join(tmpdir(), 'mokv-types-'));
  });

  afterEach(() => rm(directory, { recursive: true }));

  it("compile each release's programs and cover all of its declarations", () => {
    const files = programs('*/{.,programs}/*.ts').map((file) => join(releasedSamples, file));
    const comparisons = programs('*/types/*.d.ts').flatMap((file) => {
      const [old, current] = [join(releasedSamples, file), built(basename(file, '.d.ts'))];
      const results = beforeMessagesWereFrozen.test(file)
        ? editedCopy(directory, old, withoutMessages)
        : old;
      return [
        comparison(editedCopy(directory, old, withLooseMembers), current),
        handWrittenValues(old, current),
        suppliedResults(results, current),
      ];
    });
    const client = JSON.stringify(built('client').replace(/d\.ts$/, 'js'));
    const members = `import type { KvClient, MemberRecord, MembersView, MemberState, ReportedMember } from ${client};
      (member: MemberRecord): [boolean | null, string | null] => [member.behind, member.commit];
      (member: ReportedMember): MemberState => member.state;
      (view: MembersView): KvClient['cluster']['members'] => async () => view;
      async ({ cluster }: KvClient, one: MemberRecord) => (await cluster.members()).members.includes(one);`;
    expect(typeErrors(files, [...comparisons, members])).toBe('');
  });

  it('fail the comparison if a result gains a required field or loses a variant', () => {
    const frozen = join(releasedSamples, '20fae4b/types/client.d.ts');
    const narrowed = editedCopy(directory, built('client'), (text) =>
      text
        .replace('readonly state?: any', 'readonly state?: any; readonly zone: string')
        .replace('interface WhoCanResponse {', '$& total: number;')
        .replace(" | 'non-voter'", ''),
    );
    const errors = typeErrors([], [suppliedResults(frozen, narrowed)]);
    const paths = ['members()[].members[].zone', 'whoCanAndWhy()[].total', 'members[].raft'];
    expect(paths.filter((path) => !errors.includes(path))).toEqual([]);
  });

  it('fail the comparison if a declaration is removed or narrowed', async () => {
    const losses = [
      [/^ *readonly keepTtl\?.*\n/m, '', 'SetOptions.keepTtl'],
      [" | 'notEqual'", '', 'Compare.relation'],
      [/^ *stepDown\(.*\n/m, '', 'ClusterClient.stepDown'],
      ['raftLog(count: number', 'raftLog(count: 1', 'ClusterClient.raftLog()'],
      ['readonly more: boolean', 'readonly more?: boolean', 'KvClient.range()'],
      [' LeaseInfo, ', ' ', "no exported member 'LeaseInfo'"],
      ['export declare function observe', 'declare function observe', "'observe' does not exist"],
    ] as const;
    const lessened = join(directory, 'client.d.ts');
    const whole = readFileSync(built('client'), 'utf8');
    await writeFile(
      lessened,
      losses.reduce((text, [old, less]) => text.replace(old, less), whole),
    );
    const frozen = join(releasedSamples, '1af3074/types/client.d.ts');
    const errors = typeErrors([], [comparison(frozen, lessened)]);
    expect(losses.filter(([, , error]) => !errors.includes(error))).toEqual([]);
  });
});

describe('the examples of 321f01d', () => {
  let home: string;

  beforeEach(async () => {
    home = await mkdtemp(join(tmpdir(), 'mokv-released-'));
  });

  afterEach(() => rm(home, { recursive: true }));

  it('use the client library against a node and exit', async () => {
    const node = await NodeProcess.create(home);
    await node.start();
    try {
      expect(
        await runProgram('test/compat/released/321f01d/client.ts', [
          node.endpoint,
          join(home, '.mokv'),
        ]),
      ).toEqual({
        code: 0,
        stdout: [
          'example/a = 1 at revision 1',
          'somebody else was faster',
          'example/a = 1',
          'example/b = 2',
          'holding the lock, token known',
          'delete seen',
          '',
        ].join('\n'),
      });
    } finally {
      await node.end('SIGTERM');
    }
  });

  it('embed a node and exit once it is stopped', async () => {
    const [rpc, gossip] = await freePorts(2);
    expect(
      await runProgram('test/compat/released/321f01d/embed.ts', [home, `${rpc}`, `${gossip}`]),
    ).toEqual({
      code: 0,
      stdout: 'hello from inside\n',
    });
  });
});

// Run concurrently, because the programs mostly wait for elections or gossip.
it.concurrent.for(programs('*/programs/*.ts'))(
  '%s behaves as it did with its own release',
  async (file, { expect, onTestFinished }) => {
    const own = await mkdtemp(join(tmpdir(), 'mokv-program-'));
    onTestFinished(() => rm(own, { recursive: true }));
    const ports = (await freePorts(6)).map(String);
    const ended = await runProgram(join(releasedSamples, file), [own, ...ports]);
    expect(ended).toEqual({ code: 0, stdout: '' });
  },
);
