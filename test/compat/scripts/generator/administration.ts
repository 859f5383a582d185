import type { Release } from '../release.ts';
import type { Script, Step, Store, Write } from '../step.ts';
import { Dice } from './dice.ts';
import { randomValue, sectionNames } from './vocabulary.ts';

/** An operator's script. Its tasks are always the same, and their order and flags are random. */
export class AdministrationScript implements Script {
  readonly #dice: Dice;
  readonly #steps: Step[];

  constructor(release: Release, seed: number) {
    const dice = new Dice(seed + Number.parseInt(release.commit, 16));
    this.#dice = dice;
    this.#steps = dice
      .shuffle([monitor, listMembers, manageUser, drillRestore])
      .flatMap((task) => task(dice))
      .filter(({ args }) => release.supports(args));
  }

  nextStep(): Step | undefined {
    return this.#steps.shift();
  }

  nextWrites({ keys }: Store): Write[] {
    if (keys.size > 0) return [];
    return sectionNames.map((name) => ({
      op: 'set',
      key: `${name}/level`,
      value: randomValue(this.#dice),
    }));
  }
}

function report(dice: Dice, ...args: readonly string[]): Step {
  return { args: [...args, ...dice.maybe(0.8, '-j', '-j', '-j', '-q')], isReport: true };
}

function monitor(dice: Dice): Step[] {
  const format = dice.pick(['text', 'nagios', 'prometheus', 'json']);
  const thresholds = dice.maybe(0.5, ['--voters', '1'], ['--max-lag', '100']);
  return [
    { args: ['check', '--format', format, ...thresholds], isReport: true },
    report(dice, 'doctor'),
  ];
}

function listMembers(dice: Dice): Step[] {
  return [
    { args: ['member', 'list', '-o', dice.pick(['json', 'ndjson'])], isReport: true },
    dice.pick([
      { args: ['member', 'list', '-o', 'name'] },
      report(dice, 'member', 'promote', 'n1'),
    ]),
  ];
}

function manageUser(dice: Dice): Step[] {
  const name = dice.pick(['alice', 'ci']);
  const permission = () => [dice.pick(['--read', '--write']), `${dice.pick(sectionNames)}/`];
  const granted = permission();
  const change = dice.pick([
    ['grant', name, ...permission()],
    ['revoke', name, ...granted],
  ]);
  return [
    report(dice, 'user', 'add', name, ...granted, ...dice.maybe(0.5, ['--out', 'user.mokv'])),
    report(dice, 'user', ...change),
    dice.pick([{ args: ['user', 'list', '-o', 'name'] }, report(dice, 'user', 'show', name)]),
    report(dice, 'user', 'remove', name, '-y', ...dice.maybe(0.3, '--keep-certificates')),
  ];
}

function drillRestore(dice: Dice): Step[] {
  // The working directory is removed after each step.
  const file = '../nightly.snap';
  const onScratchNode = [
    report(dice, 'snapshot', 'restore', file, '-y'),
    report(dice, 'check'),
    report(dice, 'doctor'),
    { args: ['list', '--values'] },
  ];
  return [
    report(dice, 'snapshot', 'save', file),
    report(dice, 'snapshot', dice.pick(['verify', 'inspect']), file),
    ...onScratchNode.map((step) => ({ ...step, isOnScratchNode: true })),
  ];
}
