import { promises } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { CapturedLog } from '../../../../test/support/captured-log.ts';
import { advanceUntil, fakeClockForEachTest } from '../../../../test/support/fake-clock.ts';
import { callerNamed } from '../../../../test/support/server/fake-ports.ts';
import { modelText } from '../../../pki/default-acl.ts';
import type { MokvError } from '../../../shared/errors.ts';
import { type Authorization, openAuthorization } from './authorization.ts';
import { noKeyAccessError, permissionDenied } from './denials.ts';

fakeClockForEachTest();

const onlyFile = { subjects: new Map(), mayBeStaleFor: () => false };

const modelWithAll = modelText
  .replace('\np = sub, obj, act', '\np = sub, obj, act, eft')
  .replace('\n[policy_effect]', '\n[role_definition]\ng = _, _\n\n[policy_effect]')
  .replace(
    '\ne = some(where (p.eft == allow))',
    '\ne = some(where (p.eft == allow)) && !some(where (p.eft == deny))',
  )
  .replace('m = r.sub == p.sub', 'm = g(r.sub, p.sub)');

describe('openAuthorization', () => {
  const log = new CapturedLog();
  let directory: string;
  let files: { modelFile: string; policyFile: string };
  let failures: number;
  let changes: string[];
  let authorization: Authorization | undefined;

  beforeEach(async () => {
    directory = await promises.mkdtemp(join(tmpdir(), 'mokv-acl-'));
    files = {
      modelFile: join(directory, 'model.conf'),
      policyFile: join(directory, 'policy.csv'),
    };
    failures = 0;
    changes = [];
    log.lines.length = 0;
    await promises.writeFile(files.modelFile, modelText);
    await promises.writeFile(files.policyFile, 'p, alice, a, consume\n');
  });

  afterEach(async () => {
    authorization?.close();
    authorization = undefined;
    await promises.rm(directory, { recursive: true });
  });

  it.each([
    ['an unknown action', 'p, alice, a, change', 'CONFIG'],
    ['nothing', '', 'CONFIG'],
    ['only a comment', '# p, alice, a, consume\n', 'CONFIG'],
    ['an invalid character', Buffer.from([0x70, 0xff]), 'CONFIG'],
  ])('does not start with %s in the policy', async (_, policy, code) => {
    await promises.writeFile(files.policyFile, policy);
    await expect(open()).rejects.toMatchObject({ code });
  });

  it('does not start without its files, and names them', async () => {
    await promises.rm(files.policyFile);
    await expect(open()).rejects.toMatchObject({
      code: 'CONFIG',
      message: `cannot read ${files.policyFile}: no such file or directory`,
    });
  });

  it('reads a file with a byte order mark', async () => {
    await promises.writeFile(files.policyFile, '\ufeffp, alice, a, consume\r\n');
    expect(mayConsume(await open())).toBe(true);
  });

  it('logs policy warnings', async () => {
    await promises.writeFile(files.policyFile, 'p, alice, a, consume\n'.repeat(2));
    await open();
    expect(log.lines).toMatchObject([
      {
        level: 'warn',
        facts: { warning: `${files.policyFile}:2: duplicate of the rule on line 1` },
      },
      { level: 'warn', message: expect.stringContaining('nobody may admin the cluster') },
    ]);
  });

  it('has the same digest for equivalent files', async () => {
    const rules = ['p, root, cluster, admin', 'p, alice, a, consume'];
    await promises.writeFile(files.policyFile, rules.join('\n'));
    const opened = await open();
    const { digest } = opened.activeRules;
    await promises.writeFile(
      files.policyFile,
      `# a comment\r\n${rules.toReversed().join('\r\n\r\n')}`,
    );
    await promises.appendFile(files.modelFile, '\n# a comment\n');
    await opened.reload();
    expect(opened.activeRules).toEqual({ digest, refusal: undefined, hasAdmin: true });
    await promises.appendFile(files.policyFile, '\np, bob, a, consume');
    await opened.reload();
    expect(opened.activeRules.digest).not.toBe(digest);
  });

  it.each([
    ['without an admin', 'p, alice, a, consume, allow\n'],
    ['whose admin role has no members', 'p, ops, cluster, admin, allow\n'],
    [
      'that denies admin permission to the last admin',
      'p, ops, cluster, admin, allow\np, alice, cluster, admin, deny\ng, alice, ops\n',
    ],
  ])('keeps a policy that has an admin when given one %s', async (_, next) => {
    await promises.writeFile(files.modelFile, modelWithAll);
    await promises.writeFile(files.policyFile, 'p, ops, cluster, admin, allow\ng, alice, ops\n');
    const opened = await open();
    const kept = opened.activeRules;
    await promises.writeFile(files.policyFile, next);
    await advanceUntil('the refused reload', () => failures > 0);
    const reason = `${files.policyFile} would leave the cluster without an admin`;
    expect(opened.activeRules).toEqual({ ...kept, refusal: reason });
    expect(opened.policy.allowsCluster('alice', 'admin')).toBe(true);
    expect(log.lines.at(-1)).toMatchObject({
      facts: { reason, hint: expect.stringContaining('p, root, cluster, admin') },
    });
    await promises.writeFile(files.policyFile, 'p, alice, cluster, admin, allow\n');
    await opened.reload();
    expect(opened.activeRules.refusal).toBeUndefined();
  });

  it.each(['policyFile', 'modelFile'] as const)(
    'keeps and reports the active rules when the %s is truncated mid-line',
    async (name) => {
      const policy = 'p, ops, a, consume, allow\ng, alice, ops\n';
      await promises.writeFile(files.modelFile, modelWithAll);
      await promises.writeFile(files.policyFile, policy);
      const opened = await open();
      const whole = await promises.readFile(files[name], 'utf8');
      const lengths = Array.from(whole.trimEnd(), (_, length) => length);
      const isInLine = (length: number) => whole[length] !== '\n' && whole[length - 1] !== '\n';
      for (const length of lengths.filter(isInLine)) {
        await promises.writeFile(files[name], whole.slice(0, length));
        await expect(opened.reload()).rejects.toMatchObject({ code: 'CONFIG' });
      }
      await promises.rm(files[name]);
      expect(await opened.files()).toMatchObject({
        policy,
        model: modelWithAll,
        refusal: `cannot read ${files[name]}: no such file or directory`,
      });
      await opened.replace({ policy, model: modelWithAll }, callerNamed('root'));
      expect(await promises.readFile(files[name], 'utf8')).toBe(whole);
      expect(opened.activeRules.refusal).toBeUndefined();
    },
  );

  it('accepts a policy with its last line removed, as a revocation', async () => {
    await promises.writeFile(files.policyFile, 'p, bob, a, consume\np, alice, a, consume\n');
    const opened = await open();
    await promises.writeFile(files.policyFile, 'p, bob, a, consume');
    await opened.reload();
    expect(mayConsume(opened)).toBe(false);
  });

  it('reloads a policy that is replaced by rename', async () => {
    const opened = await open();
    expect(mayConsume(opened)).toBe(true);
    await promises.writeFile(`${files.policyFile}.new`, 'p, bob, a, consume\n');
    await promises.rename(`${files.policyFile}.new`, files.policyFile);
    await advanceUntil('the new policy', () => !mayConsume(opened));
    expect(opened.policy.allowsKey('bob', 'consume', 'a')).toBe(true);
    expect(failures).toBe(0);
  });

  it('keeps the old policy when the new file is invalid, and loads the fixed one', async () => {
    const opened = await open();
    await promises.writeFile(files.policyFile, 'p, bob, a, consume\np, al');
    await advanceUntil('the failed reload', () => failures > 0);
    expect(mayConsume(opened)).toBe(true);
    expect(opened.policy.allowsKey('bob', 'consume', 'a')).toBe(false);
    expect(log.lines.at(-1)).toMatchObject({
      level: 'error',
      facts: { reason: expect.stringContaining('policy.csv:2: 1 fields after "p"') },
    });
    await promises.writeFile(files.policyFile, 'p, bob, a, consume\n');
    await advanceUntil('the repaired policy', () => !mayConsume(opened));
  });

  it('reports errors immediately on an explicit reload', async () => {
    const opened = await open();
    await promises.writeFile(files.modelFile, modelText.replace('keyMatch', 'regexMatch'));
    await expect(opened.reload()).rejects.toMatchObject({ code: 'CONFIG' });
    expect(mayConsume(opened)).toBe(true);
    await promises.writeFile(files.modelFile, modelText);
    await promises.writeFile(files.policyFile, 'p, bob, a, consume\n');
    await opened.reload();
    expect(mayConsume(opened)).toBe(false);
  });

  it('treats a role name as a user if it is root or has set a policy', async () => {
    await promises.writeFile(files.modelFile, modelWithAll);
    const policyOf = (admin: string) => `p, ${admin}, cluster, admin, allow\n`;
    await promises.writeFile(files.policyFile, `${policyOf('root')}g, alice, root\n`);
    const opened = await open();
    await promises.writeFile(files.policyFile, `${policyOf('ops')}g, alice, ops\n`);
    await opened.reload();
    await opened.replace({ policy: policyOf('ops') }, callerNamed('ops'));
    expect(opened.activeRules).toMatchObject({ hasAdmin: true, refusal: undefined });
    await promises.writeFile(files.policyFile, `${policyOf('root')}g, alice, root\n`);
    await opened.reload();
    await promises.writeFile(files.policyFile, policyOf('root'));
    await opened.reload();
    expect(opened.policy.allowsCluster('alice', 'admin')).toBe(false);
  });

  it('does not attribute errors in a submitted policy to the policy file', async () => {
    const opened = await open();
    await expect(opened.compile({ policy: 'p, al' })).rejects.toThrow(/^the new policy:1: /);
  });

  it('reports an external policy change once, and never its own changes', async () => {
    const opened = await open();
    await opened.reload();
    await opened.replace({ policy: 'p, bob, a, consume\n' }, callerNamed('bob'));
    expect(changes).toEqual([]);
    await promises.writeFile(files.policyFile, 'p, eve, a, consume\n');
    await opened.reload();
    await opened.reload();
    expect(changes).toEqual(['p, eve, a, consume\n']);
  });

  describe('with rules that are activated in memory', () => {
    const committed = { policy: 'p, bob, a, consume\n', model: modelText };
    const onDisk = () => promises.readFile(files.policyFile, 'utf8');

    it('enforces them immediately, and overwrites an edit that came before', async () => {
      const opened = await open();
      await promises.appendFile(files.policyFile, 'p, eve, a, consume\n');
      opened.activate(committed, 'root');
      expect(mayConsume(opened)).toBe(false);
      await opened.reload();
      await opened.save();
      expect([opened.activeText.policy, await onDisk()]).toEqual([
        committed.policy,
        committed.policy,
      ]);
      expect(changes).toEqual([]);
    });

    it('keeps them while the files cannot be written, but not after an edit', async () => {
      const opened = await open();
      await promises.mkdir(`${files.policyFile}.new`);
      opened.activate(committed, 'root');
      await expect(opened.save()).rejects.toThrow();
      await opened.reload();
      expect(await opened.files()).toMatchObject({
        ...committed,
        refusal: expect.stringContaining('not saved'),
      });
      await promises.writeFile(files.policyFile, 'p, eve, a, consume\n');
      await opened.save();
      expect([opened.activeText.policy, await onDisk()]).toEqual([...changes, ...changes]);
    });

    it('prefers them to a replacement that is being written', async () => {
      const opened = await open();
      const reauthorize = () => queueMicrotask(() => opened.activate(committed, 'root'));
      await opened.replace({ policy: 'p, eve, a, consume\n' }, { user: 'eve', reauthorize });
      expect(opened.activeText.policy).toBe(committed.policy);
      await opened.save();
      expect(await onDisk()).toBe(committed.policy);
    });
  });

  async function open(): Promise<Authorization> {
    authorization = await openAuthorization({
      files,
      log,
      onReloadFailed: () => {
        failures += 1;
      },
      onFilesChanged: ({ policy }) => changes.push(policy),
    });
    return authorization;
  }

  function mayConsume({ policy }: Authorization): boolean {
    return policy.allowsKey('alice', 'consume', 'a');
  }
});

describe('a denial', () => {
  it('names the user, the action and the key, and the line that would grant it', () => {
    expect(denial(permissionDenied(onlyFile, 'nobody', 'produce', 'a'))).toEqual([
      'user "nobody" may not produce key "a"',
      'to grant it, add to the policy file: p, nobody, a, produce',
    ]);
    expect(denial(permissionDenied(onlyFile, 'nobody', 'admin', 'cluster'))).toEqual([
      'user "nobody" may not admin the cluster',
      'to grant it, add to the policy file: p, nobody, cluster, admin',
    ]);
    expect(denial(noKeyAccessError(onlyFile, 'nobody', 'consume'))).toEqual([
      'user "nobody" may not consume any key',
      'to grant access to all keys, add to the policy file: p, nobody, *, consume',
    ]);
  });

  it('does not suggest a policy line that would be misparsed', () => {
    for (const key of ['a, b', 'x*', '"', 'a\nb', '', 'k'.repeat(1000)]) {
      expect(denial(permissionDenied(onlyFile, 'u', 'consume', key))[1]).toBe(
        'to grant it, add to the policy file: p, u, <key or prefix*>, consume',
      );
    }
  });
});

function denial({ message, hint }: MokvError): [string, string | undefined] {
  return [message, hint];
}
