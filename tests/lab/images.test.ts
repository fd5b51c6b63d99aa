import { once } from 'node:events';
import { mkdir } from 'node:fs/promises';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test, vi } from 'vitest';
import { places } from '../../packages/lab/src/components/nodes/released/places.js';
import { publicImage } from '../../packages/lab/src/engines/docker/images.js';
import { aWorkspace } from '../cli/command-line.js';

test('where a registry responds, npm run images pulls the public images and needs no package tools', async () => {
  await using workspace = await aWorkspace();
  const pulled: string[] = [];
  const socket = join(workspace.folder, 'engine.sock');
  // This stands for an engine that has no image yet and can pull any.
  await using engine = createServer((request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? '', 'http://engine');
    if (pathname === '/images/create') pulled.push(`${searchParams.get('fromImage')}:${searchParams.get('tag')}`);
    response.writeHead(pathname.endsWith('/json') ? 404 : 200).end('{}');
  }).listen(socket);
  await once(engine, 'listening');
  const env = { DOCKER_HOST: `unix://${socket}`, PATH: '', XDG_CACHE_HOME: workspace.folder };
  const { stdout } = await execa(process.execPath, [join(import.meta.dirname, '../../scripts/images.mjs')], { env });
  expect(pulled).toEqual((['mariadb', 'redis', 'nginx', 'haproxy', 'node', 'mysql', 'valkey'] as const).map(publicImage));
  expect(stdout.split('\n')).toEqual(pulled);
});

test('released nodes get the Python for which their packages were installed', async () => {
  await using workspace = await aWorkspace();
  vi.stubEnv('XDG_CACHE_HOME', workspace.folder);
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(places().environment).toContain(workspace.folder);
  await mkdir(join(places().environment, 'lib/python3.13'), { recursive: true });
  expect(publicImage('aisbf')).toBe('python:3.13-slim');
});
