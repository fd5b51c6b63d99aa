import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { aWorkspace } from './command-line.js';
import { useHostsFile } from './hosts-file.mjs';
import { TINY_TOKEN } from './tiny-node.js';

export const NAME = 'pods.test';

/** Only Linux listens on every address of 127.0.0.0/8. */
export const HAS_MANY_ADDRESSES = process.platform === 'linux';

/** A file that the caller has mounted over /etc/hosts in a namespace of its own. The resolver of the system is used then. */
const MOUNTED_HOSTS = process.env['AISBF_CHECK_MOUNTED_HOSTS'];

/** The file is overwritten in place and keeps its size, so that no lookup finds it empty. */
const HOSTS_BYTES = 1_000;

const tool = fileURLToPath(new URL('../../packages/aisbf-check/bin/aisbf-check.js', import.meta.url));

/** A name with one address for each node, all on one port, and a folder in which commands see that name. */
export async function aHeadlessService(variables: Readonly<Record<string, string>> = {}) {
  const place = await aWorkspace();
  // This server only reserves the port.
  const reservation = createServer().listen(0, '127.0.0.1');
  await once(reservation, 'listening');
  const { port } = reservation.address() as AddressInfo;
  const hosts = MOUNTED_HOSTS ?? join(place.folder, 'hosts');
  const preload = { NODE_OPTIONS: `--import=${new URL('hosts-file.mjs', import.meta.url)}`, TEST_HOSTS: hosts };
  const env = { PATH: process.env['PATH'] ?? '', HOME: place.folder, TINY_TOKEN, ...variables, ...(MOUNTED_HOSTS ? {} : preload) };
  const pods = new Map<string, () => void>();
  const publish = (flag = 'r+'): void => {
    const lines = [...pods.keys()].map((address) => `${address} ${NAME}\n`).join('');
    writeFileSync(hosts, `127.0.0.1 localhost\n${lines}`.padEnd(HOSTS_BYTES, '\n'), { flag });
  };
  publish('w');
  const restoreResolver = MOUNTED_HOSTS ? undefined : useHostsFile(hosts);
  const remove = (address: string): void => {
    pods.get(address)?.();
    pods.delete(address);
    publish();
  };
  return {
    ...place,
    port,
    env,
    url: `http://${NAME}:${port}`,
    /** Adds an address that leads to a node, or that refuses connections if there is none. `onData` sees each request. */
    async add(address: string, node?: { readonly url: string }, onData: (text: string) => void = () => undefined) {
      pods.get(address)?.();
      const sockets = new Set<Socket>();
      const server = createServer((client) => {
        const { hostname, port: nodePort } = new URL(node?.url ?? '');
        const upstream = connect(Number(nodePort), hostname);
        sockets.add(client);
        client.on('data', (chunk) => onData(String(chunk)));
        client.pipe(upstream).pipe(client);
        client.on('error', () => undefined).on('close', () => upstream.destroy());
        upstream.on('error', () => client.destroy());
      });
      if (node !== undefined) await once(server.listen(port, address), 'listening');
      pods.set(address, () => {
        server.close();
        for (const socket of sockets) socket.destroy();
      });
      publish();
    },
    remove,
    /** Starts a command. `says` resolves once its stderr has a text. */
    start(...words: readonly string[]) {
      const child = execa(process.execPath, [tool, ...words], { cwd: place.folder, env, extendEnv: false, reject: false });
      let stderr = '';
      child.stderr.on('data', (chunk) => (stderr += chunk));
      const says = async (text: string): Promise<void> => {
        const ended = child.then(() => 'ended');
        while (!stderr.includes(text)) {
          const event = await Promise.race([once(child.stderr, 'data'), ended]);
          if (event === 'ended' && !stderr.includes(text)) throw new Error(`it never said "${text}":\n${stderr}`);
        }
      };
      return { says, ended: child.then((result) => result) };
    },
    run: (...words: readonly string[]) => place.runWith(variables, ...words),
    async [Symbol.asyncDispose]() {
      for (const address of [...pods.keys()]) remove(address);
      reservation.close();
      restoreResolver?.();
      await place[Symbol.asyncDispose]();
    },
  };
}
