import { once } from 'node:events';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { isRemoteHost } from '../../packages/lab/src/engines/docker/remote-engine.js';

const BIN = join(import.meta.dirname, '../../packages/aisbf-check/bin/aisbf-check.js');
/** An address that is reserved for documentation, so this machine does not have it. Nothing is sent there. */
const FOREIGN_ADDRESS = '203.0.113.1';

test.each([
  [`tcp://${FOREIGN_ADDRESS}:2376`, true],
  [`ssh://builder@${FOREIGN_ADDRESS}`, true],
  ['tcp://127.0.0.1:2375', false],
  ['tcp://localhost:2375', false],
  ['unix:///run/user/1000/docker.sock', false],
  [undefined, false],
])('DOCKER_HOST=%s names another machine: %s', async (host, isRemote) => {
  expect(await isRemoteHost(host)).toBe(isRemote);
});

/** Starts a server that responds like a remote engine behind a forwarded port. @returns the value for DOCKER_HOST */
async function startForwardedEngine(): Promise<string> {
  const info = { OSType: 'linux', OperatingSystem: 'Debian', ServerVersion: '28.0.0' };
  const networks = [{ Name: 'bridge', IPAM: { Config: [{ Gateway: FOREIGN_ADDRESS }] } }];
  const server = createServer(({ url = '' }, response) => {
    response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(url.includes('/networks') ? networks : info));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const address = server.address();
  if (address === null || typeof address === 'string') throw new Error('the engine has no port');
  return `tcp://127.0.0.1:${address.port}`;
}

test('with a remote engine a lab runs as processes, and says why it cannot run in containers', async () => {
  const env = { DOCKER_HOST: await startForwardedEngine() };
  const lab = (...options: readonly string[]) =>
    execa(process.execPath, [BIN, 'lab', '--nodes', '1', ...options, '--', 'true'], { env, reject: false });
  expect(await lab()).toMatchObject({ exitCode: 0, stderr: expect.stringContaining('with the native engine') });
  expect(await lab('--engine', 'docker')).toMatchObject({ failed: true, stderr: expect.stringContaining('it runs on another machine') });
});
