import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { join } from 'node:path';
import { freePorts } from '../../support/free-port.ts';
import { until } from '../../support/poll.ts';

export const nginx = '/usr/sbin/nginx';

export interface RunningProxy extends AsyncDisposable {
  readonly url: string;
}

/** Runs the manual's recipe with the certificates in `home`, and with these endpoints in place of n1 to n3. */
export async function startProxy(
  recipe: string,
  home: string,
  endpoints: readonly string[],
  given?: number,
): Promise<RunningProxy> {
  const [port = 0] = given === undefined ? await freePorts(1) : [given];
  const directory = await mkdtemp(join(home, 'nginx-'));
  const site = recipe
    .replace(/n(\d):8400/g, (_, number) => `${endpoints[number - 1]}`)
    .replace('listen 443', `listen 127.0.0.1:${port}`)
    .replaceAll('/etc/nginx/kv', join(home, '.mokv/server'))
    .replace('/etc/nginx/mokv-ca', join(home, '.mokv/ca'));
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (name) => `${name}_temp_path ${name};`,
  );
  await writeFile(
    join(directory, 'nginx.conf'),
    `daemon off; master_process off; pid pid; ${process.getuid?.() === 0 ? 'user root;' : ''} events {}
     http { access_log off; ${temporary.join(' ')} ${site} }`,
  );
  const child = spawn(nginx, ['-p', directory, '-c', 'nginx.conf', '-e', 'stderr']);
  const closed = once(child, 'close');
  let log = '';
  child.stderr.on('data', (chunk) => {
    log += chunk;
  });
  await until('nginx to listen', async () => {
    if (child.exitCode !== null) throw new Error(`nginx exited: ${log}`);
    const socket = connect(port, '127.0.0.1');
    const connected = await once(socket, 'connect').catch(() => undefined);
    socket.destroy();
    return connected;
  });
  return {
    url: `https://127.0.0.1:${port}`,
    [Symbol.asyncDispose]: async () => {
      child.kill('SIGKILL');
      await closed;
    },
  };
}
