import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { holdPort } from '../../../packages/fake-aisbf/src/net/port-hold.js';
import type { Lab } from '../../../packages/lab/src/model/lab.js';
import { startChild } from '../../../packages/lab/src/processes/child.js';
import { send } from '../../../packages/lab/src/support/send.js';
import { programPath } from '../../../packages/lab/src/variations/programs.js';

export interface Haproxy extends AsyncDisposable {
  readonly url: string;
}

const config = (port: number, servers: readonly string[]): string => `
defaults
  mode http
  timeout connect 3s
  timeout client 60s
  timeout server 60s
frontend entry
  bind 127.0.0.1:${port}
  default_backend aisbf
backend aisbf
  balance roundrobin
  option httpchk GET /health
  default-server check inter 200ms fall 1
${servers.map((server) => `  ${server}`).join('\n')}
`;

/**
 * Starts a real HAProxy in front of the lab's nodes, with a common health check that sends no token. Resolves once it has checked every
 * node.
 */
export async function startHaproxy(lab: Lab): Promise<Haproxy> {
  const program = programPath('haproxy');
  const hold = await holdPort();
  const folder = join(lab.internals.watchdog.dir, 'haproxy');
  await mkdir(folder, { recursive: true });
  const file = join(folder, 'haproxy.cfg');
  const servers = lab.nodes.map(({ spec, own }) => `server ${spec.name} ${own.host}:${own.port}`);
  await writeFile(file, config(hold.port, servers));
  const url = `http://127.0.0.1:${hold.port}`;
  const child = await startChild({
    name: 'haproxy',
    command: program,
    args: ['-db', '-f', file],
    env: process.env,
    watchdog: lab.internals.watchdog,
    // HAProxy forwards requests until it has checked and ejected every node.
    ready: async () => (await send(`${url}/`, { timeoutMs: 2000 })).status === 503,
    readyTimeoutMs: 30_000,
  });
  return {
    url,
    async [Symbol.asyncDispose]() {
      await child.stop();
      hold.release();
    },
  };
}
