import type { KvClient } from '../../../client/kv-client.ts';
import { LinkedAbortController } from '../../../shared/async/abort.ts';
import { Secrets, type Version } from '../../../shared/guards/secrets.ts';

const limits = {
  /** A command that keeps printing fetches the guards again after this long, and waits this long for them. */
  refreshMs: 1000,
} as const;

interface ClusterGuards {
  secrets: Promise<Secrets>;
  /** By `performance.now`. Infinite during a fetch. */
  expiresAt: number;
  /** Undefined once the client is closed. */
  fetch: ((timeoutMs: number) => Promise<Secrets>) | undefined;
}

/** Masks one command's values with the guards of every cluster that it uses. */
export class Masker {
  hasMasked = false;
  /** The trees that the command copies or compares. A secret in one of them is a secret in all. */
  readonly prefixes: string[] = [];
  readonly #clusters = new Map<string, ClusterGuards>();

  /** Fetches the cluster's guards while `use` runs, unless they are known. */
  async whileConnected<Result>(
    { options, signal: interrupted }: { options: { timeout: number }; signal: AbortSignal },
    { name, client }: { readonly name: string; readonly client: KvClient },
    use: () => Promise<Result>,
  ): Promise<Result> {
    if (this.#clusters.has(name)) return use();
    using stop = new LinkedAbortController(interrupted);
    const { signal } = stop;
    const cluster: ClusterGuards = {
      secrets: Promise.resolve(Secrets.builtIn),
      expiresAt: 0,
      fetch: async (timeoutMs) => {
        const secrets = await client.guards.secrets({ timeoutMs, signal });
        // Values that have been read may still be printed after Ctrl-C.
        return signal.aborted ? new Secrets(() => true) : secrets;
      },
    };
    this.#clusters.set(name, cluster);
    const first = refresh(cluster, options.timeout);
    try {
      const result = await use();
      await first;
      return result;
    } finally {
      cluster.fetch = undefined;
      stop.abort();
    }
  }

  async value(key: string, value: Uint8Array): Promise<Uint8Array> {
    const shown = (await this.#secrets()).mask(key, value);
    this.hasMasked ||= shown !== value;
    return shown;
  }

  async change(key: string, before: Version, after: Version): Promise<[Version, Version]> {
    const shown = (await this.#secrets()).maskChange(key, before, after);
    this.hasMasked ||= shown[0] !== before || shown[1] !== after;
    return shown;
  }

  async #secrets(): Promise<Secrets> {
    const all: Secrets[] = [];
    for (const one of this.#clusters.values()) all.push(await refresh(one, limits.refreshMs));
    if (all.length === 0) all.push(Secrets.builtIn);
    return new Secrets((key) => {
      const names = this.prefixes
        .filter((prefix) => key.startsWith(prefix))
        .flatMap(({ length }) => this.prefixes.map((other) => other + key.slice(length)));
      return [key, ...names].some((name) => all.some((secrets) => secrets.hasKey(name)));
    });
  }
}

/** Fetches the guards if they have expired. If that fails, the previous ones stay. */
function refresh(cluster: ClusterGuards, timeoutMs: number): Promise<Secrets> {
  const { secrets: previous, fetch, expiresAt } = cluster;
  if (fetch === undefined || performance.now() < expiresAt) return previous;
  cluster.expiresAt = Number.POSITIVE_INFINITY;
  cluster.secrets = fetch(timeoutMs).then((secrets) => {
    cluster.expiresAt = performance.now() + limits.refreshMs;
    return secrets === Secrets.builtIn ? previous : secrets;
  });
  return cluster.secrets;
}
