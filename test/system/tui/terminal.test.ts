import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { startGossipNode } from '../../../src/node/gossip/gossip-node.ts';
import { buildGossipTags } from '../../../src/node/membership/own-tags.ts';
import { CapturedLog } from '../../support/captured-log.ts';
import { until } from '../../support/poll.ts';
import { hasProgram } from '../../support/prerequisites.ts';
import type { NodeProcess } from '../../support/processes/mokv-process.ts';
import {
  createGossipCluster,
  untilReady,
  untilVoters,
} from '../../support/processes/node-clusters.ts';
import { Terminal } from '../../support/processes/terminal.ts';

const binary = fileURLToPath(new URL('../../../dist/mokv.js', import.meta.url));
const hasTmux = hasProgram('tmux', 'tests of the dashboard at a terminal', '-V');
const confirm = '\x1b[C\r';
const limits = { idleFrameBytes: 1024 } as const;

// The tests run in order, and the last one kills the leader.
describe.skipIf(!hasTmux)('the dashboard for three nodes on a terminal', () => {
  let home: string;
  let nodes: readonly [NodeProcess, NodeProcess, NodeProcess];
  let terminal: Terminal | undefined;

  beforeAll(async () => {
    home = await mkdtemp(join(tmpdir(), 'mokv-top-'));
    nodes = await createGossipCluster(home);
    for (const node of nodes) node.spawn();
    await untilReady(nodes);
    await untilVoters(nodes[0], ['n1', 'n2', 'n3']);
  });

  afterEach(async () => {
    await terminal?.close();
    terminal = undefined;
  });

  afterAll(async () => {
    for (const node of nodes) await node.end('SIGKILL');
    await rm(home, { recursive: true });
  });

  async function top(
    { columns, rows } = { columns: 80, rows: 24 },
    nodeFlags = '',
    EDITOR = 'false',
    flags = '',
  ): Promise<Terminal> {
    const endpoints = nodes.map(({ endpoint }) => endpoint).join(',');
    terminal = await Terminal.start(`${process.execPath} ${nodeFlags} ${binary} top ${flags}`, {
      columns,
      rows,
      env: { HOME: home, MOKV_ENDPOINTS: endpoints, CI: 'true', EDITOR },
    });
    await terminal.shows('quorum 3/3, can lose 1');
    return terminal;
  }

  async function leader(): Promise<NodeProcess> {
    // Pass all endpoints, because a test may have killed any of the nodes.
    const endpoints = nodes.map(({ endpoint }) => endpoint).join(',');
    const { stdout } = await nodes[1].run(['leader', 'show', '-j', '-e', endpoints]);
    const { id } = JSON.parse(stdout) as { id: string };
    const node = nodes[Number(id.slice(1)) - 1];
    if (node === undefined) throw new Error(`${id} is none of ours`);
    return node;
  }

  it('opens at the Changes view with its changes', async () => {
    await nodes[0].run(['set', 'earlier', '1']);
    const at = await top(undefined, '', 'false', '--view changes');
    expect(await at.shows('earlier')).toContain('[6] Changes');
    await nodes[0].run(['delete', 'earlier']);
  });

  it("shows another client's writes in the live key list", async () => {
    const at = await top();

    await at.shows('no keys');
    expect(await nodes[1].run(['set', 'elsewhere', 'seen'])).toMatchObject({ code: 0 });
    await at.shows('elsewhere');

    await at.shows('seen');
  });

  it('keeps its borders around text whose width the terminal measures differently', async () => {
    await nodes[1].run(['set', 'bhasha', 'हिन्दी भाषा']);
    const at = await top({ columns: 100, rows: 30 });
    const screen = await at.shows('हिन्दी भाषा');
    await nodes[1].run(['delete', 'bhasha']);
    expect(screen.match(/^[│┃].*[^│┃\n]$/gm)).toBeNull();
    expect(screen).toMatch(/^ mokv /);
  });

  it('does not count its own reads as load', async () => {
    const at = await top();
    await at.type('/=no such value\r');
    await at.shows('no values contain no such value');
    const searchedMs = Date.now();
    const load = await until('the load of that second', async () => {
      const { stdout } = await nodes[0].run(['top', '--once', '-o', 'json']);
      const { load } = JSON.parse(stdout) as {
        load: { end_second: number; kinds: { kind: string }[] } | null;
      };
      return load && load.end_second > searchedMs / 1000 ? load : undefined;
    });
    expect(load.kinds.map(({ kind }) => kind)).not.toContain('range');
  });

  it('creates, edits, renames and deletes a key, and shows the changes next to the keys', async () => {
    // Like vim, this editor queries the terminal's device attributes and waits for the reply. Its SIGINT simulates
    // Ctrl-C in a program launched from the editor.
    const editor = join(home, 'editor');
    const asks = `stty raw -echo; printf '\\033[c'; read -r -d c; stty sane; trap : INT; kill -INT 0; echo edited > "$1"`;
    await writeFile(editor, `#!/bin/bash\n${asks}\n`, { mode: 0o700 });
    await nodes[0].run(['delete', '--prefix', 'work/', '-y']);
    const at = await top(undefined, '', editor);
    await at.type('W:watch work/\r');
    await at.shows('no changes');
    await at.keys('Escape');
    await at.shows('q quit');
    await at.type(`nwork/a\rfirst\r${confirm}`);
    await at.shows('▸a ');
    await at.type(`T30d\r${confirm}`);
    await at.shows('29d');
    await at.type('e\r');
    expect(await at.shows(' edited ')).not.toContain('FROZEN');
    await at.type('\r');
    expect(await at.shows('Recent versions')).toMatch(/versions.*root\W+edited.*root\W+first/s);
    await at.type(`R2\r${confirm}`);
    expect(await at.shows('▸a2')).toContain('29d');
    await at.type(':get wor');
    // Retry, because Tab completion may time out on a busy machine.
    await until('the key', async () => {
      await at.keys('Tab');
      return (await at.screen()).includes('> get work/a2') || undefined;
    });
    // Retype the line, because an extra Tab may have started another word.
    await at.type('\x15get work/a2\r');
    expect(await at.shows('┃ edited')).toContain('> get work/a2');
    await at.type(':set work/b 1; delete --prefix work/\r');
    await at.shows('Delete 2 keys');
    await at.type('y\r');
    expect(await at.shows('no keys under work/')).toMatch(/n\d +leader +alive/);
    await expect.poll(() => at.screen()).toMatch(/deleted +work\/b/);
  });

  it('prints the path of unsaved changes when terminated while an editor is open', async () => {
    const editor = join(home, 'ending-editor');
    await writeFile(editor, '#!/bin/sh\necho unsaved > "$1"; echo editing; read -r line\n', {
      mode: 0o700,
    });
    const at = await top(undefined, '', editor);
    await at.type(':edit draft\r');
    await at.shows('editing');
    process.kill(await at.pid(), 'SIGTERM');
    await at.keys('Enter');
    const [, path = ''] =
      /your changes are saved in (\S+)/.exec(await at.shows('ended with 143')) ?? [];
    expect(await readFile(path, 'utf8')).toBe('unsaved\n');
    await rm(dirname(path), { recursive: true });
    expect(await at.flags()).toBe('0 1');
    expect(await at.reportsMouse()).toBe(false);
  });

  it('asks about broken JSON after the editor closes, and keeps the edit on quit', async () => {
    await nodes[0].run(['set', 'doc', '[1]']);
    const at = await top(undefined, '', 'sed -i s/]//');
    await at.type(':edit doc\r');
    await at.shows('Edit again?');
    process.kill(await at.pid(), 'SIGTERM');
    const [, path = ''] =
      /your changes are saved in (\S+)/.exec(await at.shows('ended with 143')) ?? [];
    expect(await readFile(path, 'utf8')).toBe('[1');
    await rm(dirname(path), { recursive: true });
  });

  it('shows lock holders and writers, and breaks a lock', async () => {
    const at = await top();
    const holder = nodes[0].run(['lock', 'job', '--', 'sleep', '100']);
    await at.type('W8');
    expect(await at.shows('▸job')).toMatch(/job +held +\d+s +root +127\.0\.0\.1:\d+ +mokv lock/);
    for (const { endpoint } of nodes) {
      const { stdout } = await nodes[0].run(['lock', '--list', '-j', '-e', endpoint]);
      expect(JSON.parse(`${stdout}`).locks).toMatchObject([{ program: 'mokv lock' }]);
    }
    await at.type('d');
    await at.shows('granted:');
    await at.keys('Right', 'Enter');
    await at.shows('no locks or elections');
    expect((await holder).code).not.toBe(0);
    await at.type('9');
    await at.shows('mokv top');
  });

  it('draws complete frames during repeated resizes', async () => {
    const at = await top();
    const sizes = ['100x30', '60x15', '39x7', '45x10', '200x50', '61x16', '80x24'];
    for (const [columns = 0, rows = 0] of sizes.map((size) => size.split('x').map(Number))) {
      await at.resize(columns, rows);
    }
    const screen = await until('a whole frame', async () => {
      const lines = (await at.screen()).split('\n');
      const isWhole = lines[1]?.startsWith('╭─ [1] Nodes') && lines.length === 24;
      return isWhole ? lines : undefined;
    });
    expect(screen.at(-2)).toMatch(/^╰─ 1 Nodes .{68}╯$/);
    expect(screen.filter((line) => line.startsWith('╭─ [1] Nodes'))).toHaveLength(1);
  });

  it('redraws on SIGWINCH even if the size is unchanged', async () => {
    const at = await top();
    await at.overwrite('\x1b[H\x1b[J\x1b[24Hleft over');
    await until(
      'a spoilt frame',
      async () => !(await at.screen()).includes('Console') || undefined,
    );
    process.kill(await at.pid(), 'SIGWINCH');
    expect(await at.shows('Console')).not.toContain('left over');
  });

  it('writes little when idle, and never clears the screen or scrollback', async () => {
    // Wide enough for the round-trip times, which are all that changes in an idle cluster.
    const at = await top({ columns: 90, rows: 24 });
    const path = join(home, 'written');
    await at.record(path);
    const endOfFrame = '\x1b[?2026l';
    const frames = await until(
      'some frames',
      async () => {
        const seen = (await readFile(path, 'utf8').catch(() => '')).split(endOfFrame);
        return seen.length > 8 ? seen.slice(0, -1) : undefined;
      },
      60_000,
    );
    await at.keys('q');
    await at.showsAtEnd('ended with 0');
    const written = await readFile(path, 'utf8');
    expect(written).not.toContain('\x1b[2J');
    expect(written).not.toContain('\x1b[3J');
    const average = frames.reduce((sum, frame) => sum + frame.length, 0) / frames.length;
    expect(average).toBeLessThan(limits.idleFrameBytes);
  });

  it.each(['TERM', 'HUP', 'INT'] as const)('restores the terminal on SIG%s', async (signal) => {
    const at = await top();
    expect(await at.flags()).toBe('1 0');
    expect(await at.reportsMouse()).toBe(true);
    process.kill(await at.pid(), `SIG${signal}`);
    await at.shows('ended with');
    expect(await at.flags()).toBe('0 1');
    expect(await at.reportsMouse()).toBe(false);
  });

  it.each([
    ['an uncaught exception', "throw new Error('thrown')"],
    ['process.exit', 'process.exit(1)'],
    ['an unhandled rejection', "Promise.reject(new Error('thrown'))"],
  ])('restores the terminal after %s', async (_, code) => {
    const trigger = join(home, 'fault.mjs');
    await writeFile(trigger, `process.on('SIGUSR2', () => { ${code} });`);
    const at = await top(undefined, `--import ${trigger}`);
    expect(await at.flags()).toBe('1 0');
    expect(await at.reportsMouse()).toBe(true);
    process.kill(await at.pid(), 'SIGUSR2');
    await at.shows('ended with 1');
    expect(await at.flags()).toBe('0 1');
    expect(await at.reportsMouse()).toBe(false);
  });

  it('restores the terminal on Ctrl-Z, and resumes at the new size after fg', async () => {
    const endpoints = nodes.map(({ endpoint }) => endpoint).join(',');
    const env = { HOME: home, MOKV_ENDPOINTS: endpoints, PS1: '$ ' };
    terminal = await Terminal.start('bash --norc -i', { columns: 80, rows: 24, env });
    await terminal.showsAtEnd('$ ');
    await terminal.type(`${process.execPath} ${binary} top\r`);
    await terminal.shows('quorum 3/3');
    await terminal.keys('C-z');
    await terminal.shows('Stopped');
    expect(await terminal.flags()).toBe('0 1');
    expect(await terminal.reportsMouse()).toBe(false);
    await terminal.resize(70, 20);
    await terminal.type('until [ "$(stty size)" = "20 70" ]; do :; done; fg\r');
    await terminal.shows(/quorum 3\/3.*\n╭.{68}╮/);
    expect(await terminal.flags()).toBe('1 0');
    expect(await terminal.reportsMouse()).toBe(true);
    await terminal.keys('q');
    await terminal.showsAtEnd('$ ');
    expect(await terminal.flags()).toBe('0 1');
    expect(await terminal.reportsMouse()).toBe(false);
  });

  it('shows a paused follower as lost, without stats, and as healthy once resumed', async () => {
    const at = await top();
    const position = nodes.indexOf(await leader()) === 2 ? 1 : 2;
    const follower = nodes[position];
    const pid = follower?.pid;
    if (pid === undefined) throw new Error('the follower does not run');
    const name = `n${position + 1}`;
    process.kill(pid, 'SIGSTOP');
    try {
      expect(await at.shows('last seen')).toMatch(new RegExp(`✗ +${name} +- +\\w+[- ]+last seen`));
    } finally {
      process.kill(pid, 'SIGCONT');
    }
    await expect.poll(() => at.screen()).toMatch(new RegExp(`│ +${name} +follower +alive`));
    await at.shows('quorum 3/3');
  });

  it('flags a member that is in gossip but not in Raft', async () => {
    const at = await top();
    const stranger = await startGossipNode({
      bindAddress: { host: '127.0.0.1', port: 0 },
      name: 'n6',
      tags: buildGossipTags({ rpcAddress: nodes[2].endpoint, joinToken: 'abc' }, []),
      keyFile: join(home, '.mokv', 'gossip.key'),
      seeds: [{ host: '127.0.0.1', port: nodes[0].ports.gossip }],
      snapshotFile: undefined,
      log: new CapturedLog(),
      onEvent: () => {},
      onFailure: () => {},
    });
    await expect.poll(() => at.screen()).toMatch(/[!✗] +n6 +- +alive/);
    await stranger.stop();
  });

  it('drains, demotes and promotes a node from its menu, and makes it the leader', async () => {
    const at = await top();
    const row = (nodes.indexOf(await leader()) + 1) % nodes.length;
    const id = `n${row + 1}`;
    await at.type(`W1${'j'.repeat(row)}`);
    for (const [down, command, outcome] of [
      ['jjj', 'node drain', 'follower .* drained'],
      ['jjj', 'node undrain', 'follower (?!.*drained)'],
      ['j', 'member demote', 'non-voter'],
      ['', 'member promote', 'follower'],
      ['', 'leader transfer', 'leader'],
    ]) {
      await at.type(`x${down}\r${confirm}`);
      await at.shows(new RegExp(`▸.* ${id} +${outcome}[^]*> ${command} ${id} .*\\dm?s`));
    }
  });

  it('shows the new leader when the old one is killed, and that the next set goes there', async () => {
    const at = await top();
    const old = await leader();
    const name = `n${nodes.indexOf(old) + 1}`;
    await at.shows(`leader ${name}`);
    const setAt = (value: string): Promise<string> =>
      until(
        'the node that has answered',
        async () => new RegExp(`set way ${value} .*(n\\d) leader`).exec(await at.screen())?.[1],
      );
    await at.type('set way before\r');
    expect(await setAt('before')).toBe(name);
    await old.end('SIGKILL');
    await at.type('set way between --timeout 30s\r');
    const next = await until('the new leader', async () => {
      const found = /leader (n\d)/.exec(await at.screen());
      return found !== null && found[1] !== name ? found[1] : undefined;
    });
    expect(`n${nodes.indexOf(await leader()) + 1}`).toBe(next);
    await at.shows('quorum 2/3, can lose 0');
    // The set sent during the election may have been forwarded by a follower.
    await expect.poll(() => at.screen()).toMatch(/set way between .*\n.*OK/);
    await at.type('set way after\r');
    expect(await setAt('after')).toBe(next);
    // The border shows only the last event, which may be a slow write.
    await at.keys('Escape');
    await at.shows('q quit');
    await at.type('3');
    await at.shows(new RegExp(`\\[3\\] Events[^]*${next} elected at`));
  });
});
