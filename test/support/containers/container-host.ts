import { mkdtemp, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { packagedRelease } from '../processes/packaged-release.ts';
import { type PageShell, pageShell } from './page-shell.ts';
import { type Podman, runFlags } from './podman.ts';

const addressFormat = '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}';

/** The machine of a reader of docs/running/containers.md: an empty home directory, `mokv` and `podman`. */
export class ContainerHost {
  /** The home directory, in which the blocks run. */
  readonly directory: string;
  readonly shell: PageShell;
  readonly #podman: Podman;

  private constructor(podman: Podman, directory: string, programs: string) {
    this.#podman = podman;
    this.directory = directory;
    const env = { HOME: directory, MOKV_TIMEOUT: '60s', PATH: `${programs}:${process.env.PATH}` };
    this.shell = pageShell(standIn(podman), directory, env);
  }

  static async start(podman: Podman): Promise<ContainerHost> {
    const directory = await mkdtemp(join(podman.directory, 'home-'));
    await writeFile(join(directory, 'hosts'), '');
    return new ContainerHost(podman, directory, join((await packagedRelease()).directory, 'bin'));
  }

  /** Where the node in a container listens for clients. */
  async addressOf(container: string): Promise<{ host: string; port: number }> {
    const host = await this.#podman.call('container', 'inspect', '-f', addressFormat, container);
    return { host: host.trim(), port: 8400 };
  }

  /** Frees the names of the page for the next test. The store holds only the containers of this test file. */
  async close(): Promise<void> {
    await this.#podman.call('rm', '--all', '--force', '--time=0');
    await this.#podman.call('volume', 'rm', '--all');
    await this.#podman.call('network', 'rm', '--force', `${this.#podman.network}-mokv`);
  }
}

/**
 * A function `podman` that passes a command on, with these changes:
 * - Networks and ports are shared by the whole machine. So a network gets a name of its own and leads nowhere else,
 *   and no port is published.
 * - A hosts file stands in for the DNS of the network, which needs a further program.
 * - Containers get no capabilities, to show that they need none.
 * - Commands in a container get the long MOKV_TIMEOUT of the shell, because the machine may be busy.
 * - podman refuses `unshare` to root, who does not need it.
 */
function standIn({ command, network, gateway }: Podman): string {
  // A subnet beside that of `Podman`. Without a gateway, this machine would have no route into it.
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
