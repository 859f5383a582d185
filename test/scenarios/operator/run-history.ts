import { isDeepStrictEqual } from 'node:util';
import { expect } from 'vitest';
import type { RotationCommand } from '../../../src/shared/cluster/rotation-steps.ts';
import { seededRandom } from '../../support/seeded-random.ts';
import type { Advice, Fleet, Machine } from './fleet.ts';
import { readGossipKeys, readSharedFiles } from './member-files.ts';
import { Operator } from './operator.ts';

const limits = { fixesMax: 8 } as const;

/**
 * Runs a random operator history on a cluster whose first member makes backups, then switches every member on and
 * checks that:
 *
 * - no member that the leader reaches has a withdrawn rule or key, or has lost an edit. If the key's successor is lost,
 *   that holds only after the fixes;
 * - the members agree, or `doctor` names those that don't, and its fixes make them agree;
 * - `doctor` on a member that is cut off does not blame the others;
 * - a member makes backups, or `doctor` says that none does.
 */
export async function runHistory(fleet: Fleet, seed: number, steps: number): Promise<void> {
  const operator = new Operator(fleet, seededRandom(seed));
  try {
    await operator.run(steps);
    for (const member of fleet.members) await fleet.crashAfter(member, undefined);
    for (const member of fleet.members) if (!member.isUp) await fleet.start(member);
    await fleet.settle(() => checkMembersInContact(fleet, operator, operator.mayHaveLostKey));
    await followAdvice(fleet, operator);
    await fleet.settle(() => checkBackups(fleet));
  } catch (cause) {
    throw new Error(`seed ${seed} failed after:\n${operator.journal.join('\n')}`, { cause });
  }
}

async function checkMembersInContact(
  fleet: Fleet,
  { withdrawn, edits }: Operator,
  mayNeedKeyFix = false,
): Promise<void> {
  const connected = await fleet.connected();
  expect(connected.length, 'members in contact').toBeGreaterThan(fleet.members.length / 2);
  for (const member of connected) {
    const { users, keys } = await readSharedFiles(member);
    const stale = [...users, ...(mayNeedKeyFix ? [] : keys)].filter((one) => withdrawn.has(one));
    expect(stale, `withdrawn on ${member.name}`).toEqual([]);
    const kept = edits.get(member.name) ?? [];
    expect(users, `edits on ${member.name}`).toEqual(expect.arrayContaining(kept));
  }
  const names = connected.map(({ name }) => name).join('|');
  for (const member of fleet.members.filter((one) => !connected.includes(one))) {
    const fixes = (await fleet.doctor(member)).map(({ fix }) => fix).join('\n');
    const unconditional = fixes.replace(/if [\w ]+ permanently lost.*/g, '');
    expect(unconditional, `advice on ${member.name}`).not.toMatch(
      new RegExp(`(stop|restart|--replace|remove) (${names})\\b|data recover`),
    );
  }
}

async function followAdvice(fleet: Fleet, operator: Operator): Promise<void> {
  for (let fixes = 0; ; fixes += 1) {
    let fix: (() => Promise<string>) | undefined;
    await fleet.settle(async () => {
      const [leader] = await fleet.connected();
      if (leader === undefined) throw new Error('there is no leader');
      const files = await Promise.all(fleet.members.map(readSharedFiles));
      const advice = await fleet.doctor(leader);
      fix = advice.map((one) => toFix(one, fleet, operator)).find(Boolean);
      if (fix !== undefined || files.every((one) => isDeepStrictEqual(one, files[0]))) return;
      throw new Error(`doctor has no fix: ${JSON.stringify({ files, advice }, undefined, 2)}`);
    });
    if (fix === undefined) break;
    operator.journal.push(`fix: ${await fix()}`);
    expect(fixes, 'fixes followed').toBeLessThan(limits.fixesMax);
  }
  await fleet.settle(() => checkMembersInContact(fleet, operator));
}

/** Does what the text says. Undefined for advice that does not concern agreement, or is to wait. */
function toFix({ code, subjects, fix }: Advice, fleet: Fleet, operator: Operator) {
  const named = (name: string | undefined): Machine | undefined =>
    fleet.members.find((one) => one.name === name);
  const subject = named(subjects[0]);
  const replaced = named(/mokv invite --replace (\w+)/.exec(fix)?.[1]);
  const [, host, step] = /^on (\w+): mokv cert rotate-ca (\w+)/.exec(fix) ?? [];
  const source = named(host);
  if (replaced) return () => operator.replace(replaced);
  if (source) return () => operator.rotate(source, step as RotationCommand);
  if (subject && fix.endsWith('rotate-ca cancel')) return () => operator.rotate(subject, 'cancel');
  if (code === 'ca-rotation' && fix.endsWith('rotate-ca trust'))
    return async () => operator.rotate((await fleet.connected())[0] as Machine, 'trust');
  if (subject && fix.includes('mokv acl policy set')) return () => operator.setPolicy(subject);
  if (subject && fix.includes('mokv gossip keys use')) return () => reuseKey(fleet, subject);
  if (subject && fix.includes('a new key')) return () => operator.rotateKey(subject);
  return undefined;
}

async function reuseKey(fleet: Fleet, via: Machine): Promise<string> {
  const [primary = ''] = await readGossipKeys(via);
  const outcome = await fleet.changeKey(via, 'use', Buffer.from(primary, 'base64'));
  return `use the primary key of ${via.name}: ${outcome}`;
}

async function checkBackups(fleet: Fleet): Promise<void> {
  const [leader] = await fleet.connected();
  const codes = leader ? (await fleet.doctor(leader)).map(({ code }) => code) : ['no leader'];
  expect(codes.includes('backup-stopped'), `backup-stopped in ${codes}`).toBe(
    !fleet.members.some(({ makesBackups }) => makesBackups),
  );
}
