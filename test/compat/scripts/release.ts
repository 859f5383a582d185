import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { releasedSamples } from '../../support/processes/released-build.ts';
import { parseList } from '../../support/released/list.ts';

type Version = `${number}.${number}`;

const versions: Readonly<Record<string, Version>> = {
  '321f01d': '0.1',
  '1af3074': '0.2',
  c18bc58: '0.3',
  '20fae4b': '0.4',
  '7bb0012': '0.5',
};

/** What the generator and the exceptions need to know about a release. */
export class Release {
  readonly commit: string;
  readonly #interface: ReadonlySet<string>;

  constructor(commit: string) {
    this.commit = commit;
    const list = readFileSync(join(releasedSamples, commit, 'lists/commands.txt'), 'utf8');
    // Reduces `set: --ttl=` and `set: -j(--json)` to the flag's name.
    this.#interface = new Set(parseList(list).map((fact) => fact.replace(/[=(].*/, '')));
  }

  is(version: Version): boolean {
    return versions[this.commit] === version;
  }

  /** A release that is not in `versions` yet is newer than all of them. */
  isAtMost(version: Version): boolean {
    const own = versions[this.commit];
    return own !== undefined && own.localeCompare(version, 'en', { numeric: true }) <= 0;
  }

  /** Whether the release has the command and all of its flags. */
  supports([command, ...words]: readonly string[]): boolean {
    const flags = words.filter((word) => /^--?[a-z]/.test(word));
    return ['--timeout', ...flags].every((flag) => this.#interface.has(`${command}: ${flag}`));
  }
}
