import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { releasedSamples, versionOf } from '../../support/processes/released-build.ts';
import { parseList } from '../../support/released/list.ts';

type Version = `${number}.${number}`;

/** What the generator and the exceptions need to know about a release. */
export class Release {
  readonly commit: string;
  readonly #version: string;
  readonly #interface: ReadonlySet<string>;

  constructor(commit: string) {
    this.commit = commit;
    this.#version = versionOf(commit).replace(/\.\d+$/, '');
    const list = readFileSync(join(releasedSamples, commit, 'lists/commands.txt'), 'utf8');
    // Reduces `set: --ttl=` and `set: -j(--json)` to the flag's name, and `set: args=2` to `set: args`.
    this.#interface = new Set(parseList(list).map((fact) => fact.replace(/[=(].*/, '')));
  }

  is(version: Version): boolean {
    return this.#version === version;
  }

  isAtMost(version: Version): boolean {
    return this.#version.localeCompare(version, 'en', { numeric: true }) <= 0;
  }

  /** Whether the release has the command or subcommand, and all of its flags. */
  supports([first, ...words]: readonly string[]): boolean {
    const flags = words.filter((word) => /^--?[a-z]/.test(word));
    return [first, `${first} ${words[0]}`].some((command) =>
      ['args', ...flags].every((flag) => this.#interface.has(`${command}: ${flag}`)),
    );
  }
}
