import { mkdtemp, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { packagedRelease } from '../processes/packaged-release.ts';
import { type PageShell, pageShell } from './page-shell.ts';
import { type Podman, runFlags } from './podman.ts';

const addressFormat = '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}';

/** The host that docs/running/containers.md assumes: an empty home directory, with `mokv` and `podman` installed. */
export class ContainerHost {
  /** The home directory, where the code samples run. */
  readonly directory: string;
  readonly shell: PageShell;
  readonly #podman: Podman;

  private constructor(podman: Podman, directory: string, programs: string) {
    this.#podman = podman;
    this.directory = directory;
    const env = { HOME: directory, MOKV_TIMEOUT: '60s', PATH: `${programs}:${process.env.PATH}` };
    this.shell = pageShell(podmanWrapper(podman), directory, env);
  }

  static async start(podman: Podman): Promise<ContainerHost> {
    const directory = await mkdtemp(join(podman.directory, 'home-'));
    await writeFile(join(directory, 'hosts'), '');
    return new ContainerHost(podman, directory, join((await packagedRelease()).directory, 'bin'));
  }

  /** Returns the client address of the node in a container. */
  async addressOf(container: string): Promise<{ host: string; port: number }> {
    const host = await this.#podman.call('container', 'inspect', '-f', addressFormat, container);
    return { host: host.trim(), port: 8400 };
  }

  /**
   * Removes containers, volumes and the network so that the next test can reuse their names. `--all` is safe because
   * this test file has its own podman store.
   */
  async close(): Promise<void> {
    await this.#podman.call('rm', '--all', '--force', '--time=0');
    await this.#podman.call('volume', 'rm', '--all');
    await this.#podman.call('network', 'rm', '--force', `${this.#podman.network}-mokv`);
  }
}

/**
 * Returns a `podman` shell function that wraps the real command, with these changes:
 * - Networks and ports are shared machine-wide, so networks are internal and uniquely named, and no ports are
 *   published.
 * - A hosts file replaces the network's DNS, which would need an extra program.
 * - Containers drop all capabilities, to prove that they need none.
 * - Commands in a container inherit the shell's long MOKV_TIMEOUT, because the machine may be busy.
 * - `unshare` runs its command directly: podman rejects it for root, which does not need it.
 */
function podmanWrapper({ command, network, gateway }: Podman): string {
  // Use a separate subnet from `Podman`. The host needs the gateway to have a route into it.
  const prefix = gateway.replace(/^10\.213\.(\d+)\.1$/, '10.214.$1');
  const closed = `--internal --disable-dns --subnet=${prefix}.0/24 --gateway=${prefix}.1`;
  const confined = [...runFlags, '--cap-drop=all', '--security-opt=no-new-privileges'].join(' ');
  return `
    write_hosts() {
      local hosts
      hosts=$(${command} container inspect -f '${addressFormat} {{.Name}}' $(${command} ps -aq))
      echo "$hosts" > ~/hosts
    }
    run_container() {
      local network=${network} words=()
      while [ $# != 0 ]; do
        case $1 in
          --network) network+=-$2; shift ;;
          -p) shift ;;
          *) words+=("$1") ;;
        esac
        shift
      done
      ${command} run ${confined} --env=MOKV_TIMEOUT --network=$network -v ~/hosts:/etc/hosts:ro "\${words[@]}"
    }
    podman() {
      case $1 in
        unshare) "\${@:2}" ;;
        network) ${command} network "$2" ${closed} "${network}-$3" ;;
        run) run_container "\${@:2}"; write_hosts ;;
        start) ${command} "$@"; write_hosts ;;
        *) ${command} "$@" ;;
      esac
    }`;
}
