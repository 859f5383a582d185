import assert from 'node:assert/strict';
import { createInterface } from 'node:readline';
import { until } from '../../support/poll.ts';
import type { ApiServer } from './api-server.ts';

export const namespace = 'trial';
export const path = `/api/v1/namespaces/${namespace}/configmaps`;

interface ConfigMap {
  readonly metadata: { readonly name: string; readonly resourceVersion: string };
  readonly data: Readonly<Record<string, string>>;
}

interface Change {
  readonly type: string;
  readonly object: ConfigMap;
}

interface Page {
  readonly metadata: { readonly resourceVersion: string; readonly continue?: string };
  readonly items: readonly ConfigMap[];
}

/** Writes ConfigMaps and remembers what was acknowledged, to check lists and watches against it. */
export class ConfigMaps {
  readonly stored = new Map<string, ConfigMap>();
  /** Number of writes retried after a server error. */
  repeated = 0;
  readonly #server: ApiServer;
  readonly #changes: Change[] = [];

  constructor(server: ApiServer) {
    this.#server = server;
  }

  async create(name: string): Promise<void> {
    const body = { metadata: { name }, data: { count: '0', text: name.padEnd(1000, '.') } };
    this.#keep('ADDED', await this.#server.json('POST', path, body));
  }

  /** Increments the count. Returns false on a conflict. */
  async tryIncrement(name: string): Promise<boolean> {
    const read = await this.#server.json<ConfigMap>('GET', `${path}/${name}`);
    const { status, text } = await this.#server.call('PUT', `${path}/${name}`, incremented(read));
    if (status === 409) return false;
    assert.equal(status, 200, text);
    this.#keep('MODIFIED', JSON.parse(text));
    return true;
  }

  /** Increments an uncontended count exactly once, even if calls fail with an unknown outcome. */
  async incrementThroughFailures(name: string): Promise<void> {
    const wanted = incremented(this.stored.get(name) ?? assert.fail(name));
    let hasFailed = false;
    const written = await until(
      `an update of ${name}`,
      async (): Promise<ConfigMap | undefined> => {
        const { status, text } = await this.#server.call('PUT', `${path}/${name}`, wanted);
        if (status === 200) return JSON.parse(text);
        if (status === 409 && hasFailed) return this.#server.json('GET', `${path}/${name}`);
        assert(status >= 500, text);
        hasFailed = true;
        this.repeated += 1;
        return undefined;
      },
    );
    assert.deepEqual(written.data, wanted.data);
    this.#keep('MODIFIED', written);
  }

  async delete(name: string): Promise<void> {
    await this.#server.json('DELETE', `${path}/${name}`);
    this.#changes.push({ type: 'DELETED', object: this.stored.get(name) ?? assert.fail(name) });
    this.stored.delete(name);
  }

  /** Checks that all pages reflect the same snapshot despite concurrent changes. A limit of 0 disables paging. */
  async checkList(limit: number, betweenPages?: () => Promise<unknown>): Promise<void> {
    const wanted = [...this.stored.keys()].sort().map((name) => lineOf(this.stored.get(name)));
    const listed: string[] = [];
    for (let next: string | undefined = ''; next !== undefined;) {
      const page: Page = await this.#server.json('GET', `${path}?limit=${limit}&continue=${next}`);
      assert(limit === 0 || page.items.length <= limit, 'a page is too long');
      listed.push(...page.items.map(lineOf));
      next = page.metadata.continue;
      await betweenPages?.();
    }
    assertSameLines(listed, wanted);
  }

  async resourceVersion(): Promise<string> {
    return (await this.#server.json<Page>('GET', `${path}?limit=1`)).metadata.resourceVersion;
  }

  /** Runs `work` and checks that a watch sees exactly its changes, once each and in order. */
  async watching(work: () => Promise<void>): Promise<void> {
    this.#changes.length = 0;
    const from = await this.resourceVersion();
    const response = await this.#server.open('GET', `${path}?watch=1&resourceVersion=${from}`);
    const lines: string[] = [];
    createInterface(response)
      .on('line', (line) => lines.push(line))
      .on('error', () => {}); // missing events are reported below
    await work();
    await until('the watch to see all changes', () => {
      assert(!response.closed, `the watch has ended with ${lines.at(-1)}`);
      return lines.length >= this.#changes.length || undefined;
    });
    response.destroy();
    const events = lines.map((line): Change => JSON.parse(line));
    const versions = events.map(({ object }) => Number(object.metadata.resourceVersion));
    assert(
      versions.every((version, at) => version > (versions[at - 1] ?? 0)),
      'events are out of order',
    );
    assertSameLines(events.map(eventLineOf).sort(), this.#changes.map(eventLineOf).sort());
  }

  #keep(type: string, object: ConfigMap): void {
    this.#changes.push({ type, object });
    const { name, resourceVersion } = object.metadata;
    // Responses on different connections can arrive out of order.
    const known = this.stored.get(name)?.metadata.resourceVersion ?? 0;
    if (Number(resourceVersion) > Number(known)) this.stored.set(name, object);
  }
}

function incremented(object: ConfigMap): ConfigMap {
  return { ...object, data: { ...object.data, count: `${Number(object.data.count) + 1}` } };
}

function lineOf(object: ConfigMap | undefined): string {
  return JSON.stringify([object?.metadata.name, object?.metadata.resourceVersion, object?.data]);
}

/** A delete response has no resource version, so deletions are compared by data. */
function eventLineOf({ type, object }: Change): string {
  return `${type} ${type === 'DELETED' ? JSON.stringify(object.data) : lineOf(object)}`;
}

/** Reports the first difference only: there may be thousands. */
function assertSameLines(got: readonly string[], wanted: readonly string[]): void {
  for (const [at, line] of wanted.entries()) assert.equal(got[at], line);
  assert.equal(got.length, wanted.length);
}
