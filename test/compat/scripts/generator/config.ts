import type { ListItem } from '../step.ts';
import type { Dice } from './dice.ts';
import {
  identityFields,
  listNames,
  randomField,
  randomValue,
  sectionNames,
  unusualNames,
} from './vocabulary.ts';

export type Tree = string | Tree[] | Section;

export interface Section {
  [name: string]: Tree;
}

/** Returns the keys and values that a tree stands for. */
export function flatten(tree: Tree, path: readonly string[] = []): [string, string][] {
  if (typeof tree === 'string') return [[path.join('/'), tree]];
  return Object.entries(tree).flatMap(([name, child]) => flatten(child, [...path, name]));
}

export function isSection(tree: Tree | undefined): tree is Section {
  return typeof tree === 'object' && !Array.isArray(tree);
}

/** An application's configuration, which its owner edits between deployments. */
export class Config {
  readonly tree: Section = {};
  readonly #dice: Dice;
  #itemCount = 0;

  constructor(dice: Dice) {
    this.#dice = dice;
    dice.repeat(1, 3, () => this.#addSection());
    this.#addList();
    if (dice.chance(0.5)) this.#setField(this.tree);
  }

  edit(): void {
    const dice = this.#dice;
    const section = dice.pick([this.tree, ...Object.values(this.tree).filter(isSection)]);
    const list = dice.pick(Object.values(this.tree).filter(Array.isArray)) ?? this.#addList();
    const position = dice.between(0, list.length - 1);
    const item: Tree | undefined = list[position];
    const name = dice.pick(Object.keys(this.tree));
    dice.weighted<() => unknown>([
      [2, () => this.#setField(section)],
      [5, () => isSection(item) && this.#changeField(item)],
      [1, () => isSection(item) && this.#setField(item)],
      [1, () => this.#removeField(isSection(item) && dice.chance(0.5) ? item : section)],
      [1, () => this.#addSection()],
      [2, () => delete this.tree[name]],
      [5, () => this.#replaceSection()],
      [3, () => this.#rename(name)],
      [1, () => list.splice(dice.between(0, list.length), 0, this.#newItem(item))],
      [1, () => list.splice(position, 1)],
      [1, () => list.reverse()],
    ])();
  }

  /** Returns some of the fields, as a file for one environment has them. List items keep their positions. */
  overlay(tree: Section = this.tree): Section {
    const entries = Object.entries(tree);
    const kept = this.#dice.pick(entries);
    const partOf = (child: Tree): Tree => {
      if (Array.isArray(child)) return child.map(partOf);
      return isSection(child) ? this.overlay(child) : child;
    };
    return Object.fromEntries(
      entries
        .filter((entry) => entry === kept || this.#dice.chance(0.4))
        .map(([name, child]) => [name, partOf(child)]),
    );
  }

  /** Describes the list items in `part`, which is the tree or an overlay of it. */
  itemsOf(part: Section, prefix: string): ListItem[] {
    return Object.entries(part).flatMap(([name, list]) =>
      (Array.isArray(list) ? list : []).flatMap((item, index) => {
        if (!isSection(item)) return [];
        const whole = (this.tree[name] as Section[])[index] ?? {};
        const [field = '', value = ''] = flatten(whole)[0] ?? [];
        const folder = `${prefix}${name}/${index}/`;
        return [{ folder, fields: Object.keys(item), identity: { field, value } }];
      }),
    );
  }

  #addSection(): void {
    // Most sections are feature flags.
    const section: Section = this.#dice.chance(0.6) ? { enabled: 'true' } : {};
    if (!section.enabled) this.#dice.repeat(1, 3, () => this.#setField(section));
    this.tree[this.#dice.pick(sectionNames)] = section;
  }

  #replaceSection(): void {
    delete this.tree[this.#dice.pick(sectionNames.filter((name) => name in this.tree))];
    this.#addSection();
  }

  #addList(): Tree[] {
    const first = this.#dice.chance(0.8) ? this.#newItem(undefined) : 'web-0';
    const list = [first, ...this.#dice.repeat(0, 2, () => this.#newItem(first))];
    this.tree[this.#dice.pick(listNames)] = list;
    return list;
  }

  /** Returns a new item with the same kind of identity as `other`. */
  #newItem(other: Tree | undefined): Tree {
    this.#itemCount += 1;
    const identity = `web-${this.#itemCount}`;
    if (typeof other === 'string') return identity;
    const [field = this.#dice.pick(identityFields)] = Object.keys(other ?? {});
    const item = { [field]: identity };
    this.#dice.repeat(1, 2, () => this.#setField(item));
    return item;
  }

  #setField(section: Section): void {
    const dice = this.#dice;
    const field = dice.chance(0.07) ? dice.pick(unusualNames) : randomField(dice);
    section[field] = randomValue(dice, field);
  }

  #changeField(section: Section): void {
    const field = this.#dice.pick(editableFields(section)) ?? randomField(this.#dice);
    section[field] = randomValue(this.#dice, field);
  }

  #removeField(section: Section): void {
    delete section[this.#dice.pick(editableFields(section))];
  }

  #rename(name: string): void {
    const tree = this.tree[name];
    if (tree === undefined) return;
    delete this.tree[name];
    this.tree[this.#dice.pick(isSection(tree) ? sectionNames : listNames)] = tree;
  }
}

function editableFields(section: Section): string[] {
  return Object.keys(section).filter((field) => !identityFields.includes(field));
}
